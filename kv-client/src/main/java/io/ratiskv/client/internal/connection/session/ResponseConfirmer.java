package io.ratiskv.client.internal.connection.session;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.retry.ResponseSink;
import io.ratiskv.client.internal.connection.retry.RetryingCall;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.WriteId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Confirms large responses when no write follows that would. It sends an empty transaction, which every release applies
 * without an effect and which needs neither a permission nor storage space. The cluster discards the confirmed
 * responses even if it then has no room for that of the transaction.
 *
 * <p>Thread: network.
 */
final class ResponseConfirmer {
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);
    private static final Request EMPTY =
            Request.newBuilder().setTxn(TxnRequest.getDefaultInstance()).build();

    private final Network network;
    private final Supplier<@Nullable Session> current;
    private @Nullable Future<?> timer;

    ResponseConfirmer(Network network, Supplier<@Nullable Session> current) {
        this.network = network;
        this.current = current;
    }

    /** Restarts the idle time, if the client is idle and has enough to confirm. */
    void update(boolean isIdle) {
        confirmAfter(isIdle, IDLE);
    }

    private void confirmAfter(boolean isIdle, Duration delay) {
        if (timer != null) {
            timer.cancel(false);
        }
        Session session = current.get();
        timer = isIdle && session != null && session.confirmableBelow() > 0
                ? network.thread()
                        .after(delay.toNanos(), () -> confirm(Rpc.Priority.OPTIONAL, TIMEOUT.toNanos(), () -> {}))
                : null;
    }

    /** Confirms now, if there is enough to confirm, and then runs {@code ended} whatever the outcome. */
    void confirm(Rpc.Priority priority, long timeoutNanos, Runnable ended) {
        Session session = current.get();
        long below = session == null ? 0 : session.confirmableBelow();
        if (session == null || below == 0) {
            ended.run();
            return;
        }
        WriteId id = session.writeId(session.sequences().ofConfirmations()).toBuilder()
                .setOldestUnanswered(below)
                .build();
        ResponseSink sink = new ResponseSink() {
            @Override
            public void answered(List<Response> frames) {
                session.stored().confirmed(below);
                ended.run();
            }

            @Override
            public boolean endsAtFullWindow(boolean maybeApplied) {
                return true;
            }

            @Override
            public void failed(Failure failure) {
                if (failure.isFinal()) {
                    // Only its own response had no room, or the session is no longer this client's.
                    session.stored().confirmed(below);
                } else if (!(failure.own() instanceof ClientClosedException)) {
                    confirmAfter(true, PAUSE_AFTER_FAILURE);
                }
                ended.run();
            }
        };
        new RetryingCall(network, EMPTY, Route.LEADER, network.nanoTime() + timeoutNanos, () -> id, sink)
                .withPriority(priority)
                .start();
    }
}
