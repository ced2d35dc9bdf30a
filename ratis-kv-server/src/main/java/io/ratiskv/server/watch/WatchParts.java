package io.ratiskv.server.watch;

import io.ratiskv.protocol.WatchResponse;

/**
 * Test seams for the mechanisms on which the watch guarantees depend. A test replaces one mechanism with a weaker one
 * and must observe the violation. No setting selects them; production always uses {@link #STANDARD}.
 */
public interface WatchParts {
    /** The production mechanisms. */
    WatchParts STANDARD = new WatchParts() {};

    /** Where watches that are behind read. */
    default HistorySource history(HistorySource source) {
        return source;
    }

    /** What watches are sent as it is applied. */
    default EventBatch applied(EventBatch batch) {
        return batch;
    }

    /**
     * Events were dropped on their way to the hub.
     *
     * @param readHistory has the watches read them from history
     */
    default void dropped(Runnable readHistory) {
        readHistory.run();
    }

    /** A message with events, before it is encoded. */
    default WatchResponse events(WatchResponse message) {
        return message;
    }

    default WatchLimits limits(WatchLimits configured) {
        return configured;
    }
}
