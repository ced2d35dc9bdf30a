package io.ratiskv.transactions.saga;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.client.Bytes;
import io.ratiskv.transactions.saga.StepResult.Kind;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.Repetition;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import io.ratiskv.transactions.saga.internal.records.Side;
import io.ratiskv.transactions.saga.internal.records.StageRecord;
import io.ratiskv.transactions.saga.internal.records.StepRecord;
import io.ratiskv.transactions.saga.internal.records.StepState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Defines the state machine of sagas, as pure functions from a record and an event to the next record. Each result is
 * written in one commit, so there are no intermediate states.
 */
final class Transitions {
    private static final long BACK_OFF_FIRST_MILLIS = 100;
    private static final long BACK_OFF_MAX_MILLIS = Duration.ofMinutes(1).toMillis();

    /**
     * How often a saga that waits for a signal checks its timeout. When the signal arrives, the message for the next
     * check stays in the queue until it is due, which could be a year if it were scheduled for the timeout itself.
     */
    private static final long SIGNAL_CHECK_INTERVAL_MILLIS = Duration.ofHours(1).toMillis();

    /** With the backoff, the repetition of completed steps is retried for about five minutes. */
    private static final int REPETITION_FAILURES_MAX = 15;

    private static final String MAY_BE_FURTHER = "; it was in flight at a restore of the store and may have progressed"
            + " further, so check its services before you retry or compensate it";

    private static final String MAY_BE_RESTARTED = "; it started soon after a restore of the store and may repeat a"
            + " forgotten saga that has progressed further, so check its services before you retry or compensate it";

    private Transitions() {}

    /** Whether the saga is running or being undone. */
    static boolean isLive(SagaRecord saga) {
        return saga.getPhase() == Phase.RUNNING || saga.getPhase() == Phase.UNDOING;
    }

    /** Whether the saga is reported as stuck while its attempts continue. */
    static boolean isRetrying(SagaRecord saga) {
        return saga.getPhase() == Phase.STUCK && saga.getDueMs() > 0;
    }

    static boolean needsRunner(SagaRecord saga) {
        return isLive(saga) || isRetrying(saga);
    }

    static boolean isStopped(SagaRecord saga) {
        return saga.getPhase() == Phase.STUCK
                && (FormerSagas.lacksCause(saga) ? FormerSagas.isStopped(saga) : saga.getStopped());
    }

    static boolean isFinished(SagaRecord saga) {
        return saga.getPhase() == Phase.DONE || saga.getPhase() == Phase.UNDONE;
    }

    static boolean isUndoing(SagaRecord saga) {
        return saga.getPhase() == Phase.UNDOING || (saga.getPhase() == Phase.STUCK && saga.getStuckUndoing());
    }

    static StageRecord stage(SagaRecord saga) {
        return saga.getStages(saga.getStage());
    }

    /** Whether a step of the current stage still has to be run, or undone. */
    static boolean isOpen(SagaRecord saga, StepRecord step) {
        return isUndoing(saga)
                ? step.getUndoable() && step.getState() != StepState.STEP_UNDONE && step.getState() != StepState.LEFT
                : step.getState() == StepState.OPEN;
    }

    /** Whether the saga is past its pivot, so that nothing is undone any more. */
    static boolean isDecided(SagaRecord saga) {
        return stage(saga).getSide() == Side.BEHIND_PIVOT;
    }

    /**
     * Whether the pivot may have taken effect although its result is unknown. Nothing is undone then until an operator
     * has checked.
     */
    static boolean isDeciding(SagaRecord saga) {
        return saga.getPhase() == Phase.RUNNING && stage(saga).getSide() == Side.PIVOT;
    }

    /** The name of the signal that the current stage waits for. A stuck saga still waits, unless it is being undone. */
    static Optional<String> awaitedSignal(SagaRecord saga) {
        StepRecord step = stage(saga).getSteps(0);
        return step.getSignal() && step.getState() == StepState.OPEN && !isUndoing(saga) && !isFinished(saga)
                ? Optional.of(step.getName())
                : Optional.empty();
    }

