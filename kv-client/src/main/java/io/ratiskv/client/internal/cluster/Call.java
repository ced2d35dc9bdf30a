package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.ClientObserver;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A call in flight. It completes on the network thread, with a {@code KvException} if it fails. It is for the client's
 * API layers, which pass the result on, and must never be given to application code.
 */
public class Call<T> extends CompletableFuture<T> {
    /** The client of each failure. Its values are weak too, because a client may refer to its latest failures. */
    private static final Map<Throwable, WeakReference<Object>> CLIENTS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private volatile @Nullable Object client;
    private volatile Runnable onGiveUp = () -> {};

    /** Thread: network. */
    private int attempts;

    /** The observer of each attempt. Set on the caller's thread, before the first attempt. */
    private ClientObserver.@Nullable Observation observation;

    /** Thread: the caller's. */
    private boolean observed;

    private volatile long historyChanges;

    /** Returns a call whose failure {@link #isOfOtherClient} attributes to a client, identified by its scheduler. */
    public static <T> Call<T> of(Object client) {
        Call<T> call = new Call<>();
        call.client = client;
        return call;
    }

    /** Returns whether a call of another client has failed with this exception. */
    public static boolean isOfOtherClient(Throwable failure, Object client) {
        WeakReference<Object> origin = CLIENTS.get(failure);
        return origin != null && !origin.refersTo(client);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        if (client != null) {
            CLIENTS.putIfAbsent(failure, new WeakReference<>(client));
        }
        return super.completeExceptionally(failure);
    }

    /** Returns {@link Cluster#historyChanges} at the time of the response, once a read has succeeded. */
    public long historyChanges() {
        return historyChanges;
    }

    public void answeredAfter(long changes) {
        historyChanges = changes;
    }

    public void onGiveUp(Runnable action) {
        onGiveUp = action;
    }

    /**
     * Runs {@code action} when the call has succeeded or failed. It avoids {@code whenComplete}, whose unused future
     * would wrap a failure in a new exception with a stack trace.
     */
    public void onEnd(Runnable action) {
        handle((value, failure) -> {
            action.run();
            return true;
        });
    }

    /** Completes it like another call, from {@link #handle}. */
    public boolean end(T value, @Nullable Throwable failure) {
        return failure == null ? complete(value) : completeExceptionally(failure);
    }

    /** Counts an attempt. */
    public void sent() {
        attempts++;
        if (attempts > 1 && observation != null) {
            observation.retried();
        }
    }

    public boolean isObserved() {
        return observed;
    }

    /** Reports the end of this call, which {@code sending} has sent. */
    public void observedBy(ClientObserver.Observation observation, Call<?> sending) {
        observed = true;
        sending.observation = observation;
        handle((value, failure) -> {
            observation.ended(sending.attempts, failure);
            return true;
        });
    }

    /** Aborts the call, which then ends soon as if its deadline had passed. */
    public void giveUp() {
        onGiveUp.run();
    }
}
