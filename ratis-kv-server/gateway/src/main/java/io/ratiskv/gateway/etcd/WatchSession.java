package io.ratiskv.gateway.etcd;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Event;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.Turns;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.rpc.RequestListener;
import io.ratiskv.gateway.rpc.ResponseStream;
import io.ratiskv.gateway.rpc.RpcException;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One stream of the service {@code etcdserverpb.Watch}, with any number of watches. Requests are answered in order.
 * Events that the reader cannot take yet are buffered, and dropped if another call needs their memory. A watch whose
 * events are dropped or do not fit is suspended until the stream has drained, and then continues from the history.
 *
 * <p>Thread: the event loop of the call.
 */
final class WatchSession implements RequestListener<WatchRequest>, Watcher.Owner {
    private static final long NO_WATCH = -1;
    private static final long UNSENT_BYTES_MAX = 4 << 20;

    /** Events are written while less than this is unsent, because what is written cannot be dropped. */
    private static final long WINDOW_BYTES = 64 << 10;

    /** How many suspended watches reopen at a time, since each may get no further than its first revision. */
    private static final int RESUMING_MAX = 32;

    private static final Duration MEMBER_PROGRESS_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RESUME_INTERVAL = Duration.ofMillis(500);
    private static final Duration PROGRESS_RETRY_INTERVAL = Duration.ofMillis(100);

    /** After these, a progress request goes unanswered, as it does in etcd while a watch is behind. */
    private static final int PROGRESS_RETRIES_MAX = 20;

    /** After these, a shutdown reports the positions that the watches have. */
    private static final int SHUTDOWN_WAITS_MAX = 10;

    /** The events of one revision for one watch, and the memory that the call has reserved for them. */
    private record Events(Watcher watcher, long revision, List<WatchResponse> responses, long bytes) {}

    private final Call call;
    private final ResponseStream out;
    private final ClusterView cluster;
    private final WatchClients clients;
    private final RangeReader ranges;
    private final Duration progressInterval;
    private final Map<Long, Watcher> watchers = new HashMap<>();
    private final Set<Watcher> suspended = new LinkedHashSet<>();
    private final Set<Watcher> resuming = new HashSet<>();

    private final Deque<Events> buffered = new ArrayDeque<>();
    private final Runnable dropLater = this::dropLater;

    /** When each watch that wants progress notifications last sent a response. */
    private final Map<Watcher, Long> notifiedNanos = new HashMap<>();

    private @Nullable Watcher creating;
    private @Nullable ProgressRequest progress;
    private CompletableFuture<Boolean> answered = new CompletableFuture<>();
    private boolean resumeScheduled;
    private boolean lacksMemory;
    private boolean lastRequestSeen;
    private long bufferedBytes;
    private long nextId;
    private long newestSent;
    /** The cluster id under which that revision was sent. */
    private long newestSentBy;

    WatchSession(
            Call call,
            ResponseStream out,
            ClusterView cluster,
            WatchClients clients,
            RangeReader ranges,
            Duration progressInterval) {
        this.ranges = ranges;
        call.admitLongLived();
        call.outliveToken();
        this.call = call;
        this.out = out;
        this.cluster = cluster;
        this.clients = clients;
        this.progressInterval = progressInterval;
        out.onSent(() -> {
            writeBuffered(WINDOW_BYTES);
            resumeSuspended();
        });
        call.onEnd(() -> {
            buffered.clear();
            call.withdrawOffer(dropLater);
            watchers.values().forEach(Watcher::close);
            watchers.clear();
            suspended.clear();
        });
    }