    /** Whether the step completed and was recorded, even if it was undone later. */
    static boolean hasAnswer(SagaRecord saga, StepRecord step) {
        // For a step that release 0.2 has undone, a reply is the only evidence.
        return step.getState() == StepState.ANSWERED
                || saga.getAnsweredBeforeUndoList().contains(step.getName())
                || !step.getAnswer().isEmpty();
    }

    /** Whether the saga was in flight at a restore, so that its steps may have progressed further than it knows. */
    static boolean isRestored(SagaRecord saga) {
        return saga.getRestoredRevision() > 0;
    }

    /**
     * The transition for a saga that existed when the store was at the last revision that a restore has kept. It is
     * idempotent for each restore. The lost run of a saga that was past its pivot or being undone can only have
     * continued in the same direction; that of any other may have taken either. Endless retries stop, because an
     * operator may have reacted to their report, and done the work manually.
     */
    static SagaRecord restored(SagaRecord saga, long lastRevision) {
        if (isFinished(saga) || saga.getRestoredRevision() >= lastRevision) {
            return saga;
        }
        String reason = "a restore of the store; check whether its work was done manually before you retry"
                + " or skip it; " + saga.getLastError();
        SagaRecord.Builder restored =
                (isRetrying(saga) ? stoppedBy(saga, reason) : saga).toBuilder().setRestoredRevision(lastRevision);
        return isUndoing(saga) || isDecided(saga) || mustRepeat(saga)
                ? restored.build()
                : restored.setRepetition(Repetition.NEEDED).build();
    }

    /** Whether the saga must call its completed steps again before it calls another one or finishes. */
    static boolean mustRepeat(SagaRecord saga) {
        return saga.getRepetition() != Repetition.NOT_NEEDED && !isUndoing(saga) && !isFinished(saga);
    }

    /** Whether the repetition includes the step. The lost run cannot have reverted a step that has no undo. */
    static boolean isRepeated(StepRecord step) {
        return step.getState() == StepState.ANSWERED && step.getUndoable();
    }

    /** The transition after the completed steps were called again, up to the first stage that has failed. */
    static SagaRecord repeated(SagaRecord saga, Map<String, StepResult> results, long nowMillis, double chance) {
        Entry<String, StepResult> worst = worst(results).orElse(null);
        if (worst == null) {
            return fresh(saga, awaitedSignal(saga).isPresent() ? saga.getStageMs() : nowMillis)
                    .clearRepetition()
                    .build();
        }
        int failures = saga.getRepetition() == Repetition.FAILING ? saga.getFailures() : 0;
        SagaRecord failing = saga.toBuilder()
                .setRepetition(Repetition.FAILING)
                .setFailures(failures)
                .build();
        String reason = "repetition of " + worst.getKey() + " after a restore of the store failed: "
                + worst.getValue().reason();
        return worst.getValue().kind() == Kind.FAILED && failures < REPETITION_FAILURES_MAX
                ? waiting(failing, reason, nowMillis + backOffMillis(failures, chance))
                : undoneAsLostRun(saga, results, nowMillis).orElseGet(() -> stuck(failing, reason));
    }

    /**
     * Continues the undo that the lost run of a restored saga had begun, if a service reports one. That run has undone
     * the stages in reverse order, so the later ones need no undo.
     */
    private static Optional<SagaRecord> undoneAsLostRun(
            SagaRecord saga, Map<String, StepResult> results, long nowMillis) {
        if (!isRestored(saga)
                || isUndoing(saga)
                || isDecided(saga)
                || results.values().stream().anyMatch(result -> result.kind() == Kind.CONTRADICTED)) {
            return Optional.empty();
        }
        return results.entrySet().stream()
                .filter(result -> result.getValue().kind() == Kind.TOO_LATE)
                .findFirst()
                .map(late -> undone(saga, late.getKey() + " was undone before a restore of the store", nowMillis));
    }

    /** Since when a saga that {@link #needsRunner} has been due. */
    static long runnableSinceMillis(SagaRecord saga) {
        return saga.getDueMs() > 0 ? saga.getDueMs() : saga.getChangedMs();
    }

