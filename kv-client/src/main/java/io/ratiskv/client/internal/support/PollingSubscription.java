package io.ratiskv.client.internal.support;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.KvException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The base of the subscriptions: polls a source as far as one subscriber's demand allows. Signals are delivered one at
 * a time on an executor. The source has no last item, so it ends only with {@code onError} or by cancellation.
 *
 * @param <T> the type of the items
 */
public abstract class PollingSubscription<T> implements Flow.Subscription {
    /** After this many items, other tasks on the executor get a turn. */
    private static final int ITEMS_AT_A_TIME = 32;

    private final Flow.Subscriber<? super T> subscriber;
    private final SerialTask signalling;
    private final AtomicLong demand = new AtomicLong();

    /** Set if the source could not be opened, or the subscriber has made an invalid request. */
    private volatile @Nullable Throwable failure;

    private volatile boolean subscribed;
    private volatile boolean done;

    @SuppressWarnings("this-escape") // The task does not run before the subscription has started.
    protected PollingSubscription(Executor executor, Flow.Subscriber<? super T> subscriber) {
        this.subscriber = requireNonNull(subscriber, "subscriber");
        this.signalling = new SerialTask(executor, this::signal);
    }

    /** Opens the source. Called at most once; a {@link KvException} is passed to the subscriber. */
    protected abstract void openSource();

    /** Returns the next item without blocking; empty if there is none, or the source is not open yet. */
    protected abstract Optional<T> pollSource();

    /** Returns why the source has ended; empty while it may have more items. */
    protected abstract Optional<KvException> sourceEnd();

    /** Closes the source. Must be idempotent, and may be called before or during {@link #openSource}. */
    protected abstract void closeSource();

    /** Passes this subscription to its subscriber, and then opens the source. */
    public final void start() {
        subscriber.onSubscribe(this);
        subscribed = true;
        if (!done && failure == null) {
            try {
                openSource();
            } catch (KvException rejected) {
                failure = rejected;
            }
        }
        if (done) {
            // A concurrent cancellation may have found the source not yet open.
            closeSource();
        }
        signalling.request();
    }

    /** Schedules a poll. The source calls this whenever it may have an item or may have ended. */
    public final void ready() {
        signalling.request();
    }

    @Override
    public final void request(long items) {
        if (items <= 0) {
            failure = new IllegalArgumentException("a subscriber must request at least one item, not " + items);
        } else {
            demand.accumulateAndGet(items, (wanted, more) -> wanted + more < 0 ? Long.MAX_VALUE : wanted + more);
        }
        signalling.request();
    }

    @Override
    public final void cancel() {
        done = true;
        closeSource();
    }

    private void signal() {
        // No signal may overlap onSubscribe, so start() schedules another run after it.
        if (!subscribed || done) {
            return;
        }
        Throwable reason = failure;
        if (reason != null) {
            cancel();
            subscriber.onError(reason);
            return;
        }
        for (int i = 0; i < ITEMS_AT_A_TIME; i++) {
            Optional<T> item = demand.get() == 0 || done ? Optional.empty() : pollSource();
            if (item.isEmpty()) {
                Optional<KvException> end = done ? Optional.empty() : sourceEnd();
                if (end.isPresent()) {
                    done = true;
                    subscriber.onError(end.get());
                }
                return;
            }
            if (demand.get() != Long.MAX_VALUE) {
                demand.decrementAndGet();
            }
            deliver(item.get());
        }
        signalling.request();
    }

    private void deliver(T item) {
        boolean returned = false;
        try {
            subscriber.onNext(item);
            returned = true;
        } finally {
            if (!returned) {
                // Reactive Streams rule 2.13: a subscriber that throws has cancelled. The executor gets the exception.
                cancel();
            }
        }
    }
}
