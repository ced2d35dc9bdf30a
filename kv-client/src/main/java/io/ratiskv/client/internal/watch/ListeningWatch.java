package io.ratiskv.client.internal.watch;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.CallbackKind;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.internal.support.SerialTask;
import java.util.Optional;

/** Implements {@link WatchHandle}: a watch that calls a listener on the client's executor. */
public final class ListeningWatch implements WatchHandle {
    // After this many items, other tasks on the executor get a turn.
    private static final int ITEMS_AT_A_TIME = 32;

    private final WatchListener listener;
    private final SerialTask delivery;
    private final WatchCall call;
    private volatile long revision;
    private volatile boolean closed;
    private boolean suspensionReported;
    private boolean endReported;

    public ListeningWatch(Cluster cluster, Watch watch, CallOptions options, WatchListener listener) {
        this.listener = listener;
        this.delivery = new SerialTask(cluster.callbacks(CallbackKind.LISTENER), this::deliver);
        WatchCall opened = cluster.watch(watch, options, delivery::request);
        BlockingCalls.await(opened.started());
        this.call = opened;
        delivery.request();
    }

    private void deliver() {
        // A run may start before the constructor has assigned the watch. The constructor then requests another.
        if (call == null || endReported) {
            return;
        }
        for (int i = 0; i < ITEMS_AT_A_TIME; i++) {
            // Read first, so that the items which precede the end of a suspension are already buffered.
            Optional<KvException> trouble = call.trouble();
            Optional<WatchItem> item = closed ? Optional.empty() : call.poll();
            if (!ApplicationCode.run(() -> tell(item, trouble), this::failed)) {
                return;
            }
            if (item.isEmpty()) {
                Optional<KvException> end = call.end();
                if (end.isPresent()) {
                    end(closed ? Optional.empty() : Optional.of(end.get()));
                }
                return;
            }
            revision = call.revision();
        }
        delivery.request();
    }

    private void tell(Optional<WatchItem> item, Optional<KvException> trouble) {
        item.ifPresent(listener::told);
        if (!closed && (item.isEmpty() || item.get() instanceof WatchItem.Progress)) {
            report(trouble);
        }
    }

    private void failed(Throwable thrown) {
        call.close();
        end(Optional.of(thrown));
    }

    private void report(Optional<KvException> trouble) {
        if (trouble.isPresent() != suspensionReported) {
            suspensionReported = trouble.isPresent();
            trouble.ifPresentOrElse(listener::suspended, listener::resumed);
        }
    }

    private void end(Optional<Throwable> reason) {
        endReported = true;
        listener.ended(reason);
    }

    @Override
    public Optional<KvException> trouble() {
        return call.trouble();
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public void requestProgress() {
        call.requestProgress();
    }

    @Override
    public void close() {
        closed = true;
        call.close();
    }
}
