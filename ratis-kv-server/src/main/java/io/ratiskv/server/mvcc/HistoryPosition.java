package io.ratiskv.server.mvcc;

/**
 * A position in history, before an event.
 *
 * @param event the number of the event in the revision, from 0
 */
public record HistoryPosition(long revision, int event) implements Comparable<HistoryPosition> {
    /** Before everything that happened after {@code revision}. */
    public static HistoryPosition after(long revision) {
        return new HistoryPosition(revision + 1, 0);
    }

    /** Whether part of the revision lies before it. */
    public boolean isInside() {
        return event > 0;
    }

    /** Everything up to this revision lies before it. */
    public long revisionBefore() {
        return revision - 1;
    }

    boolean isBefore(HistoryPosition other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(HistoryPosition other) {
        return revision == other.revision
                ? Integer.compare(event, other.event)
                : Long.compare(revision, other.revision);
    }
}
