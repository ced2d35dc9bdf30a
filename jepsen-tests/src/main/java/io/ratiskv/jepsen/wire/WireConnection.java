package io.ratiskv.jepsen.wire;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.Welcome;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * Sends one request at a time to one member, without retries, so the caller gets exactly that member's response. Every
 * wait ends with a {@link java.net.SocketTimeoutException} after the timeout given when the connection was opened.
 *
 * <p>Not thread-safe.
 */
public final class WireConnection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final Welcome welcome;
    private final int timeoutMillis;
    private long nextRequestId = 2;

    private WireConnection(Socket socket, Duration timeout, Hello hello) throws IOException {
        this.socket = socket;
        this.timeoutMillis = Math.toIntExact(timeout.toMillis());
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = socket.getOutputStream();
        Response answer =
                exchange(Request.newBuilder().setRequestId(1).setHello(hello).build());
        if (!answer.hasWelcome()) {
            throw new WireException(answer.getError());
        }
        this.welcome = answer.getWelcome();
    }

    /** Connects to a loopback port, and greets with any cluster id and this build's versions. */
    public static WireConnection open(int port, Duration timeout) throws IOException {
        return open(port, timeout, hello("jepsen/wire"));
    }

    /** Connects to a loopback port with this hello; {@link WireException} if the member refuses it. */
    public static WireConnection open(int port, Duration timeout, Hello hello) throws IOException {
        return open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeout, hello);
    }

    /** Connects to a member on any host with this hello; {@link WireException} if the member refuses it. */
    public static WireConnection open(InetSocketAddress address, Duration timeout, Hello hello) throws IOException {
        return open(address, timeout, hello, Identity::to);
    }

    /** Connects to a loopback port of a member that has no certificates, whatever those of the cluster have. */
    public static WireConnection openPlain(int port, Duration timeout) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return open(address, timeout, hello("jepsen/wire"), socket -> socket);
    }

    private interface Securing {
        Socket secured(Socket plain) throws IOException;
    }

    private static WireConnection open(InetSocketAddress address, Duration timeout, Hello hello, Securing securing)
            throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            socket.connect(address, Math.toIntExact(timeout.toMillis()));
            return new WireConnection(securing.secured(socket), timeout, hello);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /** A hello with this name. */
    public static Hello hello(String clientName) {
        return Hello.newBuilder()
                .setVersionMax(Protocol.VERSION_MAX)
                .setVersionMin(Protocol.VERSION_MIN)
                .setClientName(clientName)
                .build();
    }

    /** Returns the member's response to the hello. */
    public Welcome welcome() {
        return welcome;
    }

    /**
     * Sends a request with a new ID and the connection's timeout as its deadline, and waits for the last frame of the
     * response.
     */
    public Response call(Request.Builder request) throws IOException {
        return exchange(request.setRequestId(nextRequestId++)
                .setDeadlineMs(timeoutMillis)
                .build());
    }

    /** Like {@link #call}, but throws if the response is an error. */
    public Response callOrThrow(Request.Builder request) throws IOException {
        Response answer = call(request);
        if (answer.hasError()) {
            throw new WireException(answer.getError());
        }
        return answer;
    }

    /** The member's own view of itself. */
    public StatusResponse status() throws IOException {
        return callOrThrow(Request.newBuilder().setStatus(StatusRequest.getDefaultInstance()))
                .getStatus();
    }

    /** A point read of the newest revision. */
    public Response get(String key, Consistency consistency) throws IOException {
        return call(Request.newBuilder()
                .setRange(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setConsistency(consistency)));
    }

    /** A put without a session. */
    public Response put(String key, String value) throws IOException {
        return call(Request.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))));
    }

    /** Writes bytes as they are, for frames that no client would send. */
    public void sendRaw(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /**
     * Waits for the next frame of any response. Throws {@link EOFException} once the member has closed the connection.
     */
    public Response receive() throws IOException {
        byte[] message = Frames.read(in);
        if (message == null) {
            throw new EOFException("the member closed the connection");
        }
        return Response.parseFrom(message);
    }

    private Response exchange(Request request) throws IOException {
        sendRaw(Frames.frame(request));
        while (true) {
            Response response = receive();
            // The response to a rejected frame has ID 0, and the member then closes the connection.
            boolean ours = response.getRequestId() == request.getRequestId()
                    || (response.getRequestId() == 0 && response.hasError());
            if (ours && !response.getContinues()) {
                return response;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
