package io.ratiskv.server.space;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.mvcc.KeyInterval;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Decides whether a leader accepts a command while space is short. Commands that grow the data are refused, and those
 * that free space are accepted. A delete first moves the deleted values into history, from which the space is reclaimed
 * within seconds. On a nearly full disk, deletes therefore share a budget until the next refill, and the first small
 * delete after each refill is accepted. No delete may use the reserve, which the log and the already applied data need.
 *
 * <p>Thread: {@link #refusal} on any; {@link #refill} on one.
 */
public final class WriteAdmission {
    /** A delete of one key moves no more. */
    static final long SMALL_BYTES = 2L << 20;

    private static final Duration RETRY_STEP = Duration.ofMillis(250);

    private final GroupSpace group;
    private final ToLongFunction<KeyInterval> sizeOf;
    private final AtomicLong left = new AtomicLong(SpaceReport.ANY);
    private volatile long share = SpaceReport.ANY;

    /**
     * @param sizeOf returns the approximate bytes of the newest states of these keys; called only while a disk is
     *     nearly full
     */
    public WriteAdmission(GroupSpace group, ToLongFunction<KeyInterval> sizeOf) {
        this.group = group;
        this.sizeOf = sizeOf;
    }

    /**
     * Refills the budget for deletes. The members' reports are up to half a second old, and this is called at the same
     * interval, so it is safe to grant half of the reported amount each time.
     */
    public void refill() {
        long movable = group.movableBytes();
        // One step stays one.
        share = movable == SpaceReport.ANY ? movable : (movable + 1) / 2;
        left.set(share);
    }

    /** Why the command is not taken, if so. */
    public Optional<Refusal> refusal(Command command) {
        Optional<Refusal> closed = group.closed();
        boolean steps = share != SpaceReport.ANY;
        if (closed.isEmpty() && !steps) {
            return Optional.empty();
        }
        SpaceUse use = SpaceUse.of(command);
        if (use.grows()) {
            return closed;
        }
        return steps ? step(use.deletes()) : Optional.empty();
    }

    private Optional<Refusal> step(List<KeyInterval> deletes) {
        if (deletes.isEmpty()) {
            return Optional.empty();
        }
        long moves = deletes.stream().mapToLong(sizeOf).sum();
        if (share == SpaceReport.NOTHING) {
            return Optional.of(refusal(
                    "a member's disk has only the reserve for the log left: free space on it, or retry when"
                            + " the space of earlier deletes has been reclaimed",
                    0,
                    moves));
        }
        if (moves > share && moves > SMALL_BYTES) {
            return Optional.of(refusal(
                    "this deletes about " + ByteText.of(moves) + " at once, and the space left allows "
                            + ByteText.of(Math.max(share, SMALL_BYTES))
                            + " until the space of earlier deletes has been reclaimed: delete fewer keys at once",
                    Math.max(share, SMALL_BYTES),
                    moves));
        }
        return take(moves)
                ? Optional.empty()
                : Optional.of(refusal(
                        "deletes are throttled because very little space is left: try again",
                        Math.max(0, left.get()),
                        moves));
    }

    private boolean take(long bytes) {
        while (true) {
            long now = left.get();
            boolean first = now == share;
            if (bytes > now && !first) {
                return false;
            }
            // The first delete may exceed the budget, in which case no other is accepted until the next refill.
            if (left.compareAndSet(now, first ? Math.min(share - 1, now - bytes) : now - bytes)) {
                return true;
            }
        }
    }

    private static Refusal refusal(String message, long limit, long actual) {
        return new Refusal(
                ErrorCode.OUT_OF_SPACE,
                message,
                "storage.min-free-bytes",
                0,
                limit,
                actual,
                RETRY_STEP.toMillis(),
                null,
                null);
    }
}
