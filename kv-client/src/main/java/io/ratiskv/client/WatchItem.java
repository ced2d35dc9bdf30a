package io.ratiskv.client;

import java.util.List;

/**
 * An item that a watch delivers. Items arrive in revision order. After taking an item, the application has seen every
 * change to the range up to its {@link #revision}; for a snapshot or reset, this holds after the last part. It can
 * resume later, even in another process, with {@code Watch.from(revision + 1)}.
 *
 * <p>The first item is a {@link Progress} with the revision after which changes are delivered or, for a watch with a
 * snapshot, the first part of the snapshot.
 *
 * <p>Snapshots and resets arrive in parts, contain each key once, and are complete only with the last part. If the
 * connection breaks earlier and nothing has changed in the meantime, the remaining parts follow. Otherwise the snapshot
 * or reset restarts at a new revision, and the earlier parts are obsolete. An application must therefore discard the
 * keys that it holds whenever a part's revision differs from that of the previous part.
 *
 * <p>Revisions start again if the cluster is rebuilt under its name. A watch that {@linkplain Watch#resets resets} then
 * delivers a {@link Reset}, whose revision may be lower than those of earlier items. Any other watch fails.
 */
public sealed interface WatchItem {
    /** Returns the revision that this item belongs to. */
    long revision();

    /**
     * A part of the range's state at {@code revision}, sorted by key.
     *
     * @param last whether this is the last part, which is followed by the changes after {@code revision}
     */
    record Snapshot(long revision, List<KeyValue> entries, boolean last) implements WatchItem {}

    /**
     * All events of one revision, at least one, in the order in which they occurred. The client assembles a large
     * revision before delivering it, regardless of the watch's window. A revision has at most 400,000 events and 96 MiB
     * of previous states.
     */
    record Changes(long revision, List<Event> events) implements WatchItem {}

    /**
     * Reports that all changes up to {@code revision} have been delivered. It is sent when the watch opens, on request,
     * after a period without changes, and before history is compacted. A newer progress item replaces one that has not
     * been taken yet.
     */
    record Progress(long revision) implements WatchItem {}

    /**
     * A part of the range's state at {@code revision}, sorted by key. A reset replaces the changes since the previous
     * item, which have been compacted. A key of the range that appears in no part does not exist at {@code revision}.
     * Only a watch with {@link Watch#fromSnapshot} or {@link Watch#resettingWhenCompacted} delivers resets.
     *
     * @param last whether this is the last part
     * @param removed in the last part, the keys that this watch had delivered and that no longer exist; empty if
     *     {@code removedKnown} is false
     * @param removedKnown in the last part, whether the watch could remember all the keys that it had delivered, which
     *     it does for up to 10,000. If not, compare the reset with the keys that you hold. The watch also does not know
     *     keys that existed before it and that it never delivered
     * @param compactRevision the revision up to which history was compacted
     */
    record Reset(
            long revision,
            List<KeyValue> entries,
            boolean last,
            List<Bytes> removed,
            boolean removedKnown,
            long compactRevision)
            implements WatchItem {}
}