    @Override
    public CompletableFuture<?> onRequest(WatchRequest request) {
        return switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> requestProgress();
            case REQUESTUNION_NOT_SET -> NEXT;
        };
    }

    private CompletableFuture<?> create(WatchCreateRequest request) {
        if (call.hasTokenEnded()) {
            // The client opens another stream, with a new token, and resumes its watches there.
            throw EtcdError.STOPPED.because(call.whyStopped());
        }
        Bytes key = request.getKey().isEmpty() ? KeyRange.all().start() : Keys.bytes(request.getKey());
        KeyRange keys = KeyRange.of(key, Keys.bytes(request.getRangeEnd()));
        if (request.getStartRevision() < 0) {
            return refuse(EtcdError.COMPACTED.text());
        }
        if (Keys.isEmptyInterval(keys)) {
            return refuse("mvcc: watcher range is empty");
        }
        if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
            return refuse("mvcc: duplicate watch ID provided on the WatchStream");
        }
        WatchClients.Slot slot;
        try {
            slot = clients.acquire(call.caller());
        } catch (BusyException e) {
            return refuse(EtcdError.TOO_MANY_REQUESTS.text() + ": " + e.getMessage());
        }
        long id = request.getWatchId() != 0 ? request.getWatchId() : unusedId();
        // The client also detects a silent member by this interval, so it is never longer than the member's default.
        boolean wantsMore = request.getProgressNotify() && progressInterval.compareTo(MEMBER_PROGRESS_INTERVAL) < 0;
        Duration idle = wantsMore ? progressInterval : Duration.ZERO;
        Watcher watcher = new Watcher(id, request, keys, idle, slot, call, this);
        watchers.put(id, watcher);
        creating = watcher;
        answered = new CompletableFuture<>();
        watcher.resume();
        return answered;
    }

    private long unusedId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private CompletableFuture<?> refuse(String reason) {
        out.send(response(NO_WATCH, cluster.revision())
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
        return NEXT;
    }

    private CompletableFuture<?> cancel(long id) {
        Watcher watcher = watchers.get(id);
        if (watcher != null) {
            writeBuffered(Long.MAX_VALUE);
            remove(watcher);
            out.send(response(id, cluster.revision()).setCanceled(true).build());
        }
        return NEXT;
    }

    private void remove(Watcher watcher) {
        watcher.close();
        watchers.remove(watcher.id);
        suspended.remove(watcher);
        resuming.remove(watcher);
        notifiedNanos.remove(watcher);
    }

    private void sent(long revision) {
        newestSent = Math.max(newestSent(), revision);
        newestSentBy = cluster.id();
    }

    /** A rebuilt cluster starts its revisions again. */
    private long newestSent() {
        return newestSentBy == cluster.id() ? newestSent : 0;
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(cluster.header(revision)).setWatchId(id);
    }

    @Override
    public void opened(Watcher watcher) {
        if (watcher.equals(creating)) {
            creating = null;
            // jetcd and others resume after the revision in this header, so it must not skip any history.
            long start = watcher.request.getStartRevision();
            long revision = start == 0 ? watcher.position() : Math.min(start - 1, cluster.revision());
            out.send(response(watcher.id, revision).setCreated(true).build());
            if (start == 0) {
                sent(revision);
            }
            if (watcher.request.getProgressNotify()) {
                notifiedNanos.put(watcher, System.nanoTime());
            }
            continueWithRequests();
        } else if (resuming.remove(watcher)) {
            call.context().runOnContext(later -> resumeSuspended());
        }
    }

    /** In a task of its own, because the next request may cancel the watch that is being handled. */
    private void continueWithRequests() {
        CompletableFuture<Boolean> done = answered;
        call.context().runOnContext(later -> done.complete(true));
    }

    @Override
    public boolean changed(Watcher watcher, long revision, List<Event> events) {
        long bytes = WatchResponses.size(events);
        if (!call.couldEverReserve(bytes)) {
            throw EtcdError.REQUEST_TOO_LARGE.because(
                    "the events of revision " + revision + " are larger than gateway.response-bytes allows");
        }
        boolean buffers = progress != null
                ? revision > progress.revision
                : !buffered.isEmpty() || call.unsentBytes() >= WINDOW_BYTES;
        boolean hasRoom =
                call.unsentBytes() + bufferedBytes <= UNSENT_BYTES_MAX && (!buffers || call.offerToDrop(dropLater));
        if (!hasRoom || !call.tryReserveForStream(bytes)) {
            lacksMemory |= hasRoom;
            suspended.add(watcher);
            scheduleResume();
            return false;
        }
        Events next =
                new Events(watcher, revision, WatchResponses.of(watcher, cluster.header(revision), events), bytes);
        sent(revision);
        notifiedNanos.replace(watcher, System.nanoTime());
        if (buffers) {
            buffered.add(next);
            bufferedBytes += bytes;
        } else {
            write(next);
        }
        return true;
    }

    private void write(Events events) {
        call.sendReserved(events.bytes, () -> events.responses.forEach(out::send));
    }

    /** During a progress request, the buffer has only the events that must follow its answer. */
    private void writeBuffered(long unsentBytesMax) {
        while (progress == null && !buffered.isEmpty() && call.unsentBytes() < unsentBytesMax) {
            bufferedBytes -= buffered.element().bytes;
            write(buffered.remove());
        }
    }

    /** Thread: any. */
    private void dropLater() {
        call.context().runOnContext(later -> {
            // From the newest, so that each watch ends up before its oldest dropped revision.
            while (!buffered.isEmpty()) {
                Events dropped = buffered.removeLast();
                dropped.watcher.suspendBefore(dropped.revision);
                resuming.remove(dropped.watcher);
                suspended.add(dropped.watcher);
                bufferedBytes -= dropped.bytes;
                call.release(dropped.bytes);
                scheduleResume();
            }
        });
    }

    @Override
    public void progressed(Watcher watcher) {
        ProgressRequest waiting = progress;
        if (waiting != null) {
            if (watcher.position() >= waiting.revision && waiting.behind.remove(watcher) && waiting.behind.isEmpty()) {
                finishProgress(true);
            }
            return;
        }
        Long last = notifiedNanos.get(watcher);
        // The member sends progress at this interval by its own clock, and at other times too.
        if (last != null
                && System.nanoTime() - last > progressInterval.toNanos() / 10 * 9
                && watcher.position() >= watcher.request.getStartRevision()
                && call.unsentBytes() < UNSENT_BYTES_MAX
                && buffered.stream().noneMatch(events -> events.watcher.equals(watcher))) {
            notifiedNanos.put(watcher, System.nanoTime());
            sent(watcher.position());
            out.send(response(watcher.id, watcher.position()).build());
        }
    }

    @Override
    public void failed(Watcher watcher, Throwable failure) {
        boolean isNew = watcher.equals(creating);
        String reason = cancelReason(failure);
        if (progress != null) {
            finishProgress(false);
        }
        // Buffered events must precede the cancellation.
        writeBuffered(Long.MAX_VALUE);
        if (failure instanceof CompactedException compacted) {
            if (isNew) {
                opened(watcher);
            }
            out.send(response(watcher.id, 0)
                    .setCanceled(true)
                    // The first revision that can be watched, at which clients start again.
                    .setCompactRevision(compacted.oldestRevision() + 1)
                    .build());
        } else if (reason == null) {
            // Clients open the stream again, and resume all its watches.
            out.fail(failure);
        } else if (isNew) {
            creating = null;
            refuse(reason);
            continueWithRequests();
        } else {
            out.send(response(watcher.id, cluster.revision())
                    .setCanceled(true)
                    .setCancelReason(reason)
                    .build());
        }
        remove(watcher);
        endIfUseless();
    }

    @Override
    public void onLastRequest() {
        lastRequestSeen = true;
        endIfUseless();
    }

    /**
     * Tells the client how far each watch has come. It would otherwise resume a quiet watch after its last event, which
     * may have been compacted long ago.
     */
    @Override
    public CompletableFuture<?> onShutdown() {
        long revision = cluster.revision();
        watchers.values().stream()
                .filter(watcher -> watcher.position() < revision)
                .forEach(Watcher::requestProgress);
        CompletableFuture<Boolean> reported = new CompletableFuture<>();
        reportPositions(revision, 0, reported);
        return reported;
    }

    private void reportPositions(long revision, int waits, CompletableFuture<Boolean> reported) {
        if (waits < SHUTDOWN_WAITS_MAX
                && watchers.values().stream().anyMatch(watcher -> watcher.position() < revision)) {
            call.schedule(PROGRESS_RETRY_INTERVAL, () -> reportPositions(revision, waits + 1, reported));
            return;
        }
        if (progress != null) {
            finishProgress(false);
        }
        // The positions include the buffered events.
        writeBuffered(Long.MAX_VALUE);
        // A copy, because a write can end the call.
        for (Watcher watcher : List.copyOf(watchers.values())) {
            if (watcher.hasUnreportedProgress()) {
                out.send(response(watcher.id, watcher.position()).build());
            }
        }
        reported.complete(true);
    }

    /** etcd leaves such a stream open. Patroni ignores a cancellation, and would wait on it for ever. */
    private void endIfUseless() {
        if (lastRequestSeen && watchers.isEmpty()) {
            out.end();
        }
    }

    @Override
    public CompletableFuture<RangeResult> read(Range range) {
        return ranges.read(range, call).thenApply(found -> {
            call.release(Turns.size(found));
            return found;
        });
    }

    @Override
    public long revision() {
        return cluster.revision();
    }

    /** Returns null if the failure is not about this one watch. */
    private static @Nullable String cancelReason(Throwable failure) {
        return switch (failure) {
            case PermissionDeniedException _ ->
                "rpc error: code = PermissionDenied desc = " + EtcdError.PERMISSION_DENIED.text();
            case LimitReachedException _, BusyException _ ->
                EtcdError.TOO_MANY_REQUESTS.text() + ": " + failure.getMessage();
            case RpcException error
            when error.text().equals(EtcdError.REQUEST_TOO_LARGE.text()) -> error.text() + ": " + error.detail();
            default -> failure instanceof InvalidRequestException ? "ratis-kv: " + failure.getMessage() : null;
        };
    }

    /** Memory that other calls release causes no write on this stream, so it also retries by a timer. */
    private void scheduleResume() {
        if (!resumeScheduled) {
            resumeScheduled = true;
            call.schedule(RESUME_INTERVAL, () -> {
                resumeScheduled = false;
                lacksMemory = false;
                resumeSuspended();
                if (!suspended.isEmpty()) {
                    scheduleResume();
                }
            });
        }
    }

    private void resumeSuspended() {
        if (!suspended.isEmpty() && call.hasTokenEnded()) {
            // No member had these watches, so none could end them when their user was disabled.
            out.fail(EtcdError.STOPPED.because(call.whyStopped()));
            return;
        }
        while (!suspended.isEmpty()
                && !lacksMemory
                && resuming.size() < RESUMING_MAX
                && call.unsentBytes() + bufferedBytes < WINDOW_BYTES
                && progress == null) {
            Watcher next = suspended.iterator().next();
            suspended.remove(next);
            resuming.add(next);
            next.resume();
        }
    }

    private CompletableFuture<?> requestProgress() {
        // Without a quorum there is no answer, but the stream stays open.
        return call.resume(cluster.readRevision()).exceptionally(noQuorum -> 0L).thenCompose(current -> {
            long revision = Math.max(current, newestSent());
            boolean startsLater =
                    watchers.values().stream().anyMatch(watcher -> watcher.request.getStartRevision() > revision + 1);
            if (current == 0 || startsLater || !suspended.isEmpty() || call.isEnded()) {
                return CompletableFuture.completedFuture(true);
            }
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            answered = done;
            writeBuffered(Long.MAX_VALUE);
            progress = new ProgressRequest(revision, watchers.values());
            askForProgress(progress, 0);
            return done;
        });
    }

    private void askForProgress(ProgressRequest waiting, int retries) {
        if (!waiting.equals(progress)) {
            return;
        }
        if (waiting.behind.isEmpty() || retries > PROGRESS_RETRIES_MAX) {
            finishProgress(waiting.behind.isEmpty());
            return;
        }
        waiting.behind.forEach(Watcher::requestProgress);
        call.schedule(PROGRESS_RETRY_INTERVAL, () -> askForProgress(waiting, retries + 1));
    }

    private void finishProgress(boolean reached) {
        ProgressRequest finished = Objects.requireNonNull(progress);
        progress = null;
        if (reached) {
            sent(finished.revision);
            out.send(response(NO_WATCH, finished.revision).build());
        }
        writeBuffered(WINDOW_BYTES);
        continueWithRequests();
    }
}
