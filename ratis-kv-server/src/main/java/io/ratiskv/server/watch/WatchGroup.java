package io.ratiskv.server.watch;

import io.ratiskv.server.mvcc.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The state that all watches with one {@link Selection} share: events that are not encoded yet, and the recent frames
 * that one of the watches still needs. Each synced watch knows the number of its next frame.
 *
 * <p>Thread: {@code watch}.
 */
final class WatchGroup {
    /** The approximate memory overhead of a frame. */
    private static final int FRAME_OVERHEAD_BYTES = 128;

    private final Selection selection;
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<KeyEvent> unsealed = new ArrayList<>();
    private final FrameRing recent = new FrameRing();

    /** Every event after this revision, up to the newest that is sealed, is in {@link #recent}. */
    private long complete;

    /** Watches that read history to join here. */
    private int joining;

    /** @param revision the newest that is sealed */
    WatchGroup(Selection selection, long revision) {
        this.selection = selection;
        this.complete = revision;
    }

    Selection selection() {
        return selection;
    }

    List<Watcher> watchers() {
        return watchers;
    }

    void add(Watcher watcher) {
        watcher.place = watchers.size();
        watchers.add(watcher);
    }

    void remove(Watcher watcher) {
        Watcher last = watchers.remove(watchers.size() - 1);
        if (last != watcher) {
            watchers.set(watcher.place, last);
            last.place = watcher.place;
        }
    }

    void joining(int more) {
        joining += more;
    }

    /** Takes an event that lies in its range. Returns whether it is the first one that is not sealed. */
    boolean take(KeyEvent event) {
        if (!selection.takes(event)) {
            return false;
        }
        unsealed.add(event);
        return unsealed.size() == 1;
    }

    /**
     * Makes frames of what was taken after one revision up to another; none if no watch would be sent them.
     *
     * @param made gets the memory that a frame takes, before the next one is made
     */
    void seal(FrameEncoder encoder, long after, long upTo, LongConsumer made) {
        if (isFollowed()) {
            encoder.applied(unsealed, selection.previous(), after, upTo, frame -> {
                recent.add(frame);
                made.accept(bytesOf(frame));
            });
        } else {
            complete = upTo;
        }
        unsealed.clear();
    }

    /** Whether a watch is sent changes as they are applied, or may be when it joins. */
    private boolean isFollowed() {
        return joining > 0 || watchers.stream().anyMatch(Watcher::isSynced);
    }

    /** Number that the next frame will get. */
    long end() {
        return recent.end();
    }

    boolean has(long number) {
        return number >= recent.first();
    }

    EventFrame frame(long number) {
        return recent.get(number);
    }

    /**
     * Returns the frame at which a watch continues that has been sent exactly the events up to a revision; -1 if the
     * recent frames do not determine it.
     *
     * @param sealed the newest sealed revision
     */
    long join(long revision, long sealed) {
        if (revision < complete || revision > sealed) {
            return -1;
        }
        long number = recent.firstAfter(revision);
        // A frame with events from before, too, would send them twice.
        return number < end() && recent.get(number).firstRevision() <= revision ? -1 : number;
    }

    boolean isHolding() {
        return recent.end() > recent.first();
    }

    /** Whether a watch needs the recent frames, or may when it joins. */
    boolean isNeeded() {
        if (joining > 0) {
            return true;
        }
        long end = end();
        for (Watcher watcher : watchers) {
            if (watcher.isSynced() && watcher.nextFrame < end) {
                return true;
            }
        }
        return false;
    }

    /** Drops the oldest frame. Returns the memory that it took. */
    long dropOldest() {
        EventFrame dropped = recent.removeFirst();
        complete = Math.max(complete, dropped.lastRevision());
        return bytesOf(dropped);
    }

    /** Events up to {@code revision} were missed, so the retained frames are useless. Returns the memory freed. */
    long breakAt(long revision) {
        long freed = dropAll();
        unsealed.clear();
        complete = revision;
        return freed;
    }

    /** Returns the memory that was freed. */
    long dropAll() {
        long freed = 0;
        while (isHolding()) {
            freed += dropOldest();
        }
        return freed;
    }

    private static long bytesOf(EventFrame frame) {
        return (long) frame.answerBytes() + FRAME_OVERHEAD_BYTES;
    }
}
