package io.ratiskv.server.lease;

import io.ratiskv.server.access.UserShares;
import io.ratiskv.server.lease.DeniedException.Reason;
import io.ratiskv.server.mvcc.LeaseKind;
import io.ratiskv.server.mvcc.WaiterFilter;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjLongConsumer;

/**
 * Holds all leases with their deadlines and attached keys. It is replicated, and all its limits are the same on every
 * member.
 *
 * <p>Thread: the writer, or a holder of its lock.
 */
public final class LeaseTable {
    public static final int LEASES_MAX = 200_000;

    /** Leases granted by the writes of one session; those granted without a session share one such number. */
    public static final int LEASES_PER_SESSION_MAX = 10_000;

    /** Stands for the session of detached leases, to which {@link #LEASES_PER_SESSION_MAX} does not apply. */
    public static final long DETACHED = -1;

    public static final int KEYS_PER_LEASE_MAX = 10_000;

    /** The keys attached to all leases together. Each costs about 150 bytes of memory, plus its own bytes. */
    public static final int KEYS_MAX = 1_000_000;

    /** The bytes of all attached keys, without values. Every member keeps them in memory. */
    public static final long KEY_BYTES_MAX = 64 * 1024 * 1024;

    /**
     * The bytes of one lease's keys, including values. They are all deleted in one revision, which keeps them in
     * memory, so this is half of what a command may supersede.
     */
    public static final long BYTES_PER_LEASE_MAX = 32 * 1024 * 1024;

    /**
     * The maximum leases that one entry expires; later entries expire the rest. It keeps writes in between from waiting
     * long.
     */
    public static final int ENDED_PER_ENTRY_MAX = 256;

    /** The maximum keys that one entry deletes by expiry, unless a single lease has more. */
    public static final int KEYS_ENDED_PER_ENTRY_MAX = 10_000;

    /** The maximum bytes that one entry deletes by expiry, unless a single lease has more. */
    public static final long BYTES_ENDED_PER_ENTRY_MAX = BYTES_PER_LEASE_MAX;

    private static final long KEY_HEAP_BYTES = 150;
    private static final long LEASE_HEAP_BYTES = 250;

    /** The first id that the cluster assigns, far above those that clients typically choose. */
    public static final long GIVEN_IDS_FROM = 1L << 32;

    /** Names no grant: whichever lease has the id is meant. Also the number of grants that were not numbered. */
    public static final long ANY_GRANT = 0;

    /** The deadline when no lease will expire. */
    public static final long NEVER = Long.MAX_VALUE;

    private final NavigableMap<Long, Lease> leases;
    private final NavigableSet<Lease> byDeadline = new TreeSet<>(
            Comparator.comparingLong((Lease lease) -> lease.deadlineMillis).thenComparingLong(lease -> lease.id));
    private final Map<Long, Integer> perSession = new TreeMap<>();
    private final UserShares shares = new UserShares(LEASES_MAX);
    private final WaiterIndex waiters = new WaiterIndex();
    private final Map<Long, Integer> sizes = new ConcurrentSkipListMap<>();
    private final List<Lease> touched = new ArrayList<>();
    /** Rows to be written or deleted, in this order. */
    private final List<Consumer<StoreBatch>> rows = new ArrayList<>();

    private long given;
    private boolean givenTouched;
    private int keys;
    private long keyBytes;

    private LeaseTable(NavigableMap<Long, Lease> leases, long given) {
        this.leases = leases;
        this.given = given;
        for (Lease lease : leases.values()) {
            byDeadline.add(lease);
            publishSize(lease);
            perSession.merge(lease.session, 1, Integer::sum);
            shares.add(lease.owner, 1);
            lease.keys.keySet().forEach(key -> waiters.attached(lease, key));
            keys += lease.keys.size();
            keyBytes +=
                    lease.keys.keySet().stream().mapToLong(key -> key.length).sum();
        }
    }

    public static LeaseTable load(RocksStore store) {
        return new LeaseTable(LeaseRows.load(store), LeaseRows.loadGiven(store));
    }

