package io.ratiskv.server.read;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.ReadConfig;
import io.ratiskv.server.config.ServerConfig;
import java.time.Duration;

/**
 * Limits of the read path. A request that exceeds one of the two counts is refused with OVERLOADED.
 *
 * @param threads the size of the {@code read-*} pool
 * @param queueMax the number of reads that may wait for a thread of the pool
 * @param waitersMax the number of reads that may wait for an index or a revision to be applied
 * @param roundTimeout how long one confirmation round waits for the peers
 * @param pageBytesDefault the bytes in one page of a range, unless the request specifies another size
 * @param pageBytesMax the largest page size that a request may specify
 * @param rangeBytesMax the heap that ranges hold between their pages; those that hold little have half as much again
 * @param sortBytesMax the heap that one sorted range may need
 * @param retryAfter the retry delay suggested with OVERLOADED and UNAVAILABLE
 */
public record ReadLimits(
        int threads,
        int queueMax,
        int waitersMax,
        Duration roundTimeout,
        int pageBytesDefault,
        int pageBytesMax,
        long rangeBytesMax,
        long sortBytesMax,
        Duration retryAfter) {

    /** Returns the limits of a member with these settings. */
    public static ReadLimits of(Settings settings, MemoryPlan memory) {
        int pageBytes = settings.get(LimitsConfig.RANGE_PAGE_BYTES).intValue();
        return new ReadLimits(
                settings.get(ReadConfig.THREADS),
                settings.get(ReadConfig.QUEUE),
                65_536,
                settings.get(ReadConfig.CONFIRM_TIMEOUT),
                pageBytes,
                pageBytes,
                memory.rangeBytes(),
                settings.get(LimitsConfig.MAX_SORT_BYTES),
                Duration.ofMillis(50));
    }

    public static ReadLimits defaults() {
        return of(ServerConfig.DEFAULTS, ServerConfig.defaultMemory());
    }
}