    /**
     * A runner has received a turn. The stage's timeout is extended by the time that the saga waited for it. That of a
     * signal is not, because signals are accepted without a runner.
     */
    static SagaRecord resumed(SagaRecord saga, long nowMillis) {
        if (!isLive(saga)) {
            return saga;
        }
        long waitedMillis = awaitedSignal(saga).isEmpty() ? Math.max(0, nowMillis - runnableSinceMillis(saga)) : 0;
        return saga.toBuilder()
                .setStageMs(saga.getStageMs() + waitedMillis)
                .setDueMs(0)
                .build();
    }

    /**
     * The transition after the open steps of the current stage have run once.
     *
     * @param chance a random number from 0 to 1, for the jitter of the backoff
     */
    static SagaRecord ran(SagaRecord saga, Map<String, StepResult> results, long nowMillis, double chance) {
        boolean isUnanswered = worst(results)
                .filter(worst -> worst.getValue().kind() != Kind.REFUSED || saga.getFailures() > 0)
                .isPresent();
        SagaRecord after = recorded(isUnanswered ? unanswered(saga) : saga, results);
        return undoneAsLostRun(after, results, nowMillis)
                .or(() -> worst(results).map(worst -> failed(after, worst, nowMillis, chance)))
                .orElseGet(() -> next(after, nowMillis));
    }

    /** Records that an attempt of the current stage may have ended without a result, if that stage is the pivot. */
    static SagaRecord unanswered(SagaRecord saga) {
        return isDeciding(saga) ? saga.toBuilder().setPivotUnanswered(true).build() : saga;
    }

    /** The most severe failure; empty if all steps have succeeded. */
    static Optional<Entry<String, StepResult>> worst(Map<String, StepResult> results) {
        return results.entrySet().stream()
                .max(Comparator.comparing(result -> result.getValue().kind()))
                .filter(worst -> worst.getValue().kind() != Kind.ANSWERED);
    }

    /** Records the steps that have succeeded, without leaving the stage. */
    static SagaRecord recorded(SagaRecord saga, Map<String, StepResult> results) {
        return steps(saga, step -> {
            StepResult result = results.get(step.getName());
            return result == null || result.kind() != Kind.ANSWERED ? step : done(saga, step, result.answer());
        });
    }

    private static StepRecord done(SagaRecord saga, StepRecord step, Bytes answer) {
        return isUndoing(saga)
                ? step.toBuilder().setState(StepState.STEP_UNDONE).build()
                : step.toBuilder()
                        .setState(StepState.ANSWERED)
                        .setAnswer(byteString(answer))
                        .build();
    }

    private static SagaRecord failed(SagaRecord saga, Entry<String, StepResult> worst, long nowMillis, double chance) {
        Kind kind = worst.getValue().kind();
        boolean isLate = nowMillis >= endMillis(saga);
        // A call that hangs, or a slow parallel step, can use up the timeout in the first attempt.
        boolean isOver = kind == Kind.FAILED && (isRetrying(saga) || (isLate && saga.getFailures() > 0));
        String verb = kind == Kind.REFUSED ? " refused: " : isOver ? " took too long, at last: " : " failed: ";
        String reason = (isUndoing(saga) ? "undo of " : "")
                + worst.getKey()
                + verb
                + worst.getValue().reason();
        long retryMillis = nowMillis + backOffMillis(saga.getFailures(), chance);
        if (kind == Kind.FAILED && !isOver) {
            // The last attempt is made when the timeout expires, and not one backoff later.
            return waiting(saga, reason, isLate ? retryMillis : Math.min(retryMillis, endMillis(saga)));
        }
        if (isUndoing(saga) || isDecided(saga)) {
            return isOver ? waiting(stuck(saga, reason), reason, retryMillis) : stuck(saga, reason);
        }
        boolean undoable = kind == Kind.REFUSED || (kind != Kind.CONTRADICTED && !isDeciding(saga));
        if (!undoable) {
            return stuck(saga, reason);
        }
        boolean mayTakeEffect =
                saga.getPivotUnanswered() && !stage(saga).getSteps(0).getUndoable();
        String warning =
                mayTakeEffect ? "; it has no undo, and an earlier attempt without a result may take effect" : "";
        return kind == Kind.REFUSED || kind == Kind.TOO_LATE
                ? givenUp(saga, reason + warning, nowMillis)
                : timedOut(saga, reason, nowMillis);
    }

