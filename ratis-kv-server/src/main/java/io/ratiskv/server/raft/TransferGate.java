package io.ratiskv.server.raft;

import io.ratiskv.server.raft.disk.SnapshotArchive.Stored;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the transfer of a snapshot until it is verified, and the follower has verified the tables that it has.
 * That takes minutes for a large store, so the log appender waits only briefly, sends a heartbeat, and asks again.
 *
 * <p>Thread: one log appender.
 */
final class TransferGate {
    enum Verdict {
        INTACT,
        PENDING,
        UNUSABLE
    }

    private final Function<Stored, CompletableFuture<Boolean>> verify;
    private @Nullable Request request;

    private record Request(Stored snapshot, CompletableFuture<Boolean> intact) {}

    TransferGate(Function<Stored, CompletableFuture<Boolean>> verify) {
        this.verify = verify;
    }

    /** Blocks for at most {@code waitMillis}; for all of it if the snapshot is unusable, so that retries are paced. */
    Verdict await(Stored snapshot, long waitMillis) {
        Request asked = request != null ? request : new Request(snapshot, verify.apply(snapshot));
        request = asked;
        try {
            boolean intact = asked.intact().get(waitMillis, TimeUnit.MILLISECONDS);
            request = null;
            if (!asked.snapshot().equals(snapshot)) {
                return Verdict.PENDING; // A newer one was taken meanwhile. Only its new tables remain to be read.
            }
            if (intact) {
                return Verdict.INTACT;
            }
            Thread.sleep(waitMillis);
            return Verdict.UNUSABLE;
        } catch (TimeoutException stillReading) {
            return Verdict.PENDING;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Verdict.PENDING;
        } catch (ExecutionException e) {
            request = null;
            throw new IllegalStateException("the verification of " + snapshot.directory() + " failed", e);
        }
    }

    /** The follower needs no snapshot now, so a result would be outdated by the time that it needs one. */
    void reset() {
        request = null;
    }
}
