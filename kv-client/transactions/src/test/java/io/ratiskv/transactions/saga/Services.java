package io.ratiskv.transactions.saga;

import io.ratiskv.client.recipes.ContradictionException;
import io.ratiskv.client.recipes.TooLateException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Services that sagas call, each with an inbox; in memory, by the rules of {@link io.ratiskv.client.recipes.JdbcInbox}.
 */
final class Services {
    /** What is known of a step. */
    enum Row {
        DONE,
        CONFIRMED,
        UNDONE
    }

    private final Map<String, Row> rows = new TreeMap<>();
    private final Map<String, Integer> effects = new TreeMap<>();

    /** By key of the step. */
    synchronized Map<String, Row> rows() {
        return new TreeMap<>(rows);
    }

    /** How often each step has taken effect, less how often it was undone. */
    synchronized Map<String, Integer> effects() {
        return new TreeMap<>(effects);
    }

    /** @param refusals how often it says no before it would say yes */
    StepBody<String> once(int refusals) {
        AtomicInteger left = new AtomicInteger(refusals);
        return step -> once(step.key(), left);
    }

    private synchronized void once(String key, AtomicInteger refusalsLeft) {
        if (rows.get(key) == Row.UNDONE) {
            throw new TooLateException(key);
        }
        if (!rows.containsKey(key)) {
            if (refusalsLeft.getAndDecrement() > 0) {
                throw new StepRefusedException("no");
            }
            rows.put(key, Row.DONE);
            effects.merge(key, 1, Integer::sum);
        }
    }

    synchronized void confirm(SagaStep<String> step) {
        Row row = rows.get(step.key());
        if (row != Row.DONE && row != Row.CONFIRMED) {
            throw new ContradictionException("confirm of " + row);
        }
        rows.put(step.key(), Row.CONFIRMED);
    }

    synchronized void undo(SagaStep<String> step) {
        Row row = rows.put(step.key(), Row.UNDONE);
        if (row == Row.CONFIRMED) {
            throw new ContradictionException("undo of " + row);
        }
        if (row == Row.DONE) {
            effects.merge(step.key(), -1, Integer::sum);
        }
    }
}
