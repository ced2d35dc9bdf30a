package io.ratiskv.jepsen.history;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A read or write whose {@link RevisionResponse} contains the store revision at which it took effect. There are no
 * deletes.
 */
public sealed interface RevisionRequest {
    /** The key that is read or written. */
    String key();

    /**
     * Sets a key.
     *
     * @param key that is set
     */
    record Write(String key) implements RevisionRequest {}

    /**
     * Reads a key.
     *
     * @param key the key
     * @param minRevision the minimum store revision of the response; 0 for none
     * @param maxAge the response must reflect everything acknowledged more than this long before the invocation; zero
     *     for a linearizable read, null for any age
     */
    record Read(String key, long minRevision, @Nullable Duration maxAge) implements RevisionRequest {}
}
