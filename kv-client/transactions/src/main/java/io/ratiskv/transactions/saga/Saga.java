package io.ratiskv.transactions.saga;

import io.ratiskv.client.Codec;
import io.ratiskv.transactions.saga.internal.records.StageRecord;
import java.util.List;

/**
 * The definition of a saga: a sequence of steps in several services that either all complete, or are undone
 * (compensated) if one of them refuses. This class is immutable.
 *
 * <pre>{@code
 * Saga<Order> buy = Saga.named("buy", 2, Order.CODEC)
 *         .step("stock", s -> stock.take(s.key(), s.input())).undo(s -> stock.giveBack(s.key()))
 *         .pivot("pay", s -> s.reply(bank.charge(s.key(), s.input()))).undo(s -> bank.cancel(s.key()))
 *         .step("ship", s -> shop.ship(s.key(), s.answer("pay")))
 *         .build();
 * }</pre>
 *
 * <p>Up to and including the pivot, a refusal undoes the saga. Undos and the steps after the pivot must eventually
 * complete. After its timeout, such a step makes the saga stuck, but is still attempted at least once a minute, until it
 * succeeds, refuses, or {@link Sagas#stop} is called.
 *
 * <p>A running saga always follows the definition of the version with which it was started. If the steps change,
 * define a new version, and keep running the old one alongside it until {@link Sagas#census} counts no unfinished saga
 * of the old version.
 *
 * @param <T> the type of the saga's input
 */
public final class Saga<T> {
    private final String name;
    private final int version;
    private final Codec<T> input;
    private final List<Stage<T>> stages;
    private final List<StageRecord> records;

    Saga(String name, int version, Codec<T> input, List<Stage<T>> stages) {
        this.name = name;
        this.version = version;
        this.input = input;
        this.stages = List.copyOf(stages);
        this.records = stages.stream().map(Stage::record).toList();
    }

    /**
     * Starts a new definition.
     *
     * @param name up to 64 letters, digits, dots, dashes and underscores
     * @param version 1 or greater; use a new version whenever the names, order or kinds of the steps change
     * @param input the codec with which the saga's input is stored
     */
    public static <T> SagaBuilder<T> named(String name, int version, Codec<T> input) {
        return new SagaBuilder<>(name, version, input);
    }

    /** Returns the name of the definition. */
    public String name() {
        return name;
    }

    /** Returns the version of the definition. */
    public int version() {
        return version;
    }

    Codec<T> input() {
        return input;
    }

    List<Stage<T>> stages() {
        return stages;
    }

    /** Returns the stage records with which a new saga is stored. */
    List<StageRecord> records() {
        return records;
    }

    @Override
    public String toString() {
        return name + " " + version;
    }
}
