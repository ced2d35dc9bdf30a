package io.ratiskv.jepsen.peers.store;

import java.time.Duration;

/** A client that uses its store's standard lock. Thread-safe. */
public interface Locker extends AutoCloseable {
    /** How long a caller waits for a lock before the benchmark fails. */
    Duration WAIT_MAX = Duration.ofMinutes(2);

    /** Waits for a lock, and returns what releases it on the same thread. */
    AutoCloseable lock(String name) throws Exception;

    @Override
    void close();
}
