package io.ratiskv.transactions.saga;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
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
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.records.Command;
import io.ratiskv.transactions.saga.records.Phase;
import io.ratiskv.transactions.saga.records.SagaRecord;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Starts sagas, runs them, and lets people decide about those that are stuck. One per process; thread-safe. A process that only starts
 * or awaits sagas need not run them.
 *
 * <p>Methods that name a saga by its ID throw {@link UnknownSagaException} if there is none. What the store refuses, or cannot do now,
 * comes as its {@link io.ratiskv.client.KvException}.
 */
public final class Sagas implements AutoCloseable {
    /** How many sagas of a definition a process runs at a time, unless it says otherwise. */
    public static final int PARALLEL = 32;

    private static final Duration UPKEEP_EVERY = Duration.ofMinutes(10);
    private static final int STUCK_MAX = 1_000;

    private final KvClient db;
    private final SagaKeys keys;
    private final Kv newest;
    private final SagaMetrics metrics;
    private final Clock clock;
    private final TurnQueues queues;
    private final Set<String> consumedQueues = ConcurrentHashMap.newKeySet();
    private final List<SagaRunner> runners = new CopyOnWriteArrayList<>();
    private final SagaInputs inputs;
    private final ScheduledExecutorService upkeep;

    private Sagas(KvClient db, Namespace namespace, SagaMetrics metrics, Clock clock) {
        this.db = requireNonNull(db, "db");
        this.keys = new SagaKeys(requireNonNull(namespace, "namespace"));
        this.newest = db.withConsistency(Consistency.LINEARIZABLE);
        this.metrics = new GuardedSagaMetrics(requireNonNull(metrics, "metrics"));
        this.clock = clock;
        this.queues = new TurnQueues(db);
        this.inputs = new SagaInputs(db, keys, queues, clock);
        this.upkeep = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "sagas-upkeep");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** The client stays the caller's. */
    public static Sagas of(KvClient db) {
        return of(db, SagaMetrics.NONE);
    }

    /** See {@link #of(KvClient)}. */
    public static Sagas of(KvClient db, SagaMetrics metrics) {
        return of(db, Namespace.DEFAULT, metrics);
    }

    /** As {@link #of(KvClient)}, for the sagas of one namespace. IDs and definitions of other namespaces are unrelated. */
    public static Sagas of(KvClient db, Namespace namespace) {
        return of(db, namespace, SagaMetrics.NONE);
    }

    /** See {@link #of(KvClient, Namespace)}. */
    public static Sagas of(KvClient db, Namespace namespace, SagaMetrics metrics) {
        return new Sagas(db, namespace, metrics, Clock.systemUTC());
    }

    /** This process takes turns of all sagas of this definition and version, until the runner or this is closed. */
    public SagaRunner run(Saga<?> saga) {
        return run(saga, PARALLEL);
    }

