package io.ratiskv.transactions.saga;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ratiskv.client.Codec;
import io.ratiskv.client.InvalidArgumentException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Saga} with the try, confirm, cancel (TCC) pattern. All participants first reserve in parallel. If all
 * succeed, each confirms; otherwise each cancels. This takes three commits in the store, regardless of the number of
 * participants.
 *
 * <pre>{@code
 * Saga<Transfer> transfer = Tcc.named("transfer", 1, Transfer.CODEC)
 *         .participant("from", s -> a.hold(s.key(), s.input()), s -> a.take(s.key()), s -> a.free(s.key()))
 *         .participant("to", s -> b.expect(s.key(), s.input()), s -> b.add(s.key()), s -> b.forget(s.key()))
 *         .build();
 * }</pre>
 *
 * <p>The try, confirm and cancel actions of a participant have the same {@link SagaStep#key};
 * {@link io.ratiskv.client.recipes.JdbcInbox} distinguishes them and enforces their order. This class is not
 * thread-safe.
 *
 * @param <T> the type of the saga's input
 */
public final class Tcc<T> {
    private final SagaBuilder<T> builder;
    private final List<Participant<T>> participants = new ArrayList<>();
    private Duration time = SagaBuilder.TIME;
    private @Nullable Duration attemptTime;

    private record Participant<T>(String name, StepBody<T> reserve, StepBody<T> confirm, StepBody<T> cancel) {}

    private Tcc(SagaBuilder<T> builder) {
        this.builder = builder;
    }

    /** Starts a new definition; see {@link Saga#named}. */
    public static <T> Tcc<T> named(String name, int version, Codec<T> input) {
        return new Tcc<>(Saga.named(name, version, input));
    }

    /**
     * Adds a participant. There can be up to {@link SagaBuilder#PARALLEL_MAX}.
     *
     * @param name the name of the step that reserves; the step that confirms has the suffix {@code .confirm}
     * @param reserve may refuse, and must not leave any state that others could mistake for final
     * @param confirm must eventually succeed after a successful {@code reserve}
     * @param cancel must eventually succeed, even if the call of {@code reserve} never arrived
     */
    public Tcc<T> participant(String name, StepBody<T> reserve, StepBody<T> confirm, StepBody<T> cancel) {
        participants.add(new Participant<>(name, reserve, confirm, cancel));
        return this;
    }

    /** Sets the timeout of every reservation, confirmation and cancellation; see {@link SagaBuilder#within}. */
    public Tcc<T> within(Duration timeout) {
        time = requireNonNull(timeout, "timeout");
        return this;
    }

    /** Sets the timeout of each of their attempts; see {@link SagaBuilder#attemptTimeout}. */
    public Tcc<T> attemptTimeout(Duration timeout) {
        attemptTime = requireNonNull(timeout, "timeout");
        return this;
    }

    /** Has no effect; see {@link SagaBuilder#endlessRetries}. */
    public Tcc<T> endlessRetries(boolean endless) {
        builder.endlessRetries(endless);
        return this;
    }

    /** Validates the definition and returns it as a saga. */
    public Saga<T> build() {
        if (participants.isEmpty()) {
            throw new InvalidArgumentException("tcc.participants", "must not be empty");
        }
        for (int i = 0; i < participants.size(); i++) {
            Participant<T> each = participants.get(i);
            add(i, each.name, each.reserve).undo(each.cancel);
        }
        builder.decided();
        for (int i = 0; i < participants.size(); i++) {
            Participant<T> each = participants.get(i);
            add(i, each.name + ".confirm", each.confirm).keyOf(each.name);
        }
        return builder.build();
    }

    private SagaBuilder<T> add(int place, String name, StepBody<T> body) {
        SagaBuilder<T> added = place == 0 ? builder.step(name, body) : builder.and(name, body);
        return added.within(time).attemptTimeout(requireNonNullElse(attemptTime, time));
    }
}
