package io.ratiskv.applications;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The body of a request, generated from a seed. A method that suspends a transaction has rows of its own, so a program
 * never waits for its own locks. Only Hibernate writes the tables that it caches, as in a correct application.
 *
 * @param isWarm whether the caches are filled when the program starts
 */
record TransactionProgram(boolean isWarm, List<Step> steps) {
    /** Is added to the ids inside a method that suspends the transaction. */
    static final int INDEPENDENT = 10;

    /** The rows with lower ids exist when a program starts. */
    static final int ABSENT = 3;

    private static final int DEPTH_MAX = 2;

    enum Table {
        /** Is cached, and has a version and a lazy collection, which is cached too. */
        ACCOUNT,
        /** Is cached, and has no version. */
        PAYMENT,
        /** Has a version, and is also written without Hibernate. */
        WALLET,
        /** Is no entity. Its MyBatis mapper has a cache. */
        LEDGER
    }

    /** An action on an entity uses the instance that the program has last read or saved, or else queries one. */
    enum Action {
        FIND_BY_ID(3),
        QUERY_METHOD(5),
        CACHED_QUERY(4, Table.ACCOUNT, Table.PAYMENT),
        CHANGE(6),
        CHANGE_AND_SAVE(6),
        CHANGE_TO_DUPLICATE_KEY(1),
        SAVE_NEW(4),
        DELETE(1),
        FLUSH(1),
        BULK_UPDATE(1),
        READ_LAZY(1, Table.ACCOUNT),
        CHANGE_LAZY(1, Table.ACCOUNT),
        JDBC_SELECT(2),
        JDBC_UPDATE(2, Table.WALLET),
        JDBC_UPDATE_VERSION(1, Table.WALLET),
        JDBC_DUPLICATE_KEY(1, Table.WALLET),
        MYBATIS_SELECT(2, Table.WALLET),
        MYBATIS_UPDATE(2, Table.WALLET),
        CACHED_SELECT(1, Table.LEDGER),
        CACHED_UPDATE(20, Table.LEDGER),
        JDBC_INSERT_AND_CACHED_SELECT(1, Table.LEDGER),
        PUBLISH(2),
        CHANGE_BEFORE_COMMIT(1),
        FIND_AFTER_COMMIT(1, Table.ACCOUNT, Table.PAYMENT),
        READ_LAZY_AFTER_COMMIT(1, Table.ACCOUNT),
        WRITE_AFTER_COMMIT(1, Table.WALLET),
        THROW_BEFORE_COMMIT(1),
        SET_ROLLBACK_ONLY(1),
        THROW(1);

        private final int weight;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        private final List<Table> tables;

        Action(int weight, Table... tables) {
            this.weight = weight;
            this.tables = tables.length > 0 ? List.of(tables) : List.of(Table.ACCOUNT, Table.PAYMENT, Table.WALLET);
        }

        boolean needsNoJpa() {
            return name().matches("(JDBC|MYBATIS)_.*|CACHED_(SELECT|UPDATE)|PUBLISH|SET_ROLLBACK_ONLY|THROW");
        }
    }

    /** The annotations of a method that a program calls. */
    enum Kind {
        TRANSACTIONAL(10),
        IN_READ_ONLY_CLASS(4),
        SUPPORTS(1),
        REQUIRES_NEW(2),
        NOT_SUPPORTED(1),
        NESTED(10),
        /** Sets a savepoint, and continues from there after a failure. */
        SAVEPOINT(5),
        REPEATABLE_READ(5);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }

