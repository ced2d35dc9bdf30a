package io.ratiskv.client.internal.connection.watch;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.internal.codec.Responses;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the items of a watch from the frames of successive members, and builds the request that resumes where the
 * last stream ended. It rejects frames that would repeat changes or go back in time.
 *
 * <p>It buffers the fragments of a revision until the last one arrives. The store's limits for one revision bound that
 * buffer: 400,000 events, and 96 MiB of previous states.
 *
 * <p>Thread: network.
 */
final class WatchAssembler {
    private static final long NONE = -1;

    /** An estimate of the objects of a decoded event. */
    private static final int EVENT_OVERHEAD_BYTES = 200;

    private final Watch watch;
    private final DeliveredKeys tracking;
    private final SharedEvents events;
    // Everything up to here was delivered; unknown until the watch is open.
    private long delivered = NONE;
    private List<Event> fragment = new ArrayList<>();
    private long fragmentRevision = NONE;
    private long fragmentBytes;
    // The revision of the snapshot or reset that is in progress, or was when the stream broke.
    private long stateRevision = NONE;
    private @Nullable Bytes stateKey;
    private boolean resetting;
    private long compactRevision;
    // The revision of the last part of a snapshot or reset that the application has received.
    private long partRevision = NONE;
    // Whether the revisions that the application has are those of a rebuilt cluster's predecessor.
    private boolean rebuilt;
    private boolean minRevisionVoid;

    WatchAssembler(Watch watch, DeliveredKeys tracking, SharedEvents events) {
        this.watch = watch;
        this.tracking = tracking;
        this.events = events;
    }

    /** Returns the request for the watch, or for its remainder. */
    WatchRequest request() {
        WatchRequest.Builder request = WatchMessages.request(watch).toBuilder();
        if (minRevisionVoid) {
            request.clearMinRevision();
        }
        if (resetting) {
            // Part of the state was already delivered, so older changes that another member may still have must not
            // follow it.
            request.setStartRevision(0).setSnapshot(true);
        } else if (delivered != NONE) {
            request.setStartRevision(delivered + 1).setSnapshot(false);
        }
        return request.build();
    }

    /** Discards an incomplete revision after the stream broke. The next stream sends its fragments again. */
    void cut() {
        // The next stream may name the same waiters differently: permissions can change, and so can a member's release.
        if (watch.waiters().isPresent() && watch.resets() && delivered != NONE) {
            stateRevision = NONE;
            resetting = true;
        }
        dropFragment();
        if (resetting) {
            tracking.resetBegins();
        }
    }

    /**
     * Continues in a history that repeats the revisions of the earlier one. The watch delivers the whole state again,
     * as if its position had been compacted.
     *
     * @return false if the watch needs a reset, but does not accept one
     */
    boolean restart() {
        dropFragment();
        minRevisionVoid = true;
        rebuilt = true;
        stateRevision = NONE;
        stateKey = null;
        compactRevision = 0;
        if (delivered == NONE && watch.fromRevision() == 0) {
            return true;
        }
        delivered = 0;
        resetting = true;
        tracking.resetBegins();
        return watch.resets();
    }

    private void dropFragment() {
        fragment = new ArrayList<>();
        fragmentRevision = NONE;
        fragmentBytes = 0;
    }

    /** Returns about the memory of the incomplete revision; 0 if there is none. */
    long fragmentBytes() {
        return fragmentBytes;
    }

    /**
     * Returns the items that this frame completes.
     *
     * @throws OutOfOrderException if the frame is out of order
     */
    List<WatchItem> items(WatchResponse frame) {
        long before = delivered;
        try {
            return separated(itemsOf(frame));
        } catch (OutOfOrderException untrue) {
            // None of its items is delivered, not even those that were in order.
            delivered = before;
            throw untrue;
        }
    }

    /** An application recognizes a new state by its revision, so an empty part separates two that have the same. */
    private List<WatchItem> separated(List<WatchItem> items) {
        WatchItem part = items.isEmpty() ? null : items.get(0);
        if (!(part instanceof WatchItem.Snapshot || part instanceof WatchItem.Reset)) {
            return items;
        }
        boolean ambiguous = rebuilt && part.revision() == partRevision;
        rebuilt = false;
        partRevision = part.revision();
        if (!ambiguous) {
            return items;
        }
        return List.of(
                part instanceof WatchItem.Reset
                        ? new WatchItem.Reset(0, List.of(), false, List.of(), false, compactRevision)
                        : new WatchItem.Snapshot(0, List.of(), false),
                part);
    }

    private List<WatchItem> itemsOf(WatchResponse frame) {
        return switch (frame.getKind()) {
            case CREATED -> created(frame.getRevision());
            case EVENTS -> events(frame);
            case PROGRESS -> progress(frame.getRevision());
            case SNAPSHOT -> resetting ? reset(frame) : snapshot(frame);
            case RESET -> reset(frame);
            case CANCELED, UNRECOGNIZED -> throw new OutOfOrderException("sent " + frame.getKind());
        };
    }

