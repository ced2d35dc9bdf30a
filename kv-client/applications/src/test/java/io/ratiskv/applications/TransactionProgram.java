package io.ratiskv.applications;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.springframework.transaction.annotation.Propagation;

/**
 * Generates nested transactional methods from a seed. A step uses the rows with the number of the transactions that are
 * suspended around it, so a program never waits for its own locks.
 */
final class TransactionProgram {
    private static final int DEPTH_MAX = 3;

    /** Each method can suspend a transaction, and one that times out can be inside the deepest. */
    static final int ROWS = DEPTH_MAX + 2;

    private static final List<Propagation> PROPAGATIONS = List.of(
            Propagation.REQUIRED,
            Propagation.REQUIRED,
            Propagation.REQUIRED,
            Propagation.REQUIRES_NEW,
            Propagation.REQUIRES_NEW,
            Propagation.REQUIRES_NEW,
            Propagation.SUPPORTS,
            Propagation.SUPPORTS,
            Propagation.NOT_SUPPORTED,
            Propagation.NOT_SUPPORTED,
            Propagation.MANDATORY,
            Propagation.NEVER,
            Propagation.NESTED);

    private final Random random;
    private int steps;

    enum Framework {
        JPA,
        MYBATIS,
        JOOQ,
        JDBC
    }

    enum Action {
        READ,
        FAIL,
        FAIL_BEFORE_COMMIT,
        SET_ROLLBACK_ONLY
    }

    /** The transaction that a step is in. */
    private enum Scope {
        NONE,
        LOCAL,
        GLOBAL
    }

    sealed interface Step {
        int id();
    }

    /** Appends its ID to a row. */
    record Write(int id, Framework framework, int database, int row) implements Step {}

    record Act(int id, Action action, int row) implements Step {}

    /** @param isCaught whether its caller continues after a failure */
    record Method(int id, boolean isGlobal, Propagation propagation, boolean isCaught, List<Step> body)
            implements Step {}

    /** A new transaction that writes and then outlasts its timeout. */
    record Timeout(int id, boolean isGlobal, Write write) implements Step {}

    private TransactionProgram(long seed) {
        // Consecutive seeds would give similar first numbers.
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    static Method generate(long seed) {
        return new TransactionProgram(seed).method(Scope.NONE, 0, 0);
    }

    private Method method(Scope outer, int depth, int outerRow) {
        int id = ++steps;
        boolean isGlobal = chance(
                switch (outer) {
                    case NONE -> 65;
                    case LOCAL -> 3;
                    case GLOBAL -> 20;
                });
        Propagation propagation = isGlobal ? Propagation.REQUIRED : pick(PROPAGATIONS);
        Scope scope = switch (propagation) {
            case REQUIRED, NESTED -> outer != Scope.NONE ? outer : isGlobal ? Scope.GLOBAL : Scope.LOCAL;
            case REQUIRES_NEW -> Scope.LOCAL;
            case SUPPORTS, MANDATORY -> outer;
            case NOT_SUPPORTED, NEVER -> Scope.NONE;
        };
        boolean suspends = propagation == Propagation.REQUIRES_NEW || propagation == Propagation.NOT_SUPPORTED;
        int row = suspends && outer != Scope.NONE ? outerRow + 1 : outerRow;
        List<Step> body = new ArrayList<>();
        for (int left = 2 + random.nextInt(4); left > 0; left--) {
            body.add(step(scope, depth, row));
        }
        return new Method(id, isGlobal, propagation, chance(75), body);
    }

    private Step step(Scope scope, int depth, int row) {
        if (depth < DEPTH_MAX && chance(40 - 10 * depth)) {
            return method(scope, depth + 1, row);
        }
        if (chance(1)) {
            boolean isGlobal = chance(50);
            return new Timeout(++steps, isGlobal, write(isGlobal ? Scope.GLOBAL : Scope.LOCAL, row + 1));
        }
        if (chance(12)) {
            return new Act(++steps, Action.READ, row);
        }
        if (chance(12)) {
            return new Act(
                    ++steps,
                    pick(List.of(
                            Action.FAIL,
                            Action.FAIL,
                            Action.SET_ROLLBACK_ONLY,
                            Action.SET_ROLLBACK_ONLY,
                            Action.FAIL_BEFORE_COMMIT)),
                    row);
        }
        return write(scope, row);
    }

    /** JPA has the first database, and needs a transaction. */
    private Write write(Scope scope, int row) {
        Framework framework = scope != Scope.NONE && chance(35)
                ? Framework.JPA
                : pick(List.of(Framework.MYBATIS, Framework.JOOQ, Framework.JDBC));
        int database = framework != Framework.JPA && chance(scope == Scope.LOCAL ? 4 : 55) ? 1 : 0;
        return new Write(++steps, framework, database, row);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
