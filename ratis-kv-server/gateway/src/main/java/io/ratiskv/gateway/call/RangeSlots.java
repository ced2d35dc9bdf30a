package io.ratiskv.gateway.call;

import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the reads of several keys, or of messages, that are in flight. The client assembles such a result before the
 * gateway learns its size, so the {@link MemoryBudget} cannot. Further reads wait, and the oldest read of the user with
 * the fewest slots is next. Thread-safe.
 */
public final class RangeSlots {
    /** The limit of the gateway's clients for one result. A member sorts at most 16 MiB by default. */
    public static final long RESULT_BYTES_MAX = 16 << 20;

    private static final int SLOTS = 8;

    /** As long as a request to the cluster may take. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(7);

    /** A read waits up to so many times {@link #WAIT_MAX} while other reads succeed. */
    private static final int WAITS_MAX = 9;

    private static final class Reader {
        final Set<CompletableFuture<Boolean>> waiting = new LinkedHashSet<>();
        int held;
    }

    /** The users who hold or await a slot. */
    private final Map<String, Reader> readers = new LinkedHashMap<>();

    private final String reads;
    private final AtomicLong successes = new AtomicLong();
    private int free;

    /** Creates the slots for range reads. */
    public RangeSlots() {
        this("range reads", SLOTS);
    }

    /** @param reads names them in the error of a read that has waited too long */
    public RangeSlots(String reads, int slots) {
        this.reads = reads;
        this.free = slots;
    }

    /** Starts the read when a slot is free. Completes on the call's event loop, or fails with {@link BusyException}. */
    public <T> CompletableFuture<T> read(Call call, Supplier<CompletableFuture<T>> read) {
        return read(call, WAIT_MAX, WAITS_MAX, read);
    }

    /** Like {@link #read(Call, Supplier)}, with a fixed limit for the wait. */
    public <T> CompletableFuture<T> read(Call call, Duration waitMax, Supplier<CompletableFuture<T>> read) {
        return read(call, waitMax, 1, read);
    }

    private <T> CompletableFuture<T> read(Call call, Duration wait, int waits, Supplier<CompletableFuture<T>> read) {
        String user = call.caller().user();
        CompletableFuture<Boolean> turn = acquire(user);
        expire(turn, wait, waits);
        // A call that has ended must not stay in memory, because the budget no longer counts it.
        Runnable leave = () -> turn.complete(false);
        call.onEnd(leave);
        return call.resume(turn).thenCompose(granted -> {
            call.removeOnEnd(leave);
            if (!granted) {
                throw new BusyException("too many " + reads + " are waiting in the gateway");
            }
            try {
                if (call.isEnded()) {
                    throw new BusyException("the caller has gone");
                }
                return call.resume(read.get()).whenComplete((result, failure) -> {
                    successes.addAndGet(failure == null ? 1 : 0);
                    release(user, call);
                });
            } catch (RuntimeException e) {
                release(user, call);
                throw e;
            }
        });
    }

    private void expire(CompletableFuture<Boolean> turn, Duration wait, int waits) {
        if (waits == 0 || turn.isDone()) {
            turn.complete(false);
            return;
        }
        long before = successes.get();
        turn.copy()
                .completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> expire(turn, wait, successes.get() == before ? 0 : waits - 1));
    }

    private synchronized CompletableFuture<Boolean> acquire(String user) {
        Reader reader = readers.computeIfAbsent(user, name -> new Reader());
        if (free > 0) {
            free--;
            reader.held++;
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        reader.waiting.add(turn);
        turn.thenAccept(granted -> forget(user, reader, turn));
        return turn;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    private synchronized void forget(String user, Reader reader, CompletableFuture<Boolean> turn) {
        reader.waiting.remove(turn);
        dropIfIdle(user, reader);
    }

    private void dropIfIdle(String user, Reader reader) {
        if (reader.held == 0 && reader.waiting.isEmpty()) {
            readers.remove(user, reader);
        }
    }

    private synchronized void release(String user, Call call) {
        // Moves the user to the end, so that users with equally many slots take turns.
        Reader releasing = Objects.requireNonNull(readers.remove(user));
        releasing.held--;
        readers.put(user, releasing);
        dropIfIdle(user, releasing);
        Map.Entry<String, Reader> next = readers.entrySet().stream()
                .filter(entry -> !entry.getValue().waiting.isEmpty())
                .min(Comparator.comparingInt(entry -> entry.getValue().held))
                .orElse(null);
        if (next == null) {
            free++;
            return;
        }
        String nextUser = next.getKey();
        Iterator<CompletableFuture<Boolean>> first = next.getValue().waiting.iterator();
        CompletableFuture<Boolean> turn = first.next();
        first.remove();
        next.getValue().held++;
        // In a task of its own, because a run of waiters that have gone would overflow the stack.
        call.context().runOnContext(later -> {
            if (!turn.complete(true)) {
                release(nextUser, call);
            }
        });
    }
}
