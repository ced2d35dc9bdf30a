package io.ratiskv.server.watch;

import io.ratiskv.server.mvcc.HistoryPosition;

/**
 * An encoded frame of events, with its position in history. Immutable.
 *
 * @param events the number of events
 * @param covers the frame contains every event after this revision, up to {@code next}, that the watch needs and has
 *     not been sent before
 * @param firstRevision the revision of its first event
 * @param next the position at which the watch continues after it
 */
record EventFrame(Frame frame, int events, long covers, long firstRevision, HistoryPosition next) {
    /** Last revision of which it holds events, some or all. */
    long lastRevision() {
        return next.isInside() ? next.revision() : next.revisionBefore();
    }

    int answerBytes() {
        return frame.answer().length;
    }
}
