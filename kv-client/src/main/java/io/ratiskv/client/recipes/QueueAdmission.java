package io.ratiskv.client.recipes;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Waits until nothing blocks a new entry of a {@link WaitQueue}, and verifies that it still exists at that time. */
record QueueAdmission(WaitQueue queue, QueueJoin.Joined joined, Deadline deadline) {

    Waiter.Turn await() throws InterruptedException {
        Waiter waiter = joined.waiter();
        EtcdWaiters etcd = joined.etcd();
        // Earlier keys can only disappear, so if there is none now, a handover need not read them again.
        Optional<Participants.Found> other = lastOf(etcd);
        if (other.isEmpty()) {
            return Waiter.Turn.GONE;
        }
        QueueMirror.Position position = awaitPosition();
        if (position.gone() || position.isBlocked()) {
            return position.gone() ? Waiter.Turn.GONE : Waiter.Turn.LATE;
        }
        while (etcd != null && other.get().member().isPresent()) {
            etcd.awaitEnd(queue.db(), other.get(), waiter, deadline);
            other = lastOf(etcd);
            if (other.isEmpty() || !waiter.isAlive()) {
                return Waiter.Turn.GONE;
            }
            if (other.get().member().isPresent() && deadline.isOver()) {
                return Waiter.Turn.LATE;
            }
        }
        long seenAt = joined.watched().contains(waiter.key()) ? position.revision() : waiter.revision();
        boolean seen = seenAt >= Math.max(position.revision(), other.get().revision());
        boolean exists = seen
                || InterruptibleCalls.again(() -> waiter.existsIn(queue.db()), waiter::isAlive, deadline)
                        .orElse(false);
        return exists ? Waiter.Turn.FIRST : Waiter.Turn.GONE;
    }

    /** Returns empty if the lease has ended before the store responded. */
    private Optional<Participants.Found> lastOf(@Nullable EtcdWaiters etcd) throws InterruptedException {
        Waiter waiter = joined.waiter();
        return etcd == null
                ? Optional.of(new Participants.Found(Optional.empty(), waiter.revision()))
                : InterruptibleCalls.again(
                        () -> etcd.lastBefore(queue.db(), waiter.revision()), waiter::isAlive, deadline);
    }

    private QueueMirror.Position awaitPosition() throws InterruptedException {
        Waiter waiter = joined.waiter();
        if (joined.queue().filter(read -> queue.blockers().admits(read, waiter)).isPresent()) {
            return new QueueMirror.Position(waiter.revision(), false, 0);
        }
        QueueMirror mirror = QueueMirror.acquire(queue, joined.watched());
        try {
            joined.queue()
                    .filter(read -> joined.watched().equals(queue.blockers().range()))
                    .ifPresent(mirror::update);
            return afterDeadline(mirror, mirror.await(waiter, deadline));
        } finally {
            mirror.release();
        }
    }

    /**
     * Keeps an overdue waiter while each round trip removes a third of what blocks it. Under overload, every waiter
     * reaches the front at its deadline, behind others that are just leaving. If it gave up because of them, so would
     * the next, and nobody would acquire the lock.
     */
    private QueueMirror.Position afterDeadline(QueueMirror mirror, QueueMirror.Position atDeadline)
            throws InterruptedException {
        QueueMirror.Position position = atDeadline;
        for (boolean advancing = true; advancing && position.isBlocked(); ) {
            long before = position.excess();
            position = mirror.lookAgain(joined.waiter());
            advancing = position.equals(QueueMirror.Position.UNKNOWN)
                    ? joined.waiter().isAlive()
                    : position.excess() <= before * 2.0 / 3;
        }
        return position;
    }
}
