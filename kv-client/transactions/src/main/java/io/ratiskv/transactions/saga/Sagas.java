package io.ratiskv.transactions.saga;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Event;
import io.ratiskv.client.History;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.DaemonThreads;
import io.ratiskv.transactions.internal.ThreadTransactions;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Starts and runs sagas, and lets operators resolve those that are stuck. Create one instance for each process; it is
 * thread-safe. A process that only starts or awaits sagas need not run them.
 *
 * <p>Inside a global transaction, {@link #start(Saga, String, Object) start} takes part in it, like {@link #startIn}.
 * Signals and commands would survive its rollback, so they throw {@link IllegalStateException} before any effect. So
 * does a start in a called service, or in a transaction whose {@link Transactions} has another client than this
 * instance. See {@link #separately} and {@link #joining}.
 *
 * <p>Methods that take a saga's ID throw {@link UnknownSagaException} if there is no such saga. If the store rejects a
 * request or is unavailable, they throw its {@link io.ratiskv.client.KvException}.
 */
public final class Sagas implements AutoCloseable {
    /** The default number of sagas of one definition that a process runs concurrently. */
    public static final int PARALLEL = 32;

    private static final String START = "Sagas.start";

    private static final Duration CLEANUP_INTERVAL = Duration.ofMinutes(10);

    /** For more stuck sagas, a scan of all records is cheaper than one request for each. */
    private static final int STUCK_LOOKUPS_MAX = 1_000;

    /** A greater skew makes {@link #forgotten(String, Instant)} report too much; no restore takes less time. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(5);

    private final KvClient db;
    private final SagaKeys keys;
    private final SagaMetrics metrics;
    private final Clock clock;
    private final TurnQueues queues;
    private final Set<String> consumedQueues;
    private final List<SagaRunner> runners;
    private final Restores restores;
    private final SagaInputs inputs;
    private final ScheduledExecutorService maintenance;
    private final Supplier<Optional<GlobalTransaction>> joined;
    private final Consumer<String> checkDualWrite;

    /** Bounded by the open transactions. */
    private final Set<Uncommitted> uncommitted;

    private record Uncommitted(String transaction, String saga) {}

    private Sagas(KvClient client, Namespace namespace, SagaMetrics metrics, Clock clock) {
        this.db = LinearizableReads.of(client);
        this.keys = new SagaKeys(requireNonNull(namespace, "namespace"));
        this.metrics = new GuardedSagaMetrics(requireNonNull(metrics, "metrics"));
        this.clock = clock;
        this.queues = new TurnQueues(db);
        this.consumedQueues = ConcurrentHashMap.newKeySet();
        this.runners = new CopyOnWriteArrayList<>();
        this.restores = new Restores(db);
        this.inputs = new SagaInputs(db, keys, queues, restores, clock);
        this.maintenance = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("sagas-upkeep"));
        this.uncommitted = ConcurrentHashMap.newKeySet();
        this.joined = () -> ThreadTransactions.innermost()
                .filter(running -> running.usesClient(client))
                .map(GlobalTransaction.class::cast);
        this.checkDualWrite = Sagas::refuseInTransaction;
    }

    private Sagas(Sagas shared, Supplier<Optional<GlobalTransaction>> joined, Consumer<String> checkDualWrite) {
        this.db = shared.db;
        this.keys = shared.keys;
        this.metrics = shared.metrics;
        this.clock = shared.clock;
        this.queues = shared.queues;
        this.consumedQueues = shared.consumedQueues;
        this.runners = shared.runners;
        this.restores = shared.restores;
        this.inputs = shared.inputs;
        this.maintenance = shared.maintenance;
        this.uncommitted = shared.uncommitted;
        this.joined = requireNonNull(joined, "joined");
        this.checkDualWrite = requireNonNull(checkDualWrite, "checkDualWrite");
    }

    /** Creates an instance for the default namespace. Closing it does not close the client. */
    public static Sagas of(KvClient db) {
        return of(db, SagaMetrics.NONE);
    }

    /** Like {@link #of(KvClient)}, and reports to the given metrics. */
    public static Sagas of(KvClient db, SagaMetrics metrics) {
        return of(db, Namespace.DEFAULT, metrics);
    }

    /**
     * Like {@link #of(KvClient)}, for the sagas of the given namespace. IDs and definitions in other namespaces are
     * unrelated.
     */
    public static Sagas of(KvClient db, Namespace namespace) {
        return of(db, namespace, SagaMetrics.NONE);
    }

    /** Like {@link #of(KvClient, Namespace)}, and reports to the given metrics. */
    public static Sagas of(KvClient db, Namespace namespace, SagaMetrics metrics) {
        return new Sagas(requireNonNull(db, "db"), namespace, metrics, Clock.systemUTC());
    }

    /**
     * Returns a view whose {@link #start(Saga, String, Object) start} takes part in the given instance's transactions,
     * even if that has another client. A view shares the runners of this instance, and closing either closes both.
     *
     * @param transactions must use the same cluster as this instance
     */
    public Sagas joining(Transactions transactions) {
        return guardedBy(transactions::current, Sagas::refuseInTransaction);
    }

    private static void refuseInTransaction(String method) {
        if (ThreadTransactions.innermost().isPresent()) {
            throw new IllegalStateException(method + " is refused and has changed nothing, because it would survive"
                    + " the rollback of the current transaction. Do it after the commit, or call separately() first"
                    + " if a separate commit is intended."
                    + (method.equals(START)
                            ? " To take part instead, give Sagas and Transactions the same client, or call"
                                    + " joining(transactions) first if their clients use the same cluster."
                            : ""));
        }
    }

    /** Returns a view whose starts, signals and commands commit at once, regardless of the caller's transaction. */
    public Sagas separately() {
        return guardedBy(Optional::empty, method -> {});
    }

    /**
     * Returns a view for a framework that has transactions of its own.
     *
     * @param joined supplies the transaction in which a start on the calling thread takes part
     * @param checkDualWrite receives the name of each method that is about to commit on its own, and may throw
     */
    public Sagas guardedBy(Supplier<Optional<GlobalTransaction>> joined, Consumer<String> checkDualWrite) {
        return new Sagas(this, joined, checkDualWrite);
    }

    /**
     * Makes this process a runner for the sagas of the given definition and version, until the runner or this instance
     * is closed. It runs up to {@link #PARALLEL} sagas concurrently.
     */
    public SagaRunner run(Saga<?> saga) {
        return run(saga, PARALLEL);
    }

    /**
     * Like {@link #run(Saga)}, with another limit on concurrency.
     *
     * @param parallel the number of sagas that run concurrently, 1 to 1,000
     */
    public SagaRunner run(Saga<?> saga, int parallel) {
        synchronized (queues) { // Views share this object.
            return addRunner(saga, parallel);
        }
    }

    private SagaRunner addRunner(Saga<?> saga, int parallel) {
        queues.ensure(keys.queue(saga));
        SagaRunner runner = SagaRunner.start(db, keys, saga, parallel, metrics, clock);
        if (runners.isEmpty()) {
            // A random delay keeps the processes of a service from doing this at the same time.
            long firstMillis = ThreadLocalRandom.current().nextLong(CLEANUP_INTERVAL.toMillis());
            maintenance.scheduleWithFixedDelay(
                    new FinishedSagas(db, keys, clock),
                    firstMillis,
                    CLEANUP_INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
            maintenance.scheduleWithFixedDelay(
                    new LostTurns(db, keys, queues, consumedQueues::contains, metrics, clock),
                    2 * LostTurns.OVERDUE.toMillis(),
                    LostTurns.INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
        consumedQueues.add(keys.queue(saga));
        runners.add(runner);
        return runner;
    }

    /**
     * Starts a saga. This method is idempotent: if a saga with this ID exists, it starts nothing and returns the
     * existing saga. It is therefore safe to retry, even after an {@link io.ratiskv.client.OutcomeUnknownException}.
     * {@link SagaHandle#inputDiffers} reports whether the existing saga has a different input.
     *
     * @param id identifies one business action, and must never be used for another; up to 128 bytes, without slashes
     * @throws SagaExistsException if the ID belongs to a saga of another definition
     * @throws TooLargeException if the input is too large
     */
    public <T> SagaHandle start(Saga<T> saga, String id, T input) {
        GlobalTransaction global = joined.get().orElse(null);
        if (global != null) {
            SagaHandle handle = startIn(global, saga, id, input);
            Uncommitted start = new Uncommitted(global.id(), id);
            if (handle.isNew() && uncommitted.add(start)) {
                global.afterCompletion(outcome -> uncommitted.remove(start));
            }
            return handle;
        }
        checkDualWrite.accept(START);
        SagaRecord record = begun(saga, Names.checkedId(id), input);
        queues.ensure(keys.queue(saga));
        Txn start = Txn.when(Compare.absent(keys.record(id)))
                .then(Put.of(keys.record(id), Bytes.of(record.toByteArray())), Names.turn(keys.queue(saga), id, "0"))
                .otherwise(Range.key(keys.record(id)));
        TxnResult result = queues.recreating(() -> db.txn(start));
        return result.succeeded()
                ? new SagaHandle(this, id, true)
                : existing(id, record, result.get(0).orElseThrow());
    }

    /**
     * Starts a saga in a transaction, like {@link #startIn}.
     *
     * @return whether the saga is new
     */
    public <T> boolean start(Transaction tx, Saga<T> saga, String id, T input) {
        return startIn(tx, saga, id, input).isNew();
    }

    /**
     * Starts a saga like {@link #start(Saga, String, Object)}, atomically with the other writes and messages of the
     * given transaction. The saga starts if and only if the transaction commits, and a new saga can be awaited only
     * after the commit.
     */
    public <T> SagaHandle startIn(Transaction tx, Saga<T> saga, String id, T input) {
        SagaRecord record = begun(saga, Names.checkedId(id), input);
        Optional<KeyValue> known = tx.get(keys.record(id));
        queues.ensure(keys.queue(saga));
        if (known.isPresent()) {
            return existing(id, record, known.get());
        }
        tx.put(keys.record(id), Bytes.of(record.toByteArray()));
        tx.send(Names.turn(keys.queue(saga), id, "0"));
        return new SagaHandle(this, id, true);
    }

    private <T> SagaRecord begun(Saga<T> saga, String id, T input) {
        long nowMillis = clock.millis();
        SagaRecord record = SagaRecord.newBuilder()
                .setName(saga.name())
                .setVersion(saga.version())
                .setInput(UnsafeByteOperations.unsafeWrap(saga.input().encode(input)))
                .addAllStages(saga.records())
                .setPhase(Phase.RUNNING)
                .setStartedMs(nowMillis)
                .setStageMs(nowMillis)
                .setChangedMs(nowMillis)
                .build();
        int bytes = record.getSerializedSize();
        if (bytes > Names.RECORD_BYTES_MAX) {
            throw new TooLargeException(
                    "saga.input",
                    Names.RECORD_BYTES_MAX,
                    bytes,
                    "the initial record of saga " + id + " has " + bytes + " bytes, the limit is "
                            + Names.RECORD_BYTES_MAX);
        }
        return record;
    }

    private SagaHandle existing(String id, SagaRecord requested, KeyValue entry) {
        SagaRecord known = Names.parsed(entry.value());
        if (!known.getName().equals(requested.getName())) {
            throw new SagaExistsException(id, known.getName());
        }
        return new SagaHandle(this, id, false, !known.getInput().equals(requested.getInput()));
    }

    private void checkCommitted(String id) {
        if (joined.get()
                .filter(global -> uncommitted.contains(new Uncommitted(global.id(), id)))
                .isPresent()) {
            throw new IllegalStateException("saga " + id + " starts only when the current transaction commits: return"
                    + " its handle or ID, and await it or read its status after the commit");
        }
    }

    /**
     * Returns the current status of a saga.
     *
     * @throws IllegalStateException if its start has joined the caller's open transaction
     */
    public SagaStatus status(String id) {
        checkCommitted(id);
        return db.get(keys.record(Names.checkedId(id)))
                .map(entry -> SagaStatus.of(entry, restores.history()))
                .orElseThrow(() -> new UnknownSagaException(id));
    }

    /**
     * Waits until the saga has finished, is stuck without a pending signal or command, or the timeout has expired.
     * Check {@link SagaStatus#phase} to find out which. The saga continues whether or not a caller waits for it.
     *
     * @throws IllegalStateException if its start has joined the caller's open transaction
     */
    public SagaStatus await(String id, Duration timeout) throws InterruptedException {
        checkCommitted(id);
        long endNanos = System.nanoTime() + timeout.toNanos();
        Bytes key = keys.record(Names.checkedId(id));
        try (WatchStream changes =
                db.watch(Watch.of(KeyRange.key(key)).fromSnapshot().named("await saga " + id))) {
            SagaStatus last = null;
            while (true) {
                Optional<WatchItem> item = changes.poll(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
                if (item.isEmpty()) {
                    return last == null ? status(id) : last;
                }
                Optional<KeyValue> entry = newest(item.get());
                if (entry.isPresent()) {
                    last = SagaStatus.of(entry.get(), restores.history());
                    if (last.phase() == SagaStatus.Phase.STUCK) {
                        Optional<KeyValue> stuck = inputs.stuckWithoutInput(id);
                        if (stuck.isPresent()) {
                            return SagaStatus.of(stuck.get(), restores.history());
                        }
                    }
                    if (last.phase().isFinished()) {
                        return last;
                    }
                } else if (!(item.get() instanceof WatchItem.Progress)) {
                    throw new UnknownSagaException(id);
                }
            }
        }
    }

    private static Optional<KeyValue> newest(WatchItem item) {
        if (item instanceof WatchItem.Changes changes) {
            Event event = changes.events().get(changes.events().size() - 1);
            return event.isPut() ? Optional.of(event.keyValue()) : Optional.empty();
        }
        List<KeyValue> state = item instanceof WatchItem.Snapshot snapshot
                ? snapshot.entries()
                : item instanceof WatchItem.Reset reset ? reset.entries() : List.of();
        return state.stream().findFirst();
    }

    /** Sends a signal with a text body; see {@link #signal(String, String, Bytes)}. */
    public boolean signal(String id, String signal, String body) {
        return signal(id, signal, Bytes.of(body));
    }

    /**
     * Sends a signal for which the saga is waiting, or will wait later. Only the first signal of each name counts. An
     * accepted signal takes effect even if its timeout has just expired or the saga is stuck at that step; only
     * compensation and {@link #stop} take precedence.
     *
     * @return whether the signal was accepted; false if it was sent before, or if its step is skipped
     * @throws SagaPhaseException if the saga has ended, or has no such signal
     */
    public boolean signal(String id, String signal, Bytes body) {
        if (body.length() > SagaStep.ANSWER_BYTES_MAX) {
            throw new TooLargeException(
                    "signal.body",
                    SagaStep.ANSWER_BYTES_MAX,
                    body.length(),
                    "a signal has at most " + SagaStep.ANSWER_BYTES_MAX + " bytes, this one has " + body.length());
        }
        checkDualWrite.accept("Sagas.signal");
        return inputs.signal(id, signal, body);
    }

    /**
     * Makes a stuck saga retry its failed steps, with their full timeout. A saga that is running or being undone makes
     * its next attempt without further backoff, even if its queue was purged.
     *
     * @throws SagaPhaseException if the saga has ended, or is stuck and another command is pending
     */
    public void retry(String id) {
        checkDualWrite.accept("Sagas.retry");
        inputs.command(id, Command.RETRY);
    }

    /**
     * Retries each stuck saga that the filter selects, except those that were stopped or have another command pending.
     * If the store fails in between, the earlier ones stay retried, and the call can be repeated.
     *
     * @return the IDs of the retried sagas
     */
    public List<String> retryStuck(Predicate<SagaStatus> filter) {
        checkDualWrite.accept("Sagas.retryStuck");
        List<String> retried = new ArrayList<>();
        for (SagaStatus saga : stuck()) {
            if (filter.test(saga) && inputs.retryUnlessStopped(saga.id())) {
                retried.add(saga.id());
            }
        }
        return List.copyOf(retried);
    }

    /**
     * Stops the attempts of a stuck saga, so that an operator can do the work of its failed steps. From then on, only
     * {@link #retry}, {@link #skip} and {@link #compensate} resume it. An attempt that is running ends first, and the
     * saga continues if that succeeds: {@link #await} shows which happened.
     *
     * @throws SagaPhaseException if the saga is not stuck, or another command is pending
     */
    public void stop(String id) {
        checkDualWrite.accept("Sagas.stop");
        inputs.command(id, Command.STOP);
    }

    /**
     * Ends a saga whose code no longer exists. No step is run or undone, so complete or revert them manually first.
     * A pending command is discarded, and the saga's reason says so.
     *
     * @param outcome {@code DONE} or {@code UNDONE}
     * @throws SagaPhaseException if the saga has ended, or has work to do and a runner of its version
     */
    public void end(String id, SagaStatus.Phase outcome) {
        if (!outcome.isFinished()) {
            throw new InvalidArgumentException("outcome", "must be DONE or UNDONE, is " + outcome);
        }
        checkDualWrite.accept("Sagas.end");
        inputs.end(id, outcome == SagaStatus.Phase.DONE ? Phase.DONE : Phase.UNDONE);
    }

    /**
     * Makes a stuck saga continue as if its failed steps had completed. If an attempt is running, this takes effect
     * after it, and skips only the steps of that attempt that have failed again.
     *
     * @throws SagaPhaseException if the saga is not stuck, or another command or the awaited signal is pending
     */
    public void skip(String id) {
        checkDualWrite.accept("Sagas.skip");
        inputs.command(id, Command.SKIP);
    }

    /**
     * Undoes a saga that is running or stuck. After this call returns, the saga starts no later stage; steps of the
     * current stage may still run, and are undone too. This command supersedes a pending {@link #retry}.
     *
     * <p>Check {@link SagaStatus#irreversible} first: those steps keep their effect, and the saga's reason names them.
     * A {@linkplain SagaStatus#restored restored} saga may have passed its pivot, so one that is running only becomes
     * stuck, and a second call undoes it.
     *
     * @throws SagaPhaseException if the saga is running its pivot, is past it, is being undone or has ended, or if a
     *     skip is pending
     */
    public void compensate(String id) {
        checkDualWrite.accept("Sagas.compensate");
        inputs.command(id, Command.COMPENSATE);
    }

    /** Returns all stuck sagas, in the order of their IDs. */
    public List<SagaStatus> stuck() {
        List<KeyValue> marks;
        try (Stream<KeyValue> all = db.scan(Range.prefix(keys.stuckPrefix()).withKeysOnly())) {
            marks = all.limit(STUCK_LOOKUPS_MAX + 1).toList();
        }
        if (marks.size() > STUCK_LOOKUPS_MAX) {
            try (Stream<SagaStatus> all = list()) {
                return all.filter(saga -> saga.phase() == SagaStatus.Phase.STUCK)
                        .toList();
            }
        }
        return marks.stream()
                .map(entry -> entry.keyText().substring(keys.stuckPrefix().length()))
                .flatMap(id -> db.get(keys.record(id)).stream())
                .map(entry -> SagaStatus.of(entry, restores.history()))
                .toList();
    }

    /**
     * Returns all sagas in the order of their IDs, including those that finished within about the last day. The stream
     * reads them page by page.
     */
    public Stream<SagaStatus> list() {
        History history = restores.history();
        return db.scan(Range.prefix(keys.recordPrefix())).map(entry -> SagaStatus.of(entry, history));
    }

    /** Counts all sagas by definition, version and phase. It reads every record, as {@link #list} does. */
    public SagaCensus census() {
        return census(saga -> {});
    }

    /** Like {@link #census()}, and passes each saga to the visitor, in the order of their IDs. */
    public SagaCensus census(Consumer<SagaStatus> visitor) {
        SagaCensus.Tally tally = new SagaCensus.Tally();
        try (Stream<SagaStatus> all = list()) {
            all.forEach(visitor.andThen(tally::add));
        }
        return tally.census();
    }

    /**
     * Returns the name and version of each definition that has runnable sagas but no runner. It covers only the queues
     * that the user is permitted to see.
     */
    public List<String> withoutRunner() {
        List<String> unattended = unattended();
        return unattended.isEmpty() ? unattended : unfinished(unattended, census());
    }

    /** Like {@link #withoutRunner()}, for a caller that has already counted the sagas. */
    public List<String> withoutRunner(SagaCensus census) {
        return unfinished(unattended(), census);
    }

    private List<String> unattended() {
        return db.queues().list().stream()
                .filter(queue -> queue.messages() > 0 && queue.consumers() == 0)
                .flatMap(queue -> keys.definition(queue.name()).stream())
                .toList();
    }

    /** A finished saga can leave a delayed turn in its queue. */
    private static List<String> unfinished(List<String> definitions, SagaCensus census) {
        return census.counts().stream()
                .filter(count -> !count.phase().isFinished())
                .map(count -> count.saga() + " " + count.version())
                .filter(definitions::contains)
                .distinct()
                .toList();
    }

    /**
     * Returns the ID of the saga to which a {@linkplain SagaStep#key step's key} belongs, if the key has the form of
     * this namespace and the store has no such saga. After a restore, that identifies the sagas that were started after
     * the restored point. A saga is also forgotten a day after it has finished.
     *
     * @see io.ratiskv.client.recipes.JdbcInbox#steps
     */
    public Optional<String> forgotten(String stepKey) {
        return keys.idOfStepKey(stepKey).filter(id -> db.get(keys.record(id)).isEmpty());
    }

    /**
     * Like {@link #forgotten(String)}, but also returns the ID if the step is older than the saga that has this ID now.
     * That saga was forgotten and started again, for example by a message that was repeated after a restore.
     *
     * @param changed when the step last changed, by its service's clock
     */
    public Optional<String> forgotten(String stepKey, Instant changed) {
        long latestMillis = changed.plus(CLOCK_SKEW_MAX).toEpochMilli();
        return keys.idOfStepKey(stepKey)
                .filter(id -> db.get(keys.record(id))
                        .map(entry -> Names.parsed(entry.value()).getStartedMs() > latestMillis)
                        .orElse(true));
    }

    /**
     * Returns the ID of the saga to which an inbox's step belongs, if the step contradicts that saga: it has taken
     * effect although the saga is or will be undone without it, or it is undone although the saga is done or past its
     * pivot. That happens if the saga took the other direction in a history that the store does not descend from.
     */
    public Optional<String> contradicted(JdbcInbox.Step step) {
        String name = step.key().substring(step.key().lastIndexOf('/') + 1);
        return keys.idOfStepKey(step.key())
                .filter(id -> db.get(keys.record(id))
                        .filter(entry -> Transitions.isContradicted(Names.parsed(entry.value()), name, step.state()))
                        .isPresent());
    }

    /** Closes all runners of this instance; see {@link SagaRunner#close}. */
    @Override
    public void close() {
        maintenance.shutdownNow();
        runners.forEach(SagaRunner::close);
    }
}
