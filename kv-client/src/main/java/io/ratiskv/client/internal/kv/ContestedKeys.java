package io.ratiskv.client.internal.kv;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.cluster.ReservationClaim;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Determines for which keys one transaction competes. A commit lists only the returned part of a range with a limit,
 * but the next attempt gets another part, so it competes for the requested range. Not thread-safe.
 */
final class ContestedKeys {
    private static final int LIMITED_MAX = 64;

    /** The ranges that were requested with a limit. */
    private final Set<KeyRange> limited = new LinkedHashSet<>();
    /** Those of them that have had a conflict. They are reserved against the writers that read them too. */
    private final Set<KeyRange> contested = new LinkedHashSet<>();
    /** Those for which that has not helped. They are reserved against all writers. */
    private final Set<KeyRange> widened = new LinkedHashSet<>();

    void requested(Range range) {
        if (range.limit() > 0 && !range.keys().isSingleKey() && limited.size() < LIMITED_MAX) {
            limited.add(range.keys());
        }
    }

    void conflicted(Commit commit, Bytes key, boolean hadReservation) {
        // A range that was only peeked at is not among the reads, but may have determined them.
        Stream<KeyRange> candidates = hadReservation
                ? limited.stream()
                : commit.reads().stream().map(this::asRequested).filter(limited::contains);
        candidates.filter(range -> range.contains(key)).findFirst().ifPresent(range -> {
            if (!contested.add(range) && hadReservation) {
                widened.add(range);
            }
        });
    }

    /** Returns the first wanted read, as it was requested, in which the commit also writes. */
    Optional<KeyRange> updatedBy(Commit commit, Predicate<KeyRange> isWanted) {
        return commit.reads().stream()
                .filter(read -> isWanted.test(asRequested(read))
                        && writes(commit)
                                .anyMatch(write -> read.contains(write.start()) || write.contains(read.start())))
                .map(this::asRequested)
                .findFirst();
    }

    /** Returns the keys of a first attempt that is expected to write in what it reads. */
    ReservationClaim.Keys toUpdate(List<KeyRange> reads) {
        reads.stream().filter(limited::contains).forEach(contested::add);
        return new ReservationClaim.Keys(
                reads.stream().filter(read -> !contested.contains(read)).toList(), reads, List.copyOf(contested));
    }

    ReservationClaim.Keys toRepeat(Commit failed) {
        return new ReservationClaim.Keys(
                Stream.concat(failed.reads().stream(), widened.stream()).toList(),
                writes(failed).toList(),
                List.copyOf(contested));
    }

    private KeyRange asRequested(KeyRange read) {
        if (!read.isSingleKey()) {
            for (KeyRange range : limited) {
                if (range.start().equals(read.start())
                        || (range.end().equals(read.end()) && range.contains(read.start()))) {
                    return range;
                }
            }
        }
        return read;
    }

    private static Stream<KeyRange> writes(Commit commit) {
        return commit.writes().stream().flatMap(ContestedKeys::written);
    }

    private static Stream<KeyRange> written(Op write) {
        if (write instanceof Put put) {
            return Stream.of(KeyRange.key(put.key()));
        }
        if (write instanceof Add add) {
            return Stream.of(KeyRange.key(add.key()));
        }
        return write instanceof Delete delete ? Stream.of(delete.range()) : Stream.empty();
    }
}