    /** Continues the assigned ids after the number that the function gives for the last one. */
    public void moveIds(LongUnaryOperator move) {
        given = move.applyAsLong(given);
        givenTouched = true;
    }

    /** The ids that the table chooses from now on are greater. */
    public long lastId() {
        return given;
    }

    /**
     * Grants a new lease. An id that a client chose may be granted repeatedly; the grant number distinguishes these
     * grants, and comes from the same sequence as the ids that the table assigns.
     *
     * @param id 0 to let the table choose
     * @param session the session against whose share the lease counts, or {@link #DETACHED}
     * @param numbered whether the grant gets a number
     * @throws DeniedException {@code LEASE_EXISTS} or {@code TOO_MANY_LEASES}
     */
    public LeaseFacts grant(long id, long ttlMillis, long session, boolean numbered, long nowMillis) {
        if (leases.containsKey(id)) {
            throw DeniedException.lease(Reason.LEASE_EXISTS, id, "is there already");
        }
        if (leases.size() >= LEASES_MAX) {
            throw DeniedException.limit(Reason.TOO_MANY_LEASES, "the cluster has too many leases", LEASES_MAX);
        }
        if (session != DETACHED && perSession.getOrDefault(session, 0) >= LEASES_PER_SESSION_MAX) {
            throw DeniedException.limit(
                    Reason.TOO_MANY_LEASES,
                    session == 0 ? "writes without a session hold too many leases" : "the session has too many leases",
                    LEASES_PER_SESSION_MAX);
        }
        long newId = id == 0 ? nextId() : id;
        long grant = !numbered ? ANY_GRANT : id == 0 ? newId : nextNumber();
        Lease lease = new Lease(newId, ttlMillis, session, grant, 0);
        lease.deadlineMillis = lease.deadlineFrom(nowMillis);
        leases.put(lease.id, lease);
        byDeadline.add(lease);
        perSession.merge(session, 1, Integer::sum);
        touch(lease);
        return lease.facts();
    }

    /** Renews a lease for its whole time to live. Empty if there is no such lease, or none of this grant. */
    public Optional<LeaseFacts> keepAlive(long id, long grant, long nowMillis) {
        Lease lease = leases.get(id);
        if (lease == null || !lease.isOf(grant)) {
            return Optional.empty();
        }
        prolong(lease, lease.deadlineFrom(nowMillis));
        return Optional.of(lease.facts());
    }

    /**
     * What has to end by now, in the order of deadlines, no more than one entry may end. At least one lease if any is
     * due.
     */
    public List<Long> due(long nowMillis) {
        List<Long> due = new ArrayList<>();
        long keysGone = 0;
        long bytesGone = 0;
        for (Lease lease : byDeadline) {
            keysGone += lease.keys.size();
            bytesGone += lease.bytes;
            boolean fits = due.isEmpty()
                    || (due.size() < ENDED_PER_ENTRY_MAX
                            && keysGone <= KEYS_ENDED_PER_ENTRY_MAX
                            && bytesGone <= BYTES_ENDED_PER_ENTRY_MAX);
            if (lease.deadlineMillis > nowMillis || !fits) {
                break;
            }
            due.add(lease.id);
        }
        return due;
    }

    /**
     * The keys that go with a lease, ascending.
     *
     * @throws DeniedException {@code LEASE_NOT_FOUND}
     */
    public List<byte[]> keysOf(long id) {
        return new ArrayList<>(require(id).keys.keySet());
    }

    /**
     * Ends a lease, whose keys were deleted before.
     *
     * @throws DeniedException {@code LEASE_NOT_FOUND}
     */
    public void end(long id) {
        Lease lease = require(id);
        keysOf(id).forEach(key -> detach(lease, key));
        leases.remove(id);
        byDeadline.remove(lease);
        if (perSession.merge(lease.session, -1, Integer::sum) == 0) {
            perSession.remove(lease.session);
        }
        shares.add(lease.owner, -1);
        rows.add(batch -> batch.delete(Family.LEASES, LeaseRows.leaseKey(id)));
    }

