package io.ratiskv.transactions.saga;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.KeyValue;
import io.ratiskv.transactions.saga.records.Command;
import io.ratiskv.transactions.saga.records.SagaRecord;
import io.ratiskv.transactions.saga.records.StageRecord;
import io.ratiskv.transactions.saga.records.StepRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A saga as it was at one moment.
 *
 * @param saga name of its definition
 * @param reason why it is stuck, why it is or was undone, or why the last attempt has failed; empty if there is nothing of that
 * @param failures attempts of the present steps in a row that have failed
 * @param started by the clock of the process that started it
 * @param changed by the clock of the process that ran it last
 * @param due when it goes on by itself, if it waits
 * @param undoable whether {@link Sagas#compensate} would undo it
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
        boolean undoable) {
    /** Where a saga is. */
    public enum Phase {
        /** Its steps are running. */
        RUNNING,
        /** A step has refused, or took too long: those before it are being undone. */
        UNDOING,
        /** It waits for people: {@link Sagas#retry}, {@link Sagas#skip} or {@link Sagas#compensate}. */
        STUCK,
        /** All steps have happened. */
        DONE,
        /** Nothing of it is left: what had happened is undone. */
        UNDONE;

        public boolean isFinished() {
            return this == DONE || this == UNDONE;
        }
    }

    /**
     * One step.
     *
     * @param stage steps of one stage run in parallel
     * @param current whether the saga is at it
     * @param answered whether it completed and was recorded, even if it was undone later; if not, {@code answer} is empty
     */
    public record Step(String name, int stage, State state, boolean current, Bytes answer, boolean answered) {
        /** A step that counts as answered if it is done or has a reply. */
        public Step(String name, int stage, State state, boolean current, Bytes answer) {
            this(name, stage, state, current, answer, state == State.DONE || answer.length() > 0);
        }

        /** What became of a step. */
        public enum State {
            /** It has not finished, and may have begun. */
            OPEN,
            DONE,
            /** An operator has skipped it. */
            SKIPPED,
            UNDONE,
            /** An operator has skipped its undo. */
            LEFT
        }
    }

    /** What the step has replied; empty if it has not completed, refused, was skipped, or does not exist. */
    public Optional<String> answer(String step) {
        return answer(step, Codec.TEXT);
    }

    /** See {@link #answer(String)}. */
    public <A> Optional<A> answer(String step, Codec<A> codec) {
        return steps.stream()
                .filter(one -> one.name().equals(step) && one.answered())
                .findFirst()
                .map(one -> codec.decode(one.answer().toArray()));
    }

    /** Of a saga's key and value. */
    static SagaStatus of(KeyValue entry) {
        return of(entry.keyText().substring(entry.keyText().lastIndexOf('/') + 1), Names.parsed(entry.value()));
    }

    static SagaStatus of(String id, SagaRecord record) {
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < record.getStagesCount(); i++) {
            StageRecord stage = record.getStages(i);
            for (StepRecord step : stage.getStepsList()) {
                boolean current = i == record.getStage() && !Transitions.isFinished(record);
                steps.add(new Step(
                        step.getName(), i, state(step), current, bytes(step), Transitions.hasAnswer(record, step)));
            }
        }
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
                Transitions.commanded(record, Command.COMPENSATE, 0).isPresent());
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
                throw new IllegalStateException("phase " + record.getPhaseValue() + " is of a later version");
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
                throw new IllegalStateException("state " + step.getStateValue() + " is of a later version");
        };
    }
}
