package io.ratiskv.server.propose;

import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.work.EntryWork;
import io.ratiskv.server.work.TooMuchWorkException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Admission control of the write path: accepts the writes that may be proposed and can complete in time, and refuses
 * the others. It estimates a write's queueing delay from its client's backlog and from the entries that have
 * settled ({@link DrainRate}), so a client is not refused for the backlog of another.
 *
 * <p>Thread: any; never blocks.
 */
final class WriteIntake {
    // The rest of the timeout is left for the entry itself, the network round trip and a retry by the client.
    private static final int WAIT_SHARE_OF_DEADLINE = 4;

    /** A client has the log to itself if no other has written for this long. */
    private static final long ALONE_AFTER_NANOS = Duration.ofSeconds(5).toNanos();

    /** The multiple of the target latency that is tolerated of such a client, and of range deletes. */
    private static final int TOLERANCE = 8;

    private final BatchLimits limits;
    private final FormatGate gate;
    private final WaitingWrites waiting;
    private final DrainRate drain = new DrainRate();
    private volatile @Nullable Object lastClient;
    private volatile long aloneFromNanos;

    /** @param waiting where admitted writes wait */
    WriteIntake(BatchLimits limits, FormatGate gate, WaitingWrites waiting) {
        this.limits = limits;
        this.gate = gate;
        this.waiting = waiting;
    }

    /**
     * Queues a newly submitted write, or returns why it cannot: {@code UNSUPPORTED_COMMAND}, {@code TOO_LARGE} or
     * {@code OVERLOADED}. A refused write is not completed here.
     */
    Optional<Refusal> admit(PendingWrite write) {
        Optional<Refusal> tooNew = gate.refusal(write.command);
        if (tooNew.isPresent()) {
            return tooNew;
        }
        if (write.bytes > limits.entryBytesMax()) {
            return Optional.of(Refusal.tooLarge(
                    "command", "the command is larger than a log entry may be", limits.entryBytesMax(), write.bytes));
        }
        if (write.operations > PendingWrite.OPERATIONS_MAX) {
            // Also protects a cluster whose log format has no budget yet.
            return Optional.of(Refusal.resultTooLarge(TooMuchWorkException.MESSAGE, EntryWork.BUDGET, 0));
        }
        if (!write.client.equals(lastClient)) {
            aloneFromNanos = write.submittedNanos + (lastClient == null ? 0 : ALONE_AFTER_NANOS);
            lastClient = write.client;
        }
        if (!write.renews && !isTakenInTime(write)) {
            return Optional.of(Refusal.overloaded(
                    "more writes are waiting on this member than can complete in time", 0, retryDelay(write)));
        }
        if (!waiting.offer(write)) {
            return Optional.of(Refusal.overloaded(
                    "too many writes are pending on this member",
                    limits.pending().bytesMax(),
                    limits.retryAfter()));
        }
        return Optional.empty();
    }

    /**
     * An entry with writes has settled.
     *
     * @param full whether writes were left over when it was closed
     */
    void settled(List<PendingWrite> batch, long begunNanos, long nowNanos, boolean full, long networkNanos) {
        boolean slow = nowNanos - begunNanos > TOLERANCE * drain.targetNanos();
        batch.forEach(w -> w.slow = slow);
        long cost = batch.stream().mapToLong(w -> w.cost).sum();
        boolean small = cost <= FairQueue.LIGHT_COST_MAX && batch.stream().noneMatch(w -> w.deletesRange);
        drain.settled(cost, begunNanos, nowNanos, full, small);
        drain.roundTripIsAtLeast(networkNanos);
    }

    /** The cost that heavy clients may have in flight. */
    long budget(long nowNanos) {
        return drain.budget() * (nowNanos - aloneFromNanos >= 0 ? TOLERANCE : 1);
    }

    // A write that would complete after its caller has stopped waiting only makes other writes miss their deadlines.
    private boolean isTakenInTime(PendingWrite write) {
        if (!waiting.holds(limits.batch().commandsMax(), limits.batch().bytesMax())) {
            return true; // It will be in the next entry.
        }
        return expectedWaitNanos(write) <= (write.deadlineNanos - write.submittedNanos) / WAIT_SHARE_OF_DEADLINE;
    }

    private long expectedWaitNanos(PendingWrite write) {
        return drain.nanosFor(waiting.backlog(write.client));
    }

    // The time until the client's backlog has drained. An earlier retry would be refused again, which also costs time.
    private Duration retryDelay(PendingWrite write) {
        Duration expected = Duration.ofNanos(expectedWaitNanos(write));
        return expected.compareTo(limits.retryAfter()) > 0 ? expected : limits.retryAfter();
    }
}
