package io.ratiskv.gateway.etcd;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.gateway.call.Call;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch at a member whose items arrive on the event loop of a call, and no longer once it is closed.
 *
 * <p>Thread: the event loop of the call.
 */
final class MemberWatch {
    /** Small, because thousands of watches may each have this much on the way. */
    private static final int WINDOW_BYTES = 16 << 10;

    private final Call call;
    private final Consumer<WatchItem> items;
    private final Consumer<Throwable> failures;
    private @Nullable WatchHandle handle;
    private boolean closed;

    private MemberWatch(Call call, Consumer<WatchItem> items, Consumer<Throwable> failures) {
        this.call = call;
        this.items = items;
        this.failures = failures;
    }

    /** Neither callback runs before this method returns. A compaction of the watch's next revision is a failure. */
    static MemberWatch open(
            WatchClients.Slot slot, Watch watch, Call call, Consumer<WatchItem> items, Consumer<Throwable> failures) {
        MemberWatch opened = new MemberWatch(call, items, failures);
        call.resume(slot.client())
                .thenAccept(client ->
                        opened.start(client, watch.failingWhenCompacted().window(WINDOW_BYTES)))
                .exceptionally(failure -> {
                    opened.later(() -> opened.fail(Call.cause(failure)));
                    return null;
                });
        return opened;
    }

    private void start(KvClient client, Watch watch) {
        if (closed) {
            return;
        }
        handle = client.watch(watch, new WatchListener() {
            @Override
            public void told(WatchItem item) {
                later(() -> items.accept(item));
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                reason.ifPresent(failure -> later(() -> fail(failure)));
            }
        });
    }

    /**
     * Always queues the task: the client calls from any event loop, and running some tasks directly would reorder them.
     */
    private void later(Runnable task) {
        call.context().runOnContext(ignored -> {
            try {
                if (!closed) {
                    task.run();
                }
            } catch (RuntimeException e) {
                fail(e);
            }
        });
    }

    private void fail(Throwable failure) {
        close();
        failures.accept(failure);
    }

    void requestProgress() {
        if (handle != null) {
            handle.requestProgress();
        }
    }

    void close() {
        closed = true;
        if (handle != null) {
            handle.close();
        }
    }
}
