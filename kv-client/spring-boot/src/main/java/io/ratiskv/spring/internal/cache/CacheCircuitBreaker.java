package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KvClient;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Lets the caches of one manager bypass a store that does not respond, so that not every call waits for its timeout. A
 * background read detects when the store is available again. Thread-safe.
 */
final class CacheCircuitBreaker {
    private static final Logger LOG = Caches.LOG;
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

    private final KvClient client;
    private final Bytes probeKey;
    private final Duration timeout;
    private final CacheTimer timer;

    private volatile boolean open;
    private boolean probing;

    CacheCircuitBreaker(KvClient client, String prefix, Duration timeout, CacheTimer timer) {
        this.client = client;
        this.probeKey = CacheLayout.reserved(prefix, "probe");
        this.timeout = timeout;
        this.timer = timer;
    }

    /** Whether the store is bypassed. */
    boolean isOpen() {
        return open;
    }

    /** Bypasses the store until it responds to a read in time. */
    synchronized void trip() {
        if (!open) {
            LOG.warn("The store did not respond within {} ms; caches are bypassed until it does", timeout.toMillis());
        }
        open = true;
        check();
    }

    /** Trips unless the store responds to a read in time. A slow write alone does not prove that it is unavailable. */
    synchronized void check() {
        if (!probing) {
            probing = true;
            timer.after(Duration.ZERO, this::probe);
        }
    }

    private void probe() {
        client.async()
                .withDeadline(timeout)
                .withConsistency(Consistency.LINEARIZABLE)
                .get(probeKey)
                .whenComplete((found, failure) ->
                        probed(failure == null || CacheFailure.ofCall(failure) != CacheFailure.UNAVAILABLE));
    }

    private synchronized void probed(boolean responded) {
        if (!responded) {
            trip();
            timer.after(PROBE_INTERVAL, this::probe);
            return;
        }
        if (open) {
            LOG.info("The store responds again; caches are in use");
        }
        open = false;
        probing = false;
    }
}