        boolean suspends() {
            return this == REQUIRES_NEW || this == NOT_SUPPORTED;
        }
    }

    sealed interface Step {}

    record Act(Action action, Table table, int id) implements Step {
        @Override
        public String toString() {
            return action + " " + table + " " + id;
        }
    }

    /** @param isCaught whether the caller continues after an exception */
    record Call(Kind kind, boolean isCaught, List<Step> body) implements Step {
        @Override
        public String toString() {
            return (isCaught ? "try " : "") + kind + " " + body;
        }
    }

    /** Steps that a global transaction may refuse occur in a fixed share of any range of seeds. */
    private record Vocabulary(long seed, boolean usesJpa) {
        boolean has(Action action) {
            return action == Action.CACHED_UPDATE
                    ? Math.floorMod(seed, 10) == 1
                    : usesJpa ? action != Action.JDBC_DUPLICATE_KEY : action.needsNoJpa();
        }

        boolean has(Kind kind) {
            return !usesJpa || kind.compareTo(Kind.NESTED) < 0 || seed % 5 == 0;
        }
    }

    static TransactionProgram generate(long seed, boolean usesJpa) {
        SplittableRandom random = new SplittableRandom(seed);
        Act focus = new Act(Action.CHANGE, pick(random, Action.CHANGE.tables), random.nextInt(3) > 0 ? 1 : ABSENT);
        return new TransactionProgram(random.nextBoolean(), steps(random, new Vocabulary(seed, usesJpa), focus, 0, 0));
    }

    /** Most steps use the row of the focus, because a fault needs several steps on one row. */
    private static List<Step> steps(SplittableRandom random, Vocabulary vocabulary, Act focus, int depth, int offset) {
        List<Step> steps = new ArrayList<>();
        for (int left = 1 + random.nextInt(depth == 0 ? 5 : 3); left > 0; left--) {
            if (depth < DEPTH_MAX && random.nextInt(100) < (vocabulary.usesJpa() ? 35 : 60) - 20 * depth) {
                Kind kind = pick(
                        random,
                        Stream.of(Kind.values())
                                .filter(vocabulary::has)
                                .filter(each -> offset == 0 || !each.suspends())
                                .flatMap(each -> Stream.generate(() -> each).limit(each.weight))
                                .toList());
                List<Step> body = steps(random, vocabulary, focus, depth + 1, kind.suspends() ? INDEPENDENT : offset);
                boolean isCaught = random.nextInt(vocabulary.usesJpa() ? 4 : 2) == 0;
                if (isCaught && random.nextBoolean()) {
                    body.add(new Act(Action.THROW, Table.ACCOUNT, 1 + (kind.suspends() ? INDEPENDENT : offset)));
                }
                steps.add(new Call(kind, isCaught, body));
                continue;
            }
            Action action = pick(
                    random,
                    Stream.of(Action.values())
                            .filter(vocabulary::has)
                            .filter(each -> offset == 0 || each != Action.CACHED_UPDATE)
                            .flatMap(each -> Stream.generate(() -> each).limit(each.weight))
                            .toList());
            boolean isFocused = action.tables.contains(focus.table()) && random.nextInt(5) > 0;
            int id = switch (action) {
                case CACHED_SELECT, CACHED_UPDATE -> 1;
                case JDBC_INSERT_AND_CACHED_SELECT -> ABSENT;
                case SAVE_NEW -> random.nextInt(8) > 0 ? ABSENT : 1;
                // No other step uses this row, so the time at which the listener runs does not matter.
                case WRITE_AFTER_COMMIT, FIND_AFTER_COMMIT -> 2;
                default -> isFocused ? focus.id() : 1;
            };
            steps.add(new Act(action, isFocused ? focus.table() : pick(random, action.tables), id + offset));
        }
        return steps;
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns the actions of all methods. */
    Stream<Act> acts() {
        return acts(steps);
    }

    static Stream<Act> acts(List<Step> steps) {
        return steps.stream().flatMap(step -> step instanceof Call call ? acts(call.body()) : Stream.of((Act) step));
    }

    /** Returns the programs that are one step simpler. */
    Stream<TransactionProgram> simplifications() {
        return Stream.concat(
                simplifications(steps).map(fewer -> new TransactionProgram(isWarm, fewer)),
                isWarm ? Stream.of(new TransactionProgram(false, steps)) : Stream.empty());
    }

    private static Stream<List<Step>> simplifications(List<Step> steps) {
        List<List<Step>> simpler = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            List<List<Step>> replacements = new ArrayList<>(List.of(List.of()));
            if (steps.get(i) instanceof Call call) {
                if (!call.kind().suspends()) {
                    replacements.add(call.body());
                }
                if (call.isCaught()) {
                    replacements.add(List.of(new Call(call.kind(), false, call.body())));
                }
                simplifications(call.body())
                        .forEach(body -> replacements.add(List.of(new Call(call.kind(), call.isCaught(), body))));
            }
            for (List<Step> replacement : replacements) {
                List<Step> changed = new ArrayList<>(steps);
                changed.remove(i);
                changed.addAll(i, replacement);
                simpler.add(changed);
            }
        }
        return simpler.stream();
    }

    @Override
    public String toString() {
        return steps + (isWarm ? " with filled caches" : "");
    }
}
