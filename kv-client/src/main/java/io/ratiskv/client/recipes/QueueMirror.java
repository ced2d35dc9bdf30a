package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.internal.support.SharedValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a {@link WaitQueue} that all waiters of one client share. One of them at a time follows the store through
 * a watch, and wakes only the first, so the cost of a handover does not grow with their number. It needs no thread and
 * no executor, because a waiter may occupy the client's only one. Thread-safe.
 */
final class QueueMirror {
    /**
     * Beyond this many blockers for each of its waiters, a client watches only one key that is half as far ahead.
     * Otherwise, every handover would send events to every client.
     */
    private static final int NEAR = 16;

    /** A waiter is woken by each event that concerns it, so this is only a limit. */
    private static final Duration SLEEP_MAX = Duration.ofSeconds(10);

    private static final int ITEMS_AT_A_TIME = 1_000;

    /** Has the queues for which a thread waits. */
    private static final SharedValues<Id, QueueMirror> IN_USE = new SharedValues<>();

    /** Revisions of different histories cannot be compared. */
    private record Id(KvClient db, String prefix, KeyRange keys, long historyChanges) {
        Id(WaitQueue queue, KeyRange keys) {
            this(queue.db(), queue.prefix(), keys, queue.db().historyChanges());
        }
    }

    /**
     * An entry's position at a revision.
     *
     * @param excess see {@link Participants#excess}
     */
    record Position(long revision, boolean gone, long excess) {
        static final Position UNKNOWN = new Position(0, false, Long.MAX_VALUE);
        static final Position GONE = new Position(0, true, Long.MAX_VALUE);

        boolean isBlocked() {
            return !gone && excess > 0;
        }
    }

    private record Waiting(BlockingQueue<Boolean> wakeUp, Deadline deadline) {}

    private record SharedRead(long number, @Nullable KvException failure) {}

    private final Id id;
    private final Participants blockers;
    private final ReentrantLock lock = new ReentrantLock();
    /** The keys at {@link #revision}, in the order of their creation. */
    private final Map<Bytes, KeyValue> entries = new LinkedHashMap<>();
    /** By the revisions of their entries. */
    private final NavigableMap<Long, Waiting> waiting = new TreeMap<>();

    /** Fair, so that all who have waited for a read take its outcome before the next one begins. */
    private final ReentrantLock reading = new ReentrantLock(true);

    private volatile SharedRead lastRead = new SharedRead(0, null);
    private final AtomicLong readsBegun = new AtomicLong();

    /** 0 if the keys must be read again. */
    private long revision;
    /** The one waiter that opens and polls the watch. */
    private @Nullable Waiter follower;

    private @Nullable WatchStream watch;
    private volatile @Nullable KeyRange watched;
    private boolean watchAccepted;

    private QueueMirror(Id id, Participants blockers) {
        this.id = id;
        this.blockers = blockers;
    }

    /** Returns whether a watch reports the changes of these keys. */
    static boolean isFollowed(WaitQueue queue, KeyRange keys) {
        QueueMirror mirror = IN_USE.get(new Id(queue, keys));
        return mirror != null && keys.equals(mirror.watched);
    }

    /** Reads the queue, and returns whether a new entry with this value would have to wait. */
    static boolean wouldBlock(WaitQueue queue, Bytes value) throws InterruptedException {
        QueueMirror mirror = acquire(queue, queue.blockers().range());
        try {
            mirror.readTogether();
            return mirror.blocks(new KeyValue(Bytes.of(queue.prefix()), value, Long.MAX_VALUE, 0, 0, 0));
        } finally {
            mirror.release();
        }
    }

    private boolean blocks(KeyValue entry) {
        lock.lock();
        try {
            return blockers.excess(before(entry.createRevision()), entry, entries::get) > 0;
        } finally {
            lock.unlock();
        }
    }

    /** The caller must {@link #release} the result. */
    static QueueMirror acquire(WaitQueue queue, KeyRange keys) {
        Id id = new Id(queue, keys);
        return IN_USE.acquire(id, () -> new QueueMirror(id, queue.blockers()));
    }

    void release() {
        IN_USE.release(id);
    }

