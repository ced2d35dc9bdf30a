package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes each key once and records the reported outcome. An acknowledged key must exist, a key reported as not applied
 * must not, and a key of unknown outcome must match the client's resolution.
 *
 * <p>Only one thread may call the public methods. The worker threads write the ledger.
 */
public final class LedgerWorkload {
    /**
     * The pause of each thread between two writes. Without it, the workload would take half of two cores from starting
     * members.
     */
    private static final Duration REST = Duration.ofMillis(25);

    private final String prefix;
    private final List<KvClient> clients;
    private final Runnable onAcknowledged;
    private final Duration rest;
    private final WriteOutcomes promises;
    private final AtomicLong nextKey = new AtomicLong();
    private final Workers workers;

    private LedgerWorkload(String prefix, List<KvClient> clients, int threads, Runnable onAcknowledged, Duration rest) {
        this.prefix = prefix;
        this.clients = clients;
        this.onAcknowledged = onAcknowledged;
        this.rest = rest;
        this.promises = new WriteOutcomes(prefix);
        this.workers = Workers.start(threads, "ledger", this::step);
    }

    /**
     * Starts threads that share the clients in turn and write as fast as they can. Clients must live until
     * {@link #verify}.
     *
     * @param prefix of the keys, not used before
     * @param onAcknowledged called after each acknowledged write, by the thread that got it
     */
    public static LedgerWorkload start(String prefix, List<KvClient> clients, int threads, Runnable onAcknowledged) {
        return new LedgerWorkload(prefix, clients, threads, onAcknowledged, Duration.ZERO);
    }

    /** As above, without a listener, and with a {@link #REST}. */
    public static LedgerWorkload start(String prefix, List<KvClient> clients, int threads) {
        return new LedgerWorkload(prefix, clients, threads, () -> {}, REST);
    }

    /** Number of acknowledged writes so far. */
    public int acknowledged() {
        return promises.acknowledged();
    }

    /** Waits for the calls in flight. */
    public void stop() {
        workers.stop();
    }

    /** Summarizes the counts as text. */
    public String summary() {
        return promises.summary();
    }

    private void step(int thread) {
        KvClient client = clients.get(thread % clients.size());
        String key = String.format("%s%08d", prefix, nextKey.incrementAndGet());
        try {
            promises.acknowledged(
                    key, client.put(key, WriteOutcomes.valueOf(key)).revision());
            onAcknowledged.run();
        } catch (KvException e) {
            Workers.endIfClosed(e);
            promises.failed(key, client, e);
        }
        LockSupport.parkNanos(rest.toNanos());
    }

    /** Reads all keys through this client and returns their differences from the ledger. */
    public List<String> verify(KvClient reader) {
        return promises.verify(reader);
    }
}
