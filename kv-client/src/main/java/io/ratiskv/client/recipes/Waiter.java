package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.WaiterSelector;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** A process's entry in a {@link WaitQueue}: a key attached to a lease. Entries with older keys are ahead of it. */
final class Waiter implements AutoCloseable {
    /** The outcome of waiting. */
    enum Turn {
        /** No entry is ahead of it, and its lease is guaranteed to be valid. */
        FIRST,
        /** The deadline has passed while another entry is ahead of it. */
        LATE,
        /** Its lease has ended, so it has lost its position. */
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

    private final KvClient db;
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
    /** Used only by the owner. */
    private Participants blockers;

    private volatile Users users = Users.NONE;

    Waiter(KvClient db, Participants blockers, Bytes key, Lease lease, long revision) {
        this.db = db;
        this.blockers = blockers;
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
    private Lease.Use use() {
        if (!guards.isEmpty()) {
            return guards.stream().allMatch(TaskGuard::isOnThisThread) ? Lease.Use.INDEFINITE : Lease.Use.ENDING;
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
        return lease.state() == Lease.State.ALIVE || lease.state() == Lease.State.AT_RISK;
    }

    Turn awaitTurn(Deadline deadline) throws InterruptedException {
        while (true) {
            Optional<Participants.Last> earlier = InterruptibleCalls.again(this::earlier, this::isAlive, deadline);
            // Checked after the response: only an entry whose lease is still valid has been first ever since the read.
            if (earlier.isEmpty() || !isAlive()) {
                return Turn.GONE;
            }
            Optional<KeyValue> next = earlier.get().member();
            if (next.isEmpty()) {
                return hold() ? Turn.FIRST : Turn.GONE;
            }
            if (deadline.isOver()) {
                return Turn.LATE;
            }
            // Earlier keys can only disappear, so the handover need not repeat what is read now.
            blockers = InterruptibleCalls.again(
                            () -> blockers.narrowedTo(db, revision, next.get()), () -> false, deadline)
                    .orElse(blockers);
            boolean isNext = earlier.get().sole() && blockers.etcd() == null;
            if (awaitEnd(next.get().key(), earlier.get().revision(), isNext, deadline) && isNext) {
                return hold() ? Turn.FIRST : Turn.GONE;
            }
        }
    }

    /** Returns its predecessor. When that one leaves, earlier entries may still exist. */
    Participants.Last earlier() {
        return blockers.lastBefore(db, revision);
    }

    /** Returns whether it has seen a deletion. The leader reports it first; the other waiters spread their load. */
    private boolean awaitEnd(Bytes other, long seenAt, boolean isNext, Deadline deadline) throws InterruptedException {
        Optional<WaiterSelector> anonymous = blockers.selectorOfAnonymous(other);
        Watch watch = anonymous
                .map(Watch::ofWaiters)
                .orElseGet(() -> Watch.of(KeyRange.key(other)).onlyDeletes());
        watch = isNext ? watch.preferringLeader() : watch;
        try (WatchStream stream = db.watch(watch.from(seenAt + 1).named("line " + other))) {
            while (!deadline.isOver() && isAlive()) {
                Optional<WatchItem> item = stream.poll(deadline.slice());
                item.ifPresent(accepted -> deadline.beginWaiting());
                if (item.isPresent() && mayEnd(other, anonymous, item.get())) {
                    return item.get() instanceof WatchItem.Changes;
                }
            }
        }
        return false;
    }

    /** A watch of waiters reports all of them, and under their own keys once the user may read those. */
    private static boolean mayEnd(Bytes other, Optional<WaiterSelector> anonymous, WatchItem item) {
        if (anonymous.isPresent() && item instanceof WatchItem.Changes changes) {
            return changes.events().stream()
                    .anyMatch(event -> !event.isPut()
                            && (event.key().equals(other) || !anonymous.get().isAnonymous(event.key())));
        }
        return !(item instanceof WatchItem.Progress);
    }

    /** Leaves the queue, which lets the next entry advance. */
    @Override
    public void close() {
        users = Users.NONE;
        lease.close();
    }
}
