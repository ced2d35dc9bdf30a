package io.ratiskv.server.watch;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchListResponse;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.RequestNeeds;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.mvcc.KeySpans;
import io.ratiskv.server.watch.CatchUp.Outcome;
import io.ratiskv.server.watch.Watcher.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends every watch its events, in rounds. In each round, newly applied events are passed to the matching
 * {@link WatchGroups}, encoded once for each group (sealed), and sent to the watches that can accept them. Each
 * connection that was written to is then flushed once.
 *
 * <p>The hub preserves order: any action that depends on a watch's position runs after the events applied before it.
 * {@link Watches} tracks the open watches, and {@link WatchDelivery} decides what each is sent next.
 *
 * <p>Thread: {@code watch}.
 */
final class WatchHub {
    private final WatchLimits limits;
    private final WatchParts parts;
    private final WatchGroups groups;
    private final CatchUpReader history;
    private final Watches watches;
    private final WatchSender sender;
    private final Progress progress;
    private final WatchDelivery delivery;
    /** As of the newest event that was handed over; null as long as there is no state. */
    private @Nullable Permissions permissions;

    private long compactRevision;
    private long fallsBehind;

    /** The newest revision that was handed over, taken or not. */
    private long arrived;

    /**
     * @param pool reads history
     * @param later runs something on the hub's thread, after what came before
     */
    WatchHub(
            WatchLimits limits,
            WatchParts parts,
            HistorySource source,
            BiConsumer<WatchLink, Runnable> pool,
            Consumer<Runnable> later,
            LongSupplier nanoTime) {
        this.limits = limits;
        this.parts = parts;
        FrameEncoder encoder = new FrameEncoder(limits.frameBytes(), parts::events);
        this.groups = new WatchGroups(encoder, limits.recentBytesMax());
        this.history = new CatchUpReader(
                parts.history(source),
                encoder,
                limits,
                pool,
                (catchUp, outcome) -> later.accept(() -> read(catchUp, outcome)));
        this.watches = new Watches(limits, groups, history);
        this.sender = new WatchSender(nanoTime, later, this::writable);
        this.progress = new Progress(groups, sender);
        this.delivery = new WatchDelivery(groups, watches, history, sender, progress);
    }

    // ---- rounds -----------------------------------------------------------------------------------------------

    void beginRound() {
        sender.beginRound();
    }

    /** Everything of the round was dealt with. */
    void endRound() {
        seal();
        history.start(groups.sealed());
        sender.endRound();
    }

    /** These were applied. Several batches in a row are sealed together. */
    void applied(EventBatch batch) {
        arrived = Math.max(arrived, batch.revision());
        if (batch.after() > groups.taken()) {
            skipped(batch.after(), compactRevision, null);
        }
        groups.take(batch);
        compacted(batch.compactRevision());
    }

    /** Events up to {@code revision} did not come here. If their keys are known, other watches stay synced. */
    void skipped(long revision, long compacted, @Nullable KeySpans keys) {
        arrived = Math.max(arrived, revision);
        seal();
        if (revision > groups.taken()) {
            parts.dropped(() -> fallBehind(
                    revision, group -> keys == null || group.selection().intersects(keys)));
        }
        compacted(compacted);
    }

    /** Makes the synced watches read the events that were dropped up to {@code revision} from history. */
    private void fallBehind(long revision, Predicate<WatchGroup> affected) {
        List<Watcher> lagging = new ArrayList<>();
        for (Watcher watcher : watches.all()) {
            if (watcher.isSynced() && affected.test(watcher.group())) {
                delivery.fallBehind(watcher);
                lagging.add(watcher);
                fallsBehind++;
            }
        }
        groups.breakAt(revision, affected);
        lagging.forEach(delivery::advance);
    }

    /** Encodes what was taken and sends it. Whatever depends on how far a watch is must do this first. */
    private void seal() {
        groups.seal(group -> forEach(group, delivery::sendFrames), group -> forEach(group, delivery::advance));
    }

    private static void forEach(WatchGroup group, Consumer<Watcher> what) {
        // By number: a watch may end meanwhile, and then the last one takes its place.
        for (int i = group.watchers().size() - 1; i >= 0; i--) {
            what.accept(group.watchers().get(i));
        }
    }

    /** Sends watches their progress before their last reported revision becomes unreadable. */
    private void compacted(long revision) {
        if (revision <= compactRevision) {
            return;
        }
        seal();
        compactRevision = revision;
        for (Watcher watcher : watches.all()) {
            if (watcher.isCurrent() && watcher.sentRevision < revision) {
                progress.ask(watcher);
                progress.sendIfRequested(watcher);
            }
        }
    }

