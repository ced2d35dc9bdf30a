package io.ratiskv.server.read;

import java.time.Duration;

/**
 * Limits of the read path. A request that exceeds one of the three counts is refused with OVERLOADED.
 *
 * @param threads the size of the {@code read-*} pool
 * @param queueMax the number of reads that may wait for a thread of the pool
 * @param waitersMax the number of reads that may wait for an index or a revision to be applied
 * @param roundTimeout how long one confirmation round waits for the peers
 * @param pageBytesDefault the bytes in one page of a range, unless the request specifies another size
 * @param pageBytesMax the largest page size that a request may specify
 * @param openStreamsMax the number of multi-page ranges that may be parked, each holding a view of the store, until
 *     their clients accept more
 * @param rangeBytesMax the heap that sorted ranges hold between their pages; other ranges have as much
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
        int openStreamsMax,
        long rangeBytesMax,
        long sortBytesMax,
        Duration retryAfter) {

    /** The limits that apply unless configured otherwise. */
    public static ReadLimits defaults() {
        return new ReadLimits(
                2,
                16_384,
                65_536,
                Duration.ofSeconds(1),
                1024 * 1024,
                1024 * 1024,
                256,
                Runtime.getRuntime().maxMemory() / 32,
                16 << 20,
                Duration.ofMillis(50));
    }
}
