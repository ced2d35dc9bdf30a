package io.ratiskv.client.internal.connection.session;

import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.retry.ResponseSink;
import io.ratiskv.client.internal.connection.retry.RetryingCall;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.protocol.CloseSessionRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.List;

/**
 * Frees what the cluster stores for a client that is closing. It closes the session of a random identity, and only
 * confirms large responses in that of a stable one. The session would also expire, so this waits only briefly.
 */
public final class SessionCloser {
    private static final Duration TIMEOUT_MAX = Duration.ofMillis(500);

    // The call ends at its own deadline; this timeout only has to be later.
    private static final Duration LATE_MAX = Duration.ofMillis(50);

    private final Network network;
    private final SessionKeeper keeper;

    public SessionCloser(Network network, SessionKeeper keeper) {
        this.network = network;
        this.keeper = keeper;
    }

    /**
     * Returns when the cluster has responded, when there is nothing to free, or when the time has run out.
     *
     * <p>Thread: any except the network thread.
     *
     * @param left the available time; negative for none
     */
    public void close(Duration left) {
        long nanos = Math.min(TIMEOUT_MAX.toNanos(), Math.max(0, left.toNanos()));
        Call<Boolean> closed = new Call<>();
        network.loop().execute(() -> send(nanos, closed));
        // A task that closes its own client has been interrupted, and must still close the session.
        boolean interrupted = Thread.interrupted();
        try {
            network.thread().await(closed, nanos + LATE_MAX.toNanos());
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(long nanos, Call<Boolean> closed) {
        Session session = keeper.session();
        if (session == null || keeper.hasStableIdentity()) {
            keeper.confirmer().confirm(Rpc.Priority.UNLIMITED, nanos, () -> closed.complete(false));
            return;
        }
        Request request = Request.newBuilder()
                .setCloseSession(CloseSessionRequest.newBuilder()
                        .setSessionId(session.id())
                        .setIncarnation(session.incarnation()))
                .build();
        ResponseSink sink = new ResponseSink() {
            @Override
            public void answered(List<Response> frames) {
                closed.complete(true);
            }

            @Override
            public void failed(Failure failure) {
                closed.complete(false);
            }
        };
        new RetryingCall(network, request, Route.LEADER, network.nanoTime() + nanos, () -> null, sink).start();
    }
}