    /** Permissions change at this point in the event order. Ends the watches whose callers are no longer permitted. */
    void accessChanged(Permissions now) {
        seal();
        permissions = now;
        for (Watcher watcher : List.copyOf(watches.all())) {
            if (watcher.state != State.OPENING) {
                endIfForbidden(watcher);
            }
        }
    }

    private boolean endIfForbidden(Watcher watcher) {
        Permissions now = permissions;
        Error refusal =
                now == null ? null : now.refusal(watcher.connected.link.caller(), RequestNeeds.of(watcher.request));
        if (refusal != null) {
            watches.refused(watcher, Refusal.of(refusal));
        }
        return refusal != null;
    }

    /** A page of history was read. */
    private void read(CatchUp catchUp, Outcome outcome) {
        seal();
        delivery.read(catchUp, outcome);
    }

    /** Time has passed. */
    void tick() {
        delivery.tryAgain();
        watches.all().forEach(progress::sendIfIdle);
    }

    // ---- opening and ending -----------------------------------------------------------------------------------

    /** Registers a watch, or refuses it and returns null if there are too many. It is {@link #opened} later. */
    @Nullable
    Watcher register(WatchRequest request, WatchLink link, long id, WatchReply reply) {
        Permissions now = permissions;
        long user = now == null ? Permissions.NOBODY : now.idOf(link.caller());
        return watches.register(request, link, id, reply, user, now != null && now.isSubjectToReserve(user));
    }

    /** Everything that was acknowledged before the watch was asked for is applied, and was handed over before this. */
    void opened(Watcher watcher) {
        if (watcher.state == State.OPENING) {
            seal();
            if (!endIfForbidden(watcher)) {
                delivery.begin(watcher);
            }
        }
    }

    /** The watch cannot be opened, or cannot continue. */
    void refused(Watcher watcher, Refusal refusal) {
        watches.refused(watcher, refusal);
    }

    /** The connection is gone, and its watches with it. */
    void closed(WatchLink link) {
        watches.closed(link);
    }

    /** Ends all watches, including future ones, so that their clients move to another member immediately. */
    void shutDown(Refusal why) {
        watches.shutDown(why);
    }

    /** Ends all watches with this refusal; further ones may be opened. */
    void endAll(Refusal why) {
        watches.endAll(why);
    }

    /** Ends all watches after a failure and resets the hub, whose state can no longer be trusted. */
    void abandonAll(Refusal why) {
        watches.abandonAll(why);
        groups.clear(arrived);
    }

    // ---- requests of clients ----------------------------------------------------------------------------------

    /** Returns whether there is such a watch. */
    boolean control(WatchControlRequest request, WatchLink link) {
        seal();
        Watcher watcher = watches.find(link, request.getWatch());
        if (watcher == null) {
            return false;
        }
        if (request.getCancel()) {
            cancel(watcher);
            return true;
        }
        watcher.windowUsed = Math.max(0, watcher.windowUsed - Integer.toUnsignedLong(request.getConsumedBytes()));
        if (request.getProgress()) {
            progress.ask(watcher);
        }
        delivery.advance(watcher);
        return true;
    }

    private void cancel(Watcher watcher) {
        long sentRevision = watcher.isCurrent() ? groups.sealed() : watcher.sentRevision;
        watches.end(watcher);
        watcher.reply.ended(FrameEncoder.canceled(sentRevision).answer());
    }

    /** The connection is writable again. */
    private void writable(WatchConnection connected) {
        seal();
        List.copyOf(connected.watchers.values()).forEach(delivery::advance);
    }

    // ---- statistics -------------------------------------------------------------------------------------------

    int size() {
        return watches.size();
    }

    /** Scans all watches. */
    WatchStatistics figures(long overflows) {
        int current = 0;
        for (Watcher watcher : watches.all()) {
            current += watcher.isCurrent() ? 1 : 0;
        }
        return new WatchStatistics(
                watches.size(),
                watches.size() - current,
                groups.size(),
                groups.recentBytes(),
                sender.sentEvents(),
                sender.sentBytes(),
                fallsBehind,
                overflows);
    }

    long recentBytes() {
        return groups.recentBytes();
    }

    WatchListResponse list(Predicate<Caller> ofCaller) {
        seal();
        List<Watcher> shown = watches.all().stream()
                .filter(watcher -> ofCaller.test(watcher.connected.link.caller()))
                .toList();
        return WatchStatuses.of(shown, groups.sealed(), limits.listBytesMax());
    }
}
