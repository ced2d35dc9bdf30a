package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.TlsException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A queue of waiting processes, ordered by the creation of their keys. {@link QueueJoin} adds an entry, and
 * {@link QueueAdmission} waits for its turn.
 *
 * @param prefix the prefix of the keys of processes that join this queue
 * @param blockers the participants that a joining process must wait for, if they joined earlier
 * @param keys contains the keys with the prefix, and those of the blockers
 * @param leftBehind the keys of waits that ended with a refusal of access, and so may have been unable to revoke their
 *     leases. Each wait first deletes them, so there is at most one per concurrent wait
 */
record WaitQueue(
        KvClient db, Duration ttl, String prefix, Participants blockers, KeyRange keys, Set<Bytes> leftBehind) {
    WaitQueue(KvClient db, Duration ttl, String prefix, Participants blockers, KeyRange keys) {
        this(db, ttl, prefix, blockers, keys, ConcurrentHashMap.newKeySet());
    }

    static String checkedName(String name) {
        if (name.isEmpty() || name.endsWith("/")) {
            throw new InvalidArgumentException("name", "must not be empty nor end with '/', is '" + name + "'");
        }
        return name;
    }

    /** Returns a queue in which each process waits for all earlier ones. */
    static WaitQueue of(KvClient db, Duration ttl, String prefix) {
        return new WaitQueue(db, ttl, prefix, Participants.of(prefix), KeyRange.prefix(prefix));
    }

    /** Returns the same queue, in which each process also waits for the earlier ones that use etcd's recipe. */
    WaitQueue sharedWith(EtcdWaiters others) {
        return new WaitQueue(db, ttl, prefix, blockers.and(others), keys);
    }

    /** Waits, as a member of the queue, for a recipe's condition. */
    interface Wait {
        Waiter.Turn await(QueueJoin.Joined joined) throws InterruptedException;
    }

    /** Joins the queue and waits until nothing blocks the entry; empty if the deadline passes. */
    Optional<Waiter> enter(Bytes value, Deadline deadline) throws InterruptedException {
        Wait admission = joined -> new QueueAdmission(this, joined, deadline).await();
        InterruptibleCalls.Attempt<Optional<Waiter>> call = () -> InterruptibleCalls.outlastingFailures(
                prefix, deadline, () -> attempt(admission, value, deadline, blockers.isExclusive()));
        return deadline.isShort() ? ShortAttempts.run(this, value, deadline, call) : call.run();
    }

    /** Like {@link #enter(Bytes, Deadline)}, with another condition. */
    Optional<Waiter> enter(Wait wait, Bytes value, Deadline deadline) throws InterruptedException {
        return InterruptibleCalls.outlastingFailures(prefix, deadline, () -> attempt(wait, value, deadline, false));
    }

    /** Joins the queue, again if the entry is gone, and stays in it if the wait succeeds. */
    private Optional<Waiter> attempt(Wait wait, Bytes value, Deadline deadline, boolean exclusive)
            throws InterruptedException {
        deleteLeftBehind();
        while (true) {
            boolean last = deadline.isOver();
            Optional<QueueJoin.Joined> joined = new QueueJoin(this).join(value, exclusive && last);
            if (joined.isEmpty()) {
                return Optional.empty();
            }
            deadline.joined();
            Waiter waiter = joined.get().waiter();
            boolean held = false;
            try {
                Waiter.Turn turn = wait.await(joined.get());
                // Checked after the response: only an entry whose lease is still valid has been admitted ever since.
                held = turn == Waiter.Turn.FIRST && waiter.hold();
                if (held || last || turn == Waiter.Turn.LATE) {
                    return held ? Optional.of(waiter) : Optional.empty();
                }
            } catch (PermissionDeniedException | TlsException refusal) {
                leftBehind.add(waiter.key());
                throw refusal;
            } finally {
                if (!held) {
                    leave(waiter.key(), waiter::close);
                }
            }
        }
    }

    void leave(Bytes key, Runnable revocation) {
        try {
            revocation.run();
        } catch (PermissionDeniedException | TlsException refusal) {
            leftBehind.add(key);
            throw refusal;
        }
    }

    /** Such a key would count as another participant, and block the queue until its lease expires. */
    private void deleteLeftBehind() throws InterruptedException {
        for (Bytes key : Set.copyOf(leftBehind)) {
            InterruptibleCalls.once(() -> db.delete(key));
            leftBehind.remove(key);
        }
    }
}
