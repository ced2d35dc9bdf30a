package io.ratiskv.transactions.saga;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.Transaction;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.InputRecord;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import io.ratiskv.transactions.saga.internal.records.StageRecord;
import io.ratiskv.transactions.saga.internal.records.StepRecord;
import io.ratiskv.transactions.saga.internal.records.StepState;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Accepts or rejects signals and operator commands. An accepted input is a key, committed together with a turn and only
 * if the saga's record is unchanged. The runner's commit that acts on the input deletes the key.
 */
final class SagaInputs {
    private final KvClient db;
    private final SagaKeys keys;
    private final TurnQueues queues;
    private final Restores restores;
    private final Clock clock;

    SagaInputs(KvClient db, SagaKeys keys, TurnQueues queues, Restores restores, Clock clock) {
        this.db = db;
        this.keys = keys;
        this.queues = queues;
        this.restores = restores;
        this.clock = clock;
    }

    /** Repeating a pending command, or retrying a saga that is not stuck, only sends a turn. */
    void command(String id, Command command) {
        try {
            boolean _ = queues.recreating(() -> command(id, command, true));
        } catch (QueueFullException full) {
            // Compensation is the way to end the sagas that fill the queue. Each finds it with its next turn.
            if (command != Command.COMPENSATE || !command(id, command, false)) {
                throw full;
            }
        }
    }

    /** Returns false, and changes nothing, if the saga would have no turn. */
    private boolean command(String id, Command command, boolean withTurn) {
        return db.transact(tx -> {
            SagaRecord saga = record(tx, id);
            if (!withTurn && !Transitions.isLive(saga)) {
                return false;
            }
            if (command != Command.RETRY || !Transitions.isLive(saga)) {
                PendingInputs pending = PendingInputs.read(keys, id, saga, tx::get);
                check(id, saga, pending, command);
                if (pending.command() != command) {
                    tx.put(keys.input(id, Names.COMMAND), input(command, Bytes.EMPTY));
                }
            }
            if (withTurn) {
                tx.send(turn(id, saga));
            }
            return true;
        });
    }

    /** Returns false, and changes nothing, if the saga is no longer stuck, is stopped, or has a pending input. */
    boolean retryUnlessStopped(String id) {
        return queues.recreating(() -> db.transact(tx -> {
            SagaRecord saga = record(tx, id);
            if (saga.getPhase() != Phase.STUCK
                    || Transitions.isStopped(saga)
                    || !PendingInputs.read(keys, id, saga, tx::get).isEmpty()) {
                return false;
            }
            tx.put(keys.input(id, Names.COMMAND), input(Command.RETRY, Bytes.EMPTY));
            tx.send(turn(id, saga));
            return true;
        }));
    }

    /** Returns false if the signal was sent before, or its step is skipped. */
    boolean signal(String id, String name, Bytes body) {
        try {
            return queues.recreating(() -> signal(id, name, body, true));
        } catch (QueueFullException full) {
            // Sagas that wait for signals may fill the queue. Each of them checks for its signal periodically.
            return signal(id, name, body, false);
        }
    }

    private boolean signal(String id, String name, Bytes body, boolean withTurn) {
        return db.transact(tx -> {
            SagaRecord saga = record(tx, id);
            Bytes key = keys.input(id, name);
            if (signalState(id, saga, name) != StepState.OPEN
                    || tx.get(key).isPresent()
                    || (saga.getPhase() == Phase.STUCK
                            && PendingInputs.read(keys, id, saga, tx::get).skips(saga, name))) {
                return false;
            }
            tx.put(key, input(Command.SIGNAL, body));
            if (withTurn) {
                tx.send(turn(id, saga));
            }
            return true;
        });
    }

