package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a {@link Range}, or one page of it. All its entries were read at the same revision.
 *
 * @param revision the store revision that was read
 * @param entries the entries, in the requested order
 * @param more whether the limit or the page size excluded further entries
 * @param nextKey the first key that was not returned, if there are more and the order is ascending by key
 * @param count the number of keys in the whole range, if it was requested
 * @param age the maximum staleness of the data; zero for a linearizable read, and also for a local read, whose
 *     staleness is unknown
 */
public record RangeResult(
        long revision, List<KeyValue> entries, boolean more, Optional<Bytes> nextKey, OptionalLong count, Duration age)
        implements OpResult {}
