package io.ratiskv.gateway.etcd;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.protocol.platform.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch at a member whose items arrive on the event loop of a call, and no longer once it is closed. If the
 * {@link WatchBacklog} is full, it pauses and later continues without a gap.
 *
 * <p>Thread: the event loop of the call.
 */
public final class MemberWatch {
    /** Small, because thousands of watches may each have this much on the way. */
    private static final int WINDOW_BYTES = 16 << 10;

    /** An estimate of the objects of a decoded event and its task, beyond the size of its response. */
    private static final int EVENT_OVERHEAD_BYTES = 256;

    /** A watch whose member does not respond must not keep the other paused watches waiting. */
    private static final Duration TURN_MAX = Duration.ofSeconds(1);

    private final WatchClients.Slot slot;
    private final WatchBacklog backlog;
    private final Call call;
    private final Consumer<WatchItem> items;
    private final Consumer<Throwable> failures;
    private final Runnable whenDue = this::due;
    private Watch watch;
    private @Nullable WatchHandle handle;
    private @Nullable Long turnTimer;
    private boolean wasPaused;
    private boolean closed;

    private MemberWatch(
            WatchClients.Slot slot, Watch watch, Call call, Consumer<WatchItem> items, Consumer<Throwable> failures) {
        this.slot = slot;
        this.backlog = slot.backlog();
        // The event loop must not wait. Callers learn of the start from the first item.
        this.watch = watch.startingInBackground().failingWhenCompacted().window(WINDOW_BYTES);
        this.call = call;
        this.items = items;
        this.failures = failures;
    }

    /** Neither callback runs before this method returns. A compaction of the watch's next revision is a failure. */
    public static MemberWatch open(
            WatchClients.Slot slot, Watch watch, Call call, Consumer<WatchItem> items, Consumer<Throwable> failures) {
        MemberWatch opened = new MemberWatch(slot, watch, call, items, failures);
        opened.start();
        return opened;
    }

    private void start() {
        call.resume(slot.client()).thenAccept(this::start).exceptionally(failure -> {
            later(() -> fail(Futures.cause(failure)));
            return null;
        });
    }

    private void start(KvClient client) {
        if (slot.hasLostPosition(client)) {
            // The client cannot tell that this watch continues an earlier one.
            throw new CompactedException("the cluster was restored or rebuilt while the watch was paused", 1, null);
        }
        if (!closed) {
            handle = client.watch(watch, new Listener(client));
        }
    }

    /** Thread: the client's, one call at a time. */
    private final class Listener implements WatchListener {
        /** The revision that did not fit into the backlog, or 0. */
        private long refused;

        private final KvClient client;

        Listener(KvClient client) {
            this.client = client;
        }

        @Override
        public void told(WatchItem item) {
            slot.positioned(client);
            if (!(item instanceof WatchItem.Changes changes)) {
                later(() -> items.accept(item));
                return;
            }
            long bytes = WatchResponses.size(changes.events())
                    + (long) changes.events().size() * EVENT_OVERHEAD_BYTES;
            if (!backlog.tryAdd(slot.user(), call.connection(), bytes)) {
                refused = changes.revision();
                // This closes the watch at once, without waiting for the busy event loop.
                throw new BusyException("the backlog of watch events is full");
            }
            call.context().runOnContext(ignored -> {
                try {
                    endTurn();
                    runUnlessClosed(() -> items.accept(item));
                } finally {
                    backlog.remove(slot.user(), call.connection(), bytes);
                }
            });
        }

        @Override
        public void ended(Optional<Throwable> reason) {
            long next = refused;
            reason.ifPresent(failure -> later(next > 0 ? () -> pause(next) : () -> fail(failure)));
        }
    }

    private void pause(long nextRevision) {
        closeAtMember();
        wasPaused = true;
        watch = watch.from(nextRevision);
        backlog.await(slot.user(), whenDue);
    }

    /** Returns whether the watch has ever had to drop events in order to read them again. */
    boolean wasPaused() {
        return wasPaused;
    }

    /** Thread: any. */
    private void due() {
        call.context().runOnContext(ignored -> {
            turnTimer = call.context().owner().setTimer(TURN_MAX.toMillis(), id -> endTurn());
            if (closed) {
                endTurn();
            } else if (call.hasTokenEnded()) {
                // No member had this watch, so none could end it when its user was disabled.
                fail(EtcdError.STOPPED.because(call.whyStopped()));
            } else {
                start();
            }
        });
    }

    private void endTurn() {
        if (turnTimer != null) {
            call.context().owner().cancelTimer(turnTimer);
            turnTimer = null;
            backlog.reopened();
        }
    }

    private void later(Runnable task) {
        call.context().runOnContext(ignored -> runUnlessClosed(task));
    }

    private void runUnlessClosed(Runnable task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void fail(Throwable failure) {
        close();
        failures.accept(failure);
    }

    public void requestProgress() {
        if (handle != null) {
            handle.requestProgress();
        }
    }

    public void close() {
        closed = true;
        backlog.cancel(slot.user(), whenDue);
        closeAtMember();
    }

    private void closeAtMember() {
        endTurn();
        if (handle != null) {
            handle.close();
            handle = null;
        }
    }
}
