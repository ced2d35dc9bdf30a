package io.ratiskv.server.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A sum over all files of a store. The more files there are, the longer a result is reused, so that frequent callers
 * cost a large store no more than a small one. For a small store it is always current.
 *
 * <p>Thread: any.
 */
final class TableSum {
    private static final int FILES_ALWAYS_VISITED = 500;

    /** One second for 5,000 files. */
    private static final long REUSE_NANOS_PER_FILE = TimeUnit.MICROSECONDS.toNanos(200);

    private record Result(long sum, long untilNanos) {}

    private final LongSupplier nanoTime;
    private volatile Result last;

    TableSum(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.last = new Result(0, nanoTime.getAsLong());
    }

    /** @param terms supplies one term for each file */
    long of(Supplier<long[]> terms) {
        Result known = last;
        if (nanoTime.getAsLong() - known.untilNanos() < 0) {
            return known.sum();
        }
        long[] all = terms.get();
        long sum = 0;
        for (long term : all) {
            sum += term;
        }
        if (all.length > FILES_ALWAYS_VISITED) {
            last = new Result(sum, nanoTime.getAsLong() + all.length * REUSE_NANOS_PER_FILE);
        }
        return sum;
    }
}
