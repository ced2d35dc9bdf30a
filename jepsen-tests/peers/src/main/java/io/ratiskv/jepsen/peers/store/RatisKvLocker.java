package io.ratiskv.jepsen.peers.store;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.FencedLock;
import java.time.Duration;

/** Uses {@link FencedLock}. */
record RatisKvLocker(KvClient db) implements Locker {
    @Override
    public AutoCloseable lock(String name) throws InterruptedException {
        FencedLock lock = FencedLock.of(db, "locks/" + name, Duration.ofSeconds(10));
        if (lock.tryLock(WAIT_MAX).isEmpty()) {
            throw new IllegalStateException("timed out waiting for " + name);
        }
        return lock::unlock;
    }

    @Override
    public void close() {
        db.close();
    }
}
