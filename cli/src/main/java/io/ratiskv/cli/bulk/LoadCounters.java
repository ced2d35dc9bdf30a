package io.ratiskv.cli.bulk;

import java.util.concurrent.atomic.LongAdder;

/** Counts the progress of a load. Thread-safe. */
public final class LoadCounters {
    private final LongAdder written = new LongAdder();
    private final LongAdder skipped = new LongAdder();
    private final LongAdder retries = new LongAdder();

    /** Rows that this run has written. */
    public long written() {
        return written.sum();
    }

    /** Rows that an earlier run had written. */
    public long skipped() {
        return skipped.sum();
    }

    /** Transactions that were retried. */
    public long retries() {
        return retries.sum();
    }

    void addWritten(long rows) {
        written.add(rows);
    }

    void addSkipped() {
        skipped.increment();
    }

    void addRetry() {
        retries.increment();
    }
}
