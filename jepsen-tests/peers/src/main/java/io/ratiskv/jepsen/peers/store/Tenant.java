package io.ratiskv.jepsen.peers.store;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A client with the calls that the benchmark of neighbors needs beyond those of the load generator. They block. */
public interface Tenant extends AutoCloseable {
    /** Takes a free lock, and renews it until the client is closed. The result says whether it has never lapsed. */
    BooleanSupplier lock(String name, Duration ttl) throws InterruptedException;

    /** Atomically deletes a range of keys, without its end. */
    void delete(byte[] start, byte[] end);

    /** Returns the current Raft term. */
    long term();

    @Override
    void close();
}
