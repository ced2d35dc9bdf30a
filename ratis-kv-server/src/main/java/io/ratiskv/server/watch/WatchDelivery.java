package io.ratiskv.server.watch;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.WatchResponse.Kind;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.mvcc.HistoryPosition;
import io.ratiskv.server.watch.CatchUp.Outcome;
import io.ratiskv.server.watch.Watcher.State;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides what a watch is sent next, from its first response on. It implements the state transitions of a
 * {@link Watcher}.
 *
 * <p>A watch has no queue of its own. A {@code SYNCED} watch receives changes as they are applied: it is sent the
 * recent frames of its group in order, as its window and its connection allow. If the next frame is no longer retained,
 * or events were dropped on their way to the hub, the watch is {@code BEHIND}: it reads history up to the newest sealed
 * revision, and rejoins the group exactly there. If that history has been compacted, or the client requested it, the
 * watch is sent the {@code STATE} of its range and then continues as {@code BEHIND}.
 *
 * <p>All events taken so far are sealed before any method here is called. Thread: {@code watch}.
 */
final class WatchDelivery {
    private final WatchGroups groups;
    private final Watches watches;
    private final CatchUpReader history;
    private final WatchSender sender;
    private final Progress progress;
    private final List<Watcher> retry = new ArrayList<>();

    WatchDelivery(WatchGroups groups, Watches watches, CatchUpReader history, WatchSender sender, Progress progress) {
        this.groups = groups;
        this.watches = watches;
        this.history = history;
        this.sender = sender;
        this.progress = progress;
    }

    // ---- starting ---------------------------------------------------------------------------------------------

    /** Sends the first response and as much more as possible, or a refusal if the start revision is in the future. */
    void begin(Watcher watcher) {
        long sealed = groups.sealed();
        long start = watcher.request.getStartRevision();
        if (start > sealed + 1) {
            watches.refused(
                    watcher,
                    Refusal.revision(ErrorCode.FUTURE_REVISION, "in the future; newest revision is " + sealed, sealed));
            return;
        }
        WatchGroup group = groups.of(watcher.selection);
        group.add(watcher);
        watcher.group = group;
        watcher.reply.created();
        watcher.next = HistoryPosition.after(start == 0 ? sealed : start - 1);
        watcher.sentRevision = watcher.next.revisionBefore();
        sender.send(watcher, FrameEncoder.withoutEvents(Kind.CREATED, watcher.sentRevision));
        if (watcher.request.getSnapshot()) {
            beginState(watcher, 0);
        } else if (start == 0 || start == sealed + 1) {
            watcher.state = State.SYNCED;
            watcher.nextFrame = group.end();
        } else {
            watcher.state = State.BEHIND;
        }
        advance(watcher);
    }

    private void beginState(Watcher watcher, long because) {
        watcher.state = State.STATE;
        watcher.inParts = false;
        watcher.stateRevision = groups.sealed();
        watcher.stateFrom = ByteString.EMPTY;
        watcher.resetBecause = because;
    }

    // ---- continuing -------------------------------------------------------------------------------------------

    /** Sends the watch what it can be sent now, or has it read. */
    void advance(Watcher watcher) {
        switch (watcher.state) {
            case SYNCED -> {
                sendFrames(watcher);
                if (watcher.state == State.BEHIND) {
                    readOn(watcher);
                }
            }
            case BEHIND, STATE -> readOn(watcher);
            case OPENING, ENDED -> {}
        }
        progress.sendIfRequested(watcher);
    }

    /** Resumes the watches for which history was unavailable. */
    void tryAgain() {
        List<Watcher> again = List.copyOf(retry);
        retry.clear();
        again.forEach(this::advance);
    }

    /** The watch's next events are not in the recent frames of its group. */
    void fallBehind(Watcher watcher) {
        if (watcher.isCurrent()) {
            watcher.next = HistoryPosition.after(groups.sealed());
        }
        watcher.state = State.BEHIND;
    }

    /** Sends a synced watch as many recent frames as it accepts. The watch falls behind if one of them was dropped. */
    void sendFrames(Watcher watcher) {
        if (!watcher.isSynced()) {
            return;
        }
        WatchGroup group = watcher.group();
        while (watcher.nextFrame < group.end()) {
            if (!group.has(watcher.nextFrame)) {
                watcher.state = State.BEHIND;
                return;
            }
            EventFrame frame = group.frame(watcher.nextFrame);
            if (!watcher.next.isInside() && watcher.next.revisionBefore() < frame.covers()) {
                // Nothing for it happened until then; history before that may be compacted by the time it is needed.
                watcher.next = HistoryPosition.after(frame.covers());
            }
            if (!sender.takes(watcher, frame.answerBytes())) {
                return;
            }
            sender.sendEvents(watcher, frame);
            watcher.nextFrame++;
        }
    }