    /** @param parallel how many at a time, 1 to 1,000 */
    public synchronized SagaRunner run(Saga<?> saga, int parallel) {
        queues.ensure(keys.queue(saga));
        SagaRunner runner = SagaRunner.start(db, keys, saga, parallel, metrics, clock);
        if (runners.isEmpty()) {
            // Not all processes of a service at once.
            long firstMillis = ThreadLocalRandom.current().nextLong(UPKEEP_EVERY.toMillis());
            upkeep.scheduleWithFixedDelay(
                    new FinishedSagas(db, keys, clock), firstMillis, UPKEEP_EVERY.toMillis(), TimeUnit.MILLISECONDS);
            upkeep.scheduleWithFixedDelay(
                    new LostTurns(db, keys, queues, consumedQueues::contains, clock),
                    2 * LostTurns.OVERDUE.toMillis(),
                    LostTurns.INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
        consumedQueues.add(keys.queue(saga));
        runners.add(runner);
        return runner;
    }

    /**
     * Starts a saga, unless there is one with this ID: then nothing happens, and that one is returned. So it is safe to repeat, also after an
     * {@link io.ratiskv.client.OutcomeUnknownException}. {@link SagaHandle#inputDiffers} reports that the existing saga has
     * another input.
     *
     * @param id of one business action, never used for another; up to 128 bytes without slashes
     * @throws SagaExistsException if the ID belongs to a saga of another definition
     * @throws TooLargeException if the input is too large
     */
    public <T> SagaHandle start(Saga<T> saga, String id, T input) {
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
     * As {@link #startIn}.
     *
     * @return whether it is new
     */
    public <T> boolean start(Transaction tx, Saga<T> saga, String id, T input) {
        return startIn(tx, saga, id, input).isNew();
    }

    /**
     * As {@link #start(Saga, String, Object)}, if and only if the transaction commits: together with whatever else it writes
     * and sends. A new saga can be awaited only after the commit.
     */
    public <T> SagaHandle startIn(Transaction tx, Saga<T> saga, String id, T input) {
        SagaRecord record = begun(saga, Names.checkedId(id), input);
        queues.ensure(keys.queue(saga));
        Optional<KeyValue> known = tx.get(keys.record(id));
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
                    "saga " + id + " would begin with " + bytes + " bytes, the limit is " + Names.RECORD_BYTES_MAX);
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

    public SagaStatus status(String id) {
        return newest.get(keys.record(Names.checkedId(id)))
                .map(SagaStatus::of)
                .orElseThrow(() -> new UnknownSagaException(id));
    }

    /**
     * Waits until the saga is finished or stuck without a pending input, or the time is over: look at {@link SagaStatus#phase}. A saga goes on whether somebody
     * waits or not.
     */
    public SagaStatus await(String id, Duration timeout) throws InterruptedException {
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
                Optional<Bytes> value = newest(item.get());
                if (value.isPresent()) {
                    last = SagaStatus.of(id, Names.parsed(value.get()));
                    if (last.phase() == SagaStatus.Phase.STUCK) {
                        Optional<SagaRecord> stuck = inputs.stuckWithoutInput(id);
                        if (stuck.isPresent()) {
                            return SagaStatus.of(id, stuck.get());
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

    private static Optional<Bytes> newest(WatchItem item) {
        if (item instanceof WatchItem.Changes changes) {
            Event event = changes.events().get(changes.events().size() - 1);
            return event.isPut() ? Optional.of(event.keyValue().value()) : Optional.empty();
        }
        List<KeyValue> state = item instanceof WatchItem.Snapshot snapshot
                ? snapshot.entries()
                : item instanceof WatchItem.Reset reset ? reset.entries() : List.of();
        return state.stream().findFirst().map(KeyValue::value);
    }

    /** See {@link #signal(String, String, Bytes)}. */
    public boolean signal(String id, String signal, String body) {
        return signal(id, signal, Bytes.of(body));
    }

    /**
     * Gives a saga what it waits for, or will wait for later. Of several signals of one name the first counts. An accepted signal
     * is obeyed even if the timeout has just expired or the saga is stuck at that step; only compensation takes precedence.
     *
     * @return whether it was accepted; false if it was sent before, or its step is skipped
     * @throws SagaPhaseException if the saga has ended, or waits for no such signal
     */
    public boolean signal(String id, String signal, Bytes body) {
        if (body.length() > SagaStep.ANSWER_BYTES_MAX) {
            throw new TooLargeException(
                    "signal.body",
                    SagaStep.ANSWER_BYTES_MAX,
                    body.length(),
                    "a signal has at most " + SagaStep.ANSWER_BYTES_MAX + " bytes, this one has " + body.length());
        }
        return inputs.signal(id, signal, body);
    }

    /**
     * A stuck saga repeats its failed steps, with their full timeout. A saga that is running or being undone makes its next
     * attempt without further delay, even if its queue was purged.
     *
     * @throws SagaPhaseException if it has ended, or is stuck and another command is pending
     */
    public void retry(String id) {
        inputs.command(id, Command.RETRY);
    }

    /**
     * A stuck saga continues as if its failed steps had completed.
     *
     * @throws SagaPhaseException if it is not stuck, or another command or the awaited signal is pending
     */
    public void skip(String id) {
        inputs.command(id, Command.SKIP);
    }

    /**
     * Undoes a saga that is running or stuck. Once this call returns, the saga begins no later stage: steps of the current
     * stage may still run, and are undone too. Supersedes a pending {@link #retry}.
     *
     * @throws SagaPhaseException if it is running its pivot, is past it, is being undone, has ended, or a skip is pending
     */
    public void compensate(String id) {
        inputs.command(id, Command.COMPENSATE);
    }

    /** Those that are stuck, in the order of their IDs, up to a thousand. */
    public List<SagaStatus> stuck() {
        return newest.range(Range.prefix(keys.stuckPrefix()).withKeysOnly().limit(STUCK_MAX)).entries().stream()
                .map(entry -> entry.keyText().substring(keys.stuckPrefix().length()))
                .flatMap(id -> newest.get(keys.record(id)).stream())
                .map(SagaStatus::of)
                .toList();
    }

    /** All of them, finished ones for another day, in the order of their IDs; read page by page. */
    public Stream<SagaStatus> list() {
        return newest.scan(Range.prefix(keys.recordPrefix())).map(SagaStatus::of);
    }

    /**
     * Definitions with sagas that can go on, and no process that runs them: name and version of each. Covers the queues that
     * the user may see.
     */
    public List<String> withoutRunner() {
        return db.queues().list().stream()
                .filter(queue -> queue.messages() > 0 && queue.consumers() == 0)
                .flatMap(queue -> keys.definition(queue.name()).stream())
                .toList();
    }

    /** Ends all runners of this process; see {@link SagaRunner#close}. */
    @Override
    public void close() {
        upkeep.shutdownNow();
        runners.forEach(SagaRunner::close);
    }
}
