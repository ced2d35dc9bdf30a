package io.ratiskv.jepsen.peers.store;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.FencedLock;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A tenant that uses the Java client. A lock belongs to the thread that took it. */
record RatisKvTenant(KvClient db, String endpoint) implements Tenant {
    @Override
    public BooleanSupplier lock(String name, Duration ttl) throws InterruptedException {
        FencedLock lock = FencedLock.of(db, name, ttl);
        lock.tryLock().orElseThrow();
        return lock::isHeld;
    }

    @Override
    public void delete(byte[] start, byte[] end) {
        db.deleteRange(KeyRange.between(Bytes.of(start), Bytes.of(end)));
    }

    @Override
    public long term() {
        return db.admin().status(endpoint).term();
    }

    @Override
    public void close() {
        db.close(Duration.ZERO);
    }
}
