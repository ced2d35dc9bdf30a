package io.ratiskv.jepsen.history;

import java.util.List;

/**
 * One item that a watch delivered.
 *
 * @param kind the kind of item
 * @param revision the revision that the watch has reached with this item
 * @param events the events, if the item contains changes
 * @param entries the entries, if the item is a part of a snapshot or reset
 * @param last whether this is the last such part
 * @param removed in the last part of a reset, the previously delivered keys that no longer exist
 * @param removedKnown whether {@code removed} is complete
 * @param compactRevision for a reset, the revision up to which history has been compacted
 * @param reason why the watch ended, if it did
 */
public record ReceivedItem(
        Kind kind,
        long revision,
        List<ReceivedEvent> events,
        List<ReceivedState> entries,
        boolean last,
        List<String> removed,
        boolean removedKnown,
        long compactRevision,
        String reason) {
    /** What it is. */
    public enum Kind {
        SNAPSHOT,
        CHANGES,
        PROGRESS,
        RESET,
        /** The watch is over because history was compacted and it wanted no reset. */
        END_COMPACTED,
        /** The watch ended for another reason, which is always a violation. */
        END_FAILED
    }

    public ReceivedItem {
        events = List.copyOf(events);
        entries = List.copyOf(entries);
        removed = List.copyOf(removed);
    }

    /** Events of one revision. */
    public static ReceivedItem changes(long revision, List<ReceivedEvent> events) {
        return new ReceivedItem(Kind.CHANGES, revision, events, List.of(), true, List.of(), true, 0, "");
    }

    /** A mark. */
    public static ReceivedItem progress(long revision) {
        return new ReceivedItem(Kind.PROGRESS, revision, List.of(), List.of(), true, List.of(), true, 0, "");
    }

    /** A part of the initial snapshot. */
    public static ReceivedItem snapshot(long revision, List<ReceivedState> entries, boolean last) {
        return new ReceivedItem(Kind.SNAPSHOT, revision, List.of(), entries, last, List.of(), true, 0, "");
    }

    /** A part of the state after a reset. */
    public static ReceivedItem reset(
            long revision,
            List<ReceivedState> entries,
            boolean last,
            List<String> removed,
            boolean removedKnown,
            long compactRevision) {
        return new ReceivedItem(
                Kind.RESET, revision, List.of(), entries, last, removed, removedKnown, compactRevision, "");
    }

    /** The end of a watch. */
    public static ReceivedItem end(boolean compacted, String reason) {
        return new ReceivedItem(
                compacted ? Kind.END_COMPACTED : Kind.END_FAILED,
                0,
                List.of(),
                List.of(),
                true,
                List.of(),
                true,
                0,
                reason);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case CHANGES -> "changes " + revision + " " + events;
            case PROGRESS -> "progress " + revision;
            case SNAPSHOT -> "snapshot " + revision + (last ? "" : "...") + " " + entries;
            case RESET ->
                "reset " + revision + (last ? "" : "...") + " " + entries + " compacted " + compactRevision
                        + " removed " + removed + (removedKnown ? "" : " and perhaps more");
            case END_COMPACTED, END_FAILED -> "end: " + reason;
        };
    }
}
