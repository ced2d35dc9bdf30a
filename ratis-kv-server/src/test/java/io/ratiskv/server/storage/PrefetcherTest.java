package io.ratiskv.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No task runs, so the awaiting thread performs all reads. */
class PrefetcherTest {
    private static final int BYTES_MAX = 10_000;

    private final List<Runnable> tasks = new ArrayList<>();
    private long nanos;
    private final Prefetcher prefetcher = new Prefetcher(tasks::add, () -> nanos, BYTES_MAX);
    private long readNanos;
    private int reads;

    @Test
    void fast_reads_start_no_threads_and_few_blocks_are_warmed_until_reads_are_slow_again() {
        warm(1_000);
        assertThat(warm(640)).isEqualTo(10);
        assertThat(tasks).isEmpty();

        readNanos = 1_000_000;
        warm(640);

        assertThat(warm(640)).isEqualTo(640);
        assertThat(tasks).hasSize(Prefetcher.THREADS - 1);
    }

    @Test
    void a_batch_ends_at_its_limit_of_bytes() {
        assertThat(warm(2 * BYTES_MAX)).isEqualTo(BYTES_MAX);
    }

    @Test
    void a_failed_read_ends_the_batch_without_failing_the_caller() {
        Prefetcher.Batch batch = prefetcher.new Batch();
        batch.add(() -> {
            throw new StoreException(StoreException.Kind.IO, "disk");
        });
        batch.add(this::read);

        batch.await();

        assertThat(reads).isZero();
    }

    /** Returns the number of reads that have run. Slow ones alternate with fast required ones. */
    private int warm(int count) {
        reads = 0;
        tasks.clear();
        Prefetcher.Batch batch = prefetcher.new Batch();
        for (int i = 0; i < count; i++) {
            batch.warm(this::read);
            if (readNanos > 0) {
                batch.add(() -> 0);
            }
        }
        batch.await();
        return reads;
    }

    private long read() {
        reads++;
        nanos += readNanos;
        return 1;
    }
}
