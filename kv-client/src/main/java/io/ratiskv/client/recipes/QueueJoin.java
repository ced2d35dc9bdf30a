package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.local.KnownGrants;
import io.ratiskv.client.internal.local.RecipeSupport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Adds one entry to a {@link WaitQueue}. The transaction that writes the key also reads the queue, so acquiring a free
 * lock takes one round trip. Not thread-safe.
 */
final class QueueJoin {
    private static final int ATTEMPTS_MAX = 10;

    /** All writes wait for a transaction, and all members store its response. A longer queue is read separately. */
    private static final int ENTRIES_MAX = 48;

    /** A cache of the queues that were last found taken, so that callers poll them with reads instead of writes. */
    private static final AtomicReferenceArray<String> TAKEN = new AtomicReferenceArray<>(1024);

    /**
     * A new entry, and what its transaction has read.
     *
     * @param watched the keys to watch while waiting
     * @param queue the complete range of the blockers, if it was read
     * @param etcd null if no waiter of etcd's recipe can be ahead
     */
    record Joined(
            Waiter waiter,
            KeyRange watched,
            Optional<RangeResult> queue,
            @Nullable EtcdWaiters etcd) {}

    private final WaitQueue queue;
    private final KvClient db;
    private final Participants blockers;
    private final RecipeSupport support;
    /** Set after users or roles have changed, so that further changes cannot delay this call. */
    private boolean narrow;

    QueueJoin(WaitQueue queue) {
        this.queue = queue;
        this.db = queue.db();
        this.blockers = queue.blockers();
        this.support = RecipeSupport.of(db.leases());
    }

    /** @param onlyIfFree whether to return empty without joining if the queue has a blocker */
    Optional<Joined> join(Bytes value, boolean onlyIfFree) throws InterruptedException {
        int slot = Math.floorMod(queue.prefix().hashCode(), TAKEN.length());
        Optional<Joined> joined = join(value, onlyIfFree, queue.prefix().equals(TAKEN.get(slot)));
        TAKEN.set(slot, joined.isEmpty() ? queue.prefix() : "");
        return joined;
    }

    private Optional<Joined> join(Bytes value, boolean onlyIfFree, boolean wasTaken) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            Optional<KnownGrants.Reader> reader = wideReader();
            boolean direct = attempt == 1 && (!onlyIfFree || (reader.isPresent() && !wasTaken));
            Optional<Lease> spare = direct ? support.takeSpare(queue.ttl()) : Optional.empty();
            if (onlyIfFree && spare.isEmpty() && InterruptibleCalls.once(() -> blockers.exist(db))) {
                return Optional.empty();
            }
            Lease lease = InterruptibleCalls.once(
                    () -> spare.orElseGet(() -> db.leases().grant(queue.ttl())));
            Bytes key = Bytes.of(queue.prefix() + Participants.id(lease.id()));
            boolean conditional = onlyIfFree && spare.isPresent();
            // The grants may have become known meanwhile.
            Optional<KnownGrants.Reader> wideReader = reader.or(this::wideReader);
            boolean wide = wideReader.isPresent();
            boolean kept = false;
            try {
                Txn txn = txn(Put.of(key, value).withLease(lease.id()), wide, conditional);
                Optional<TxnResult> response =
                        InterruptibleCalls.once(() -> wide ? wideReader.get().txn(txn) : Optional.of(db.txn(txn)));
                if (response.isEmpty()) {
                    narrow = true;
                    continue;
                }
                TxnResult result = response.get();
                if (result.succeeded()) {
                    Joined joined = joined(new Waiter(key, lease, result.revision()), result, wide);
                    kept = true;
                    return Optional.of(joined);
                }
                if (conditional) {
                    kept = true;
                    support.putBack(lease);
                    if (result.get(0).filter(blockers::hasPrefix).isPresent()) {
                        return Optional.empty();
                    }
                }
            } catch (RateLimitedException notApplied) {
                // Otherwise callers that try again would spend the whole quota on leases.
                kept = true;
                support.putBack(lease);
                throw notApplied;
            } catch (InterruptedException interrupt) {
                // Revoking the lease removes the key, whatever the outcome was.
                if (interrupt.getCause() instanceof OutcomeUnknownException unknown) {
                    db.abandon(unknown.id());
                }
                throw interrupt;
            } catch (LeaseNotFoundException ended) {
                // The lease was revoked, or joining took longer than its time to live.
                if (attempt >= ATTEMPTS_MAX) {
                    throw ended;
                }
            } finally {
                if (!kept) {
                    queue.leave(key, lease::close);
                }
            }
        }
    }

    /** Returns empty unless the transaction may read beyond the keys that the minimal grants cover. */
    private Optional<KnownGrants.Reader> wideReader() {
        List<KeyRange> keys = new ArrayList<>(besideQueue(true));
        keys.add(queue.keys());
        return narrow ? Optional.empty() : KnownGrants.of(db).readerOf(keys);
    }

    private List<KeyRange> besideQueue(boolean wide) {
        EtcdWaiters etcd = blockers.etcd();
        return wide && etcd != null ? etcd.ranges() : List.of();
    }

    /** A user with narrow permissions may be unable to watch the readers and the writers of a lock together. */
    private KeyRange watched(boolean wide) {
        return wide ? queue.keys() : blockers.range();
    }

    /** The operations are the put, a read of each range beside the queue, and possibly a read of the queue. */
    private Txn txn(Put put, boolean wide, boolean onlyIfFree) {
        Txn txn = Txn.when(Compare.absent(put.key())).then(put);
        for (KeyRange beside : besideQueue(wide)) {
            txn = txn.then(Range.of(beside).withKeysOnly().limit(1));
            txn = onlyIfFree ? txn.and(isEmpty(beside)) : txn;
        }
        if (onlyIfFree) {
            txn = txn.and(isEmpty(blockers.range()))
                    .otherwise(blockers.query(blockers.range()).limit(1));
        }
        boolean reads = !QueueMirror.isFollowed(queue, watched(wide));
        return reads ? txn.then(blockers.query(blockers.range()).limit(ENTRIES_MAX)) : txn;
    }

    private static Compare isEmpty(KeyRange keys) {
        return Compare.createRevision(keys).equalTo(0);
    }

    private Joined joined(Waiter waiter, TxnResult result, boolean wide) {
        waiter.lease().requireKeys();
        support.replenish(queue.ttl());
        int beside = besideQueue(wide).size();
        boolean alone = wide;
        for (int i = 1; i <= beside; i++) {
            alone &= result.get(i).isEmpty();
        }
        Optional<RangeResult> read = result.results().stream()
                .skip(1L + beside)
                .map(RangeResult.class::cast)
                .filter(found -> !found.more())
                .findFirst();
        return new Joined(waiter, watched(wide), read, alone ? null : blockers.etcd());
    }
}
