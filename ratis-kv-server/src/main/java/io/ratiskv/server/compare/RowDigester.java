package io.ratiskv.server.compare;

import io.ratiskv.protocol.RowDigest;
import io.ratiskv.protocol.RowDigest.State;
import io.ratiskv.protocol.RowDigestRequest;
import io.ratiskv.server.apply.ComparableRows;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.storage.StoreClosedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the digest of this member's rows that the leader has requested last.
 *
 * <p>Thread-safe; never blocks. The rows are read on the executor.
 */
final class RowDigester {
    private static final Logger LOG = LoggerFactory.getLogger(RowDigester.class);

    private final Supplier<ReplicatedState> state;
    private final Executor reader;
    private @Nullable Job job;

    /** Only on the executor. The leader repeats a slice that failed, and one message is enough. */
    private String lastFailure = "";

    /** @param reader has one thread, and may discard all but the newest task that waits */
    RowDigester(Supplier<ReplicatedState> state, Executor reader) {
        this.state = state;
        this.reader = reader;
    }

    /** Begins to work on the request unless that has happened, and returns the progress. */
    synchronized RowDigest progress(RowDigestRequest request) {
        Job current = job;
        if (current == null || !current.request.equals(request)) {
            if (current != null) {
                current.abandon();
            }
            current = new Job(request);
            job = current;
            reader.execute(current);
        }
        return current.progress;
    }

    private static RowDigest in(State state) {
        return RowDigest.newBuilder().setState(state).build();
    }

    private final class Job implements Runnable {
        final RowDigestRequest request;

        /** Completes with null if the entry is no longer awaited. */
        private final CompletableFuture<@Nullable ComparableRows> captured = new CompletableFuture<>();

        volatile RowDigest progress = in(State.WAITING_FOR_ENTRY);

        Job(RowDigestRequest request) {
            this.request = request;
        }

        void abandon() {
            captured.complete(null);
        }

        @Override
        public void run() {
            RowDigest result = in(State.FAILED);
            try (ComparableRows rows = capture()) {
                if (rows != null) {
                    progress = in(State.READING);
                    ComparableRows.Digest digest =
                            rows.digest(request.getFrom(), request.getBytesMax(), request.getRevisionMax());
                    result = RowDigest.newBuilder()
                            .setState(State.COMPLETE)
                            .setDigest(digest.value())
                            .setNext(digest.next())
                            .build();
                }
            } catch (NotAppendedException | StoreClosedException noStore) {
                LOG.debug("The rows are not compared, because the store is being replaced or closed.", noStore);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                logOnce(e);
            } finally {
                progress = result;
            }
        }

        private @Nullable ComparableRows capture() throws InterruptedException {
            if (!state.get().capture().at(request.getIndex(), this::accept)) {
                return null;
            }
            return captured.completeOnTimeout(null, RowComparison.ENTRY_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }

        private void accept(ComparableRows rows) {
            if (!captured.complete(rows)) {
                rows.close();
            }
        }
    }

    /** The member keeps running, because the majority may depend on its vote and it might not start again. */
    private void logOnce(RuntimeException failure) {
        if (!failure.toString().equals(lastFailure)) {
            lastFailure = failure.toString();
            LOG.error(
                    "Could not read this member's rows to compare them with those of the others. Check the disk; see"
                            + " 'Damaged files' in docs/operate/corruption.md.",
                    failure);
        }
    }
}
