package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Keeps a leader's requests from a member that is stopping. Ratis 3.3.1 closes its division before its port, and logs an
 * error for each request that arrives in between.
 *
 * <p>Test: {@code StoppingMemberIT}. Can go when Ratis closes its port first.
 *
 * <p>Thread: any.
 */
public final class StopGate {
    /** A request that waits longer for the disk does not delay the stop further. */
    private static final long WAIT_SECONDS_MAX = 2;

    private final ReadWriteLock passing = new ReentrantReadWriteLock();
    private volatile boolean closed;

    <T> T pass(CheckedSupplier<T, IOException> request) throws IOException {
        requireOpen(); // The lock would make the request wait for those that have passed.
        passing.readLock().lock();
        try {
            requireOpen();
            return request.get();
        } finally {
            passing.readLock().unlock();
        }
    }

    private void requireOpen() throws ServerNotReadyException {
        if (closed) {
            throw new ServerNotReadyException("this member is stopping");
        }
    }

    /** Refuses further requests, and waits for those that have passed. */
    public void close() throws InterruptedException {
        closed = true;
        if (passing.writeLock().tryLock(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
            passing.writeLock().unlock();
        }
    }
}
