package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Real threads of three clients try a lock in a loop. The busy client's calls acquire within their timeout only while
 * it has well over half of the acquisitions. A pause of the machine is just another stall.
 */
@Tag("extended")
@Tag("real-time")
class StalledLockTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long HOLD_NANOS = Duration.ofMillis(9).toNanos();
    private static final List<Integer> THREADS = List.of(64, 8, 8);

    /** Two turns of each thread. */
    private static final int WINDOW = 160;

    private final MemoryStore store = new MemoryStore();
    private final AtomicInteger timeouts = new AtomicInteger();
    private final AtomicInteger healthyWindows = new AtomicInteger();
    private volatile boolean running = true;

    // Guarded by the lock under test.
    private int acquired;
    private int acquiredByBusy;
    private int timeoutsBefore;
    private long lastNanos = System.nanoTime();

    @Test
    void after_a_stall_no_call_times_out_and_each_client_regains_its_share() throws Exception {
        List<CompletableFuture<Boolean>> loops = new ArrayList<>();
        try {
            for (int client = 0; client < THREADS.size(); client++) {
                FencedLock lock = FencedLock.of(store.client("client-" + client), "a", BEYOND_TIMEOUT);
                boolean busy = client == 0;
                for (int i = 0; i < THREADS.get(client); i++) {
                    loops.add(Elsewhere.run(() -> loop(lock, busy)));
                }
            }
            await().until(() -> healthyWindows.get() > 0);

            FencedLock stall = FencedLock.of(store.client("stall"), "a", BEYOND_TIMEOUT);
            stall.lockAndGetFence();
            int before = timeouts.get();
            await().until(() -> timeouts.get() - before >= WINDOW / 2);
            healthyWindows.set(0);
            stall.unlock();

            await().until(() -> healthyWindows.get() > 0);
        } finally {
            running = false;
            loops.forEach(CompletableFuture::join);
        }
    }

    private boolean loop(FencedLock lock, boolean busy) throws InterruptedException {
        while (running) {
            if (lock.tryLock(TIMEOUT).isEmpty()) {
                timeouts.incrementAndGet();
                continue;
            }
            try {
                count(busy);
                work();
            } finally {
                lock.unlock();
            }
        }
        return true;
    }

    private void count(boolean busy) {
        acquiredByBusy += busy ? 1 : 0;
        if (++acquired == WINDOW) {
            if (timeouts.get() == timeoutsBefore && Math.abs(acquiredByBusy - 2 * THREADS.get(0)) <= WINDOW / 20) {
                healthyWindows.incrementAndGet();
            }
            acquired = 0;
            acquiredByBusy = 0;
            timeoutsBefore = timeouts.get();
        }
    }

    /** Holds the lock until the next beat, and makes up for up to ten late handovers, so that the rate is constant. */
    private void work() throws InterruptedException {
        lastNanos = Math.max(lastNanos + HOLD_NANOS, System.nanoTime() - 10 * HOLD_NANOS);
        TimeUnit.NANOSECONDS.sleep(lastNanos - System.nanoTime());
    }
}
