package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlicedScanTest {
    private static final int KEYS = 3000;

    private final AtomicInteger releases = new AtomicInteger();
    private final ReentrantLock lock = new ReentrantLock() {
        @Override
        public void unlock() {
            releases.incrementAndGet();
            super.unlock();
        }
    };

    @Test
    void a_scan_that_finds_little_releases_the_lock_after_each_slice() {
        assertThat(thousands(0, 10)).containsExactly(1000, 2000, 3000);
        assertThat(releases).hasValue(KEYS / SlicedScan.SLICE + 1);
    }

    @Test
    void a_page_starts_after_its_key_and_ends_at_its_limit() {
        assertThat(thousands(1000, 1)).containsExactly(2000);
    }

    private List<Integer> thousands(int after, int limit) {
        return SlicedScan.page(
                lock,
                after,
                limit,
                (last, count) -> IntStream.rangeClosed(last + 1, KEYS)
                        .limit(count)
                        .boxed()
                        .toList(),
                key -> Optional.of(key).filter(one -> one % 1000 == 0));
    }
}
