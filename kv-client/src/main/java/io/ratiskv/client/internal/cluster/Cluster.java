package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.Watch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The interface between the client's API layers and its connections. A request has a method of its own only if it
 * depends on the state of the connections. Thread-safe.
 */
public interface Cluster {
    /** Sends a request. The package {@code codec} declares them. */
    <T> Call<T> call(Rpc<T> rpc, CallOptions options);

    HotKeys hotKeys();

    Turns turns();

    /** Returns whether the executor runs a task alike, whichever thread submits it and in whatever order. */
    boolean maySplitTasks();

    /** Reads a range, and assembles the whole result. */
    Call<RangeResult> range(Range range, CallOptions options);

    /**
     * Reads the first range, and as many of the following ones as the member includes, with one request. The revision
     * and consistency of the first apply to all.
     */
    Call<List<RangeResult>> ranges(List<Range> ranges, CallOptions options);

    /** Returns whether less than half of the limit on calls in flight is in use. */
    boolean hasSpareCapacity();

    /** Returns whether a member has refused a request because of overload or a rate quota within this time. */
    boolean wasRefusedWithin(Duration time);

    /** Returns how often the client has moved to another history. */
    long historyChanges();

    /** Adds a listener that runs on the network thread after each move, before the new history gets a request. */
    void onHistoryChange(Runnable listener);

    /** Lists all leases, reading all pages. */
    Call<List<LeaseInfo>> leases(CallOptions options);

    /**
     * Opens a watch, which does not count as a call in flight. A caller that {@linkplain CallOptions#mayWait may wait}
     * awaits {@link WatchCall#started}. For any other, the client's later writes do.
     *
     * @param ready called whenever the watch may have an item or may have ended, usually on the network thread; must
     *     not block
     */
    WatchCall watch(Watch watch, CallOptions options, Runnable ready);

    /** Returns the lag of the slowest open watch. */
    Duration watchLag();

    Call<Resolution> resolve(RequestId requestId, CallOptions options);

    Call<List<RequestId>> unresolved(CallOptions options);

    void abandon(RequestId requestId);

    String identity();

    Scheduler scheduler();

    /** Runs {@code task} on the network thread after a delay, unless the client is closed by then. */
    void after(long nanos, Runnable task);

    /** Returns the executor that delivers results to asynchronous callers. */
    default Executor callbacks() {
        return callbacks(CallbackKind.FUTURE);
    }

    /** Like {@link #callbacks()}, but never the application's executor. */
    Executor ownCallbacks();

    /** Returns the executor for a kind of application code. */
    Executor callbacks(CallbackKind kind);

    void close(Duration drain);

    /**
     * Rejects new calls, and waits up to the timeout for the calls in flight.
     *
     * @return whether they have all ended
     */
    boolean drain(Duration timeout);
}
