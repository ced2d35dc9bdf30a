package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.AccessResult;
import io.ratiskv.client.CommitResult;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.ProtectResult;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.RevisionTimes;
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchList;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The interface between the client's API layers and its connections, with one method for each kind of request.
 * Thread-safe.
 */
public interface Cluster {
    Call<PutResult> put(Put put, CallOptions options);

    Call<DeleteResult> delete(Delete delete, CallOptions options);

    Call<TxnResult> txn(Txn txn, CallOptions options);

    Call<TxnResult> txn(Txn txn, String idempotencyKey, CallOptions options);

    /** Looks up the result that is stored for the idempotency key of a transaction. */
    Call<Optional<TxnResult>> storedResult(Txn txn, String idempotencyKey, CallOptions options);

    Call<CommitResult> commit(Commit commit, CallOptions options);

    /** Commits a transaction that takes turns. This ends the reservation with that id, if there is one. */
    Call<CommitResult> commit(Commit commit, long reservationId, CallOptions options);

    /** Waits for a reservation at the leader. Members of release 0.4 reject this. */
    Call<ReservationClaim.Answer> reserve(ReservationClaim claim);

    /** Ends a reservation without a commit, in the background. */
    void releaseReservation(long reservationId);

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

    /** Returns whether the connected members read a range without scanning its deleted keys, as from release 0.7 on. */
    boolean skipsDeletedKeys();

    Call<CompactResult> compact(long revision, CallOptions options);

    Call<MemberStatus> status(String endpoint, CallOptions options);

    Call<MemberFigures> figures(String endpoint, CallOptions options);

    /** Reads the member list, including every change that was acknowledged before this call. */
    Call<List<Member>> members(CallOptions options);

    /** Reads the member list from any member. It may be stale. */
    Call<List<Member>> knownMembers(CallOptions options);

    /** Reads the cluster id. */
    Call<String> id(CallOptions options);

    /** Reads the history, as of a moment after this call began. */
    Call<History> history(CallOptions options);

    /** Returns how often the client has moved to another history. */
    long historyChanges();

    /** Adds a listener that runs on the network thread after each move, before the new history gets a request. */
    void onHistoryChange(Runnable listener);

    /** Starts a membership change, or reports its progress. */
    Call<MembershipProgress> changeMembers(MembershipChange change, CallOptions options);

    Call<StateHash> hash(String endpoint, CallOptions options);

    Call<Long> snapshot(String endpoint, CallOptions options);

    /** Sends one step of a backup to this member only. */
    Call<BackupResponse> backup(String endpoint, BackupRequest request, CallOptions options);

    /** Changes users, roles or the enforcement mode. */
    Call<AccessResult> changeAccess(AccessRequest change, CallOptions options);

    /** Issues or renews tokens. This is idempotent, and so needs no session. */
    Call<AccessResponse> changeTokens(AccessRequest change, CallOptions options);

    /**
     * Queries users, roles or quotas.
     *
     * @param endpoint the member to query; empty for the leader
     */
    Call<AccessQueryResponse> askAccess(String endpoint, AccessQueryRequest question, CallOptions options);

    /** Grants a lease. With an id of 0, the cluster chooses the id. */
    Call<GrantResult> grantLease(Duration ttl, long id, CallOptions options);

    /** Like {@link #grantLease}, without counting the lease against the session. */
    Call<GrantResult> grantDetachedLease(Duration ttl, long id, CallOptions options);

    /**
     * Renews up to 1,000 leases, and returns the time to live of each in the same order; zero for one that does not
     * exist. Ignores the limit on calls in flight.
     */
    default Call<List<Duration>> keepLeasesAlive(List<LeaseRef> leases, CallOptions options) {
        return keepLeasesAlive(leases, options, Duration.ZERO);
    }

    /** @param grace how long after the deadline, which ends the retries, a response is still accepted */
    Call<List<Duration>> keepLeasesAlive(List<LeaseRef> leases, CallOptions options, Duration grace);

    Call<RevokeResult> revokeLease(LeaseRef lease, CallOptions options);

    Call<LeaseInfo> leaseTimeToLive(long id, boolean withKeys, CallOptions options);

    /** Lists all leases, reading all pages. */
    Call<List<LeaseInfo>> leases(CallOptions options);

    /** Lists leases by their ascending ids; old members list all from the first on. Ignores the limit on calls. */
    Call<List<LeaseInfo>> leases(List<Long> ids, int limit, CallOptions options);

    /** Protects a range, or removes its protection if {@code remove} is set. */
    Call<ProtectResult> protect(KeyRange keys, boolean remove, CallOptions options);

    Call<List<ProtectedRange>> protectedRanges(CallOptions options);

    Call<RevisionTimes> revisionTimes(CallOptions options);

    Call<QueueChangeResult> changeQueue(QueueChange change, CallOptions options);

    /** Lists the queues after this name. */
    Call<Page<QueueInfo>> queues(String after, CallOptions options);

    Call<QueueDetails> queueDetails(String queue, CallOptions options);

    /** Lists the messages after this id. */
    Call<List<QueuedMessage>> peek(String queue, long afterId, int limit, CallOptions options);

    /** Peeks at the first message from this id on, and ignores the limit on calls in flight. */
    Call<List<QueuedMessage>> peekToExtend(String queue, long id, CallOptions options);

    /** Lists the topics after this name. */
    Call<Page<Topic>> topics(String after, CallOptions options);

    /** Asks whether a topic has no binding. */
    Call<Boolean> isUnbound(String topic, CallOptions options);

    /** Returns a page of the topics that have a definition, after a name. */
    Call<Page<Map.Entry<String, Unrouted>>> topicDefinitions(String after, CallOptions options);

    /** Registers a consumer, or removes it if its prefetch is 0. Ignores the limit on calls in flight. */
    Call<QueueChangeResult> changeConsumer(ConsumerRef consumer, CallOptions options);

    /**
     * Long-polls for the deliveries that a consumer has gained and lost; the result is empty if nothing happens in
     * time. Any member can respond. Does not count as a call in flight.
     *
     * @param afterToken the last token that the consumer received
     * @param tokens the deliveries that the consumer believes it holds
     */
    Call<Taken> take(long consumer, long afterToken, Collection<Long> tokens, CallOptions options);

    /** Delivers up to one message for each token, without a consumer. */
    Call<QueueChangeResult> receive(String queue, List<Long> tokens, Duration timeout, CallOptions options);

    /** Reads the messages that were received with these tokens and are still held. Ignores the limit on calls. */
    Call<Taken> received(String queue, List<Long> tokens, CallOptions options);

    /** Long-polls for the number of messages that can be received. Does not count as a call in flight. */
    Call<Integer> awaitMessages(String queue, Duration wait, CallOptions options);

    Call<WatchList> watches(String endpoint, CallOptions options);

    /**
     * Opens a watch, which does not count as a call in flight.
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

    /** Revokes a lease. This works even after {@link #drain}. */
    Call<RevokeResult> giveBackLease(LeaseRef lease, CallOptions options);
}
