package io.ratiskv.cli.bulk;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One lane of a load. The reader fills batches, and the lane's thread writes them in order. At most
 * {@value #BATCHES_WAITING} batches are queued.
 *
 * <p>Threads: {@link #take} and {@link #finish} are called by the reader; writing happens on the lane's own thread.
 */
final class LoadLane {
    private static final int BATCHES_WAITING = 2;
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(1));

    /** The rows of the lane up to row {@code after}. */
    private record Batch(long after, long firstLine, long lastLine, Map<Bytes, SourceRow> rows) {
        static final Batch LAST = new Batch(-1, 0, 0, Map.of());

        boolean isLast() {
            return rows.isEmpty();
        }
    }

    private final int number;
    private final KvClient db;
    private final LoadJournal journal;
    private final LoadPlan plan;
    private final LoadCounters counters;
    private final BlockingQueue<Batch> waiting = new ArrayBlockingQueue<>(BATCHES_WAITING);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread thread;
    private volatile @Nullable RuntimeException failure;

    private long applied;
    private long seen;
    private Map<Bytes, SourceRow> filling = new LinkedHashMap<>();
    private long fillingBytes;
    private long firstLine;
    private long lastLine;

    LoadLane(int number, KvClient db, LoadJournal journal, LoadPlan plan, LoadCounters counters) {
        this.number = number;
        this.db = db;
        this.journal = journal;
        this.plan = plan;
        this.counters = counters;
        this.thread = Threads.daemon("load-" + number, this::writeAll);
    }

    /** Reads the lane's mark and starts the writer thread. */
    void start() {
        applied = journal.applied(number);
        thread.start();
    }

    /** Adds the lane's next row. Blocks while the queue of batches is full. */
    void take(SourceRow row) throws InterruptedException {
        seen++;
        if (seen <= applied) {
            counters.addSkipped();
            return;
        }
        long bytes = (long) row.key().length() + row.value().length();
        if (!filling.isEmpty() && (filling.size() >= plan.batchRows() || fillingBytes + bytes > plan.batchBytes())) {
            close(seen - 1);
        }
        firstLine = filling.isEmpty() ? row.line() : firstLine;
        lastLine = row.line();
        filling.put(row.key(), row);
        fillingBytes += bytes;
    }

    /** Writes the remaining rows and waits until they are committed. */
    void finish() throws InterruptedException {
        if (!filling.isEmpty()) {
            close(seen);
        }
        hand(Batch.LAST);
        ended.await();
        rethrow();
    }

    /** Stops the lane immediately. A transaction in flight may or may not commit; the mark shows which. */
    void stop() {
        stopped.countDown();
        thread.interrupt();
    }

    private void close(long after) throws InterruptedException {
        hand(new Batch(after, firstLine, lastLine, filling));
        filling = new LinkedHashMap<>();
        fillingBytes = 0;
    }

    private void hand(Batch batch) throws InterruptedException {
        do {
            rethrow();
        } while (!waiting.offer(batch, 100, TimeUnit.MILLISECONDS));
    }

    private void rethrow() {
        RuntimeException cause = failure;
        if (cause != null) {
            throw cause;
        }
    }

    private void writeAll() {
        long before = applied;
        try {
            for (Batch batch = waiting.take(); !batch.isLast(); batch = waiting.take()) {
                write(batch, before);
                counters.addWritten(batch.after - before);
                before = batch.after;
            }
        } catch (InterruptedException stopped) {
            // The loader stopped this lane and reports the reason.
        } catch (RuntimeException refused) {
            failure = refused;
        } finally {
            ended.countDown();
        }
    }

    /** Retries the batch until it is known to be committed. The mark makes it idempotent. */
    private void write(Batch batch, long before) throws InterruptedException {
        Txn txn = journal.batch(number, before, batch.after, batch.rows.values());
        long started = System.nanoTime();
        for (int retry = 0; ; retry++) {
            try {
                settle(batch, before, db.txn(txn));
                return;
            } catch (InvalidRequestException tooLarge) {
                throw new LoadException("lines " + batch.firstLine + " to " + batch.lastLine + " were rejected: "
                        + tooLarge.getMessage());
            } catch (KvException notNow) {
                boolean unknown = notNow instanceof OutcomeUnknownException;
                if (unknown) {
                    db.abandon(((OutcomeUnknownException) notNow).id());
                }
                boolean timedOut =
                        System.nanoTime() - started > plan.retryTimeout().toNanos();
                if (timedOut || !(unknown || notNow.retryable())) {
                    throw notNow;
                }
                counters.addRetry();
                if (stopped.await(BACKOFF.delay(retry).toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new InterruptedException();
                }
            }
        }
    }

    private void settle(Batch batch, long before, TxnResult result) {
        if (result.succeeded() || LoadJournal.found(result) == batch.after) {
            return;
        }
        throw new LoadException("load '" + plan.id() + "' is also running in another process: lane " + number
                + " is at row " + LoadJournal.found(result) + " instead of " + before + "; wait until it has finished");
    }
}
