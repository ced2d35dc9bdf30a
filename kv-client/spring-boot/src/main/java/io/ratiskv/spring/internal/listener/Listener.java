package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.KvClient;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Connects a method with {@link io.ratiskv.spring.KvListener} to its queue or watch. It can be opened again after it
 * was closed. Thread-safe.
 */
interface Listener {
    /** The names of the class and the method. */
    String name();

    /** The name of the queue, or the prefix of the watch. */
    String source();

    /**
     * Starts calling the method.
     *
     * @param shutdownTimeout how long closing waits for running calls
     * @return a handle that stops the calls; null if the client is a mock in a test
     */
    @Nullable
    AutoCloseable open(KvClient db, Duration shutdownTimeout);

    /** Returns why the listener makes no progress although it is open. */
    Optional<String> trouble();
}
