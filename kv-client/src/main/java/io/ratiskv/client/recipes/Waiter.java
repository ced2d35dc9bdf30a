package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Range;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A process's entry in a {@link WaitQueue}: a key attached to a lease. Entries with older keys are ahead of it. */
final class Waiter implements AutoCloseable {
    /** The outcome of waiting. */
    enum Turn {
        /** It exists, and nothing blocks it. */
        FIRST,
        /** The deadline has passed while another entry is ahead of it. */
        LATE,
        /** Its lease has ended or its key was deleted, so it has lost its position. */
        GONE
    }

    /** Which threads may work under the entry, apart from its guarded tasks. */
    enum Users {
        /** None: it is still waiting, has left, or is used only through tasks. */
        NONE,
        /** Only the thread that joined the queue. */
        OWNER,
        /** Any thread. */
        ANY
    }

    private final Bytes key;
    private final Lease lease;
    private final long revision;
    /**
     * The tasks that currently rely on it. One listener on the lease serves all of them, so listeners do not
     * accumulate.
     */
    private final Set<TaskGuard> guards = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean guarding = new AtomicBoolean();
    private final Thread owner = Thread.currentThread();
    private volatile Users users = Users.NONE;

    Waiter(Bytes key, Lease lease, long revision) {
        this.key = key;
        this.lease = lease;
        this.revision = revision;
    }

    /** Returns the create revision of its key, which is greater than those of all entries ahead of it. */
    long revision() {
        return revision;
    }

    Bytes key() {
        return key;
    }

    Lease lease() {
        return lease;
    }

    /**
     * Marks the entry as held, and returns whether its lease is still valid. A closing client ends the lease before it
     * asks for the {@link #use}, so it never revokes a lease for which this has returned true.
     */
    boolean hold() {
        users = Users.ANY;
        lease.onClientClose(this::use);
        return isAlive();
    }

    void usedBy(Users newUsers) {
        users = newUsers;
    }

    /** Thread: the one that closes the client. */
    Lease.Use use() {
        // A copy, because the last task may end meanwhile.
        List<TaskGuard> tasks = List.copyOf(guards);
        if (!tasks.isEmpty()) {
            return tasks.stream().allMatch(TaskGuard::isOnThisThread) ? Lease.Use.INDEFINITE : Lease.Use.ENDING;
        }
        boolean ownerWorks = owner.isAlive() && !owner.equals(Thread.currentThread());
        return switch (users) {
            case NONE -> Lease.Use.NONE;
            case OWNER -> ownerWorks ? Lease.Use.ENDING : Lease.Use.NONE;
            case ANY -> ownerWorks ? Lease.Use.ENDING : Lease.Use.INDEFINITE;
        };
    }

    /** Passes the current state of the lease and every change to the guard. */
    void guardedBy(TaskGuard guard) {
        guards.add(guard);
        if (guarding.compareAndSet(false, true)) {
            lease.onStateAtOnce(state -> guards.forEach(one -> one.changed(state)));
        }
        guard.changed(lease.state());
    }

    void notGuardedBy(TaskGuard guard) {
        guards.remove(guard);
    }

    boolean isAlive() {
        return isValid(lease);
    }

    /** Reads the state once, because it can change between the two valid states in either direction. */
    static boolean isValid(Lease lease) {
        Lease.State state = lease.state();
        return state == Lease.State.ALIVE || state == Lease.State.AT_RISK;
    }

    /** Returns whether this is its key, in a state in which the other participants count it. */
    boolean is(@Nullable KeyValue entry) {
        return entry != null
                && entry.createRevision() == revision
                && entry.lease() != 0
                && entry.key().equals(key);
    }

    boolean existsIn(KvClient db) {
        return db.range(Range.key(key).withKeysOnly().consistency(Consistency.LINEARIZABLE)).entries().stream()
                .anyMatch(this::is);
    }

    /** Leaves the queue, which lets the next entry advance. */
    @Override
    public void close() {
        users = Users.NONE;
        lease.close();
    }
}
