package io.ratiskv.transactions;

import io.ratiskv.client.Delete;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Range;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.transactions.internal.DaemonThreads;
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
 * Runs the background work for the transactions that this process started: it expires those that time out, and deletes
 * records and decisions that are no longer needed.
 *
 * <p>A decision may be deleted only when no copy of a commit request can be applied any more, because while the
 * process's lease is alive, only the decision blocks such a request. Requests without a response are therefore resolved
 * first.
 */
final class TransactionMaintenance implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration RENEW_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RESOLVE_INTERVAL = Duration.ofSeconds(5);

    /** How long the decisions of terminated processes are kept. */
    private static final Duration DEAD_RETENTION = Duration.ofDays(1);

    private static final Duration WAIT_MIN = Duration.ofMillis(200);

    private static final int DELETE_BATCH_SIZE = 1_000;

    private static final Duration MARK_INTERVAL = Duration.ofMinutes(1);

    private final KvClient store;
    private final Keys keys;
    private final Decisions decisions;
    private final ProcessLease names;
    private final PendingRecordDeleter done;
    private final Duration retention;
    /** Its tasks never block, because databases hold their locks until it expires a transaction. */
    private final ScheduledExecutorService timer = thread("kv-transactions-timer");
    /** Runs the tasks that wait for the store. */
    private final ScheduledExecutorService worker = thread("kv-transactions");

    private final Set<OpenTransaction> open = ConcurrentHashMap.newKeySet();
    private final Map<TransactionId, RequestId> unresolved = new ConcurrentHashMap<>();
    /** Accessed only by the worker's thread. */
    private final Deque<Mark> marks = new ArrayDeque<>();

    /** All transactions before this ID had started by this time. */
    private record Mark(TransactionId id, long nanos) {}

    /** @param retention how long decisions are kept, from the start of their transactions */
    TransactionMaintenance(
            KvClient store, Keys keys, ProcessLease names, PendingRecordDeleter done, Duration retention) {
        this.store = store;
        this.keys = keys;
        this.decisions = new Decisions(keys);
        this.names = names;
        this.done = done;
        this.retention = retention;
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(DaemonThreads.named(name));
    }

    void start() {
        timer.scheduleWithFixedDelay(
                () -> guarded(this::expire), TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(
                () -> guarded(done::flush),
                PendingRecordDeleter.INTERVAL.toMillis(),
                PendingRecordDeleter.INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(
                () -> guarded(names::renewIfLost),
                RENEW_INTERVAL.toMillis(),
                RENEW_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(
                () -> guarded(this::resolve),
                RESOLVE_INTERVAL.toMillis(),
                RESOLVE_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
        worker.scheduleWithFixedDelay(
                () -> cleanUp(() -> deleteOrphanedDecisions(DEAD_RETENTION)), 1, 60, TimeUnit.MINUTES);
        long mark = Math.min(MARK_INTERVAL.toMillis(), retention.toMillis());
        worker.scheduleWithFixedDelay(() -> cleanUp(this::deleteOldDecisions), mark, mark, TimeUnit.MILLISECONDS);
    }

    /** Nothing else would reveal that the decisions keep growing. */
    private void cleanUp(Runnable task) {
        guarded(() -> {
            try {
                task.run();
            } catch (KvException e) {
                Transactions.LOG.log(
                        worker.isShutdown() ? Level.DEBUG : Level.WARNING,
                        "old decisions cannot be deleted, and stay until the next attempt: " + e.getMessage());
            }
        });
    }

    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (KvException e) {
            Transactions.LOG.log(Level.DEBUG, "background work of transactions waits for the store", e);
        } catch (RuntimeException e) {
            Transactions.LOG.log(Level.ERROR, "background work of transactions has failed", e);
        }
    }

    void begun(OpenTransaction t) {
        open.add(t);
    }

    boolean hasOpen() {
        return !open.isEmpty();
    }

    void ended(OpenTransaction t) {
        open.remove(t);
    }

    /** Registers a commit request without a response. It may still be applied later, unless there is a decision. */
    void unresolved(TransactionId id, KvException lost) {
        lost.requestId().ifPresent(request -> unresolved.put(id, request));
    }

    private void expire() {
        long now = System.currentTimeMillis();
        open.stream().filter(t -> t.isExpired(now)).forEach(OpenTransaction::expire);
    }

    /**
     * Decides the transactions whose outcome is unknown, and verifies that their commit requests are no longer in
     * flight.
     */
    void resolve() {
        unresolved.forEach((id, request) -> {
            try {
                Gaps.presume(store, keys, id, decisions.resolve(id, List.of(), System.currentTimeMillis()));
            } catch (OutOfSpaceException noRoomForTheDecision) {
                // Resolving the request needs no space, and lets old decisions be deleted, which frees some.
                Transactions.LOG.log(
                        Level.INFO,
                        () -> "transaction " + id + " is left to recovery: " + noRoomForTheDecision.getMessage());
            }
            if (store.resolve(request).outcome() != Outcome.UNKNOWN || !names.isCurrent(id)) {
                unresolved.remove(id);
            }
        });
    }

    void deleteOldDecisions() {
        long now = System.nanoTime();
        names.newest().ifPresent(id -> marks.add(new Mark(id, now)));
        while (!marks.isEmpty()
                && now - marks.getFirst().nanos() > retention.toNanos()
                && isOver(marks.getFirst().id())) {
            deleteOlder(keys.decisionsBefore(marks.getFirst().id()), Long.MAX_VALUE);
            marks.removeFirst();
        }
    }

    /**
     * Deletes old decisions of terminated processes. These can no longer commit, so their decisions are kept only for
     * queries.
     */
    void deleteOrphanedDecisions(Duration age) {
        KeyRange left = keys.decisions();
        List<KeyValue> first = store.range(Range.of(left).limit(1)).entries();
        while (!first.isEmpty()) {
            long process = keys.processOf(first.get(0).keyText());
            KeyRange own = keys.decisions(process);
            if (store.get(keys.process(process)).isEmpty()) {
                deleteOlder(own, System.currentTimeMillis() - age.toMillis());
            }
            left = KeyRange.of(own.end(), left.end());
            first = store.range(Range.of(left).limit(1)).entries();
        }
    }

    private void deleteOlder(KeyRange decisions, long millis) {
        List<KeyValue> old;
        do {
            old = store.range(Range.of(decisions).limit(DELETE_BATCH_SIZE)).entries().stream()
                    .takeWhile(entry -> Decisions.decision(entry).getDecidedMs() < millis)
                    .toList();
            if (!old.isEmpty()) {
                store.delete(Delete.of(KeyRange.between(
                        decisions.start(), old.get(old.size() - 1).key().next())));
            }
        } while (old.size() == DELETE_BATCH_SIZE);
    }

    private boolean isOver(TransactionId mark) {
        return unresolved.keySet().stream().noneMatch(id -> isBefore(id, mark))
                && open.stream().noneMatch(t -> isBefore(t.context().id(), mark));
    }

    private static boolean isBefore(TransactionId id, TransactionId mark) {
        return id.process() == mark.process() && id.number() < mark.number();
    }

    /**
     * Waits until other services have committed.
     *
     * @param revision that of the decision; a member that has not applied it lacks the records too
     * @return false if the transaction's deadline or an interrupt came first
     */
    boolean awaitBranches(OpenTransaction t, List<BranchName> branches, long revision) {
        try {
            for (String database :
                    branches.stream().map(BranchName::database).distinct().toList()) {
                String key = keys.branches(database, t.context().id());
                try (WatchStream watch =
                        store.watch(Watch.key(key).fromSnapshot().minRevision(revision))) {
                    if (!awaitDeletion(t, watch)) {
                        return false;
                    }
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean awaitDeletion(OpenTransaction t, WatchStream watch) throws InterruptedException {
        // A transaction that was decided at its deadline still looks whether the others have committed.
        long endMillis = Math.max(t.context().deadlineMillis(), System.currentTimeMillis() + WAIT_MIN.toMillis());
        while (true) {
            long left = endMillis - System.currentTimeMillis();
            Optional<WatchItem> item = left <= 0 ? Optional.empty() : watch.poll(Duration.ofMillis(left));
            if (item.isEmpty() || isGone(item.get())) {
                return item.isPresent();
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
