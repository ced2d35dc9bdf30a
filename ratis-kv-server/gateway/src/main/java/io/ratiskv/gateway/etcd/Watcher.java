package io.ratiskv.gateway.etcd;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Event;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest.FilterType;
import io.ratiskv.protocol.platform.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a stream, and its position. It can be suspended, which closes its watch at the member, and later resumes
 * from the history.
 *
 * <p>Thread: the event loop of the call.
 */
final class Watcher {
    /** Receives what a watcher gets from the member. */
    interface Owner {
        /** The member has accepted the watch, at first or after a suspension. */
        void opened(Watcher watcher);

        /** Returns false if the events cannot be sent now, which suspends the watcher. */
        boolean changed(Watcher watcher, long revision, List<Event> events);

        /** The watcher's position may have advanced. */
        void progressed(Watcher watcher);

        void failed(Watcher watcher, Throwable failure);

        CompletableFuture<RangeResult> read(Range range);

        /** Returns the newest revision that the gateway has seen. */
        long revision();
    }

    final long id;
    final WatchCreateRequest request;
    private final Watch watch;
    private final boolean filtersAll;
    private final WatchClients.Slot slot;
    private final Call call;
    private final Owner owner;
    private @Nullable MemberWatch open;
    private boolean accepted;

    /** False if the start had not been written when the watch was created, or its events were refused once. */
    private boolean mayStartCompacted;

    private boolean closed;

    /** The revision up to which all events were passed on; -1 while a watch from now is not open yet. */
    private long position;

    /** The revision of the last events that were passed on, or the position at which the watch was created. */
    private long reported = -1;

    /** The revision of the first event that the client wants. */
    private final long start;

    Watcher(
            long id,
            WatchCreateRequest request,
            KeyRange keys,
            Duration progress,
            WatchClients.Slot slot,
            Call call,
            Owner owner) {
        this.id = id;
        this.request = request;
        this.slot = slot;
        this.call = call;
        this.owner = owner;
        boolean noPuts = request.getFiltersList().contains(FilterType.NOPUT);
        boolean noDeletes = request.getFiltersList().contains(FilterType.NODELETE);
        filtersAll = noPuts && noDeletes;
        Watch base = Watch.of(keys).named("gateway").progressEvery(progress);
        base = noPuts ? base.onlyDeletes() : noDeletes ? base.onlyPuts() : base;
        watch = request.getPrevKv() ? base.withPrevious() : base;
        start = request.getStartRevision();
        position = start - 1;
        mayStartCompacted = start <= owner.revision();
    }

    long position() {
        return position;
    }

    /**
     * Returns whether a progress notification would let the client resume later than it otherwise does. Some clients
     * resume at its revision instead of after it, so that revision must have no event of this watch.
     */
    boolean hasUnreportedProgress() {
        return reported >= 0 && position > reported && position >= start;
    }

    /** Opens the watch at the member, after the current position. */
    void resume() {
        openFrom(position + 1);
    }

    private void openFrom(long revision) {
        accepted = false;
        open = MemberWatch.open(slot, watch.from(revision), call, item -> told(item, revision), failure -> {
            if (failure instanceof FutureRevisionException && revision > 0 && position < start) {
                // A member does not wait for a revision, so the watch starts now and drops the earlier events.
                openFrom(0);
            } else if (failure instanceof CompactedException compacted
                    && revision == 0
                    && compacted.oldestRevision() < start
                    && position < start) {
                // Only revisions before the start are gone, which the watch would have dropped.
                resume();
            } else if (failure instanceof CompactedException compacted
                    && compacted.oldestRevision() == start
                    && position < start
                    && mayStartCompacted
                    && !Objects.requireNonNull(open).wasPaused()) {
                startAtCompactedRevision(compacted);
            } else {
                open = null;
                owner.failed(this, failure);
            }
        });
    }

    /**
     * Patroni and others watch from the revision of a read, which must work while it is the latest, even if a restore
     * or an operator has compacted it. Its puts can still be read; its deletions cannot.
     */
    private void startAtCompactedRevision(CompactedException compacted) {
        open = null;
        owner.read(Range.of(watch.keys()).modifiedBetween(start, start))
                .thenAccept(found -> {
                    if (closed) {
                        return;
                    }
                    if (found.revision() != start) {
                        throw compacted;
                    }
                    List<Event> puts = found.entries().stream()
                            .filter(entry -> watch.puts())
                            .map(entry -> new Event(Event.Type.PUT, entry, Optional.empty()))
                            .toList();
                    told(puts.isEmpty() ? new WatchItem.Progress(start) : new WatchItem.Changes(start, puts), start);
                    if (position == start) {
                        resume();
                    }
                })
                .exceptionally(failure -> {
                    if (!closed) {
                        owner.failed(this, Futures.cause(failure));
                    }
                    return null;
                });
    }

    private void told(WatchItem item, long openedFrom) {
        if (!accepted) {
            if (openedFrom == 0 && start > 0 && item.revision() >= start) {
                // The store passed the start between the two attempts.
                suspend();
                resume();
                return;
            }
            accepted = true;
            position = Math.max(position, item instanceof WatchItem.Progress ? item.revision() : item.revision() - 1);
            if (reported < 0) {
                reported = start == 0 ? position : start - 1;
            }
            owner.opened(this);
        }
        if (item instanceof WatchItem.Changes changes && changes.revision() > position && !filtersAll) {
            if (owner.changed(this, changes.revision(), changes.events())) {
                position = changes.revision();
                reported = position;
            } else {
                suspendBefore(changes.revision());
            }
        } else {
            position = Math.max(position, item.revision());
        }
        owner.progressed(this);
    }

    void requestProgress() {
        if (open != null) {
            open.requestProgress();
        }
    }

    /** Suspends the watcher, so that it resumes with this revision, whose events its owner has not sent. */
    void suspendBefore(long revision) {
        position = revision - 1;
        reported = Math.min(reported, position);
        mayStartCompacted = false;
        suspend();
    }

    private void suspend() {
        if (open != null) {
            open.close();
            open = null;
        }
    }

    void close() {
        closed = true;
        suspend();
        slot.close();
    }
}
