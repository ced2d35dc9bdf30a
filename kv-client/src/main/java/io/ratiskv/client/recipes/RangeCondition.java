package io.ratiskv.client.recipes;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reads a range repeatedly until a condition holds, and waits on a watch between the reads.
 *
 * @param continues whether to keep waiting; false once the caller's own lease has ended
 */
record RangeCondition(KvClient db, KeyRange keys, String name, BooleanSupplier continues) {

    /**
     * Returns the first non-empty result of {@code decide} for the latest state; empty if the deadline passes or the
     * lease ends first. The function may make idempotent writes.
     */
    <T> Optional<T> until(Function<RangeResult, Optional<T>> decide, Deadline deadline) throws InterruptedException {
        while (true) {
            Optional<Look<T>> look = InterruptibleCalls.again(() -> look(decide), continues, deadline);
            if (look.isEmpty()) {
                return Optional.empty();
            }
            Optional<T> decided = look.get().decided();
            if (decided.isPresent() || deadline.isOver() || !continues.getAsBoolean()) {
                return decided;
            }
            awaitChange(look.get().revision(), deadline);
        }
    }

    /** Like {@link #until}, for a caller without an entry in a queue. It outlasts refusals of access. */
    <T> Optional<T> untilDespiteRefusals(Function<RangeResult, Optional<T>> decide, Deadline deadline)
            throws InterruptedException {
        return InterruptibleCalls.outlastingFailures(name, deadline, () -> until(decide, deadline));
    }

    private record Look<T>(long revision, Optional<T> decided) {}

    private <T> Look<T> look(Function<RangeResult, Optional<T>> decide) {
        RangeResult now = db.range(Range.of(keys).consistency(Consistency.LINEARIZABLE));
        return new Look<>(now.revision(), decide.apply(now));
    }

    private void awaitChange(long seenAt, Deadline deadline) throws InterruptedException {
        try (WatchStream stream = db.watch(
                Watch.of(keys).from(seenAt + 1).resettingWhenCompacted().named(name))) {
            while (!deadline.isOver() && continues.getAsBoolean()) {
                Optional<WatchItem> item = stream.poll(deadline.slice());
                item.ifPresent(accepted -> deadline.beginWaiting());
                if (item.isPresent() && !(item.get() instanceof WatchItem.Progress)) {
                    return;
                }
            }
        }
    }
}
