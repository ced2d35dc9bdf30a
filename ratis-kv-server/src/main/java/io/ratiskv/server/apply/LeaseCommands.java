package io.ratiskv.server.apply;

import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseGrantResponse;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.LeaseKeepAliveResponse;
import io.ratiskv.protocol.LeaseRevokeRequest;
import io.ratiskv.protocol.LeaseRevokeResponse;
import io.ratiskv.server.lease.KeyMove;
import io.ratiskv.server.lease.LeaseFacts;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.KeyChange;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.WriteTxn;
import io.ratiskv.server.work.EntryWork;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects leases and keys: a lease that ends deletes its keys, and commands attach keys to leases and detach them. The
 * deadlines and ends of leases are added to the hash, because no response contains them.
 */
final class LeaseCommands {
    /** First format of the store in which grants are numbered, so that a client that names one cannot mean another. */
    static final int NUMBERED_SINCE = 4;

    private final LeaseTable leases;
    private final EntryWork work;
    private final AccessCommands access;
    private final IntSupplier storeFormat;
    private final LongConsumer ended;
    private long expired;
    private long latenessMillis;

    /**
     * @param storeFormat with the entry that is being applied
     * @param ended is given the id of each lease that has ended
     */
    LeaseCommands(Tables tables, AccessCommands access, IntSupplier storeFormat, LongConsumer ended) {
        this.leases = tables.leases();
        this.work = tables.work();
        this.access = access;
        this.storeFormat = storeFormat;
        this.ended = ended;
    }

    LeaseGrantResponse grant(LeaseGrantRequest request, long session, RollingHash hash, long nowMillis) {
        leases.requireShare(access.user());
        boolean numbered = storeFormat.getAsInt() >= NUMBERED_SINCE;
        long counted = request.getDetached() ? LeaseTable.DETACHED : session;
        LeaseFacts lease = leases.grant(request.getId(), request.getTtlMs(), counted, numbered, nowMillis);
        hash.add(lease.deadlineMillis());
        access.adoptLease(lease.id(), hash);
        return LeaseGrantResponse.newBuilder()
                .setId(lease.id())
                .setTtlMs(lease.ttlMillis())
                .setGrant(lease.grant())
                .build();
    }

    LeaseKeepAliveResponse keepAlive(LeaseKeepAliveRequest request, RollingHash hash, long nowMillis) {
        LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder();
        work.charge((long) EntryWork.ROW_READ * request.getIdsCount());
        for (int i = 0; i < request.getIdsCount(); i++) {
            long grant = request.getGrantsCount() == 0 ? LeaseTable.ANY_GRANT : request.getGrants(i);
            long id = request.getIds(i);
            Optional<LeaseFacts> lease =
                    access.mayUseLease(id) ? leases.keepAlive(id, grant, nowMillis) : Optional.empty();
            lease.ifPresent(kept -> {
                hash.add(kept.deadlineMillis());
                access.adoptLease(id, hash);
            });
            response.addTtlMs(lease.map(LeaseFacts::ttlMillis).orElse(0L));
        }
        return response.build();
    }

    LeaseRevokeResponse revoke(LeaseRevokeRequest request, WriteTxn txn, EntryEvents events) {
        if (!access.mayUseLease(request.getId())) {
            throw new Rejection(Rejections.leaseNotFound(request.getId()));
        }
        leases.requireGrant(request.getId(), request.getGrant());
        int deleted = end(request.getId(), txn, events);
        return LeaseRevokeResponse.newBuilder()
                .setRevision(txn.revision())
                .setDeleted(deleted)
                .build();
    }

    /**
     * Ends leases that are due, as many as one entry may, each in a revision of its own. Called before the entry's
     * commands.
     */
    void expire(long nowMillis, WriteTxn txn, EntryEvents events) {
        List<Long> due = leases.due(nowMillis);
        if (!due.isEmpty()) {
            latenessMillis = nowMillis - leases.nextDeadlineMillis();
        }
        work.beginShare();
        for (int i = 0; i < due.size() && work.hasShare(); i++) {
            long id = due.get(i);
            expired++;
            txn.beginCommand();
            end(id, txn, events);
            events.hash().add(id);
        }
    }

    long expired() {
        return expired;
    }

    long latenessMillis() {
        return latenessMillis;
    }

    /** Rejects the running command if its leases cannot hold the keys that it attaches. */
    void requireCapacity(List<KeyChange> changes) {
        leases.requireCapacity(changes.stream().map(LeaseCommands::move).toList());
    }

    /** Moves a changed key from the lease that it had to the one that it has. */
    void follow(KeyChange change) {
        leases.moved(move(change));
    }

    private int end(long id, WriteTxn txn, EntryEvents events) {
        List<byte[]> keys = leases.keysOf(id);
        keys.forEach(key -> txn.deleteRange(KeyInterval.single(key)));
        txn.commitCommand(change -> {
            events.changed(change);
            follow(change);
        });
        leases.end(id);
        ended.accept(id);
        return keys.size();
    }

    private static KeyMove move(KeyChange change) {
        KeyVersion after = change.after();
        int bytes = after.key().length + after.row().length;
        return new KeyMove(after.key(), leaseOf(change.before()), after.lease(), bytes);
    }

    private static long leaseOf(@Nullable KeyVersion state) {
        return state == null ? 0 : state.lease();
    }
}