    /**
     * Checks that the lease exists, and is of this grant.
     *
     * @throws DeniedException {@code LEASE_NOT_FOUND}
     */
    public void requireGrant(long id, long grant) {
        if (!require(id).isOf(grant)) {
            throw DeniedException.lease(Reason.LEASE_NOT_FOUND, id, "has ended, and was granted again since");
        }
    }

    /** Whether keys can be attached to it. */
    public boolean exists(long id) {
        return leases.containsKey(id);
    }

    public LeaseKind kindOf(long id) {
        Lease lease = leases.get(id);
        if (lease == null) {
            return LeaseKind.ENDED;
        }
        return lease.session == DETACHED ? LeaseKind.DETACHED : LeaseKind.ORDINARY;
    }

    /** Returns the keys of detached leases that the filter may select. */
    public List<byte[]> possibleWaiters(WaiterFilter filter) {
        return waiters.keysUnder(filter.prefix());
    }

    /** Passes each attached key with its lease. */
    public void forEachKey(ObjLongConsumer<byte[]> action) {
        leases.values().forEach(lease -> lease.keys.keySet().forEach(key -> action.accept(key, lease.id)));
    }

    /** The user who owns a lease; 0 if it has no owner or does not exist. */
    public long ownerOf(long id) {
        Lease lease = leases.get(id);
        return lease == null ? 0 : lease.owner;
    }

    /** From now on the lease, which is there, belongs to this user. */
    public void give(long id, long owner) {
        Lease lease = require(id);
        shares.add(lease.owner, -1);
        lease.owner = owner;
        shares.add(owner, 1);
        touch(lease);
    }

    /**
     * Checks that a user may have another lease, so that no user can take them all.
     *
     * @throws DeniedException {@code TOO_MANY_LEASES}
     */
    public void requireShare(long owner) {
        if (shares.isFull(owner)) {
            throw DeniedException.limit(Reason.TOO_MANY_LEASES, "the user has too many leases", shares.most());
        }
    }

    /**
     * Checks that these moves together break no bound.
     *
     * @throws DeniedException {@code LEASE_KEYS_FULL}
     */
    public void requireCapacity(List<KeyMove> moves) {
        Map<Long, LeaseGrowth> growths = new LinkedHashMap<>();
        long more = 0;
        long moreBytes = 0;
        for (KeyMove move : moves) {
            int change = (move.to() == 0 ? 0 : 1) - (move.from() == 0 ? 0 : 1);
            more += change;
            moreBytes += (long) change * move.key().length;
            Lease from = leases.get(move.from());
            if (from != null) {
                growths.computeIfAbsent(move.from(), id -> new LeaseGrowth()).less(from.keys.get(move.key()));
            }
            if (move.to() != 0) {
                growths.computeIfAbsent(move.to(), id -> new LeaseGrowth()).more(move);
            }
        }
        growths.forEach((id, growth) -> growth.check(require(id)));
        if (more > 0 && keys + more > KEYS_MAX) {
            throw DeniedException.limit(Reason.LEASE_KEYS_FULL, "all leases together have too many keys", KEYS_MAX);
        }
        if (moreBytes > 0 && keyBytes + moreBytes > KEY_BYTES_MAX) {
            throw DeniedException.limit(
                    Reason.LEASE_KEYS_FULL, "all leases together have too many bytes of keys", KEY_BYTES_MAX);
        }
    }

    /** A key has moved. */
    public void moved(KeyMove move) {
        if (move.isNothing()) {
            return;
        }
        Lease from = leases.get(move.from());
        if (from != null && move.from() != move.to()) {
            detach(from, move.key());
        }
        Lease to = leases.get(move.to());
        if (to != null) {
            attach(to, move.key(), move.bytes());
        }
    }

