package io.ratiskv.transactions.saga;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyValue;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import io.ratiskv.transactions.saga.internal.records.StageRecord;
import io.ratiskv.transactions.saga.internal.records.StepRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a saga's state.
 *
 * @param id the ID of the saga
 * @param saga the name of its definition
 * @param version the version of its definition
 * @param phase its current phase
 * @param steps its steps, in the order of the definition
 * @param reason why it is stuck, why it is or was undone, or why the last attempt failed; empty if none of these
 *     applies
 * @param failures the number of consecutive failed attempts of the current steps
 * @param started when it was started, by the clock of the process that started it
 * @param changed when it last changed, by the clock of the process that ran it last
 * @param due when it continues automatically, if it is waiting
 * @param undoable whether {@link Sagas#compensate} would undo it
 * @param restored whether it was in flight at the point to which the store was restored, or has timed out after it
 *     started soon after a restore
 * @param irreversible if it is undoable, the steps that may have taken effect although {@link Sagas#compensate} cannot
 *     undo them: a pivot without an undo and, after a restore, the steps that follow it
 */
public record SagaStatus(
        String id,
        String saga,
        int version,
        Phase phase,
        List<Step> steps,
        String reason,
        int failures,
        Instant started,
        Instant changed,
        Optional<Instant> due,
        boolean undoable,
        boolean restored,
        List<String> irreversible) {
    /** Creates the status of a saga that was not restored and has no irreversible steps. */
    public SagaStatus(
            String id,
            String saga,
            int version,
            Phase phase,
            List<Step> steps,
            String reason,
            int failures,
            Instant started,
            Instant changed,
            Optional<Instant> due,
            boolean undoable) {
        this(id, saga, version, phase, steps, reason, failures, started, changed, due, undoable, false, List.of());
    }

    /** The phase of a saga. */
    public enum Phase {
        /** Its steps are running. */
        RUNNING,
        /**
         * A step has refused or timed out, or an operator has requested compensation, and the steps are being undone.
         */
        UNDOING,
        /**
         * It waits for an operator to call {@link Sagas#retry}, {@link Sagas#skip} or {@link Sagas#compensate}. If
         * {@link SagaStatus#due} is present, its attempts continue meanwhile.
         */
        STUCK,
        /** All steps have completed. */
        DONE,
        /**
         * All steps that may have taken effect have been undone. If an operator has overridden that, the reason or the
         * state {@link Step.State#LEFT} says so.
         */
        UNDONE;

        /** Returns whether this is a final phase: {@link #DONE} or {@link #UNDONE}. */
        public boolean isFinished() {
            return this == DONE || this == UNDONE;
        }
    }

    /**
     * The state of one step.
     *
     * @param name the name of the step
     * @param stage the number of its stage; steps of the same stage run in parallel
     * @param state its progress
     * @param current whether it belongs to the saga's current stage
     * @param answer its result
     * @param answered whether it completed and was recorded, even if it was undone later; if not, {@code answer} is
     *     empty
     */
    public record Step(String name, int stage, State state, boolean current, Bytes answer, boolean answered) {
        /** Creates a step that counts as completed if it is done or has a result. */
        public Step(String name, int stage, State state, boolean current, Bytes answer) {
            this(name, stage, state, current, answer, state == State.DONE || answer.length() > 0);
        }

        /** The progress of a step. */
        public enum State {
            /** It has not finished, and may have started. */
            OPEN,
            /** It has completed. */
            DONE,
            /** An operator has skipped it. */
            SKIPPED,
            /** Its undo has completed. */
            UNDONE,
            /** An operator has skipped its undo. */
            LEFT
        }
    }

    /** Returns the result of a step; empty if the step has not completed, refused, was skipped, or does not exist. */
    public Optional<String> answer(String step) {
        return answer(step, Codec.TEXT);
    }

    /** Like {@link #answer(String)}, and decodes the result with the given codec. */
    public <A> Optional<A> answer(String step, Codec<A> codec) {
        return steps.stream()
                .filter(one -> one.name().equals(step) && one.answered())
                .findFirst()
                .map(one -> codec.decode(one.answer().toArray()));
    }

    /** Creates the status from a saga's key and value. */
    static SagaStatus of(KeyValue entry, History history) {
        return of(entry.keyText().substring(entry.keyText().lastIndexOf('/') + 1), Restores.record(entry, history));
    }

    private static SagaStatus of(String id, SagaRecord record) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < record.getStagesCount(); i++) {
            StageRecord stage = record.getStages(i);
            for (StepRecord step : stage.getStepsList()) {
                boolean current = i == record.getStage() && !Transitions.isFinished(record);
                steps.add(new Step(
                        step.getName(), i, state(step), current, bytes(step), Transitions.hasAnswer(record, step)));
            }
        }
        boolean undoable = Transitions.commanded(record, Command.COMPENSATE, 0).isPresent();
        return new SagaStatus(
                id,
                record.getName(),
                record.getVersion(),
                phase(record),
                List.copyOf(steps),
                record.getLastError().isEmpty() ? record.getUndoneBecause() : record.getLastError(),
                record.getFailures(),
                Instant.ofEpochMilli(record.getStartedMs()),
                Instant.ofEpochMilli(record.getChangedMs()),
                record.getDueMs() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(record.getDueMs())),
                undoable,
                Transitions.isRestored(record),
                undoable ? Transitions.irreversible(record) : List.of());
    }

    private static Bytes bytes(StepRecord step) {
        return Bytes.of(step.getAnswer().asReadOnlyByteBuffer());
    }

    static Phase phase(SagaRecord record) {
        return switch (record.getPhase()) {
            case RUNNING -> Phase.RUNNING;
            case UNDOING -> Phase.UNDOING;
            case STUCK -> Phase.STUCK;
            case DONE -> Phase.DONE;
            case UNDONE -> Phase.UNDONE;
            case PHASE_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("phase " + record.getPhaseValue() + " was written by a newer version");
        };
    }

    private static Step.State state(StepRecord step) {
        return switch (step.getState()) {
            case OPEN -> Step.State.OPEN;
            case ANSWERED -> Step.State.DONE;
            case SKIPPED -> Step.State.SKIPPED;
            case STEP_UNDONE -> Step.State.UNDONE;
            case LEFT -> Step.State.LEFT;
            case UNRECOGNIZED ->
                throw new IllegalStateException("state " + step.getStateValue() + " was written by a newer version");
        };
    }
}
