package io.ratiskv.transactions.saga;

import io.ratiskv.client.Codec;
import io.ratiskv.transactions.saga.records.StageRecord;
import java.util.List;

/**
 * Steps in several services that all happen, or are undone when one of them refuses. Immutable.
 *
 * <pre>{@code
 * Saga<Order> buy = Saga.named("buy", 2, Order.CODEC)
 *         .step("stock", s -> stock.take(s.key(), s.input())).undo(s -> stock.giveBack(s.key()))
 *         .pivot("pay", s -> s.reply(bank.charge(s.key(), s.input())))
 *         .step("ship", s -> shop.ship(s.key(), s.answer("pay")))
 *         .build();
 * }</pre>
 *
 * <p>Up to the pivot a refusal undoes the saga; behind it every step is repeated until it has happened. A saga that was started runs by
 * the definition of its version to the end: changed steps need a new version, and processes run the old one beside it until {@link
 * Sagas#list} has none of it left.
 *
 * @param <T> what a saga is started with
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
     * Begins a definition.
     *
     * @param name letters, digits, dots, dashes and underscores, at most 64
     * @param version from 1 on; another one for each change of names, order or kinds of steps
     */
    public static <T> SagaBuilder<T> named(String name, int version, Codec<T> input) {
        return new SagaBuilder<>(name, version, input);
    }

    public String name() {
        return name;
    }

    public int version() {
        return version;
    }

    Codec<T> input() {
        return input;
    }

    List<Stage<T>> stages() {
        return stages;
    }

    /** What is written about the stages of a saga that begins. */
    List<StageRecord> records() {
        return records;
    }

    @Override
    public String toString() {
        return name + " " + version;
    }
}
