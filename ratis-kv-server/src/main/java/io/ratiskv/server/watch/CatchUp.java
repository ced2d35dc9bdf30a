package io.ratiskv.server.watch;

import com.google.protobuf.ByteString;
import io.ratiskv.server.mvcc.HistoryPosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of history or state, read once for all watches that need the same page. Thread: {@code watch}, except for
 * the final fields.
 */
final class CatchUp {
    /**
     * Specifies a page to read.
     *
     * @param events the history position at which to start; null to read a state
     * @param stateRevision the revision of the state
     * @param stateFrom the key at which the page of the state starts
     */
    record Page(
            WatchGroup group,
            boolean newestOnly,
            @Nullable HistoryPosition events,
            long stateRevision,
            ByteString stateFrom,
            long resetBecause) {}

    /** What came of it: one of these. */
    sealed interface Outcome {
        /** @param frame null if there was nothing to send */
        record Events(@Nullable EventFrame frame, HistoryPosition next) implements Outcome {}

        /** @param nextKey null if this was the last */
        record State(Frame frame, @Nullable ByteString nextKey) implements Outcome {}

        record Compacted(long oldestReadable) implements Outcome {}

        /** Nothing can be read now. */
        record Unavailable() implements Outcome {}

        /** Nothing was read, because the hub has not yet taken earlier pages. */
        record Postponed() implements Outcome {}

        record Failed(String why) implements Outcome {}
    }

    final Page page;
    /** The connection in whose turn it is read; null until then. */
    @Nullable
    WatchConnection owner;

    final List<Watcher> watchers = new ArrayList<>();

    CatchUp(Page page) {
        this.page = page;
    }
}
