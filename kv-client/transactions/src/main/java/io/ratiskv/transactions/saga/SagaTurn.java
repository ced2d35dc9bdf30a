package io.ratiskv.transactions.saga;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Transaction;
import io.ratiskv.transactions.saga.StageRun.StepWriteException;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import io.ratiskv.transactions.saga.internal.records.StageRecord;
import io.ratiskv.transactions.saga.internal.records.StepRecord;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs one saga for as long as this process holds its turn, which is a message that only one process holds at a time.
 * Each commit of progress also settles or extends the turn, so a runner that has lost the turn cannot write anything.
 * Each commit also verifies the {@link PendingInputs} from which it was computed.
 */
final class SagaTurn<T> {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    /** A turn is redelivered when its process crashes. After this many crashes, the saga itself is the likely cause. */
    private static final int CRASHES_MAX = 10;

    /** A turn that still fails at this delivery has been retried for about twelve minutes. */
    static final int DELIVERIES_MAX = 20;

    /** The handler time that a turn gets in addition to the timeout of its stage. */
    private static final Duration MARGIN = Duration.ofMinutes(1);

    /** The initial handler time of a turn, as set in the definition of its queue. */
    private static final Duration FIRST_TIME = Duration.ofMinutes(10);

    private final KvClient db;
    private final SagaKeys keys;

    private final Restores restores;
    private final Saga<T> saga;
    private final SagaMetrics metrics;
    private final Clock clock;
    private final ExecutorService threads;
    private final BooleanSupplier mayContinue;
    private final Delivery delivery;
    private final ReceivedMessage message;
    private final String id;
    private final long historyChanges;
    private long notBeforeMillis;
    private boolean settled;

    /** @param mayContinue whether another stage may be started */
    SagaTurn(
            KvClient db,
            SagaKeys keys,
            Restores restores,
            Saga<T> saga,
            SagaMetrics metrics,
            Clock clock,
            ExecutorService threads,
            BooleanSupplier mayContinue,
            Delivery delivery) {
        this.db = db;
        this.keys = keys;
        this.restores = restores;
        this.saga = saga;
        this.metrics = metrics;
        this.clock = clock;
        this.threads = threads;
        this.mayContinue = mayContinue;
        this.delivery = delivery;
        this.message = delivery.message();
        this.id = message.group();
        this.historyChanges = db.historyChanges();
    }

    /** @throws KvException if a call to the store fails; the turn must then be returned to its queue */
    void run() throws InterruptedException {
        try {
            runStages();
        } catch (HistoryChangedException restored) {
            delivery.release();
        }
    }

    private void runStages() throws InterruptedException {
        Optional<KeyValue> entry = db.get(keys.record(id));
        Optional<SagaRecord> found = entry.map(restores::record);
        if (found.isEmpty() || isObsolete(found.get())) {
            delivery.done();
            return;
        }
        if (!Names.WAKE_UP.equals(message.bodyText())) {
            notBeforeMillis = found.get().getDueMs();
        }
        PendingInputs inputs = PendingInputs.read(keys, id, found.get(), db::get);
        // The stored record decides, because a stop that a restore causes has yet to be committed.
        if (inputs.isEmpty()
                && !Transitions.needsRunner(Names.parsed(entry.orElseThrow().value()))) {
            delivery.done();
            return;
        }
        SagaRecord record = restores.markedIfRestarted(found.get(), keys, clock.millis());
        if (message.deliveries() > 1) {
            record = Transitions.unanswered(record);
        }
        record = begun(Transitions.resumed(record, now()), inputs);
        while (!settled) {
            if (!mayContinue.getAsBoolean()) {
                delivery.release();
                return;
            }
            record = advanced(record);
        }
    }

    /**
     * Marks the saga as stuck if {@link #run} has failed at too many deliveries of this turn. While the store accepts
     * no writes, this fails too, so an outage leaves no stuck sagas.
     *
     * @return whether the turn is settled
     */
    boolean giveUp(Throwable failure) {
        if (message.deliveries() < DELIVERIES_MAX) {
            return false;
        }
        Optional<KeyValue> entry = db.get(keys.record(id));
        Optional<SagaRecord> found = entry.map(restores::record).filter(record -> !isObsolete(record));
        if (found.isEmpty()) {
            return false;
        }
        SagaRecord record = found.get();
        String reason = "its progress could not be recorded in " + message.deliveries() + " attempts: "
                + StepResult.of(failure).reason();
        commit(
                record,
                PendingInputs.NONE,
                inputs -> blocked(inputs.commanded(record, now()).orElse(record), reason),
                tx -> {
                    // The failed commit may have an unknown outcome, and be applied late.
                    if (!tx.get(keys.record(id)).equals(entry)) {
                        throw new IllegalStateException("saga " + id + " has made progress");
                    }
                });
        return true;
    }

