package io.ratiskv.transactions;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.transactions.records.LiveProcess;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Names this process by a lease, and its transactions by that and a number. A process that was silent for longer than the lease
 * lives has lost its name for good, and with it the right to decide what it had begun; it goes on under a new one.
 *
 * <p>Thread-safe.
 */
final class ProcessLease {
    /** How long a process may be silent: shorter pauses than these happen to healthy ones. */
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);

    /** Why its transactions are rolled back afterwards. */
    static final String SILENT =
            "its process was silent for longer than " + TIME_TO_LIVE.toSeconds() + " s and may not decide any more";

    private final KvClient store;
    private final Keys keys;
    private final String group;
    /** Held while the store is asked; names are given meanwhile. */
    private final Object renewal = new Object();

    private @Nullable Lease lease;
    private boolean isLost;
    private boolean isClosed;
    private long number;
    /** Whether the log says that the name is lost; only while {@link #renewal} is held. */
    private boolean isReported;

    ProcessLease(KvClient store, Keys keys, String group) {
        this.store = store;
        this.keys = keys;
        this.group = group;
    }

    /**
     * A new name for a transaction or branch. Only the first ones wait for the store: work in one database does not need it, and a
     * name that was lost still is nobody else's.
     *
     * @throws KvException if this process has never had a name and the store does not answer
     */
    TransactionId next() {
        Optional<TransactionId> name = given();
        if (name.isEmpty()) {
            synchronized (renewal) {
                name = given();
                if (name.isEmpty()) {
                    renew();
                    name = given();
                }
            }
        }
        return name.orElseThrow(() -> new IllegalStateException("transactions of this process are closed"));
    }

    private synchronized Optional<TransactionId> given() {
        return lease == null ? Optional.empty() : Optional.of(new TransactionId(lease.id(), ++number));
    }

    /** If the name is lost, gets a new one. Waits for the store; may be called again and again while that does not answer. */
    void renewIfLost() {
        synchronized (renewal) {
            if (isLost()) {
                try {
                    renew();
                    isReported = false;
                } catch (KvException e) {
                    report(e);
                }
            }
        }
    }

    /** Once, until there is a name again; and not to whoever closes the client, or all of this. */
    private void report(KvException failure) {
        boolean isEnd = failure instanceof ClientClosedException
                || Thread.currentThread().isInterrupted();
        if (!isReported && !isEnd) {
            isReported = true;
            Transactions.LOG.log(Level.WARNING, "this process cannot decide transactions now: " + failure.getMessage());
        }
    }

    private void renew() {
        Lease made = store.leases().grant(TIME_TO_LIVE);
        String key = keys.process(made.id());
        byte[] about = LiveProcess.newBuilder()
                .setGroup(group)
                .setPid(ProcessHandle.current().pid())
                .setStartedMs(System.currentTimeMillis())
                .build()
                .toByteArray();
        boolean isNew;
        try {
            isNew = store.txn(Txn.when(Compare.absent(key))
                            .then(Put.of(key, about).withLease(made.id())))
                    .succeeded();
        } catch (KvException e) {
            made.abandon();
            throw e;
        }
        if (!isNew) {
            made.close();
            throw new IllegalStateException("lease " + made.id() + " has named a process before");
        }
        if (!use(made)) {
            made.close();
        }
    }

    private synchronized boolean use(Lease made) {
        if (!isClosed) {
            lease = made;
            isLost = false;
            number = 0;
        }
        return !isClosed;
    }

    private synchronized boolean isLost() {
        return !isClosed && lease != null && isLost(lease);
    }

    private boolean isLost(Lease current) {
        return isLost || current.state() == Lease.State.LOST;
    }

    /** The store has refused a decision because this name's time is over: the client may not know yet. */
    synchronized void lost(TransactionId id) {
        isLost |= lease != null && lease.id() == id.process();
    }

    /** The last name that was given; empty if there was none. */
    synchronized Optional<TransactionId> newest() {
        return lease == null ? Optional.empty() : Optional.of(new TransactionId(lease.id(), number));
    }

    /** Whether this process may still decide what goes by that name. */
    synchronized boolean isCurrent(TransactionId id) {
        return lease != null && lease.id() == id.process() && !isLost(lease);
    }

    synchronized void close() {
        isClosed = true;
        if (lease != null) {
            lease.close();
        }
    }
}