    /** Puts everything that changed since the last call into the batch. */
    public void save(StoreBatch batch) {
        rows.forEach(row -> row.accept(batch));
        rows.clear();
        for (Lease lease : touched) {
            lease.touched = false;
            if (leases.get(lease.id) == lease) {
                batch.put(Family.LEASES, LeaseRows.leaseKey(lease.id), LeaseRows.lease(lease));
            }
        }
        touched.clear();
        if (givenTouched) {
            batch.put(Family.LEASES, LeaseRows.GIVEN, LeaseRows.number(given));
            givenTouched = false;
        }
    }

    /** Log time at which the next lease ends; {@link #NEVER} if there is none. */
    public long nextDeadlineMillis() {
        return byDeadline.isEmpty() ? NEVER : byDeadline.first().deadlineMillis;
    }

    /** One lease; empty if there is none. */
    public Optional<LeaseFacts> find(long id) {
        Lease lease = leases.get(id);
        return lease == null ? Optional.empty() : Optional.of(lease.facts());
    }

    /** Returns the IDs of leases after an ID, in ascending order. */
    public List<Long> idsAfter(long after, int limit) {
        return leases.tailMap(after, false).keySet().stream().limit(limit).toList();
    }

    public int size() {
        return leases.size();
    }

    /** The number of keys attached to leases. */
    public int keys() {
        return keys;
    }

    public long keyBytes() {
        return keyBytes;
    }

    /** Returns the approximate heap of the leases and their keys. */
    public long heapBytes() {
        return keyBytes + keys() * KEY_HEAP_BYTES + size() * LEASE_HEAP_BYTES;
    }

    /** The number of keys of a lease, but at least 1. Thread: any. */
    public int weightOf(long id) {
        return sizes.getOrDefault(id, 1);
    }

    public UserShares shares() {
        return shares;
    }

    public Map<Long, Long> keysByOwner() {
        Map<Long, Long> counts = new TreeMap<>();
        leases.values().forEach(lease -> counts.merge(lease.owner, (long) lease.keys.size(), Long::sum));
        return counts;
    }

    /** Moves the end of a lease. */
    void prolong(Lease lease, long deadlineMillis) {
        byDeadline.remove(lease);
        lease.deadlineMillis = deadlineMillis;
        byDeadline.add(lease);
        touch(lease);
    }

    /** In order of their ids. */
    Iterable<Lease> all() {
        return leases.values();
    }

    private Lease require(long id) {
        Lease lease = leases.get(id);
        if (lease == null) {
            throw DeniedException.lease(Reason.LEASE_NOT_FOUND, id, "does not exist, or has ended");
        }
        return lease;
    }

    private void attach(Lease lease, byte[] key, int bytes) {
        Integer before = lease.keys.put(key, bytes);
        if (before == null) {
            waiters.attached(lease, key);
            keys++;
            publishSize(lease);
            keyBytes += key.length;
        }
        lease.bytes += bytes - (before == null ? 0 : before);
        if (before == null || before != bytes) {
            rows.add(batch -> batch.put(Family.LEASES, LeaseRows.memberKey(lease.id, key), LeaseRows.number(bytes)));
        }
    }

    private void detach(Lease lease, byte[] key) {
        Integer before = lease.keys.remove(key);
        if (before != null) {
            waiters.detached(lease, key);
            keys--;
            publishSize(lease);
            keyBytes -= key.length;
            lease.bytes -= before;
            rows.add(batch -> batch.delete(Family.LEASES, LeaseRows.memberKey(lease.id, key)));
        }
    }

    private void publishSize(Lease lease) {
        sizes.compute(lease.id, (id, before) -> lease.keys.size() > 1 ? lease.keys.size() : null);
    }

    private long nextId() {
        long id = nextNumber();
        while (leases.containsKey(id)) {
            id = nextNumber();
        }
        return id;
    }

    private long nextNumber() {
        givenTouched = true;
        return ++given;
    }

    private void touch(Lease lease) {
        if (!lease.touched) {
            lease.touched = true;
            touched.add(lease);
        }
    }
}
