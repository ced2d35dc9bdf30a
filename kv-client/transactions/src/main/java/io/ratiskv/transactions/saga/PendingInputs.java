package io.ratiskv.transactions.saga;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.InputRecord;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import io.ratiskv.transactions.saga.internal.records.StepState;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The accepted inputs that concern a saga's current stage, and the transitions that take them into account. The
 * transitions are pure functions; a result may be committed only while the inputs are unchanged.
 *
 * @param command the pending operator command, if any
 * @param signal the body of the signal that the current stage waits for, if it has arrived and the saga is not
 *     stopped
 */
record PendingInputs(@Nullable Command command, @Nullable ByteString signal) {
    static final PendingInputs NONE = new PendingInputs(null, null);

    /** @param store reads one key; a transaction's read makes its commit depend on the result */
    static PendingInputs read(SagaKeys keys, String id, SagaRecord saga, Function<Bytes, Optional<KeyValue>> store) {
        Optional<InputRecord> command =
                store.apply(keys.input(id, Names.COMMAND)).map(PendingInputs::parsed);
        Optional<InputRecord> signal = Transitions.awaitedSignal(saga)
                .filter(name -> !Transitions.isStopped(saga))
                .flatMap(name -> store.apply(keys.input(id, name)))
                .map(PendingInputs::parsed);
        return new PendingInputs(
                command.map(InputRecord::getCommand).orElse(null),
                signal.map(InputRecord::getBody).orElse(null));
    }

    private static InputRecord parsed(KeyValue entry) {
        try {
            return InputRecord.parseFrom(entry.value().asBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the saga input " + entry.keyText() + " cannot be parsed", e);
        }
    }

    boolean isEmpty() {
        return command == null && signal == null;
    }

    /**
     * Whether a further command can be obeyed in addition. Compensation supersedes a retry that has not begun, and
     * every command supersedes a stop.
     */
    boolean admits(Command next) {
        if (next == Command.SKIP && signal != null) {
            return false;
        }
        return command == null
                || command == next
                || command == Command.STOP
                || (command == Command.RETRY && next == Command.COMPENSATE);
    }

    /** Whether the step that waits for this signal is about to be skipped. */
    boolean skips(SagaRecord saga, String signalName) {
        return command == Command.SKIP
                && !Transitions.isFailingToRepeat(saga)
                && Transitions.awaitedSignal(saga).equals(Optional.of(signalName));
    }

    /** The saga after the command; empty if there is none, or if it does not apply. */
    Optional<SagaRecord> commanded(SagaRecord saga, long nowMillis) {
        return command == null ? Optional.empty() : Transitions.commanded(saga, command, nowMillis);
    }

    /** The saga after the command or, without one, after the signal; empty if neither applies. */
    Optional<SagaRecord> obeyed(SagaRecord saga, long nowMillis) {
        return commanded(saga, nowMillis)
                .or(() -> Optional.ofNullable(signal).map(body -> Transitions.signalled(saga, body, nowMillis)));
    }

    /** The transition of a running saga whose current stage waits for a signal. */
    SagaRecord waited(SagaRecord saga, long nowMillis) {
        return obeyed(saga, nowMillis).orElseGet(() -> Transitions.unsignalled(saga, nowMillis));
    }

    /**
     * As {@link Transitions#ran}. A command that arrived while the steps ran takes effect before the next stage, and
     * concerns only the steps that are still open. A stop lapses if there are none.
     */
    SagaRecord ran(SagaRecord saga, Map<String, StepResult> results, long nowMillis, double chance) {
        SagaRecord after = Transitions.ran(saga, results, nowMillis, chance);
        return commandedOr(command == Command.STOP ? after : Transitions.recorded(saga, results), after, nowMillis);
    }

    /** As {@link Transitions#repeated}, unless a command arrived while the steps ran. */
    SagaRecord repeated(SagaRecord saga, Map<String, StepResult> results, long nowMillis, double chance) {
        return commandedOr(saga, Transitions.repeated(saga, results, nowMillis, chance), nowMillis);
    }

    private SagaRecord commandedOr(SagaRecord saga, SagaRecord otherwise, long nowMillis) {
        boolean isObeyed = command == Command.COMPENSATE
                && (Transitions.isUndoing(otherwise) || otherwise.getPhase() == Phase.UNDONE);
        return isObeyed ? otherwise : commanded(saga, nowMillis).orElse(otherwise);
    }

    /** The name of the signal whose body this transition has recorded as its step's result. */
    static Optional<String> consumedSignal(SagaRecord before, SagaRecord after) {
        return Transitions.awaitedSignal(before)
                .filter(name -> after.getStages(before.getStage()).getSteps(0).getState() == StepState.ANSWERED);
    }
}
