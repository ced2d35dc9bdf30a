package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow;

/**
 * A client of one cluster. Create one for each process, share it between threads, and close it on shutdown.
 *
 * <pre>{@code
 * try (KvClient db = KvClient.builder().endpoints("127.0.0.1:7101", "127.0.0.1:7102").build()) {
 *     db.put("greeting", "hello");
 *     String text = db.get("greeting").orElseThrow().valueText();
 * }
 * }</pre>
 *
 * <p>Building a client does not use the network; it connects when first needed. A client has one network thread and,
 * unless it was given an executor, a small pool for callbacks. All its threads are daemon threads, and {@link #close}
 * stops them.
 */
public interface KvClient extends Kv, AutoCloseable {
    /** Returns a builder with the default settings. */
    static KvClientBuilder builder() {
        return new KvClientBuilder();
    }

    /** Returns the asynchronous API of this client. */
    AsyncKvClient async();

    /** Returns the administrative API: status, membership, compaction, backups and protected ranges. */
    Admin admin();

    /** Returns the API for leases. */
    Leases leases();

    /**
     * Returns the API of durable queues, whose messages commit atomically with data.
     */
    Queues queues();

    /**
     * Returns the API for users, roles and grants.
     */
    AccessControl accessControl();

    /**
     * Opens a watch from which the caller takes items. The caller must close the stream.
     *
     * <p>The watch delivers every write that begins after this method has returned. For that, the method waits until a
     * member has started the watch, and fails like a read. It does not wait for a watch with a
     * {@linkplain Watch#from revision} or a {@linkplain Watch#fromSnapshot snapshot}, which outlasts an outage and
     * reports its failures through the stream.
     *
     * @throws UnavailableException if no member has started the watch within the deadline
     */
    WatchStream watch(Watch watch);

    /**
     * Opens a watch that passes each item to {@code listener}. The caller must close the handle. The method waits and
     * fails like {@link #watch(Watch)}; if it throws, the listener is never called.
     */
    WatchHandle watch(Watch watch, WatchListener listener);

    /**
     * Returns a publisher that opens a watch for each subscriber. Demand provides backpressure: items that were not
     * requested wait at the member. Signals are delivered on the client's executor. {@code onError} is called only when
     * the watch has ended, which includes closing the client ({@link ClientClosedException}). {@code onComplete} is
     * never called, because a watch has no last item.
     *
     * <p>{@code subscribe} never blocks. If the watch has neither a revision nor a snapshot, the later writes of this
     * client wait until it has started, so it delivers them, and it fails if it has not started within the deadline.
     * <b>It delivers the writes of other clients from its first item on.</b>
     */
    Flow.Publisher<WatchItem> publish(Watch watch);

    /**
     * Returns the lag of the slowest open watch, for use as a metric: the time from a change until the application
     * takes it. The lag keeps growing while the application hangs or no member responds. Each call starts the next
     * measurement, with one small request for each watch, and returns the result of the previous one. Returns zero if
     * there is none.
     */
    Duration watchLag();

    /**
     * Returns how often this client has moved to another {@link History}, because its cluster was restored or rebuilt
     * under the same name. The number grows before any result of the new history is returned. Discard your revisions
     * when it changes: a rebuilt cluster uses them for other writes. Does not contact the cluster.
     */
    long historyChanges();

    /**
     * Determines the outcome of a write that ended with an unknown outcome. This never causes the write to be applied:
     * if it has not been applied yet, the client starts a new incarnation of its session, after which it never can be.
     * The client's other writes wait for that, each until its own deadline at most. Resolve the ids from an earlier run
     * of the process before the first write of this run, if possible.
     *
     * @throws InvalidArgumentException if the id belongs to another identity
     * @throws OutcomeUnknownException if the outcome could not be determined within the deadline; call again later
     */
    Resolution resolve(RequestId requestId);

    /**
     * Returns the writes whose outcome may not have reached the application. These are this client's writes that threw
     * {@link OutcomeUnknownException} and, for a client with a stable identity, the writes of an earlier run that were
     * applied but not confirmed. A client confirms responses with its next write, so the list includes the last writes
     * of an earlier run even if that run received their responses. It may omit those among them that changed nothing.
     * The call opens the session if necessary.
     *
     * <p>The cluster stores the responses to all these writes in limited space, the session's window (4,096 responses
     * by default). Once half of the window is used, or the session stores 4 MiB, the client resolves the oldest writes
     * automatically, as {@link #resolve} does, keeps the latest 4,096 results in memory, and lets the cluster discard
     * them. Beyond 4,096 ids, the oldest are dropped as if they had been abandoned.
     */
    List<RequestId> unresolved();

    /** Stops tracking a write without determining its outcome, as if it had been resolved. */
    void abandon(RequestId requestId);

    /** Returns the name under which the client opens its session, which is random unless one was configured. */
    String identity();

    /** Calls {@link #close(Duration)} with the client's deadline. */
    @Override
    void close();

    /**
     * Closes the client. It rejects new calls, waits up to {@code drain} for calls in flight, ends its session if the
     * identity is random, closes its connections and stops its threads. Calls that are still in flight then fail with
     * {@link ClientClosedException}. This method is idempotent; a second caller waits for the first.
     *
     * <p>After the calls have ended, it revokes the leases that are not in use. It does not release a lock, a
     * leadership or a permit under which a thread may still work: it interrupts the tasks of {@code whileHeld} and
     * {@code whileLeading}, and waits for the holders for the rest of {@code drain}. Whatever they have not released by
     * then expires after its time to live.
     *
     * <p>If the calling thread is interrupted, {@code drain} is at most one second, and the thread stays interrupted.
     */
    void close(Duration drain);
}