    /** The time after which a failed retry ends the current stage, given by the longest timeout of its open steps. */
    static long endMillis(SagaRecord saga) {
        return saga.getStageMs()
                + stage(saga).getStepsList().stream()
                        .filter(step -> isOpen(saga, step))
                        .mapToLong(StepRecord::getTimeMs)
                        .max()
                        .orElse(0);
    }

    /** The backoff: 100 ms, doubling up to one minute. Jitter reduces it by at most half. */
    static long backOffMillis(int failures, double chance) {
        long whole = Math.min(BACK_OFF_MAX_MILLIS, BACK_OFF_FIRST_MILLIS << Math.min(failures, 20));
        return whole / 2 + (long) (whole / 2.0 * chance);
    }

    private static SagaRecord waiting(SagaRecord saga, String reason, long untilMillis) {
        return saga.toBuilder()
                .setFailures(saga.getFailures() + 1)
                .setLastError(reason)
                .setDueMs(untilMillis)
                .setTurn(saga.getTurn() + 1)
                .build();
    }

    /** The transition when the signal for the current stage has arrived. It also resumes a stuck saga. */
    static SagaRecord signalled(SagaRecord saga, ByteString body, long nowMillis) {
        return next(
                steps(
                        retried(saga, nowMillis),
                        step -> step.toBuilder()
                                .setState(StepState.ANSWERED)
                                .setAnswer(body)
                                .build()),
                nowMillis);
    }

    /** The transition when the signal for the current stage has not arrived. */
    static SagaRecord unsignalled(SagaRecord saga, long nowMillis) {
        if (nowMillis < endMillis(saga)) {
            return saga.toBuilder()
                    .setDueMs(Math.min(endMillis(saga), nowMillis + SIGNAL_CHECK_INTERVAL_MILLIS))
                    .setTurn(saga.getTurn() + 1)
                    .build();
        }
        String reason = "signal " + stage(saga).getSteps(0).getName() + " did not come in time";
        return isDecided(saga) ? stuck(saga, reason) : timedOut(saga, reason, nowMillis);
    }

    /**
     * Gives up a saga without an answer from its services. If it may repeat a forgotten saga, whose signals were
     * consumed and whose pivot has completed, it counts as restored from here on.
     */
    private static SagaRecord timedOut(SagaRecord saga, String reason, long nowMillis) {
        if (isRestored(saga) || saga.getRestartedRevision() == 0) {
            return givenUp(saga, reason, nowMillis);
        }
        return stuck(saga, reason + MAY_BE_RESTARTED).toBuilder()
                .setRestoredRevision(saga.getRestartedRevision())
                .build();
    }

    /** Undoes a saga that cannot reach its pivot. The lost run of a restored saga may have passed it nevertheless. */
    private static SagaRecord givenUp(SagaRecord saga, String reason, long nowMillis) {
        return isRestored(saga) ? stuck(saga, reason + MAY_BE_FURTHER) : undone(saga, reason, nowMillis);
    }

    /** Marks the saga as stuck, so that it waits for an operator. */
    static SagaRecord stuck(SagaRecord saga, String reason) {
        return saga.toBuilder()
                .setStuckUndoing(isUndoing(saga))
                .setPhase(Phase.STUCK)
                .setLastError(reason)
                .setErrorHash(reason.hashCode())
                .setStopped(false)
                .setDueMs(0)
                .build();
    }

    /** Marks the saga as stuck, so that only a command for its ID resumes it. */
    private static SagaRecord stoppedBy(SagaRecord saga, String cause) {
        return stuck(saga, FormerSagas.STOPPED + cause).toBuilder()
                .setStopped(true)
                .build();
    }

