package io.ratiskv.gateway.call;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lets callers take turns at the connections to the members, which they share. A request that is estimated to be heavy
 * first reserves a part of the {@link Budget} for its kind, so light ones do not wait behind it. That also bounds the
 * results that the client assembles before the {@link MemoryBudget} learns their size.
 *
 * <p>Thread-safe. Futures complete on the call's event loop, and fail with {@link BusyException} without a turn.
 */
public final class Turns {
    /** The limit of the gateway's clients for one result. A member sorts at most 16 MiB by default. */
    public static final long RESULT_BYTES_MAX = 16 << 20;

    /** An estimate of the objects that an entry needs besides its key and value, in both forms. */
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    /** An operation costs the leader as much as this many bytes. */
    private static final long OPERATION_BYTES = 1_024;

    /** The sizes from which a value or a write, and a page, are heavy. */
    private static final int LARGE_BYTES = 32 << 10;

    private static final int LARGE_PAGE_BYTES = 256 << 10;

    /** No estimate exceeds a budget, which could then never serve it. */
    private static final int ESTIMATE_MAX = 4 << 20;

    /** A read of this many single keys takes its turn like that of one. Its result has about 1 MiB at most. */
    private static final int FEW_KEYS = 8;

    private static final int SCANS_MAX = 4;
    private static final int SIZES_BITS = 14;

    /** Each may be as large as {@link #RESULT_BYTES_MAX}. Scans and large pages leave one to light ranges. */
    private final Budget pages = Budget.ofTurns("range reads", 8);

    private final Budget scans = Budget.ofTurns("scans", SCANS_MAX);
    private final Budget largePages = Budget.ofTurns("large range reads", 3);
    private final Budget largeValues = Budget.ofTurns("reads of large values", ESTIMATE_MAX);

    /** Apart, because a new key of a connection that reads large values may well be small. */
    private final Budget newValues = Budget.ofTurns("reads of new values", ESTIMATE_MAX);

    /** Nothing tells the size of a connection's first value, and a thousand connections may ask at once. */
    private final Budget firstValues = Budget.ofTurns("first reads of connections", 32);

    /** The large values that have arrived in place of small ones, until their event loops take them. */
    private final Budget unexpected = new Budget("unexpected values", ESTIMATE_MAX);

    /** A client keeps its writes in order, so a small write can overtake only those that wait here. */
    private final Budget largeWrites = Budget.ofTurns("large writes", 2 << 20);

    /** The sizes of recent results, each below the hash of its request. A collision only spoils an estimate. */
    private final AtomicLongArray sizes = new AtomicLongArray(1 << SIZES_BITS);

    /** By connection, the calls whose large responses are not sent yet. Only the first has started to write. */
    private final Map<Object, Map<Call, CompletableFuture<Void>>> responses = new ConcurrentHashMap<>();

    Turns() {}

    /**
     * Completes when the call may write its only response, or never if it ends before. Vert.x sends the responses of a
     * connection in order, so a small one can overtake only those that wait here. The timeout of a connection that does
     * not read limits the wait.
     */
    public static CompletableFuture<Void> respond(Call call, long bytes) {
        if (bytes < LARGE_BYTES || call.isEnded() || !call.reserveResponse(bytes)) {
            return CompletableFuture.completedFuture(null);
        }
        var all = call.budget.turns.responses;
        Map<Call, CompletableFuture<Void>> line = all.computeIfAbsent(call.connection(), any -> new LinkedHashMap<>());
        CompletableFuture<Void> turn =
                line.isEmpty() ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
        line.put(call, turn);
        call.onReleased(() -> {
            if (line.remove(call) != null && line.isEmpty()) {
                all.remove(call.connection());
            }
            call.context()
                    .runOnContext(later -> line.values().stream().findFirst().ifPresent(next -> next.complete(null)));
        });
        return turn;
    }

    /** Starts the call's write in its turn. */
    public static <T> CompletableFuture<T> write(Call call, int operations, Supplier<CompletableFuture<T>> write) {
        return inTurn(call, call.requestBytes + operations * OPERATION_BYTES, write);
    }