    private List<WatchItem> created(long revision) {
        if (delivered != NONE || watch.snapshot()) {
            return List.of();
        }
        delivered = revision;
        return List.of(new WatchItem.Progress(revision));
    }

    private List<WatchItem> progress(long revision) {
        if (delivered == NONE || resetting) {
            return List.of();
        }
        if (revision < delivered || !fragment.isEmpty()) {
            throw new OutOfOrderException(
                    "sent position " + revision + " after " + Math.max(delivered, fragmentRevision));
        }
        delivered = revision;
        return List.of(new WatchItem.Progress(revision));
    }

    private List<WatchItem> events(WatchResponse frame) {
        if (delivered == NONE || resetting || frame.getRevision() < delivered) {
            throw new OutOfOrderException("sent events of " + frame.getRevision() + " after " + delivered);
        }
        List<WatchItem> items = new ArrayList<>();
        for (Event event : events.of(frame)) {
            if (event.revision() != fragmentRevision) {
                complete(items);
                fragmentRevision = event.revision();
            }
            if (event.revision() <= delivered || event.revision() > frame.getRevision()) {
                throw new OutOfOrderException("sent an event of " + event.revision() + " after " + delivered
                        + ", up to " + frame.getRevision());
            }
            fragment.add(event);
        }
        if (!frame.getMore() || fragmentRevision != frame.getRevision()) {
            complete(items);
        }
        if (!frame.getMore()) {
            delivered = frame.getRevision();
        } else if (!fragment.isEmpty()) {
            fragmentBytes += frame.getSerializedSize() + (long) frame.getEventsCount() * EVENT_OVERHEAD_BYTES;
        }
        return items;
    }

    private void complete(List<WatchItem> items) {
        if (!fragment.isEmpty()) {
            items.add(new WatchItem.Changes(fragmentRevision, List.copyOf(fragment)));
            track(() -> tracking.changed(fragment));
            delivered = fragmentRevision;
            dropFragment();
        }
        fragmentRevision = NONE;
    }

    private List<WatchItem> snapshot(WatchResponse frame) {
        if (delivered != NONE) {
            throw new OutOfOrderException("sent a snapshot that was not asked for");
        }
        List<KeyValue> entries = part(frame);
        track(() -> tracking.exist(entries));
        boolean last = !frame.getMore();
        if (last) {
            stateEnds(frame.getRevision());
        }
        return entries.isEmpty() && !last
                ? List.of()
                : List.of(new WatchItem.Snapshot(frame.getRevision(), entries, last));
    }

    private List<WatchItem> reset(WatchResponse frame) {
        if (frame.getRevision() < delivered) {
            throw new OutOfOrderException("reset to " + frame.getRevision() + " after " + delivered);
        }
        // The rest of the revision was compacted away before it was sent.
        dropFragment();
        // A state of another revision restarts the reset, because keys of the earlier parts may have been deleted.
        if (!resetting || frame.getRevision() > stateRevision) {
            resetting = true;
            tracking.resetBegins();
        }
        compactRevision = Math.max(compactRevision, rebuilt ? frame.getRevision() : frame.getCompactRevision());
        // The keys of repeated parts still belong to the reset.
        List<KeyValue> all =
                frame.getKvsList().stream().map(Responses::keyValue).toList();
        List<KeyValue> entries = part(frame);
        track(() -> tracking.resetPart(all));
        if (frame.getMore()) {
            return entries.isEmpty()
                    ? List.of()
                    : List.of(new WatchItem.Reset(
                            frame.getRevision(), entries, false, List.of(), false, compactRevision));
        }
        boolean known = tracking.isKnown();
        WatchItem.Reset last =
                new WatchItem.Reset(frame.getRevision(), entries, true, tracking.resetEnds(), known, compactRevision);
        resetting = false;
        stateEnds(frame.getRevision());
        return List.of(last);
    }

    /**
     * Returns the entries that were not delivered yet. A state that restarts at the same revision is the same state.
     */
    private List<KeyValue> part(WatchResponse frame) {
        if (frame.getRevision() < stateRevision) {
            throw new OutOfOrderException("sent the state of " + frame.getRevision() + " after " + stateRevision);
        }
        if (frame.getRevision() > stateRevision) {
            stateRevision = frame.getRevision();
            stateKey = null;
        }
        // Anonymous waiters are not in the order of their keys, and members of different releases select different
        // keys.
        Bytes after = watch.waiters().isPresent() ? null : stateKey;
        List<KeyValue> entries = frame.getKvsList().stream()
                .map(Responses::keyValue)
                .filter(entry -> after == null || entry.key().compareTo(after) > 0)
                .toList();
        if (!entries.isEmpty()) {
            stateKey = entries.get(entries.size() - 1).key();
        }
        return entries;
    }

    private void stateEnds(long revision) {
        delivered = revision;
        stateRevision = NONE;
        stateKey = null;
    }

    private void track(Runnable action) {
        // Only resets need the tracked keys.
        if (watch.resets()) {
            action.run();
        }
    }
}
