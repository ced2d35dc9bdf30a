package io.ratiskv.server.watch;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.mvcc.HistoryPosition;
import org.jspecify.annotations.Nullable;

/**
 * The state of one watch: its request, its position and its statistics. It makes no decisions. Thread: {@code watch}.
 */
final class Watcher {
    enum State {
        /** Waits for the barrier. */
        OPENING,
        /** Is sent the state of its range, page by page. */
        STATE,
        /** Reads history, or waits for its client to take what it would read. */
        BEHIND,
        /** Is sent changes as they are applied. */
        SYNCED,
        ENDED
    }

    final WatchRequest request;
    final Selection selection;
    final WatchReply reply;
    final WatchConnection connected;
    final long id;
    final int windowBytes;
    final long progressNanos;

    State state = State.OPENING;

    /** Its index among the watches of its group, and among those of this member. */
    int place;

    int memberPlace;

    /** Set as long as it is neither opening nor ended. */
    @Nullable
    WatchGroup group;

    /** The position that it is sent next. For a SYNCED watch that has been sent all frames, this is a lower bound. */
    HistoryPosition next = HistoryPosition.after(0);

    /** It was sent a part of the revision of {@link #next}. */
    boolean inParts;

    /** SYNCED: number of the frame that is sent next. */
    long nextFrame;

    /** STATE: the revision and the first key of the next page. */
    long stateRevision;

    ByteString stateFrom = ByteString.EMPTY;

    /** STATE: why, if history was compacted away; else 0. */
    long resetBecause;

    /** What is being read for it. */
    @Nullable
    CatchUp reading;

    /** The size of the page that was discarded for lack of memory, or 0. */
    int neededBytes;

    /** Sent and not yet consumed. */
    long windowUsed;

    /** Newest revision that its client knows of in any way. */
    long sentRevision;

    /** Its client wants to know when everything up to this revision was sent; 0 = does not. */
    long progressRequested;

    /** Whose share of the member's watches it counts against. */
    long user;

    long lastSentNanos;
    long events;
    long bytes;
    long resets;

    Watcher(
            WatchRequest request,
            WatchReply reply,
            WatchConnection connected,
            long id,
            int windowBytes,
            long progressNanos) {
        this.request = request;
        this.selection = Selection.of(request);
        this.reply = reply;
        this.connected = connected;
        this.id = id;
        this.windowBytes = windowBytes;
        this.progressNanos = progressNanos;
    }

    boolean isSynced() {
        return state == State.SYNCED;
    }

    boolean hasWindow() {
        return windowUsed < windowBytes;
    }

    WatchGroup group() {
        WatchGroup joined = group;
        if (joined == null) {
            throw new IllegalStateException("a watch that is " + state + " has no group");
        }
        return joined;
    }

    /** Whether it is sent changes as they are applied and was sent them all. */
    boolean isCurrent() {
        return state == State.SYNCED && nextFrame == group().end();
    }

    /** Everything up to this revision was sent. */
    long progressRevision(long sealed) {
        return isCurrent() ? sealed : next.revisionBefore();
    }

    /** In the middle of a revision or of a state there is no progress to report. */
    boolean canSendProgress() {
        return isCurrent() || ((state == State.SYNCED || state == State.BEHIND) && !inParts);
    }
}
