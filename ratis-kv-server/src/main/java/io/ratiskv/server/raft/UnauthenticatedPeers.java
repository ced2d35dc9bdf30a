package io.ratiskv.server.raft;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;

/**
 * Limits the unauthenticated connections to the Raft port, so that they cannot exhaust the process's file descriptors.
 * At the limit, a new connection evicts the oldest. gRPC closes them after two minutes, which is long, but members on a
 * busy machine may need that time.
 *
 * <p>Thread: any.
 */
final class UnauthenticatedPeers {
    /** More than the number of members, which all connect together when one of them starts. */
    static final int MAX = 64;

    /** The oldest first. */
    private final Set<Channel> waiting = new LinkedHashSet<>();

    void enter(Channel channel) {
        Channel oldest = null;
        synchronized (this) {
            if (waiting.size() == MAX) {
                Iterator<Channel> first = waiting.iterator();
                oldest = first.next();
                first.remove();
            }
            waiting.add(channel);
        }
        if (oldest != null) {
            oldest.close();
        }
        channel.closeFuture().addListener(closed -> leave(channel));
    }

    /** The connection has authenticated as a member, or has closed. */
    synchronized void leave(Channel channel) {
        waiting.remove(channel);
    }
}
