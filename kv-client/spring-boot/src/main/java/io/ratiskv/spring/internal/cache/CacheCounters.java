package io.ratiskv.spring.internal.cache;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/** Counts the operations and failures of one cache, and logs each kind of failure at most once a minute. */
final class CacheCounters {
    private static final Logger LOG = Caches.LOG;
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder puts = new LongAdder();
    final LongAdder evictions = new LongAdder();

    private final String cache;
    private final Map<CacheFailure, LongAdder> failures = new ConcurrentHashMap<>();
    private final Map<CacheFailure, Long> loggedNanos = new ConcurrentHashMap<>();

    CacheCounters(String cache) {
        this.cache = cache;
    }

    /** Counts a failure whose cause has been logged before. */
    void failed(CacheFailure reason) {
        failures.computeIfAbsent(reason, first -> new LongAdder()).increment();
    }

    void failed(CacheFailure reason, Throwable failure) {
        failed(reason);
        long now = System.nanoTime();
        Long last = loggedNanos.putIfAbsent(reason, now);
        if (last == null || (now - last > LOG_INTERVAL.toNanos() && loggedNanos.replace(reason, last, now))) {
            LOG.warn("Cache '{}': {}. Cause: {}", cache, reason.consequence(), describe(failure));
        }
        LOG.debug("Cache '{}': {}", cache, reason.consequence(), failure);
    }

    long failures(CacheFailure reason) {
        LongAdder count = failures.get(reason);
        return count == null ? 0 : count.sum();
    }

    private static String describe(Throwable failure) {
        Throwable cause = CacheFailure.causeOf(failure);
        return cause.getCause() == null ? cause.toString() : cause + ": " + cause.getCause();
    }
}
