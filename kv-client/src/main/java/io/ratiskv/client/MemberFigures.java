package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The status, metrics and readiness of one member.
 *
 * @param metrics the metrics in the Prometheus text format; empty if the member is too busy
 * @param unready the reasons why the member is not ready, each as {@code name: detail}; empty if it is ready
 * @param hotKeys up to ten keys for which transactions have competed at this member, as the leader, within the last one
 *     to two minutes; the most contended first
 */
public record MemberFigures(MemberStatus status, String metrics, List<String> unready, List<HotKey> hotKeys) {
    /**
     * The contention for one key.
     *
     * @param key the key, or the start of a range; empty if the caller may not read it
     * @param conflicts the number of commits that have conflicted
     * @param waits how often a transaction or an add has waited for its turn
     * @param waited the sum of those waits
     */
    public record HotKey(Optional<Bytes> key, long conflicts, long waits, Duration waited) {}
}
