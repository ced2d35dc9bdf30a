package io.ratiskv.server.raft.direct;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.NetUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens this member's direct connections to followers, and closes those that must be reestablished.
 *
 * <p>Thread: any.
 */
public final class Dialer {
    private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

    /**
     * This many unacknowledged bytes fit into the socket's send buffer, so writing them never blocks, even if the
     * follower reads nothing.
     */
    public static final int INLINE_BYTES_MAX = 128 * 1024;

    /** By default Linux grants at most twice 208 KiB, which includes its own overhead. */
    private static final int SEND_BUFFER_BYTES = 512 * 1024;

    private static final int CONNECT_MILLIS_MAX = 5_000;

    /** A TLS handshake takes seconds on a busy machine. gRPC carries everything meanwhile. */
    private static final int GREETING_MILLIS_MAX = 30_000;

    private final Tls tls;
    /** With the member that each leads to. */
    private final Map<Socket, String> open = new ConcurrentHashMap<>();

    /** Puts TLS over a connection, if Raft uses it now. */
    @FunctionalInterface
    public interface Tls {
        /** For members without certificates. */
        Tls NONE = (tcp, to) -> tcp;

        Socket over(Socket tcp, InetSocketAddress to) throws IOException;
    }

    public Dialer(Tls tls) {
        this.tls = tls;
    }

    /**
     * Connects to the address to which the follower's host name currently resolves.
     *
     * @param silenceMillisMax the response timeout
     * @throws ProtocolException if the peer does not support direct connections, or refuses this one
     */
    public FollowerConnection dial(RaftPeer follower, Purpose purpose, int silenceMillisMax) throws IOException {
        BufferedSocket tcp = new BufferedSocket();
        // Before the handshake, during which certificates may be replaced.
        open.put(tcp, follower.getId().toString());
        try {
            InetSocketAddress to = NetUtils.createSocketAddr(follower.getAddress());
            tcp.setTcpNoDelay(true);
            tcp.setSendBufferSize(SEND_BUFFER_BYTES);
            tcp.connect(to, CONNECT_MILLIS_MAX);
            tcp.setSoTimeout(GREETING_MILLIS_MAX);
            FollowerConnection made = greet(tcp, to, purpose);
            tcp.setSoTimeout(silenceMillisMax);
            return made;
        } catch (IOException | RuntimeException e) {
            end(tcp);
            throw e;
        }
    }

    private FollowerConnection greet(BufferedSocket tcp, InetSocketAddress to, Purpose purpose) throws IOException {
        try {
            Socket above = tls.over(tcp, to);
            FollowerConnection made =
                    new FollowerConnection(above.getInputStream(), tcp.messagesThrough(above), () -> end(tcp));
            made.greet(purpose);
            return made;
        } catch (IOException e) {
            if (tcp.isClosed()) {
                throw new IOException("closed in order to reconnect", e);
            }
            throw (ProtocolException) new ProtocolException("no greeting from " + to).initCause(e);
        }
    }

    /** Closes the connections to the member with this Raft id. */
    public void renew(String member) {
        open.forEach((tcp, to) -> {
            if (to.equals(member)) {
                end(tcp);
            }
        });
    }

    /** Closes the socket below TLS, whose close_notify could block on a follower that reads nothing. */
    private void end(Socket tcp) {
        open.remove(tcp);
        try {
            tcp.close();
        } catch (IOException e) {
            LOG.debug("The system could not close a connection", e);
        }
    }
}
