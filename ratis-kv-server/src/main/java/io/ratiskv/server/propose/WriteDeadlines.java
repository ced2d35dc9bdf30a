package io.ratiskv.server.propose;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.util.List;

/**
 * Completes a batcher's writes when their deadlines expire: a waiting write as not applied, and a write in flight with
 * an unknown outcome. A write in flight still counts as pending, because its entry continues.
 *
 * <p>Thread: any; never blocks.
 */
final class WriteDeadlines {
    private final WaitingWrites waiting;
    private final InFlightWindow window;

    WriteDeadlines(WaitingWrites waiting, InFlightWindow window) {
        this.waiting = waiting;
        this.window = window;
    }

    /** Completes all writes whose deadline has expired. */
    void pass(long nowNanos) {
        waiting.removeExpired(nowNanos).forEach(WriteDeadlines::notProposed);
        for (PendingWrite w : window.expired(nowNanos)) {
            w.refuse(Refusal.of(
                    ErrorCode.OUTCOME_UNKNOWN, "the deadline passed after the write was proposed; it may yet happen"));
        }
    }

    /** Returns the polled writes that are still to be proposed. The others are completed and no longer pending. */
    List<PendingWrite> shed(List<PendingWrite> polled, long nowNanos) {
        List<PendingWrite> expired =
                polled.stream().filter(w -> w.expired(nowNanos)).toList();
        if (expired.isEmpty()) {
            return polled;
        }
        waiting.release(expired);
        expired.forEach(WriteDeadlines::notProposed);
        return polled.stream().filter(w -> !w.expired(nowNanos)).toList();
    }

    /** Adds the deadlines of all that are not completed. */
    void addTo(Earliest due) {
        waiting.addDeadlines(due);
        window.addDeadlines(due);
    }

    /** Sets the alarm for the first of a batch that is in flight from now on. */
    static void setAlarm(List<PendingWrite> batch, Alarm alarm) {
        Earliest due = new Earliest();
        for (PendingWrite w : batch) {
            due.add(w.deadlineNanos);
        }
        due.set(alarm);
    }

    private static void notProposed(PendingWrite expired) {
        expired.refuse(Refusal.of(ErrorCode.DEADLINE_EXCEEDED, "the deadline passed before the write was proposed"));
    }
}