    private void readOn(Watcher watcher) {
        if (watcher.reading != null || !sender.takes(watcher, watcher.neededBytes)) {
            return;
        }
        watcher.group().joining(1);
        history.want(page(watcher), watcher);
    }

    private static CatchUp.Page page(Watcher watcher) {
        boolean state = watcher.state == State.STATE;
        return new CatchUp.Page(
                watcher.group(),
                watcher.request.getCoalesce(),
                state ? null : watcher.next,
                state ? watcher.stateRevision : 0,
                state ? watcher.stateFrom : ByteString.EMPTY,
                state ? watcher.resetBecause : 0);
    }

    // ---- what was read ----------------------------------------------------------------------------------------

    /** A page was read. */
    void read(CatchUp catchUp, Outcome outcome) {
        history.ended(catchUp, outcome);
        for (Watcher watcher : List.copyOf(catchUp.watchers)) {
            watcher.reading = null;
            read(watcher, outcome);
            // Only now, because the recent frames are retained while a watch may still join.
            catchUp.page.group().joining(-1);
        }
        groups.trim(catchUp.page.group());
    }

    private void read(Watcher watcher, Outcome outcome) {
        switch (outcome) {
            case Outcome.Events events -> readEvents(watcher, events);
            case Outcome.State state -> readState(watcher, state);
            case Outcome.Compacted compacted -> reset(watcher, compacted.oldestReadable());
            case Outcome.Failed failed ->
                watches.refused(
                        watcher,
                        Refusal.of(ErrorCode.INTERNAL, "reading history failed on this member: " + failed.why()));
            case Outcome.Postponed _ -> advance(watcher);
            default -> retry.add(watcher);
        }
    }

    private void readEvents(Watcher watcher, Outcome.Events events) {
        boolean stuck = watcher.next.equals(events.next());
        EventFrame frame = events.frame();
        if (frame != null && discards(watcher, frame.frame())) {
            return;
        }
        if (frame != null) {
            sender.sendEvents(watcher, frame);
        } else if (watcher.inParts && events.next().revision() > watcher.next.revision()) {
            // What followed when the last part was sent has been superseded since, and is not sent any more.
            sender.send(watcher, FrameEncoder.withoutEvents(Kind.EVENTS, watcher.next.revision()));
            watcher.inParts = false;
        }
        watcher.next = events.next();
        join(watcher);
        if (stuck && watcher.state == State.BEHIND) {
            retry.add(watcher); // The store is not at the hub's revision; do not retry in a loop.
        } else {
            advance(watcher);
        }
    }

    /** A page for which there is no memory is read again once there is. */
    private boolean discards(Watcher watcher, Frame page) {
        boolean fits = watcher.connected.link.accepts(page.answer().length);
        watcher.neededBytes = fits ? 0 : page.answer().length;
        if (!fits) {
            readOn(watcher);
        }
        return !fits;
    }

    private void readState(Watcher watcher, Outcome.State state) {
        if (discards(watcher, state.frame())) {
            return;
        }
        sender.send(watcher, state.frame());
        ByteString nextKey = state.nextKey();
        if (nextKey != null) {
            watcher.stateFrom = nextKey;
        } else {
            watcher.next = HistoryPosition.after(watcher.stateRevision);
            watcher.sentRevision = watcher.stateRevision;
            watcher.state = State.BEHIND;
            join(watcher);
        }
        advance(watcher);
    }

    /** Switches the watch to live events, if its position is exactly where they start. */
    private void join(Watcher watcher) {
        if (watcher.next.isInside()) {
            return;
        }
        long frame = watcher.group().join(watcher.next.revisionBefore(), groups.sealed());
        if (frame >= 0) {
            watcher.state = State.SYNCED;
            watcher.nextFrame = frame;
        }
    }

    private void reset(Watcher watcher, long oldestReadable) {
        if (watcher.request.getNoReset()) {
            watches.refused(
                    watcher,
                    Refusal.revision(
                            ErrorCode.COMPACTED,
                            "what comes next is compacted; oldest readable revision is " + oldestReadable,
                            oldestReadable));
            return;
        }
        watcher.resets++;
        beginState(watcher, oldestReadable);
        advance(watcher);
    }
}