    /** The transition for an operator's command; empty if the command no longer applies. */
    static Optional<SagaRecord> commanded(SagaRecord saga, Command command, long nowMillis) {
        boolean isStuck = saga.getPhase() == Phase.STUCK;
        return switch (command) {
            case RETRY -> isStuck ? Optional.of(retried(saga, nowMillis)) : Optional.empty();
            case SKIP -> isStuck ? Optional.of(skipped(saga, nowMillis)) : Optional.empty();
            case COMPENSATE ->
                isUndoing(saga) || isFinished(saga) || isDecided(saga) || isDeciding(saga)
                        ? Optional.empty()
                        : Optional.of(compensated(saga, nowMillis));
            case STOP -> isStuck ? Optional.of(stopped(saga)) : Optional.empty();
            case SIGNAL, END, UNRECOGNIZED -> Optional.empty();
        };
    }

    private static SagaRecord stopped(SagaRecord saga) {
        return isStopped(saga) ? saga : stoppedBy(saga, "an operator; " + saga.getLastError());
    }

    private static SagaRecord compensated(SagaRecord saga, long nowMillis) {
        if (isRestored(saga) && isLive(saga)) {
            return stoppedBy(saga, "a request to compensate it" + MAY_BE_FURTHER);
        }
        List<String> kept = irreversible(saga);
        String reason = "compensated by an operator"
                + (kept.isEmpty() ? "" : "; not undone, and may have taken effect: " + String.join(", ", kept));
        int from = saga.getStage();
        while (from < furthestStage(saga) && saga.getStages(from + 1).getSide() != Side.BEHIND_PIVOT) {
            from++;
        }
        return undone(saga.toBuilder().setStage(from).build(), reason, nowMillis);
    }

    /** The pivot and the steps after it, as far as they may have started and have no undo. */
    static List<String> irreversible(SagaRecord saga) {
        return saga.getStagesList().subList(0, furthestStage(saga) + 1).stream()
                .filter(stage -> stage.getSide() != Side.BEFORE_PIVOT)
                .flatMap(stage -> stage.getStepsList().stream())
                .filter(step -> !step.getSignal() && !step.getUndoable())
                .map(StepRecord::getName)
                .toList();
    }

    /** The last stage whose steps may have started. */
    private static int furthestStage(SagaRecord saga) {
        return isRestored(saga) ? saga.getStagesCount() - 1 : saga.getStage();
    }

    /**
     * Whether the state of a step in an inbox cannot agree with the end that the saga has reached or is bound for.
     *
     * @param row the {@linkplain io.ratiskv.client.recipes.JdbcInbox.Step#state state} in the inbox
     */
    static boolean isContradicted(SagaRecord saga, String stepName, String row) {
        boolean isReverting = isUndoing(saga) || saga.getPhase() == Phase.UNDONE;
        for (int i = 0; i < saga.getStagesCount(); i++) {
            for (StepRecord step : saga.getStages(i).getStepsList()) {
                if (step.getName().equals(stepName)) {
                    return switch (row) {
                        case "UNDONE" -> !isReverting && (isFinished(saga) || isDecided(saga));
                        case "CONFIRMED" -> isReverting;
                        default -> isReverting && keepsEffect(saga, i, step);
                    };
                }
            }
        }
        return false;
    }

    /** Whether the undo of the saga passes over a step that is not harmless, although no operator has skipped it. */
    private static boolean keepsEffect(SagaRecord saga, int stage, StepRecord step) {
        if (!step.getUndoable()) {
            return saga.getStages(stage).getSide() != Side.BEFORE_PIVOT;
        }
        return step.getState() != StepState.STEP_UNDONE
                && step.getState() != StepState.LEFT
                && (isFinished(saga) || stage > saga.getStage());
    }

    /** The transition when an operator ends a saga without a runner. Its steps keep their states. */
    static SagaRecord ended(SagaRecord saga, Phase outcome, long nowMillis) {
        return fresh(saga, nowMillis)
                .setPhase(outcome)
                .setStuckUndoing(false)
                .setLastError("ended by an operator, without running or undoing its remaining steps")
                .setChangedMs(nowMillis)
                .build();
    }

