package io.ratiskv.client.recipes;

import io.ratiskv.client.KvClient;
import java.time.Duration;

/**
 * A distributed lock that many readers or one writer can hold.
 *
 * <p><b>Guarantee.</b> The same as for {@link FencedLock}, except that readers do not exclude each other. The lock is
 * fair, so a reader that arrives after a waiting writer waits for that writer. A writer's fencing token is greater than
 * those of all earlier readers and writers.
 *
 * <p><b>If a holder pauses</b>, it loses its read or write lock in the same way as a {@link FencedLock}.
 *
 * <p><b>Keys.</b> {@code NAME/rw/r/ID} and {@code NAME/rw/w/ID}. A reader waits for the writers ahead of it, and a
 * writer for all readers and writers ahead of it. A lock of the same name at a gateway counts as a writer.
 *
 * <p><b>Limits.</b> The same as for {@link FencedLock}.
 *
 * <p>Both locks are reentrant. A thread that holds one of them cannot acquire the other; the attempt throws
 * {@link IllegalMonitorStateException}.
 */
public final class ReadWriteLock {
    private final FencedLock read;
    private final FencedLock write;

    private ReadWriteLock(KvClient db, String name, Duration ttl) {
        String all = WaitQueue.checkedName(name) + "/rw/";
        EtcdWaiters etcd = EtcdWaiters.ofLock(name);
        Participants writers = Participants.of(all + "w/").and(etcd);
        Participants everyone = Participants.of(all, "r/", "w/").and(etcd);
        this.read = new FencedLock(name, new WaitQueue(db, ttl, all + "r/", writers, everyone.range()), this::writes);
        this.write = new FencedLock(name, new WaitQueue(db, ttl, all + "w/", everyone, everyone.range()), this::reads);
    }

    /** Returns the named lock, without contacting the cluster. For {@code ttl} see {@link FencedLock#of}. */
    public static ReadWriteLock of(KvClient db, String name, Duration ttl) {
        return new ReadWriteLock(db, name, ttl);
    }

    private boolean writes() {
        return write.isMine();
    }

    private boolean reads() {
        return read.isMine();
    }

    /** Returns the shared lock, for readers. */
    public FencedLock readLock() {
        return read;
    }

    /** Returns the exclusive lock, for writers. */
    public FencedLock writeLock() {
        return write;
    }
}
