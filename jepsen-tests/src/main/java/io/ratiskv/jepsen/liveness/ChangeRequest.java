package io.ratiskv.jepsen.liveness;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Requests a membership change in the background, and repeats it after a failure, as an operator would. */
final class ChangeRequest implements AutoCloseable {
    /** A leader waits 30 s for a silent new member before it accepts another change. */
    private static final Duration BOUND = Duration.ofSeconds(60);

    private static final long RETRY_MILLIS = 500;

    private final Optional<MembershipChange> change;
    private final Thread thread;
    private volatile boolean done;
    private volatile boolean closed;
    private volatile String state = "no response";

    /** @param change empty if there is nothing to request */
    ChangeRequest(String endpoints, Optional<MembershipChange> change) {
        this.change = change;
        this.done = change.isEmpty();
        this.thread = new Thread(() -> repeat(endpoints), "operator");
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat(String endpoints) {
        while (!done && !closed) {
            try (KvClient operator =
                    KvClient.builder().endpoints(endpoints.split(",", -1)).build()) {
                operator.admin().change(change.orElseThrow(), progress -> state = progress.toString());
                done = true;
            } catch (RuntimeException e) {
                state = e.toString();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        }
    }

    boolean isDone() {
        return done;
    }

    /** Lets the current attempt be the last one. */
    void stopRetrying() {
        closed = true;
    }

    void await() throws InterruptedException {
        thread.join(BOUND.toMillis());
        if (!done) {
            throw new NoProgressException(
                    change.orElseThrow() + " did not complete within " + BOUND.toSeconds() + " s: " + state);
        }
    }

    @Override
    public void close() {
        stopRetrying();
        thread.interrupt();
    }
}