    /** Like {@link #write(Call, int, Supplier)}, for a write whose result may be large. See {@link #list}. */
    public static <T> CompletableFuture<T> write(
            Call call, int operations, Object request, ToLongFunction<T> size, Supplier<CompletableFuture<T>> write) {
        Turns turns = call.budget.turns;
        long estimate = turns.lastSize(request.hashCode()).orElse(0);
        long bytes = call.requestBytes + operations * OPERATION_BYTES + estimate;
        Supplier<CompletableFuture<T>> measured = turns.measured(call, request, turns.largeWrites, size, write);
        // Unlike a read, a write cannot start again if there is no memory for its result.
        return estimate < LARGE_BYTES
                ? inTurn(call, bytes, measured)
                : call.awaitForRead(estimate).thenCompose(reserved -> inTurn(call, bytes, measured));
    }

    private static <T> CompletableFuture<T> inTurn(Call call, long bytes, Supplier<CompletableFuture<T>> write) {
        return bytes < LARGE_BYTES
                ? write.get()
                : call.budget.turns.largeWrites.run(call, Math.min(bytes, 512 << 10), write);
    }

    /** Reads a key, or a whole range, with one request. */
    public static CompletableFuture<RangeResult> range(Call call, Range range) {
        return call.budget.turns.read(call, range, () -> call.db().range(range));
    }

    /** Reads one page of a range. */
    public static CompletableFuture<RangeResult> page(Call call, Range range) {
        return call.budget.turns.read(call, range, () -> call.db().page(range));
    }

    /** Reads the leading ranges that one request serves. */
    public static CompletableFuture<List<RangeResult>> batch(Call call, List<Range> ranges) {
        Turns turns = call.budget.turns;
        Supplier<CompletableFuture<List<RangeResult>>> read = () -> call.db().leadingRanges(ranges);
        if (ranges.stream().anyMatch(Turns::isScan)) {
            return turns.scans.run(call, 1, () -> turns.pages.run(call, 1, read));
        }
        Object request = ranges.stream().map(Range::keys).toList();
        ToLongFunction<List<RangeResult>> size =
                all -> all.stream().mapToLong(Turns::size).sum();
        return ranges.size() <= FEW_KEYS
                        && ranges.stream().allMatch(range -> range.keys().isSingleKey())
                ? turns.readValues(call, request, size, read)
                : list(call, request, size, read);
    }

    /** Returns whether the member may have to read far more keys than it returns. */
    public static boolean isScan(Range range) {
        return !range.keys().isSingleKey()
                && (range.countOnly()
                        || range.wantsCount()
                        || isFiltered(range)
                        || range.order().by() != Range.SortBy.KEY);
    }

    /** @param request equal for reads whose results probably have the same size */
    public static <T> CompletableFuture<T> list(
            Call call, Object request, ToLongFunction<T> size, Supplier<CompletableFuture<T>> read) {
        Turns turns = call.budget.turns;
        Supplier<CompletableFuture<T>> page =
                () -> turns.pages.run(call, 1, turns.measured(call, request, turns.pages, size, read));
        return turns.estimate(call, request, turns.pages) < LARGE_PAGE_BYTES
                ? page.get()
                : turns.largePages.run(call, 1, page);
    }

    /** Returns whether a scan of many keys would have to wait. */
    public static boolean areScansBusy(Call call) {
        Budget scans = call.budget.turns.scans;
        return scans.used() >= SCANS_MAX || scans.isContended();
    }

    /** Returns the memory that the entries take. */
    public static long size(RangeResult result) {
        long bytes = 0;
        for (KeyValue entry : result.entries()) {
            bytes += entry.key().length() + entry.value().length() + ENTRY_OVERHEAD_BYTES;
        }
        return bytes;
    }

    /** Returns whether the range may omit keys because of their revisions. */
    public static boolean isFiltered(Range range) {
        return (range.minModRevision() | range.maxModRevision() | range.minCreateRevision() | range.maxCreateRevision())
                != 0;
    }

