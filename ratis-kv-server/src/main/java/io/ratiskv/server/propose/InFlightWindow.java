package io.ratiskv.server.propose;

import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.consensus.RequestOrigin;
import io.ratiskv.server.runtime.Earliest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the batches that are proposed and not yet settled.
 *
 * <p>Thread: any.
 */
final class InFlightWindow {
    /** One proposed batch. Identity is what counts. */
    static final class Flight {
        final List<PendingWrite> writes;
        final EntryStages stages = new EntryStages();
        final long begunNanos;
        private boolean overdue;

        Flight(List<PendingWrite> writes, long begunNanos) {
            this.writes = writes;
            this.begunNanos = begunNanos;
        }

        long ageNanos(long nowNanos) {
            return nowNanos - begunNanos;
        }

        /** The summary that observers receive when the batch has settled. */
        SettledEntry settled(long nowNanos, boolean applied) {
            long bytes = 0;
            long submitted = begunNanos;
            RequestOrigin oldest = RequestOrigin.UNKNOWN;
            for (PendingWrite w : writes) {
                bytes += w.bytes;
                if (w.submittedNanos - submitted < 0) {
                    submitted = w.submittedNanos;
                    oldest = w.origin();
                }
            }
            return new SettledEntry(writes.size(), bytes, submitted, begunNanos, stages, oldest, nowNanos, applied);
        }
    }

    private final IntSupplier capacity;
    private final Set<Flight> flights = new LinkedHashSet<>();
    private @Nullable Flight newest;

    InFlightWindow(IntSupplier capacity) {
        this.capacity = capacity;
    }

    synchronized boolean hasCapacity() {
        return flights.size() < capacity.getAsInt();
    }

    synchronized boolean isIdle() {
        return flights.isEmpty();
    }

    synchronized boolean hasWrites() {
        return newest != null;
    }

    /** The age of the newest unsettled batch that has writes; the maximum value if there is none. */
    synchronized long newestAgeNanos(long nowNanos) {
        Flight flight = newest;
        return flight == null ? Long.MAX_VALUE : nowNanos - flight.begunNanos;
    }

    synchronized Flight open(List<PendingWrite> writes, long nowNanos) {
        Flight flight = new Flight(writes, nowNanos);
        flights.add(flight);
        if (!writes.isEmpty()) {
            newest = flight;
        }
        return flight;
    }

    /** The batch has settled; false if it had before. */
    synchronized boolean close(Flight flight) {
        // Entries settle in order, so none is in flight once the newest has settled.
        if (newest == flight) {
            newest = null;
        }
        return flights.remove(flight);
    }

    /** Adds the deadlines of writes that are not completed. */
    synchronized void addDeadlines(Earliest due) {
        for (Flight flight : flights) {
            if (!flight.overdue) {
                flight.writes.stream().filter(w -> !w.isCompleted()).forEach(w -> due.add(w.deadlineNanos));
            }
        }
    }

    /** Writes in flight whose deadline has passed and which are not completed. Their batch keeps its place. */
    synchronized List<PendingWrite> expired(long nowNanos) {
        List<PendingWrite> expired = new ArrayList<>();
        for (Flight flight : flights) {
            if (flight.overdue) {
                continue;
            }
            int unanswered = 0;
            for (PendingWrite w : flight.writes) {
                if (!w.isCompleted()) {
                    unanswered++;
                    if (w.expired(nowNanos)) {
                        expired.add(w);
                        unanswered--;
                    }
                }
            }
            flight.overdue = unanswered == 0;
        }
        return expired;
    }
}
