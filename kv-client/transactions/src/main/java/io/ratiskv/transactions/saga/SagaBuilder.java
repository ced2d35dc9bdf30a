package io.ratiskv.transactions.saga;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Codec;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.transactions.saga.internal.records.Side;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Saga} step by step. An invalid definition is rejected with {@link InvalidArgumentException}, at the
 * latest by {@link #build}. This class is not thread-safe.
 *
 * @param <T> the type of the saga's input
 */
public final class SagaBuilder<T> {
    /** The maximum number of steps in a saga. */
    public static final int STEPS_MAX = 100;

    /** The maximum number of steps that run in parallel. */
    public static final int PARALLEL_MAX = 16;

    /** The default timeout of a step; see {@link #within}. */
    public static final Duration TIME = Duration.ofMinutes(5);

    private static final Duration TIME_MAX = Duration.ofDays(1);
    private static final Duration SIGNAL_TIME_MAX = Duration.ofDays(365);

    private final String name;
    private final int version;
    private final Codec<T> input;
    private final List<List<Draft<T>>> stages = new ArrayList<>();
    private Side side = Side.BEFORE_PIVOT;

    SagaBuilder(String name, int version, Codec<T> input) {
        this.name = Names.checked("saga.name", name);
        if (version < 1) {
            throw new InvalidArgumentException("saga.version", "must be at least 1, is " + version);
        }
        this.version = version;
        this.input = requireNonNull(input, "input");
    }

    /**
     * Adds a step that starts when the preceding steps have completed. Before the pivot, it requires {@link #undo} or
     * {@link #harmless}.
     */
    public SagaBuilder<T> step(String stepName, StepBody<T> body) {
        stages.add(new ArrayList<>());
        return add(new Draft<>(stepName, side, requireNonNull(body, "body")));
    }

    /** Adds a step that runs in parallel with the preceding step. */
    public SagaBuilder<T> and(String stepName, StepBody<T> body) {
        Draft<T> before = last("and");
        if (before.side == Side.PIVOT || before.body == null) {
            throw invalid(stepName, "cannot run in parallel with '" + before.name + "', which is a pivot or a signal");
        }
        return add(new Draft<>(stepName, side, requireNonNull(body, "body")));
    }

    /**
     * Sets the compensating action of the most recently added step. It is called whenever that step may have started,
     * even if the step refused or its call never arrived. The action must succeed if there is nothing to undo, and must
     * prevent a delayed call of the step from taking effect.
     */
    public SagaBuilder<T> undo(StepBody<T> body) {
        last("undo").undo = requireNonNull(body, "body");
        return this;
    }

    /** Declares that the most recently added step has no effect that would need to be undone. */
    public SagaBuilder<T> harmless() {
        last("harmless").harmless = true;
        return this;
    }

    /**
     * Sets the timeout for all attempts of the most recently added step, and again for its undo. The default is five
     * minutes and the maximum is one day, measured by the clocks of the runners. A step that fails is retried at least
     * once, even if its first attempt has used the whole timeout.
     */
    public SagaBuilder<T> within(Duration time) {
        last("within").time = Names.within("step.time", time, TIME_MAX);
        return this;
    }

    /**
     * Sets the timeout for one attempt of the most recently added step, or of its undo. The attempt is then interrupted
     * and counts as failed. The default, and the effective maximum, is the timeout of {@link #within}.
     */
    public SagaBuilder<T> attemptTimeout(Duration time) {
        last("attemptTimeout").attemptTime = Names.within("step.attemptTimeout", time, TIME_MAX);
        return this;
    }

    /**
     * Has no effect: undos and the steps after the pivot are always retried beyond their timeout.
     *
     * @throws InvalidArgumentException if the argument is false
     */
    public SagaBuilder<T> endlessRetries(boolean endless) {
        if (!endless) {
            throw new InvalidArgumentException(
                    "endlessRetries",
                    "cannot be false, because undos and the steps after the pivot are always retried. Remove the call."
                            + " To end the attempts, throw StepRefusedException in the step, or run 'kvctl saga stop'");
        }
        return this;
    }

    /**
     * Adds the pivot, which is the point of no return. After it has completed, nothing is undone, and all later steps
     * must eventually succeed.
     *
     * <p>Give the pivot an {@link #undo}. It is called if the pivot refuses, or is compensated while its outcome is
     * unknown. Without it, a call that has lost its response or is still in flight keeps its effect in an undone saga.
     * An inbox does not record refusals.
     */
    public SagaBuilder<T> pivot(String stepName, StepBody<T> body) {
        if (side != Side.BEFORE_PIVOT) {
            throw invalid(stepName, "is a second pivot");
        }
        stages.add(new ArrayList<>());
        add(new Draft<>(stepName, Side.PIVOT, requireNonNull(body, "body")));
        side = Side.BEHIND_PIVOT;
        return this;
    }

    /**
     * Adds a step that waits for {@link Sagas#signal}. The body of the signal becomes the result of the step. If the
     * signal does not arrive in time, the saga is undone or, after the pivot, becomes stuck.
     *
     * @param time the timeout, up to one year
     */
    public SagaBuilder<T> signal(String signalName, Duration time) {
        stages.add(new ArrayList<>());
        Draft<T> draft = new Draft<>(signalName, side, null);
        draft.time = Names.within("signal.time", time, SIGNAL_TIME_MAX);
        draft.harmless = true;
        return add(draft);
    }

    /** Validates the definition and returns it. */
    public Saga<T> build() {
        if (stages.isEmpty()) {
            throw new InvalidArgumentException("saga.steps", "saga '" + name + "' has no steps");
        }
        if (stages.stream().mapToInt(List::size).sum() > STEPS_MAX) {
            throw new InvalidArgumentException("saga.steps", "saga '" + name + "' has more than " + STEPS_MAX);
        }
        Set<String> names = new HashSet<>();
        List<Stage<T>> built = new ArrayList<>();
        for (List<Draft<T>> drafts : stages) {
            if (drafts.size() > PARALLEL_MAX) {
                throw invalid(drafts.get(0).name, "has more than " + PARALLEL_MAX + " steps in parallel");
            }
            drafts.forEach(draft -> check(draft, names));
            built.add(new Stage<>(
                    drafts.get(0).side, drafts.stream().map(Draft::built).toList()));
        }
        return new Saga<>(name, version, input, built);
    }

    private void check(Draft<T> draft, Set<String> names) {
        if (!names.add(draft.name)) {
            throw invalid(draft.name, "is defined twice");
        }
        boolean before = draft.side == Side.BEFORE_PIVOT;
        if (before && draft.undo == null && !draft.harmless) {
            throw invalid(draft.name, "is before the pivot and needs undo(..) or harmless()");
        }
        if (draft.undo != null && (draft.side == Side.BEHIND_PIVOT || draft.harmless)) {
            throw invalid(draft.name, before ? "is harmless but has an undo" : "is never undone but has an undo");
        }
    }

    /** Makes all following steps mandatory, for a saga whose pivot is the commit between two stages. */
    SagaBuilder<T> decided() {
        side = Side.BEHIND_PIVOT;
        return this;
    }

    /** Gives the most recently added step the idempotency key of another step. */
    SagaBuilder<T> keyOf(String stepName) {
        last("key").keyName = stepName;
        return this;
    }

    private SagaBuilder<T> add(Draft<T> draft) {
        stages.get(stages.size() - 1).add(draft);
        return this;
    }

    private Draft<T> last(String word) {
        if (stages.isEmpty()) {
            throw new InvalidArgumentException("saga.steps", word + " must follow a step");
        }
        List<Draft<T>> stage = stages.get(stages.size() - 1);
        return stage.get(stage.size() - 1);
    }

    private InvalidArgumentException invalid(String stepName, String why) {
        return new InvalidArgumentException("saga.steps", "step '" + stepName + "' of saga '" + name + "' " + why);
    }

    /** A step whose definition is not complete yet. */
    private static final class Draft<T> {
        private final String name;
        private final Side side;
        private final @Nullable StepBody<T> body;
        private String keyName;
        private @Nullable StepBody<T> undo;
        private boolean harmless;
        private Duration time = TIME;
        private Duration attemptTime = TIME_MAX;

        Draft(String name, Side side, @Nullable StepBody<T> body) {
            this.name = Names.checked("step.name", name);
            this.keyName = name;
            this.side = side;
            this.body = body;
        }

        Stage.Step<T> built() {
            Duration attempt = attemptTime.compareTo(time) < 0 ? attemptTime : time;
            return new Stage.Step<>(name, keyName, body, undo, time, attempt);
        }
    }
}
