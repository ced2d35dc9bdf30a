package io.ratiskv.client.recipes;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an instance listed in a {@link ServiceRegistry} until it is closed or its process fails. If the lease is lost
 * after a pause or an outage, or the key is deleted, the instance registers again automatically, unless another
 * instance has since registered under its id. Thread-safe.
 */
public final class Registration implements AutoCloseable {
    private static final long RETRY_MILLIS = 500;

    /** Members audit each denial, and only an operator can end it. */
    private static final long DENIED_RETRY_MILLIS = 5_000;

    private final KvClient db;
    private final Bytes key;
    private final Duration ttl;
    // Serializes writes to the store, so that reading the state does not wait for the store's response.
    private final ReentrantLock writing = new ReentrantLock();
    private final ReentrantLock lock = new ReentrantLock();
    private Bytes payload;
    private @Nullable Lease lease;
    private @Nullable KvException failure;
    private boolean closed;

    private Registration(KvClient db, Bytes key, Duration ttl, Bytes payload) {
        this.db = db;
        this.key = key;
        this.ttl = ttl;
        this.payload = payload;
    }

    static Registration open(KvClient db, Bytes key, Duration ttl, Bytes payload) {
        Registration registration = new Registration(db, key, ttl, payload);
        registration.register(true);
        return registration;
    }

    /**
     * Writes the entry with a new lease.
     *
     * @param replaces whether to overwrite another instance's entry. A new registration does; one that returns after a
     *     lost lease does not
     * @return whether the instance is now registered
     */
    private boolean register(boolean replaces) {
        Lease granted;
        writing.lock();
        try {
            if (isClosed()) {
                return true;
            }
            granted = db.leases().grant(ttl);
            boolean put = false;
            try {
                Put entry = Put.of(key, payload).withLease(granted.id());
                put = db.txn(
                                        replaces
                                                ? Txn.of(entry)
                                                : Txn.when(Compare.absent(key)).then(entry))
                                .succeeded()
                        || db.txn(Txn.when(isOwn()).then(entry)).succeeded();
            } finally {
                if (!put) {
                    granted.close();
                }
            }
            if (!put) {
                return false;
            }
            granted.requireKeys();
            registered(granted);
        } finally {
            writing.unlock();
        }
        // Listeners may be called on this thread.
        granted.onState(state -> changed(granted, state));
        return true;
    }

    /** Its own earlier entry may still exist briefly after the client considers the lease lost. */
    private Compare isOwn() {
        Lease last = lease();
        return new Compare.OfNumber(KeyRange.key(key), Compare.Target.LEASE).equalTo(last == null ? -1 : last.id());
    }

    private void registered(Lease granted) {
        lock.lock();
        try {
            lease = granted;
            failure = null;
        } finally {
            lock.unlock();
        }
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Lease lease() {
        lock.lock();
        try {
            return lease;
        } finally {
            lock.unlock();
        }
    }

    private void changed(Lease of, Lease.State state) {
        if (state == Lease.State.LOST) {
            of.abandon();
            registerAgain();
        }
    }

    private void registerAgain() {
        try {
            // After a failed attempt, the key may be its own.
            if (!register(false) && (failure().isPresent() || !wasReplaced())) {
                // Another instance has taken over the id. This one registers again when that one is gone.
                later(ttl.toMillis());
            }
        } catch (ClientClosedException end) {
            note(end);
        } catch (KvException notNow) {
            note(notNow);
            boolean isDenied = notNow instanceof PermissionDeniedException && !Refusals.isOfTokenSupplier(notNow);
            later(isDenied ? DENIED_RETRY_MILLIS : RETRY_MILLIS);
        }
    }

    /** Returns whether another instance has taken the key from a valid lease, which ends this registration. */
    private boolean wasReplaced() {
        try {
            return db.leases().timeToLive(requireNonNull(lease()).id(), false).keyCount() == 0;
        } catch (LeaseNotFoundException ended) {
            return false;
        }
    }

    private void later(long millis) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS).execute(this::registerAgain);
    }

    private void note(KvException why) {
        lock.lock();
        try {
            failure = why;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether the lease is guaranteed to be valid. The instance is then listed, unless its key was deleted or
     * taken over by another instance within the last time to live.
     */
    public boolean isRegistered() {
        Lease last = lease();
        return last != null && Waiter.isValid(last);
    }

    /**
     * Returns why the last attempt to register again failed. Returns empty if the instance is registered, has not tried
     * yet, or another instance now has its id.
     */
    public Optional<KvException> failure() {
        lock.lock();
        try {
            return Optional.ofNullable(failure);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Replaces the payload. If the lease has just been lost, the new payload takes effect with the next registration.
     */
    public void update(Bytes newPayload) {
        writing.lock();
        try {
            if (isClosed()) {
                throw new IllegalStateException("the registration of " + key + " is closed");
            }
            payload = newPayload;
            Lease last = lease();
            if (last != null) {
                // Overwrites only its own entry, because another instance may have taken over the id.
                TransactionThread.outside(() ->
                        db.txn(Txn.when(isOwn()).then(Put.of(key, newPayload).withLease(last.id()))));
            }
        } catch (LeaseNotFoundException lost) {
            // The lease keeper detects the loss too, and the next registration uses the new payload.
            note(lost);
        } finally {
            writing.unlock();
        }
    }

    /** Removes the instance from the registry. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
        Lease last;
        // Waits for a write in flight, so that its entry is removed too.
        writing.lock();
        try {
            last = lease();
        } finally {
            writing.unlock();
        }
        if (last != null) {
            last.close();
        }
    }
}