    /** Takes a complete read of the keys, unless it is older than the copy. */
    void update(RangeResult read) {
        lock.lock();
        try {
            if (read.revision() > revision) {
                revision = read.revision();
                entries.clear();
                read.entries().stream()
                        .sorted(Comparator.comparingLong(KeyValue::createRevision))
                        .forEach(entry -> entries.put(entry.key(), entry));
                wakeFirst();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the entry is admitted or gone, or the deadline has passed. */
    Position await(Waiter waiter, Deadline deadline) throws InterruptedException {
        BlockingQueue<Boolean> wakeUp = new ArrayBlockingQueue<>(1);
        waiter.lease().onStateAtOnce(state -> wakeUp.offer(true));
        lock.lock();
        try {
            waiting.put(waiter.revision(), new Waiting(wakeUp, deadline));
            if (watchAccepted) {
                deadline.beginWaiting();
            }
            while (true) {
                boolean first = waiting.firstKey() == waiter.revision();
                follower = follower == null && first ? waiter : follower;
                boolean follows = waiter.equals(follower);
                boolean over = deadline.isOver();
                // Entries are admitted in order, so the others need not look.
                if (follows || over || first) {
                    Position position = positionOf(waiter);
                    if (over || !position.isBlocked()) {
                        return position;
                    }
                }
                WatchStream stream = follows ? watchFor(waiter) : null;
                lock.unlock();
                try {
                    if (!waiter.isAlive()) {
                        return Position.GONE;
                    } else if (stream != null) {
                        follow(stream, deadline);
                    } else if (follows) {
                        InterruptibleCalls.again(this::read, waiter::isAlive, deadline);
                    } else {
                        wakeUp.poll(deadline.slice(SLEEP_MAX).toNanos(), TimeUnit.NANOSECONDS);
                    }
                } finally {
                    lock.lock();
                }
            }
        } finally {
            leave(waiter);
            lock.unlock();
        }
    }

    /** Returns an overdue entry's position after a round trip to the store. */
    Position lookAgain(Waiter waiter) throws InterruptedException {
        // Reading a long queue for each timeout would slow the store down as demand rises.
        if (!isLongAndFollowed(waiter)) {
            readTogether();
        } else if (!InterruptibleCalls.once(() -> waiter.existsIn(id.db()))) {
            return Position.GONE;
        }
        lock.lock();
        try {
            return positionOf(waiter);
        } finally {
            lock.unlock();
        }
    }

    /** Reads the keys, unless another caller's read begins or fails meanwhile. */
    private void readTogether() throws InterruptedException {
        SharedRead before = lastRead;
        long begun = readsBegun.get();
        reading.lockInterruptibly();
        try {
            SharedRead latest = lastRead;
            if (latest.number() > before.number() && latest.failure() != null) {
                throw latest.failure();
            }
            if (latest.number() <= begun) {
                long number = readsBegun.incrementAndGet();
                try {
                    InterruptibleCalls.once(this::read);
                    lastRead = new SharedRead(number, null);
                } catch (KvException failure) {
                    lastRead = new SharedRead(number, failure);
                    throw failure;
                }
            }
        } finally {
            reading.unlock();
        }
    }

    private boolean isLongAndFollowed(Waiter waiter) {
        lock.lock();
        try {
            return entries.size() > NEAR && id.keys().equals(watched) && revision >= waiter.revision();
        } finally {
            lock.unlock();
        }
    }

    /** Updates the copy, and returns the revision that was read. */
    private long read() {
        RangeResult result = id.db().range(blockers.query(id.keys()).consistency(Consistency.LINEARIZABLE));
        update(result);
        return result.revision();
    }

    private Position positionOf(Waiter waiter) {
        if (revision < waiter.revision()) {
            return Position.UNKNOWN;
        }
        if (id.keys().contains(waiter.key()) && !waiter.is(entries.get(waiter.key()))) {
            return Position.GONE;
        }
        return new Position(
                revision, false, blockers.excess(before(waiter.revision()), entries.get(waiter.key()), entries::get));
    }

    private List<KeyValue> before(long created) {
        return entries.values().stream()
                .takeWhile(entry -> entry.createRevision() < created)
                .filter(blockers::hasPrefix)
                .toList();
    }

    /** Returns the watch that the waiters need; null if the keys must be read first. */
    private @Nullable WatchStream watchFor(Waiter waiter) {
        // The watch of a narrow reader does not report its own key, and so may never reach its revision.
        if (revision < waiter.revision()
                && !(id.keys().equals(watched) && id.keys().contains(waiter.key()))) {
            closeWatch();
            return null;
        }
        KeyRange wanted = id.keys();
        if (blockers.isExclusive() && entries.size() > NEAR * waiting.size()) {
            List<KeyValue> ahead = before(waiting.firstKey());
            if (ahead.size() > NEAR * waiting.size()) {
                wanted = KeyRange.key(ahead.get(ahead.size() - NEAR / 2).key());
            }
        }
        if (!wanted.equals(watched)) {
            closeWatch();
            // The leader reports a change first. Distant waiters spread their load.
            Watch changes =
                    Watch.of(wanted).from(revision + 1).resettingWhenCompacted().named("line " + wanted.start());
            watch = id.db().watch(wanted.isSingleKey() ? changes : changes.preferringLeader());
            watched = wanted;
        }
        return watch;
    }

    /** Applies all items that have arrived together, because a later one may remove an entry that was admitted. */
    private void follow(WatchStream stream, Deadline deadline) throws InterruptedException {
        List<WatchItem> items = new ArrayList<>();
        boolean failed = false;
        try {
            Optional<WatchItem> item = stream.poll(deadline.slice());
            while (item.isPresent()) {
                items.add(item.get());
                item = items.size() < ITEMS_AT_A_TIME ? stream.poll(Duration.ZERO) : Optional.empty();
            }
        } catch (KvException end) {
            failed = true;
            throw end;
        } finally {
            apply(items, failed);
        }
    }

    private void apply(List<WatchItem> items, boolean failed) {
        lock.lock();
        try {
            if (!items.isEmpty() && !watchAccepted) {
                watchAccepted = true;
                waiting.values().forEach(other -> other.deadline().beginWaiting());
            }
            if (failed || !items.stream().allMatch(this::applies)) {
                closeWatch();
                revision = 0;
            }
            wakeFirst();
        } finally {
            lock.unlock();
        }
    }

    /** Applies an item, and returns false if the keys must be read again. */
    private boolean applies(WatchItem item) {
        if (!(item instanceof WatchItem.Changes changes) || !id.keys().equals(watched)) {
            return item instanceof WatchItem.Progress;
        }
        if (changes.revision() > revision) {
            revision = changes.revision();
            changes.events()
                    .forEach(event ->
                            entries.compute(event.key(), (key, old) -> event.isPut() ? event.keyValue() : null));
        }
        return true;
    }

    private void leave(Waiter waiter) {
        waiting.remove(waiter.revision());
        follower = waiter.equals(follower) ? null : follower;
        if (waiting.isEmpty()) {
            closeWatch();
        }
        wakeFirst();
    }

    private void wakeFirst() {
        if (!waiting.isEmpty()) {
            waiting.firstEntry().getValue().wakeUp().offer(true);
        }
    }

    private void closeWatch() {
        if (watch != null) {
            watch.close();
        }
        watch = null;
        watched = null;
        watchAccepted = false;
    }
}
