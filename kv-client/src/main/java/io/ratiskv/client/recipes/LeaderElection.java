package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Elects one leader among several processes, and lets others observe who it is.
 *
 * <p><b>Guarantee.</b> While {@link Leadership#isLeader} returns true, no other candidate has been elected. Candidates
 * become leader in the order in which they started campaigning, each with a greater fencing token. Observers see
 * leaders in that order. If leaders change quickly or an observer is slow, it may miss some, but never the latest.
 *
 * <p><b>If the leader pauses</b> until its lease expires, the next candidate becomes leader; see {@link FencedLock}.
 *
 * <p><b>Keys.</b> Each candidate has a key {@code NAME/c/ID} with its proposal as the value. The oldest key is the
 * leader's. Callers of a gateway and etcd's clients are candidates in the same election; see {@link FencedLock}.
 * While one of them leads, {@link #leader} and {@link #observe} fail unless the user may read all of {@code NAME/}.
 *
 * <p><b>Limits.</b> A candidate costs as much as a lock. An observer uses a watch, and holds all candidates in
 * memory.
 *
 * <p>Thread-safe. A process may run several campaigns concurrently, each as a separate candidate.
 */
public final class LeaderElection {
    private final String name;
    private final EtcdWaiters etcd;
    private final WaitQueue queue;

    private LeaderElection(KvClient db, String name, Duration ttl) {
        this.name = name;
        this.etcd = EtcdWaiters.ofElection(name);
        this.queue = WaitQueue.of(db, ttl, name + "/c/").sharedWith(etcd);
    }

    /** Returns the named election, without contacting the cluster. For {@code ttl} see {@link FencedLock#of}. */
    public static LeaderElection of(KvClient db, String name, Duration ttl) {
        return new LeaderElection(db, WaitQueue.checkedName(name), ttl);
    }

    /**
     * Joins the election and waits until this candidate is the leader. Once it has joined, the call outlasts any outage
     * of the store, and logs a warning while it cannot join again.
     */
    public Leadership campaign(String proposal) throws InterruptedException {
        return campaign(Bytes.of(proposal));
    }

    /** See {@link #campaign(String)}. */
    public Leadership campaign(Bytes proposal) throws InterruptedException {
        return new Leadership(
                name, queue.enter(proposal, Deadline.outlastingOutages()).orElseThrow());
    }

    /**
     * Like {@link #campaign(String)}, with a timeout. If the candidate is not elected in time, it withdraws and the
     * method returns empty.
     */
    public Optional<Leadership> campaign(Bytes proposal, Duration timeout) throws InterruptedException {
        return queue.enter(proposal, Deadline.of(timeout)).map(waiter -> new Leadership(name, waiter));
    }

    /** Returns the current leader, or empty if there is none. The read is linearizable. */
    public Optional<Leader> leader() {
        return TransactionThread.outside(() -> queue.blockers().first(queue.db()))
                .map(LeaderElection::leader);
    }

    /**
     * Reports the current leader and every change to {@code observer}, with empty for no leader. The caller must close
     * the handle.
     */
    public WatchHandle observe(Observer<Optional<Leader>> observer) {
        RangeMirror<Optional<Leader>> candidates =
                new RangeMirror<>(queue.blockers()::contains, this::leaderAmong, observer);
        return candidates.open(queue.db(), Watch.ofWaiters(etcd.selector()), "election " + name);
    }

    /** Returns empty if the oldest key may not have been a candidate's. */
    private Optional<Optional<Leader>> leaderAmong(Collection<KeyValue> candidates) {
        Optional<KeyValue> first = candidates.stream().min(Comparator.comparingLong(KeyValue::createRevision));
        if (first.filter(etcd.selector()::isUndetermined).isPresent()) {
            return Optional.empty();
        }
        first.ifPresent(etcd::requireReadable);
        return Optional.of(first.map(LeaderElection::leader));
    }

    private static Leader leader(KeyValue entry) {
        return new Leader(entry.value(), entry.createRevision());
    }
}