    /** Whether two stages have the same steps. Their states and timeouts may differ. */
    static boolean isSame(StageRecord one, StageRecord other) {
        return definition(one).equals(definition(other));
    }

    private static StageRecord definition(StageRecord stage) {
        StageRecord.Builder bare = stage.toBuilder();
        bare.getStepsBuilderList()
                .forEach(step -> step.clearState().clearAnswer().clearTimeMs());
        return bare.build();
    }

    /** The transition when an operator retries the current stage of a stuck saga. */
    static SagaRecord retried(SagaRecord saga, long nowMillis) {
        return fresh(saga, nowMillis)
                .setPhase(isUndoing(saga) ? Phase.UNDOING : Phase.RUNNING)
                .setStuckUndoing(false)
                .build();
    }

    /** Whether a skip would concern the repetition of completed steps, and not the current stage. */
    static boolean isFailingToRepeat(SagaRecord saga) {
        return mustRepeat(saga) && saga.getRepetition() == Repetition.FAILING;
    }

    /** The transition when an operator skips what a stuck saga has failed to do. */
    static SagaRecord skipped(SagaRecord saga, long nowMillis) {
        if (isFailingToRepeat(saga)) {
            return retried(saga, nowMillis).toBuilder().clearRepetition().build();
        }
        StepState state = isUndoing(saga) ? StepState.LEFT : StepState.SKIPPED;
        SagaRecord retried = retried(saga, nowMillis);
        return next(
                steps(
                        retried,
                        step -> isOpen(retried, step)
                                ? step.toBuilder().setState(state).build()
                                : step),
                nowMillis);
    }

    /** Starts to undo all steps that may have started, from the current stage backwards. */
    static SagaRecord undone(SagaRecord saga, String reason, long nowMillis) {
        return backFrom(
                fresh(saga, nowMillis)
                        .setPhase(Phase.UNDOING)
                        .setStuckUndoing(false)
                        .setUndoneBecause(reason)
                        .build(),
                saga.getStage());
    }

    private static SagaRecord next(SagaRecord saga, long nowMillis) {
        SagaRecord fresh = retried(saga, nowMillis);
        if (isUndoing(saga)) {
            return backFrom(fresh, saga.getStage() - 1);
        }
        if (saga.getStage() < saga.getStagesCount() - 1) {
            return fresh.toBuilder().setStage(saga.getStage() + 1).build();
        }
        // A signal or a skip can complete the last stage before the repetition.
        return mustRepeat(saga) ? fresh : fresh.toBuilder().setPhase(Phase.DONE).build();
    }

    /** Moves to the latest stage, at or before the given one, that has something to undo. */
    private static SagaRecord backFrom(SagaRecord saga, int from) {
        for (int stage = from; stage >= 0; stage--) {
            SagaRecord there = saga.toBuilder().setStage(stage).build();
            if (stage(there).getStepsList().stream().anyMatch(step -> isOpen(there, step))) {
                return there;
            }
        }
        return saga.toBuilder().setStage(0).setPhase(Phase.UNDONE).build();
    }

    private static SagaRecord.Builder fresh(SagaRecord saga, long nowMillis) {
        return saga.toBuilder()
                .setStageMs(nowMillis)
                .setFailures(0)
                .setLastError("")
                .clearErrorHash()
                .clearStopped()
                .setDueMs(0);
    }

    private static SagaRecord steps(SagaRecord saga, UnaryOperator<StepRecord> change) {
        SagaRecord.Builder after = saga.toBuilder();
        StageRecord.Builder stage = stage(saga).toBuilder();
        for (int i = 0; i < stage.getStepsCount(); i++) {
            StepRecord step = stage.getSteps(i);
            StepRecord changed = change.apply(step);
            if (step.getState() == StepState.ANSWERED && changed.getState() != StepState.ANSWERED) {
                after.addAnsweredBeforeUndo(step.getName());
            }
            stage.setSteps(i, changed);
        }
        return after.setStages(saga.getStage(), stage).build();
    }

    private static ByteString byteString(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.asBuffer());
    }
}