    /** Whether the saga has ended, has a newer turn, or is a later saga with the same ID. */
    private boolean isObsolete(SagaRecord record) {
        return Transitions.isFinished(record)
                || !Names.isCurrentTurn(message.sent(), record.getTurn())
                || !record.getName().equals(saga.name())
                || record.getVersion() != saga.version();
    }

    /** Applies the inputs that arrived before this turn, and checks that this process can run the saga. */
    private SagaRecord begun(SagaRecord record, PendingInputs pending) {
        Optional<String> obstacle = obstacle(record);
        if (pending.isEmpty() && obstacle.isEmpty() && Transitions.needsRunner(record)) {
            if (timeOf(record).compareTo(FIRST_TIME) > 0) {
                delivery.extend(timeOf(record));
            }
            return record;
        }
        return commit(
                record,
                pending,
                inputs -> {
                    SagaRecord obeyed = inputs.obeyed(record, now()).orElse(record);
                    return obstacle.map(reason -> blocked(obeyed, reason)).orElse(obeyed);
                },
                tx -> {});
    }

    private static SagaRecord blocked(SagaRecord record, String reason) {
        return Transitions.needsRunner(record) ? Transitions.stuck(record, reason) : record;
    }

    /** Why this process must not run the saga's steps. */
    private Optional<String> obstacle(SagaRecord record) {
        if (!isSameDefinition(record)) {
            return Optional.of("saga " + saga
                    + " was started with other steps than this process has under the same version: give changed"
                    + " steps a new version, run the old ones as version " + saga.version() + ", and retry");
        }
        if (message.failures() >= CRASHES_MAX) {
            return Optional.of(
                    "the processes that ran it have died, or took too long, " + message.failures() + " times");
        }
        return Optional.empty();
    }

    private boolean isSameDefinition(SagaRecord record) {
        return record.getStagesCount() == saga.records().size()
                && IntStream.range(0, record.getStagesCount())
                        .allMatch(i -> Transitions.isSame(
                                record.getStages(i), saga.records().get(i)));
    }

    private SagaRecord advanced(SagaRecord record) throws InterruptedException {
        if (Transitions.mustRepeat(record)) {
            return repeated(record);
        }
        if (Transitions.awaitedSignal(record).isPresent()) {
            return commit(record, PendingInputs.NONE, inputs -> inputs.waited(record, now()), tx -> {});
        }
        StageRun<T> stage = stageRun(record, record.getStage(), step -> Transitions.isOpen(record, step));
        stage.run();
        if (Transitions.recorded(record, stage.results()).getSerializedSize() > Names.RECORD_BYTES_MAX) {
            stage.tooLarge("input and answers have more than " + Names.RECORD_BYTES_MAX + " bytes together");
        }
        double chance = ThreadLocalRandom.current().nextDouble();
        // Each repetition fails at least one more step, whose writes are then left out.
        while (true) {
            try {
                return commit(
                        record,
                        PendingInputs.NONE,
                        inputs -> inputs.ran(record, stage.results(), now(), chance),
                        stage::writeIn);
            } catch (StepWriteException failure) {
                stage.failed(failure);
            } catch (KvException refusal) {
                if (!mayBeCausedBySteps(refusal) || !stage.refused(refusal)) {
                    throw refusal;
                }
            }
        }
    }

    /** Calls the completed steps again, in their order. The record already has their results and their writes. */
    private SagaRecord repeated(SagaRecord record) throws InterruptedException {
        Map<String, StepResult> results = new LinkedHashMap<>();
        for (int i = 0; i <= record.getStage() && Transitions.worst(results).isEmpty(); i++) {
            if (record.getStages(i).getStepsList().stream().anyMatch(Transitions::isRepeated)) {
                delivery.extend(timeOf(record.getStages(i)));
                StageRun<T> stage = stageRun(record, i, Transitions::isRepeated);
                stage.run();
                results.putAll(stage.results());
            }
        }
        double chance = ThreadLocalRandom.current().nextDouble();
        return commit(record, PendingInputs.NONE, inputs -> inputs.repeated(record, results, now(), chance), tx -> {});
    }

    private StageRun<T> stageRun(SagaRecord record, int stage, Predicate<StepRecord> selected) {
        List<Stage.Step<T>> steps = saga.stages().get(stage).steps();
        List<StepRun<T>> runs = IntStream.range(0, steps.size())
                .filter(i -> selected.test(record.getStages(stage).getSteps(i)))
                .mapToObj(i -> new StepRun<>(keys, id, saga, record, steps.get(i)))
                .toList();
        return new StageRun<>(id, record, runs, metrics, threads);
    }

