package io.ratiskv.jepsen.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response in a watch history. */
public sealed interface WatchResult {
    /**
     * A write took effect.
     *
     * @param deleted the keys that it deleted; null if the response did not contain them
     */
    record Written(long revision, @Nullable List<String> deleted) implements WatchResult {}

    /** A write that had ended unknown did not happen and never will. */
    record NotWritten() implements WatchResult {}

    /**
     * An item.
     *
     * @param position the watch's own position after this item
     */
    record Delivered(ReceivedItem item, long position) implements WatchResult {
        @Override
        public String toString() {
            return item + " (at " + position + ")";
        }
    }

    /**
     * The state of the range.
     *
     * @param compactRevision history up to here is gone by now, at least
     */
    record State(long revision, List<ReceivedState> entries, long compactRevision) implements WatchResult {
        public State {
            entries = List.copyOf(entries);
        }
    }

    /** An item without events. */
    record Done() implements WatchResult {}
}
