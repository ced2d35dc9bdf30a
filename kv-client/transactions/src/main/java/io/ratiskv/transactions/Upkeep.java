package io.ratiskv.transactions;

import io.ratiskv.client.Delete;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Range;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Background work of a process for the transactions that it began: stops those whose time is over, and deletes records and
 * decisions that nobody needs any more.
 *
 * <p>A decision may only go when no copy of a request to commit can be applied after it: as long as the process lives, the decision
 * is what refuses that. So those without an answer are resolved first.
 */
final class Upkeep implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration RENEW_EVERY = Duration.ofSeconds(1);
    private static final Duration RESOLVE_EVERY = Duration.ofSeconds(5);

    /** Of decisions of processes that are gone. */
    private static final Duration DEAD_RETENTION = Duration.ofDays(1);

    private static final int DELETED_AT_ONCE = 1_000;

    private static final Duration MARK_EVERY = Duration.ofMinutes(1);

    private final KvClient store;
    private final Keys keys;
    private final Decisions decisions;
    private final ProcessLease names;
    private final ToDoDeleter done;
    private final Duration retention;
    /** Never waits: databases hold locks until it stops a transaction. */
    private final ScheduledExecutorService timer = thread("kv-transactions-timer");
    /** Waits for the store. */
    private final ScheduledExecutorService worker = thread("kv-transactions");

    private final Set<OpenTransaction> open = ConcurrentHashMap.newKeySet();
    private final Map<TransactionId, RequestId> unresolved = new ConcurrentHashMap<>();
    /** Touched by the worker's thread alone. */
    private final Deque<Mark> marks = new ArrayDeque<>();

    /** Transactions before this one have begun by then. */
    private record Mark(TransactionId id, long nanos) {}

    /** @param retention of decisions, from the begin of their transactions */
    Upkeep(KvClient store, Keys keys, ProcessLease names, ToDoDeleter done, Duration retention) {
        this.store = store;
        this.keys = keys;
        this.decisions = new Decisions(keys);
        this.names = names;
        this.done = done;
        this.retention = retention;
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    void start() {
        timer.scheduleWithFixedDelay(
                () -> guarded(this::expire), TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(
                () -> guarded(done::flush),
                ToDoDeleter.EVERY.toMillis(),
                ToDoDeleter.EVERY.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(
                () -> guarded(names::renewIfLost),
                RENEW_EVERY.toMillis(),
                RENEW_EVERY.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(
                () -> guarded(this::resolve),
                RESOLVE_EVERY.toMillis(),
                RESOLVE_EVERY.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(() -> guarded(() -> forgetDead(DEAD_RETENTION)), 1, 60, TimeUnit.MINUTES);
        long mark = Math.min(MARK_EVERY.toMillis(), retention.toMillis());
        worker.scheduleWithFixedDelay(() -> guarded(this::forget), mark, mark, TimeUnit.MILLISECONDS);
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (KvException e) {
            Transactions.LOG.log(Level.DEBUG, "old decisions stay until the store answers", e);
        } catch (RuntimeException e) {
            Transactions.LOG.log(Level.ERROR, "background work of transactions has failed", e);
        }
    }

    void begun(OpenTransaction t) {
        open.add(t);
    }

    void ended(OpenTransaction t) {
        open.remove(t);
    }

    /** The request to commit may be applied later, unless there is a decision. */
    void unresolved(TransactionId id, KvException lost) {
        lost.requestId().ifPresent(request -> unresolved.put(id, request));
    }

    private void expire() {
        long now = System.currentTimeMillis();
        open.stream().filter(t -> t.isExpired(now)).forEach(OpenTransaction::expire);
    }

    /** Decides what nobody knows the end of, and makes sure that no request to commit it is still on its way. */
    private void resolve() {
        unresolved.forEach((id, request) -> {
            store.txn(decisions.resolve(id, List.of(), System.currentTimeMillis()));
            if (store.resolve(request).outcome() != Outcome.UNKNOWN || !names.isCurrent(id)) {
                unresolved.remove(id);
            }
        });
    }

    private void forget() {
        long now = System.nanoTime();
        names.newest().ifPresent(id -> marks.add(new Mark(id, now)));
        while (!marks.isEmpty()
                && now - marks.getFirst().nanos() > retention.toNanos()
                && isOver(marks.getFirst().id())) {
            store.delete(Delete.of(keys.decisionsBefore(marks.getFirst().id())));
            marks.removeFirst();
        }
    }

    /** Decisions of processes that are gone: nobody can decide for them any more, so these are only kept for those who ask. */
    void forgetDead(Duration age) {
        KeyRange left = keys.decisions();
        List<KeyValue> first = store.range(Range.of(left).limit(1)).entries();
        while (!first.isEmpty()) {
            long process = keys.processOf(first.get(0).keyText());
            KeyRange own = keys.decisions(process);
            if (store.get(keys.process(process)).isEmpty()) {
                forgetOlder(own, System.currentTimeMillis() - age.toMillis());
            }
            left = new KeyRange(own.end(), left.end());
            first = store.range(Range.of(left).limit(1)).entries();
        }
    }

    private void forgetOlder(KeyRange decisions, long millis) {
        List<KeyValue> old;
        do {
            old = store.range(Range.of(decisions).limit(DELETED_AT_ONCE)).entries().stream()
                    .takeWhile(entry -> Decisions.decision(entry).getDecidedMs() < millis)
                    .toList();
            if (!old.isEmpty()) {
                store.delete(Delete.of(KeyRange.between(
                        decisions.start(), old.get(old.size() - 1).key().next())));
            }
        } while (old.size() == DELETED_AT_ONCE);
    }

    private boolean isOver(TransactionId mark) {
        return unresolved.keySet().stream().noneMatch(id -> isBefore(id, mark))
                && open.stream().noneMatch(t -> isBefore(t.context().id(), mark));
    }

    private static boolean isBefore(TransactionId id, TransactionId mark) {
        return id.process() == mark.process() && id.number() < mark.number();
    }

    /** Waits until other services have committed, at most until the transaction's deadline. */
    void awaitBranches(OpenTransaction t, List<BranchName> branches) {
        try {
            for (BranchName branch : branches) {
                String key = keys.branches(branch.database(), branch.transaction());
                try (WatchStream watch = store.watch(Watch.key(key).fromSnapshot())) {
                    awaitDeletion(t, watch);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void awaitDeletion(OpenTransaction t, WatchStream watch) throws InterruptedException {
        while (true) {
            long left = t.context().deadlineMillis() - System.currentTimeMillis();
            Optional<WatchItem> item = left <= 0 ? Optional.empty() : watch.poll(Duration.ofMillis(left));
            if (item.isEmpty() || isGone(item.get())) {
                return;
            }
        }
    }

    private static boolean isGone(WatchItem item) {
        if (item instanceof WatchItem.Snapshot state) {
            return state.entries().isEmpty();
        }
        return item instanceof WatchItem.Changes changes
                && changes.events().stream().noneMatch(Event::isPut);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        worker.shutdownNow();
        guarded(done::flush);
    }
}