    /** True also for a full queue or a contended key, which may never clear; false if the store is unavailable. */
    private static boolean mayBeCausedBySteps(KvException refusal) {
        return refusal.outcome() == Outcome.NOT_APPLIED
                && (refusal instanceof RejectedException || !refusal.retryable())
                && !(refusal instanceof DeliveryGoneException);
    }

    /**
     * Commits a transition, and computes it again if the pending inputs are not the expected ones.
     *
     * @return the committed record; the previous one if an operator has ended the saga
     */
    private SagaRecord commit(
            SagaRecord before,
            PendingInputs expected,
            Function<PendingInputs, SagaRecord> transition,
            Consumer<Transaction> steps) {
        PendingInputs inputs = expected;
        while (inputs.command() != Command.END) {
            SagaRecord after = transition.apply(inputs);
            try {
                write(before, inputs, after, steps);
                return after;
            } catch (InputsChangedException changed) {
                inputs = changed.actual;
            }
        }
        delivery.done();
        settled = true;
        return before;
    }

    /** One commit: the record, the consumed inputs, what steps write, and the settlement of the turn. */
    private void write(SagaRecord before, PendingInputs inputs, SagaRecord after, Consumer<Transaction> steps) {
        SagaRecord written = after.toBuilder().setChangedMs(clock.millis()).build();
        Consumer<Transaction> all = tx -> {
            PendingInputs actual = PendingInputs.read(keys, id, before, tx::get);
            // A backup can contain this very delivery, together with an older record.
            if (db.historyChanges() != historyChanges) {
                throw new HistoryChangedException();
            }
            if (!actual.equals(inputs)) {
                throw new InputsChangedException(actual);
            }
            steps.accept(tx);
            tx.put(keys.record(id), Bytes.of(written.toByteArray()));
            if (inputs.command() != null) {
                tx.delete(keys.input(id, Names.COMMAND));
            }
            PendingInputs.consumedSignal(before, after).ifPresent(name -> tx.delete(keys.input(id, name)));
            if (after.getPhase() == Phase.STUCK) {
                tx.put(keys.stuck(id), Bytes.of(after.getLastError()));
            } else if (before.getPhase() == Phase.STUCK) {
                tx.delete(keys.stuck(id));
            }
            if (Transitions.isFinished(after)) {
                tx.put(keys.finished(clock.instant(), id), Bytes.EMPTY);
            }
            if (Transitions.needsRunner(after) && after.getDueMs() > 0) {
                tx.send(Names.turn(keys.queue(saga), id, String.valueOf(after.getTurn()))
                        .delay(Duration.ofMillis(Math.max(1, after.getDueMs() - clock.millis()))));
            }
            if (keepsTurn(after)) {
                tx.settle(Settlement.extend(message, timeOf(after)));
            }
        };
        if (keepsTurn(after)) {
            db.transact(tx -> {
                all.accept(tx);
                return true;
            });
        } else {
            delivery.commit(all);
            settled = true;
        }
        if (inputs.command() == Command.COMPENSATE
                && !Transitions.isUndoing(after)
                && !Transitions.isStopped(after)
                && after.getPhase() != Phase.UNDONE) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    () -> "saga " + id
                            + " is not compensated: it had reached its pivot before a runner read the command");
        }
        if (before.getPhase() != after.getPhase()) {
            metrics.phaseReached(saga.name(), saga.version(), SagaStatus.phase(after));
        }
    }

    private static boolean keepsTurn(SagaRecord record) {
        return Transitions.isLive(record) && record.getDueMs() == 0;
    }

    private static Duration timeOf(SagaRecord record) {
        return timeOf(Transitions.stage(record));
    }

    private static Duration timeOf(StageRecord stage) {
        long longestMillis = stage.getStepsList().stream()
                .filter(step -> !step.getSignal())
                .mapToLong(StepRecord::getTimeMs)
                .max()
                .orElse(0);
        return MARGIN.plusMillis(longestMillis);
    }

    /**
     * Returns the time by this process's clock, but not earlier than the time at which the store delivered the turn.
     */
    private long now() {
        return Math.max(clock.millis(), notBeforeMillis);
    }

    /** Aborts a commit that was computed from a record of the history before a restore. */
    private static final class HistoryChangedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        HistoryChangedException() {
            super("the store was restored during this turn", null, false, false);
        }
    }

    /** Aborts a commit that was computed from other inputs than the store has. */
    private static final class InputsChangedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient PendingInputs actual;

        InputsChangedException(PendingInputs actual) {
            super(null, null, false, false);
            this.actual = actual;
        }
    }
}