    /** Finishes a saga that no runner is working on. */
    void end(String id, Phase outcome) {
        db.transact(tx -> {
            SagaRecord saga = record(tx, id);
            String cannot = "cannot end saga " + id + ": it is " + SagaStatus.phase(saga);
            if (Transitions.isFinished(saga)) {
                throw new SagaPhaseException(id, cannot);
            }
            PendingInputs pending = PendingInputs.read(keys, id, saga, tx::get);
            boolean isIdle = !Transitions.needsRunner(saga) && pending.isEmpty();
            if (!isIdle && hasRunner(saga)) {
                throw new SagaPhaseException(
                        id,
                        cannot + ", and a runner may be calling its steps; close the runners of " + saga.getName() + " "
                                + saga.getVersion() + " first, or compensate or stop the saga");
            }
            SagaRecord ended = Transitions.ended(saga, outcome, clock.millis());
            Command discarded = pending.command();
            if (discarded != null) {
                ended = ended.toBuilder()
                        .setLastError(ended.getLastError() + "; a pending " + lower(discarded) + " was discarded")
                        .build();
            }
            tx.put(keys.record(id), Bytes.of(ended.toByteArray()));
            tx.put(keys.input(id, Names.COMMAND), input(Command.END, Bytes.EMPTY));
            tx.delete(keys.stuck(id));
            tx.put(keys.finished(clock.instant(), id), Bytes.EMPTY);
            return true;
        });
    }

    private boolean hasRunner(SagaRecord saga) {
        return db.queues()
                .find(keys.queue(saga.getName(), saga.getVersion()))
                .filter(queue -> queue.consumers() > 0)
                .isPresent();
    }

    /** The saga's record if it is stuck and no pending input will resume it. */
    Optional<KeyValue> stuckWithoutInput(String id) {
        return db.transact(tx -> Optional.of(entry(tx, id)).filter(entry -> {
            SagaRecord saga = Names.parsed(entry.value());
            return saga.getPhase() == Phase.STUCK
                    && PendingInputs.read(keys, id, saga, tx::get).isEmpty();
        }));
    }

    private SagaRecord record(Transaction tx, String id) {
        return restores.record(entry(tx, id));
    }

    private KeyValue entry(Transaction tx, String id) {
        return tx.get(keys.record(Names.checkedId(id))).orElseThrow(() -> new UnknownSagaException(id));
    }

    private Bytes input(Command command, Bytes body) {
        return Bytes.of(InputRecord.newBuilder()
                .setCommand(command)
                .setBody(UnsafeByteOperations.unsafeWrap(body.asBuffer()))
                .setSentMs(clock.millis())
                .build()
                .toByteArray());
    }

    private Message turn(String id, SagaRecord saga) {
        return Names.turn(keys.queue(saga.getName(), saga.getVersion()), id, Names.WAKE_UP);
    }

    private void check(String id, SagaRecord saga, PendingInputs pending, Command command) {
        String cannot = "cannot " + lower(command) + " saga " + id + ": ";
        if (Transitions.commanded(saga, command, clock.millis()).isEmpty()) {
            throw new SagaPhaseException(id, cannot + "it is " + SagaStatus.phase(saga) + position(saga));
        }
        if (!pending.admits(command)) {
            Command earlier = pending.command();
            throw new SagaPhaseException(
                    id,
                    cannot + "an earlier " + lower(earlier == null ? Command.SIGNAL : earlier)
                            + " is pending; wait until a runner has processed it");
        }
    }

    private static String lower(Command command) {
        return command.name().toLowerCase(Locale.ROOT);
    }

    private static String position(SagaRecord saga) {
        return Transitions.isFinished(saga)
                ? ""
                : " at step " + openSteps(saga)
                        + (Transitions.isDecided(saga) ? ", past its pivot" : "")
                        + (Transitions.isDeciding(saga) ? ", its pivot, which may have taken effect" : "");
    }

    /** The steps of the current stage that have work left, or all of them if none has. */
    private static String openSteps(SagaRecord saga) {
        List<StepRecord> steps = Transitions.stage(saga).getStepsList();
        boolean hasOpen = steps.stream().anyMatch(step -> Transitions.isOpen(saga, step));
        return steps.stream()
                .filter(step -> !hasOpen || Transitions.isOpen(saga, step))
                .map(StepRecord::getName)
                .collect(Collectors.joining(" and "));
    }

    private static StepState signalState(String id, SagaRecord saga, String signal) {
        for (StageRecord stage : saga.getStagesList()) {
            for (StepRecord step : stage.getStepsList()) {
                if (step.getSignal() && step.getName().equals(signal)) {
                    if (Transitions.isUndoing(saga) || Transitions.isFinished(saga)) {
                        throw new SagaPhaseException(
                                id, "saga " + id + " is " + SagaStatus.phase(saga) + " and accepts no signal");
                    }
                    return step.getState();
                }
            }
        }
        throw new SagaPhaseException(id, "saga " + id + " waits for no signal '" + signal + "'");
    }
}
