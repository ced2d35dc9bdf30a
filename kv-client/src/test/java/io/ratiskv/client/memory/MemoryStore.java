package io.ratiskv.client.memory;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Add;
import io.ratiskv.client.AddResult;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Committed;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.Event;
import io.ratiskv.client.Fence;
import io.ratiskv.client.FenceException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LeaseExistsException;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.NotANumberException;
import io.ratiskv.client.Op;
import io.ratiskv.client.OpResult;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.OverflowException;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory store with revisions, transactions, leases, protected ranges and a history for watches. Reads always see
 * the latest revision. Time advances only through {@link #pass}, for the store and all its clients. Thread-safe, except
 * for membership.
 */
public final class MemoryStore {
    final MemoryAdmin admin = new MemoryAdmin(this);

    private final TreeMap<Bytes, KeyValue> entries = new TreeMap<>();
    private final TreeMap<Long, List<Event>> history = new TreeMap<>();
    private final Map<Long, Granted> leases = new TreeMap<>();
    private final Map<KeyRange, Long> protectedRanges = new LinkedHashMap<>();
    private final List<MemoryWatch> watches = new ArrayList<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos));
    private volatile long nanos;
    private long revision = 1;
    private long compacted;
    private long lastLease = 100;
    private int deletesMax = 100_000;

    private record Timer(long atNanos, MemoryProcess process, Runnable task) {}

    private record Granted(Duration ttl, long endNanos) {}

    /** One atomic change: the fences that it carries, and its effects so far. */
    private final class Command {
        final long at = revision + 1;
        final List<Fence> fences;
        final List<Event> events = new ArrayList<>();
        final Map<KeyRange, Long> tokens = new HashMap<>();

        Command(List<Fence> fences) {
            this.fences = fences;
        }

        long revision() {
            return events.isEmpty() ? revision : at;
        }

        void checkFences(Bytes key) {
            protectedRanges.forEach((range, newest) -> {
                if (range.contains(key)) {
                    long token =
                            token(range.start()).or(() -> token(Bytes.EMPTY)).orElse(0L);
                    if (token < Math.max(1, newest)) {
                        throw new FenceException(
                                "'" + key + "' is protected, fence " + token + " is not enough",
                                key,
                                token == 0 ? 0 : newest,
                                null);
                    }
                    tokens.put(range, token);
                }
            });
        }

        private Optional<Long> token(Bytes range) {
            return fences.stream()
                    .filter(fence -> fence.range().equals(range))
                    .map(Fence::token)
                    .findFirst();
        }
    }

    /** Returns a client that stands for a process of its own. */
    public MemoryKv client(String identity) {
        return client(identity, Consistency.LINEARIZABLE);
    }

    /** Like {@link #client(String)}, with another default consistency. */
    public MemoryKv client(String identity, Consistency consistency) {
        return new MemoryKv(this, identity, consistency);
    }

    public synchronized long revision() {
        return revision;
    }

    /** Lowers the number of keys that one delete may remove; members allow 100,000. */
    public synchronized void deletesAtMost(int keys) {
        deletesMax = keys;
    }

    long nanoTime() {
        return nanos;
    }

    /** Advances the clock. Leases expire and timers fire in order, except for the timers of paused processes. */
    public void pass(Duration time) {
        long end = nanos + time.toNanos();
        while (step(end)) {
            // Each step expires one lease or fires one timer.
        }
        nanos = end;
    }

    private boolean step(long end) {
        Timer timer;
        synchronized (this) {
            Optional<Map.Entry<Long, Granted>> first = leases.entrySet().stream()
                    .min(Comparator.comparingLong(lease -> lease.getValue().endNanos()));
            long expires = first.map(lease -> lease.getValue().endNanos()).orElse(Long.MAX_VALUE);
            timer = timers.peek();
            long wakes = timer == null ? Long.MAX_VALUE : timer.atNanos();
            if (Math.min(expires, wakes) > end) {
                return false;
            }
            if (expires <= wakes) {
                nanos = Math.max(nanos, expires);
                endLease(requireNonNull(first.orElseThrow().getKey()));
                return true;
            }
            nanos = Math.max(nanos, wakes);
            timers.remove();
        }
        timer.process().run(timer.task());
        return true;
    }

    synchronized void after(long delayNanos, MemoryProcess process, Runnable task) {
        timers.add(new Timer(nanos + delayNanos, process, task));
    }

    synchronized long grant(Duration ttl, long id) {
        long chosen = id == 0 ? ++lastLease : id;
        if (leases.putIfAbsent(chosen, new Granted(ttl, endAfter(ttl))) != null) {
            throw new LeaseExistsException("lease " + chosen + " exists", null);
        }
        return chosen;
    }

    private long endAfter(Duration ttl) {
        return nanos + Math.min(ttl.toNanos(), Long.MAX_VALUE - nanos);
    }

    /** Renews a lease and returns its time to live; zero if it does not exist. */
    synchronized Duration keepAlive(long id) {
        Granted lease = leases.computeIfPresent(id, (same, old) -> new Granted(old.ttl(), endAfter(old.ttl())));
        return lease == null ? Duration.ZERO : lease.ttl();
    }

    /** Ends a lease, if it exists, and returns the number of deleted keys. Deleting them requires no fence. */
    public synchronized long endLease(long id) {
        leases.remove(id);
        return apply(List.of(), command -> {
            attachedTo(id).forEach(entry -> remove(command, entry));
            return command.events.size();
        });
    }

    synchronized LeaseInfo leaseInfo(long id, boolean withKeys) {
        Granted lease = requireLease(id);
        List<Bytes> keys = attachedTo(id).stream().map(KeyValue::key).toList();
        return new LeaseInfo(
                id, lease.ttl(), Duration.ofNanos(lease.endNanos() - nanos), keys.size(), withKeys ? keys : List.of());
    }

    synchronized long revoke(long id) {
        requireLease(id);
        return endLease(id);
    }

    public synchronized List<Long> leases() {
        return List.copyOf(leases.keySet());
    }

    private Granted requireLease(long id) {
        Granted lease = leases.get(id);
        if (lease == null) {
            throw new LeaseNotFoundException("there is no lease " + id, null);
        }
        return lease;
    }

    private List<KeyValue> attachedTo(long lease) {
        return entries.values().stream().filter(entry -> entry.lease() == lease).toList();
    }

    synchronized boolean protect(KeyRange keys) {
        return protectedRanges.putIfAbsent(keys, 0L) == null;
    }

    synchronized boolean unprotect(KeyRange keys) {
        return protectedRanges.remove(keys) != null;
    }

    synchronized List<ProtectedRange> protectedRanges() {
        return protectedRanges.entrySet().stream()
                .map(range -> new ProtectedRange(range.getKey(), range.getValue()))
                .toList();
    }

    synchronized PutResult put(Put put, List<Fence> fences) {
        return apply(fences, command -> put(command, put));
    }

    synchronized DeleteResult delete(Delete delete, List<Fence> fences) {
        return apply(fences, command -> delete(command, delete));
    }

    synchronized TxnResult txn(Txn txn, List<Fence> fences) {
        return apply(fences, command -> txn(command, txn, txn.etcdCompares() ? List.copyOf(entries.values()) : null));
    }

    /** Runs the body under the store's lock, so it never conflicts. */
    synchronized <T> Committed<T> transact(TransactionBody<T> body, List<Fence> fences) {
        BufferedTransaction tx = new BufferedTransaction(
                (wanted, optional) -> wanted.stream().map(this::range).toList(), List.of());
        T value = body.run(tx);
        tx.close();
        return new Committed<>(
                value, txn(Txn.of(tx.writes().toArray(Op[]::new)), fences).revision(), 1);
    }

    private boolean isHeld(Fence fence) {
        return entries.values().stream()
                .anyMatch(entry -> entry.lease() != 0 && entry.createRevision() == fence.token());
    }

    /** Applies a command completely, or rolls it back if it is rejected. */
    private <T> T apply(List<Fence> fences, Function<Command, T> body) {
        Command command = new Command(fences);
        Optional<Fence> released =
                fences.stream().filter(fence -> !isHeld(fence)).findFirst();
        T result;
        try {
            result = body.apply(command);
            if (released.isPresent()) {
                String token = Long.toString(released.get().token());
                throw new FenceException(
                                "no lock is held with the fencing token " + token,
                                released.get().range(),
                                0,
                                null)
                        .initDetail(ErrorDetail.of(ErrorDetail.Kind.RELEASED_FENCE, token));
            }
        } catch (KvException rejected) {
            for (int i = command.events.size() - 1; i >= 0; i--) {
                Event event = command.events.get(i);
                entries.compute(event.key(), (key, written) -> event.previous().orElse(null));
            }
            throw rejected;
        }
        protectedRanges.putAll(command.tokens);
        if (!command.events.isEmpty()) {
            revision = command.at;
            history.put(revision, command.events);
            notifyAll();
        }
        return result;
    }

    /** @param before the state that etcd's comparisons see; null for ordinary ones */
    private TxnResult txn(Command command, Txn txn, @Nullable List<KeyValue> before) {
        boolean succeeded = txn.compares().stream().allMatch(compare -> holds(compare, before));
        List<OpResult> results = new ArrayList<>();
        for (Op op : succeeded ? txn.success() : txn.failure()) {
            switch (op) {
                case Put put -> results.add(put(command, put));
                case Add add -> results.add(add(command, add));
                case Delete delete -> results.add(delete(command, delete));
                case Range range -> results.add(range(range, command.revision()));
                case Txn nested -> results.add(txn(command, nested, before));
                default -> throw new UnsupportedOperationException("queue operations in transactions");
            }
        }
        return new TxnResult(command.revision(), succeeded, results);
    }

    private PutResult put(Command command, Put put) {
        if (put.lease() != 0) {
            requireLease(put.lease());
        }
        command.checkFences(put.key());
        KeyValue old = entries.get(put.key());
        KeyValue entry = old == null
                ? new KeyValue(put.key(), put.value(), command.at, command.at, 1, put.lease())
                : new KeyValue(
                        put.key(),
                        put.keepsValue() ? old.value() : put.value(),
                        old.createRevision(),
                        command.at,
                        old.version() + 1,
                        put.keepsLease() ? old.lease() : put.lease());
        entries.put(put.key(), entry);
        command.events.add(new Event(Event.Type.PUT, entry, Optional.ofNullable(old)));
        return new PutResult(command.at, put.wantsPrevious() ? Optional.ofNullable(old) : Optional.empty());
    }

    private AddResult add(Command command, Add add) {
        KeyValue old = entries.get(add.key());
        long sum;
        try {
            sum = Math.addExact(old == null ? 0 : Long.parseLong(old.valueText()), add.delta());
        } catch (NumberFormatException e) {
            throw new NotANumberException("not a number", add.key(), null);
        } catch (ArithmeticException e) {
            throw new OverflowException("overflow", add.key(), null);
        }
        if (sum < add.min() || sum > add.max()) {
            long bound = sum < add.min() ? add.min() : add.max();
            throw new OutOfBoundsException("out of bounds", add.key(), sum - add.delta(), bound, null);
        }
        put(command, Put.of(add.key(), Bytes.of(Long.toString(sum))).keepingLease());
        return new AddResult(command.at, sum);
    }

    private DeleteResult delete(Command command, Delete delete) {
        List<KeyValue> deleted = entries.values().stream()
                .filter(entry -> delete.range().contains(entry.key()))
                .toList();
        if (deleted.size() > deletesMax) {
            throw new TooLargeException("result", deletesMax, 0, "too many keys at once");
        }
        for (KeyValue entry : deleted) {
            command.checkFences(entry.key());
            remove(command, entry);
        }
        return new DeleteResult(command.revision(), deleted.size(), delete.wantsPrevious() ? deleted : List.of());
    }

    private void remove(Command command, KeyValue entry) {
        entries.remove(entry.key());
        KeyValue tombstone = new KeyValue(entry.key(), Bytes.EMPTY, 0, command.at, 0, 0);
        command.events.add(new Event(Event.Type.DELETE, tombstone, Optional.of(entry)));
    }

    synchronized RangeResult range(Range range) {
        return range(range, revision);
    }

    private RangeResult range(Range range, long at) {
        List<KeyValue> found = new ArrayList<>();
        long count = 0;
        for (KeyValue entry : entries.values()) {
            if (range.keys().contains(entry.key())) {
                count++;
                if (passes(range, entry)) {
                    found.add(range.keysOnly() ? withoutValue(entry) : entry);
                }
            }
        }
        found.sort(order(range.order()));
        boolean more = range.limit() > 0 && found.size() > range.limit();
        Optional<Bytes> next = more ? Optional.of(found.get((int) range.limit()).key()) : Optional.empty();
        List<KeyValue> shown = range.countOnly() ? List.of() : more ? found.subList(0, (int) range.limit()) : found;
        OptionalLong counted = range.countOnly() || range.wantsCount() ? OptionalLong.of(count) : OptionalLong.empty();
        return new RangeResult(at, List.copyOf(shown), more, next, counted, Duration.ZERO);
    }

    private boolean holds(Compare compare, @Nullable List<KeyValue> before) {
        List<KeyValue> found = (before == null ? entries.values() : before)
                .stream().filter(entry -> compare.keys().contains(entry.key())).toList();
        if (found.isEmpty() && (before != null || compare.keys().isSingleKey())) {
            return compare.target() != Compare.Target.VALUE
                    && compares(compare.relation(), Long.compare(0, compare.number()));
        }
        return found.stream().allMatch(entry -> holds(compare, entry));
    }

    private static boolean holds(Compare compare, KeyValue entry) {
        int sign = switch (compare.target()) {
            case VERSION -> Long.compare(entry.version(), compare.number());
            case CREATE_REVISION -> Long.compare(entry.createRevision(), compare.number());
            case MOD_REVISION -> Long.compare(entry.modRevision(), compare.number());
            case LEASE -> Long.compare(entry.lease(), compare.number());
            case VALUE -> entry.value().compareTo(compare.value());
        };
        return compares(compare.relation(), sign);
    }

    private static boolean compares(Compare.Relation relation, int sign) {
        return switch (relation) {
            case EQUAL -> sign == 0;
            case NOT_EQUAL -> sign != 0;
            case LESS -> sign < 0;
            case GREATER -> sign > 0;
        };
    }

    private static boolean passes(Range range, KeyValue entry) {
        return within(entry.modRevision(), range.minModRevision(), range.maxModRevision())
                && within(entry.createRevision(), range.minCreateRevision(), range.maxCreateRevision());
    }

    private static boolean within(long value, long min, long max) {
        return value >= min && (max == 0 || value <= max);
    }

    private static Comparator<KeyValue> order(Range.Order order) {
        Comparator<KeyValue> by = switch (order.by()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        return order.descending() ? by.reversed() : by;
    }

    private static KeyValue withoutValue(KeyValue entry) {
        return new KeyValue(
                entry.key(), Bytes.EMPTY, entry.createRevision(), entry.modRevision(), entry.version(), entry.lease());
    }

    /** Compacts all history, so that watches that are behind receive a reset. */
    public synchronized void compact() {
        compacted = revision;
        notifyAll();
    }

    synchronized long compacted() {
        return compacted;
    }

    /** Returns a view of the events after {@code revision}, compacted or not. The caller holds the store's lock. */
    NavigableMap<Long, List<Event>> historyAfter(long revision) {
        return history.tailMap(revision, false);
    }

    /** Returns the events of all revisions, compacted or not. */
    public synchronized List<List<Event>> history() {
        return List.copyOf(history.values());
    }

    /** Returns the names of the open watches. */
    public synchronized List<String> openWatches() {
        return watches.stream().map(open -> open.watch.name()).toList();
    }

    /** Returns the ranges of the open watches. */
    public synchronized List<KeyRange> watched() {
        return watches.stream().map(open -> open.watch.keys()).toList();
    }

    synchronized MemoryWatch open(Watch watch) {
        MemoryWatch opened = new MemoryWatch(this, watch);
        watches.add(opened);
        return opened;
    }

    synchronized void close(MemoryWatch watch) {
        watches.remove(watch);
        notifyAll();
    }

    synchronized boolean isOpen(MemoryWatch watch) {
        return watches.contains(watch);
    }
}
