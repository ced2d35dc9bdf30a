package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.Event;
import io.ratiskv.client.KvException;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.internal.support.AsyncResults;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls a method for each change of a watch. Closing waits for the running call, and no further calls follow. */
final class WatchCalls implements WatchListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvListener.class);

    private final ListenerMethod method;
    private final @Nullable KnownKeys keys;
    private final Function<Event, Object> argument;
    private final Duration shutdownTimeout;
    private final ReentrantLock calling = new ReentrantLock();
    private volatile boolean closed;
    private volatile @Nullable String trouble;
    private volatile @Nullable String missedDeletions;

    /**
     * @param keys null if the method takes everything that a watch delivers, not only changes
     * @param argument converts a change for the method
     */
    WatchCalls(
            ListenerMethod method,
            @Nullable KnownKeys keys,
            Function<Event, Object> argument,
            Duration shutdownTimeout) {
        this.argument = argument;
        this.method = method;
        this.keys = keys;
        this.shutdownTimeout = shutdownTimeout;
    }

    @Override
    public void told(WatchItem item) {
        if (keys == null) {
            call(() -> item);
            return;
        }
        // The keys that a reset adds cannot have been deleted unnoticed.
        boolean knowsAllKeys = keys.isComplete();
        for (Event event : keys.eventsOf(item)) {
            call(() -> argument.apply(event));
        }
        if (item instanceof WatchItem.Reset reset) {
            if (!knowsAllKeys && missedDeletions == null) {
                missedDeletions = "may have missed deletions up to revision " + reset.revision() + ", because the"
                        + " changes were compacted and it does not know all its keys, of which it remembers "
                        + KnownKeys.KEYS_MAX + ". Restart the application, or take a WatchItem and handle Reset";
                LOG.error("{} {}", method.name(), missedDeletions);
            }
            if (reset.last()) {
                LOG.warn(
                        "{} has received only the latest state of each key up to revision {}, because the changes"
                                + " were compacted",
                        method.name(),
                        reset.revision());
            }
        }
    }

    private void call(Supplier<Object> change) {
        calling.lock();
        try {
            if (!closed) {
                // Does not wait: this is a thread of the client's executor, which the result may need in order to
                // complete.
                ApplicationCode.run(() -> AsyncResults.follow(method.call(change.get()), this::failed), this::failed);
            }
        } finally {
            calling.unlock();
        }
    }

    private void failed(Throwable theirs) {
        LOG.error("{} failed to process a change; continuing with the next one", method.name(), theirs);
    }

    @Override
    public void suspended(KvException reason) {
        trouble = "the watch is suspended until access is restored: " + reason;
    }

    @Override
    public void resumed() {
        trouble = null;
    }

    @Override
    public void ended(Optional<Throwable> reason) {
        trouble = reason.map(cause -> "the watch has ended: " + cause).orElse(null);
        reason.ifPresent(
                cause -> LOG.error("{} receives no more changes, because its watch has failed", method.name(), cause));
    }

    /** Why the watch is suspended, has ended without being closed, or may have missed deletions. */
    Optional<String> trouble() {
        return Optional.ofNullable(trouble).or(() -> Optional.ofNullable(missedDeletions));
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        if (calling.tryLock(shutdownTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
            calling.unlock();
        } else {
            LOG.warn("{} is still processing a change after {}", method.name(), shutdownTimeout);
        }
    }
}
