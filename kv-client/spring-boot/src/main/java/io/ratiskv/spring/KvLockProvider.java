package io.ratiskv.spring;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Leases;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ShedLock provider that keeps its locks in the store, so that a scheduled job runs in only one instance at a time.
 *
 * <p>A lock is a key that consists of the prefix and the lock's name. Its value contains the expiry time and the
 * identity of the holder. The key has a lease, so the clocks of the instances do not matter. For a duration that a
 * lease cannot have, below 100 ms or above 24 hours, the expiry time in the value applies instead. A holder changes the
 * key only while the key still has the revision of the holder's own write.
 *
 * <p>This class is thread-safe, and a lock is not bound to a thread.
 */
public final class KvLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = LoggerFactory.getLogger(KvLockProvider.class);

    private final KvClient client;
    private final String prefix;

    /** @param lease 0 if the lock expires at {@code until} instead */
    private record Claim(long revision, long lease, Instant until) {}

    /**
     * Creates a provider.
     *
     * @param prefix the prefix of the keys; applications with the same prefix share locks of the same name
     */
    public KvLockProvider(KvClient client, String prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    /**
     * Acquires the lock if it is free, without waiting for its holder.
     *
     * @throws LockException if the store does not respond; the job must not run in that case
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String key = prefix + configuration.getName();
        try {
            Optional<KeyValue> found = TransactionThread.outside(
                    () -> client.withConsistency(Consistency.LINEARIZABLE).get(key));
            if (found.isPresent() && isHeld(found.get())) {
                return Optional.empty();
            }
            return claim(key, found.map(KeyValue::modRevision).orElse(0L), configuration.getLockAtMostFor())
                    .map(claim -> new JobLock(configuration, key, claim));
        } catch (KvException failure) {
            throw new LockException("could not acquire lock '" + key + "': " + failure.getMessage(), failure);
        }
    }

    private static boolean isHeld(KeyValue lock) {
        try {
            return lock.lease() != 0
                    || Instant.parse(lock.valueText().split(" ", 2)[0]).isAfter(ClockProvider.now());
        } catch (DateTimeParseException e) {
            throw new LockException("the key '" + lock.keyText() + "' is not a lock; delete it or rename the job", e);
        }
    }

    /** Writes the key for this duration if it still has this revision. */
    private Optional<Claim> claim(String key, long revision, Duration duration) {
        Instant until = ClockProvider.now().plus(duration);
        boolean fitsLease = duration.compareTo(Leases.TTL_MIN) >= 0 && duration.compareTo(Leases.TTL_MAX) <= 0;
        long lease = fitsLease ? TransactionThread.outside(() -> client.leases().grantOnce(duration)) : 0;
        boolean claimed = false;
        try {
            TxnResult result = txn(Txn.when(Compare.modRevision(key).equalTo(revision))
                    .then(Put.of(key, until + " " + client.identity()).withLease(lease)));
            claimed = result.succeeded();
            return claimed ? Optional.of(new Claim(result.revision(), lease, until)) : Optional.empty();
        } finally {
            // After an unknown outcome this frees a lock that no job would use, but it must not free a running job's.
            if (!claimed && revision == 0) {
                revoke(lease);
            }
        }
    }

    private TxnResult txn(Txn txn) {
        return TransactionThread.outside(() -> client.txn(txn));
    }

    /** In the background: the lease holds no lock that is in use, and expires by itself otherwise. */
    private void revoke(long lease) {
        if (lease != 0) {
            TransactionThread.outside(() -> client.async().leases().revoke(lease))
                    .whenComplete((deleted, failure) -> {
                        if (failure != null) {
                            LOG.debug("Lease {} was not revoked and is left to expire", lease, failure);
                        }
                    });
        }
    }

    private final class JobLock extends AbstractSimpleLock {
        private final String key;
        private final Claim claim;

        JobLock(LockConfiguration configuration, String key, Claim claim) {
            super(configuration);
            this.key = key;
            this.claim = claim;
        }

        /** Also for an interrupted job, whose lock would otherwise stay until {@code lockAtMostFor}. */
        @Override
        protected void doUnlock() {
            Duration rest = Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
            boolean interrupted = Thread.interrupted();
            try {
                boolean held = rest.compareTo(Duration.ZERO) <= 0
                        ? txn(Txn.when(Compare.modRevision(key).equalTo(claim.revision()))
                                        .then(Delete.key(key)))
                                .succeeded()
                        : claim(key, claim.revision(), rest).isPresent();
                revoke(claim.lease());
                if (!held) {
                    LOG.warn(
                            "Lock '{}' expired before its job finished, so the job may also have run in another"
                                    + " instance; lockAtMostFor is {}",
                            key,
                            lockConfiguration.getLockAtMostFor());
                }
            } catch (KvException failure) {
                throw new LockException(
                        "could not release lock '" + key + "'; it expires by " + claim.until() + ": "
                                + failure.getMessage(),
                        failure);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            if (claim.lease() == 0 && !claim.until().isAfter(ClockProvider.now())) {
                return Optional.empty();
            }
            try {
                Optional<Claim> longer = claim(key, claim.revision(), extended.getLockAtMostFor());
                revoke(claim.lease());
                return longer.map(next -> new JobLock(extended, key, next));
            } catch (KvException failure) {
                throw new LockException("could not extend lock '" + key + "': " + failure.getMessage(), failure);
            }
        }
    }
}