    private CompletableFuture<RangeResult> read(Call call, Range range, Supplier<CompletableFuture<RangeResult>> read) {
        Object request = List.of(range.keys(), range.limit(), range.order(), range.keysOnly(), range.countOnly());
        if (range.keys().isSingleKey()) {
            return readValues(call, request, Turns::size, read);
        }
        if (!isScan(range)) {
            return list(call, request, Turns::size, read);
        }
        Supplier<CompletableFuture<RangeResult>> scan =
                () -> scans.run(call, 1, range.countOnly() ? read : () -> pages.run(call, 1, read));
        if (!areScansBusy(call)) {
            return scan.get();
        }
        // A scan of no more keys than a page has is light.
        Range keys = Range.of(range.keys()).atRevision(range.revision()).minRevision(range.minRevision());
        Range sample = range.consistency().map(keys::consistency).orElse(keys).withKeysOnly();
        return pages.run(call, 1, () -> call.db().page(sample))
                .thenCompose(found -> found.more() ? scan.get() : list(call, request, Turns::size, read));
    }

    private <T> CompletableFuture<T> readValues(
            Call call, Object request, ToLongFunction<T> size, Supplier<CompletableFuture<T>> read) {
        long estimate = estimate(call, request, largeValues);
        if (estimate >= LARGE_BYTES) {
            return (lastSize(request.hashCode()).isPresent() ? largeValues : newValues)
                    .run(call, estimate, measured(call, request, largeValues, size, read));
        }
        boolean isFirst = estimate == 0
                && lastSize(Objects.hash(call.connection(), largeValues)).isEmpty();
        return readSmall(call, request, isFirst, size, read);
    }

    /**
     * Reads a value that is probably small. If it is large, and too many such values wait for their event loops, the
     * client's thread drops it, and the read starts again in its turn.
     */
    private <T> CompletableFuture<T> readSmall(
            Call call, Object request, boolean isFirst, ToLongFunction<T> size, Supplier<CompletableFuture<T>> read) {
        record Arrival<R>(long bytes, @Nullable R kept) {}
        Supplier<CompletableFuture<Arrival<T>>> attempt = measured(
                call,
                request,
                largeValues,
                Arrival::bytes,
                () -> read.get().thenApply(result -> {
                    long bytes = Math.min(size.applyAsLong(result), ESTIMATE_MAX);
                    boolean fits = bytes < LARGE_BYTES || unexpected.tryUse(bytes, ESTIMATE_MAX);
                    return new Arrival<T>(bytes, fits ? result : null);
                }));
        return (isFirst ? firstValues.run(call, 1, attempt) : attempt.get()).thenCompose(arrival -> {
            T kept = arrival.kept();
            if (kept == null) {
                return largeValues.run(call, arrival.bytes(), read);
            } else if (arrival.bytes() >= LARGE_BYTES) {
                unexpected.release(arrival.bytes());
            }
            return CompletableFuture.completedFuture(kept);
        });
    }

    /** Returns the size of the last result of this request, or else that of its kind on this connection, or 0. */
    private long estimate(Call call, Object request, Budget kind) {
        return lastSize(request.hashCode())
                .orElseGet(() -> lastSize(Objects.hash(call.connection(), kind)).orElse(0));
    }

    private OptionalInt lastSize(int hash) {
        long known = sizes.get(index(hash));
        return (int) (known >> Integer.SIZE) == hash ? OptionalInt.of((int) known) : OptionalInt.empty();
    }

    private <T> Supplier<CompletableFuture<T>> measured(
            Call call, Object request, Budget kind, ToLongFunction<T> size, Supplier<CompletableFuture<T>> read) {
        return () -> call.resume(read.get()).thenApply(result -> {
            long bytes = Math.min(size.applyAsLong(result), ESTIMATE_MAX);
            for (int hash : new int[] {request.hashCode(), Objects.hash(call.connection(), kind)}) {
                sizes.set(index(hash), (long) hash << Integer.SIZE | bytes);
            }
            return result;
        });
    }

    /** Fibonacci hashing, because the hashes of similar keys differ only in their low bits. */
    private static int index(int hash) {
        return (hash * 0x9E3779B9) >>> (Integer.SIZE - SIZES_BITS);
    }
}
