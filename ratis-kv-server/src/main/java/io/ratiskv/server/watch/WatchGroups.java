package io.ratiskv.server.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.server.mvcc.KeyEvent;
import io.ratiskv.server.mvcc.WaiterFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Routes events to the watches that they match. Watches with equal selections form one {@link WatchGroup}; single keys
 * are looked up by hash, and ranges in a {@link RangeIndex}. Events are first <i>taken</i> (assigned to their groups)
 * and later <i>sealed</i> (encoded once for each group).
 *
 * <p>It also bounds the recent frames of all groups together, even while they are being encoded. When the bound is
 * exceeded, the group that has held frames the longest loses its oldest one.
 *
 * <p>Thread: {@code watch}.
 */
final class WatchGroups {
    private final FrameEncoder encoder;
    private final long recentBytesMax;
    private final Map<Selection, WatchGroup> all = new HashMap<>();
    private final Map<ByteString, List<WatchGroup>> byKey = new HashMap<>();
    private RangeIndex ranges = new RangeIndex();
    private final Set<WatchGroup> unsealed = new LinkedHashSet<>();
    private final Set<WatchGroup> holding = new LinkedHashSet<>();
    private long recentBytes;

    /** What happened up to here was taken. */
    private long taken;

    /** And up to here it was encoded, too. */
    private long sealed;

    WatchGroups(FrameEncoder encoder, long recentBytesMax) {
        this.encoder = encoder;
        this.recentBytesMax = recentBytesMax;
    }

    /** The newest revision whose events were taken, or skipped. */
    long taken() {
        return taken;
    }

    /** The newest revision whose events were sealed, or skipped. */
    long sealed() {
        return sealed;
    }

    /** How many there are. */
    int size() {
        return all.size();
    }

    /** The group of all watches with this selection. */
    WatchGroup of(Selection selection) {
        WatchGroup known = all.get(selection);
        if (known != null) {
            return known;
        }
        WatchGroup group = new WatchGroup(selection, sealed);
        all.put(selection, group);
        if (selection.isSingle()) {
            byKey.computeIfAbsent(selection.key(), key -> new ArrayList<>(1)).add(group);
        } else {
            ranges.add(group);
        }
        return group;
    }

    /** Removes a group that has no watches left. */
    void remove(WatchGroup group) {
        Selection selection = group.selection();
        all.remove(selection);
        if (selection.isSingle()) {
            byKey.computeIfPresent(selection.key(), (key, same) -> {
                same.remove(group);
                return same.isEmpty() ? null : same;
            });
        } else {
            ranges.remove(group);
        }
        unsealed.remove(group);
        forget(group);
    }

    /** Passes each new event to the groups that it matches. */
    void take(EventBatch batch) {
        for (KeyEvent event : batch.events()) {
            if (event.revision() > taken) {
                take(event, batch);
            }
        }
        taken = Math.max(taken, batch.revision());
    }

    private void take(KeyEvent event, EventBatch batch) {
        List<WatchGroup> same = byKey.get(UnsafeByteOperations.unsafeWrap(event.key()));
        if (same != null) {
            same.forEach(group -> take(group, event, batch));
        }
        ranges.forEachHolding(event.key(), group -> take(group, event, batch));
    }

    private void take(WatchGroup group, KeyEvent event, EventBatch batch) {
        WaiterFilter waiters = group.selection().waiters();
        KeyEvent selected = waiters == null ? event : waiters.select(event, batch::kindOf);
        if (selected != null && group.take(selected)) {
            unsealed.add(group);
        }
    }

    /**
     * Encodes the events taken so far, group by group and frame by frame. Each frame is sent before the next is
     * created, so that frames that no longer fit are not retained.
     *
     * @param send sends the watches of a group the frames that they have not yet received. Each watch then knows where
     *     the next frame starts, even if that frame is dropped
     * @param sent called when all frames of a group have been sent
     */
    void seal(Consumer<WatchGroup> send, Consumer<WatchGroup> sent) {
        if (taken == sealed) {
            return;
        }
        long after = sealed;
        sealed = taken;
        List<WatchGroup> news = new ArrayList<>(unsealed);
        unsealed.clear();
        for (WatchGroup group : news) {
            group.seal(encoder, after, taken, bytes -> {
                recentBytes += bytes;
                holding.add(group);
                send.accept(group);
                trim(group);
            });
            sent.accept(group);
        }
    }

    /**
     * Events up to {@code revision} were missed, so the affected groups cannot continue from an earlier frame. All events
     * taken so far are sealed.
     */
    void breakAt(long revision, Predicate<WatchGroup> affected) {
        for (WatchGroup group : all.values()) {
            if (affected.test(group)) {
                recentBytes -= group.breakAt(revision);
                holding.remove(group);
            }
        }
        skipTo(revision);
    }

    /** Forgets all groups, because no watches are left, and continues after {@code revision}. */
    void clear(long revision) {
        all.values().forEach(group -> group.breakAt(revision));
        all.clear();
        byKey.clear();
        ranges = new RangeIndex();
        unsealed.clear();
        holding.clear();
        recentBytes = 0;
        skipTo(revision);
    }

    /** Continues after {@code revision}. All events taken so far are sealed. */
    private void skipTo(long revision) {
        taken = revision;
        sealed = revision;
    }

    /** Drops the frames that no watch needs, or that exceed the bound. */
    void trim(WatchGroup group) {
        if (group.isHolding() && !group.isNeeded()) {
            forget(group);
        }
        while (recentBytes > recentBytesMax) {
            WatchGroup longest = holding.iterator().next();
            recentBytes -= longest.dropOldest();
            if (!longest.isHolding()) {
                holding.remove(longest);
            }
        }
    }

    /** Memory that recent frames take. */
    long recentBytes() {
        return recentBytes;
    }

    private void forget(WatchGroup group) {
        recentBytes -= group.dropAll();
        holding.remove(group);
    }
}
