package io.ratiskv.server.apply;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseListResponse;
import io.ratiskv.protocol.LeaseStatus;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.LeaseTimeToLiveResponse;
import io.ratiskv.protocol.ProtectedRange;
import io.ratiskv.protocol.ProtectedRangesResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.server.access.AccessTable;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Visibility;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.lease.FenceTable;
import io.ratiskv.server.lease.LeaseFacts;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.LeaseKind;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.mvcc.WaiterFilter;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves queries about leases and protected ranges. Thread: any; waits while an entry is being applied. */
public final class LeaseQueries {
    /** Leases of one page. */
    static final int PAGE_MAX = 10_000;

    private static final int IDS_MAX = 1_000;

    private final LeaseTable leases;
    private final FenceTable fences;
    private final AccessTable access;
    private final MvccStore mvcc;
    private final Lock writer;
    private final LongSupplier logTime;

    LeaseQueries(Tables tables, MvccStore mvcc, Lock writer, LongSupplier logTime) {
        this.mvcc = mvcc;
        this.writer = writer;
        this.logTime = logTime;
        this.leases = tables.leases();
        this.fences = tables.fences();
        this.access = tables.access();
    }

    private <T> T underLock(Supplier<T> question) {
        writer.lock();
        try {
            return question.get();
        } finally {
            writer.unlock();
        }
    }

    /**
     * How long a lease exists at least; empty if there is none.
     *
     * @param nowMillis what log time is at most; what was applied counts as well
     */
    public Optional<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request, long nowMillis) {
        return underLock(() -> leases.find(request.getId()).map(lease -> {
            LeaseTimeToLiveResponse.Builder response =
                    LeaseTimeToLiveResponse.newBuilder().setLease(status(lease, now(nowMillis)));
            if (request.getKeys()) {
                leases.keysOf(lease.id()).forEach(key -> response.addKeys(UnsafeByteOperations.unsafeWrap(key)));
            }
            return response.build();
        }));
    }

    public int weightOf(long lease) {
        return leases.weightOf(lease); // Needs no lock.
    }

    public LeaseKind kindOf(long lease) {
        return underLock(() -> leases.kindOf(lease));
    }

    /** The keys that may be waiters at the revision of a view. */
    private record PossibleWaiters(ReadView view, List<byte[]> keys) {}

    /**
     * Serves a range that selects waiters, from the newest state.
     *
     * @throws CompactedException if that state is compacted during the read
     */
    public RangeResponse waiters(RangeRequest request) {
        WaiterFilter filter = RangeMessages.filter(request.getWaiters());
        long createdMax = request.getMaxCreateRevision() == 0 ? Long.MAX_VALUE : request.getMaxCreateRevision();
        PossibleWaiters possible = underLock(() -> new PossibleWaiters(mvcc.viewAt(0), leases.possibleWaiters(filter)));
        // Holds the first and the last.
        NavigableMap<Long, KeyVersion> ends = new TreeMap<>();
        try (ReadView view = possible.view()) {
            for (byte[] key : possible.keys()) {
                KeyVersion state = view.get(key);
                KeyVersion waiter = state == null ? null : filter.select(state, lease -> LeaseKind.DETACHED);
                if (waiter != null && waiter.createRevision() <= createdMax) {
                    ends.putIfAbsent(waiter.createRevision(), waiter);
                    if (ends.size() > 2) {
                        ends.remove(ends.higherKey(ends.firstKey()));
                    }
                }
            }
            RangeResponse.Builder response = RangeResponse.newBuilder().setRevision(view.revision());
            for (KeyVersion waiter : ends.values()) {
                KeyValue whole = RangeMessages.keyValue(waiter);
                response.addKvs(
                        request.getKeysOnly() ? whole.toBuilder().clearValue().build() : whole);
            }
            return response.build();
        }
    }

    private long now(long nowMillis) {
        return Math.max(nowMillis, logTime.getAsLong());
    }

    /** A page of the leases that the caller may see; see {@link #timeToLive}. */
    public LeaseListResponse list(LeaseListRequest request, Caller caller, long nowMillis) {
        Visibility visible = access.permissions().visibility(caller);
        long now = now(nowMillis);
        int limit = request.getLimit() == 0 ? PAGE_MAX : Math.min(PAGE_MAX, request.getLimit());
        NavigableSet<Long> named =
                new TreeSet<>(request.getIdsList().subList(0, Math.min(IDS_MAX, request.getIdsCount())));
        // One more than is returned, to know whether there is more.
        List<LeaseFacts> found = SlicedScan.page(
                writer,
                request.getAfter(),
                limit + 1,
                (after, count) -> named.isEmpty()
                        ? leases.idsAfter(after, count)
                        : named.tailSet(after, false).stream().limit(count).toList(),
                id -> visible.showsLease(leases.ownerOf(id)) ? leases.find(id) : Optional.empty());
        LeaseListResponse.Builder response = LeaseListResponse.newBuilder().setMore(found.size() > limit);
        found.stream().limit(limit).forEach(lease -> response.addLeases(status(lease, now)));
        return response.build();
    }

    /** The protected ranges that the caller may see. */
    public ProtectedRangesResponse protectedRanges(Caller caller) {
        ProtectedRangesResponse.Builder response = ProtectedRangesResponse.newBuilder();
        var all = underLock(fences::list);
        Visibility visible = access.permissions().visibility(caller);
        all.stream()
                .filter(range -> visible.showsProtectedRange(KeyInterval.of(range.key(), range.rangeEnd())))
                .forEach(range -> response.addRanges(ProtectedRange.newBuilder()
                        .setKey(UnsafeByteOperations.unsafeWrap(range.key()))
                        .setRangeEnd(UnsafeByteOperations.unsafeWrap(range.rangeEnd()))
                        .setNewestToken(range.newestToken())));
        return response.build();
    }

    private static LeaseStatus status(LeaseFacts lease, long nowMillis) {
        return LeaseStatus.newBuilder()
                .setId(lease.id())
                .setTtlMs(lease.ttlMillis())
                .setRemainingMs(Math.max(0, lease.deadlineMillis() - nowMillis))
                .setKeys(lease.keys())
                .build();
    }
}
