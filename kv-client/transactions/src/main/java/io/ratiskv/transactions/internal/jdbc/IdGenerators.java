package io.ratiskv.transactions.internal.jdbc;

/**
 * Recognizes Spring's table generator. It commits on a connection of its own, because it must not hand out a range of
 * ids that a rollback would release. Hibernate's generators suspend the transaction instead.
 *
 * <p>JDBC has no way to express this request, so it is recognized by its class. The connection of any other caller takes
 * part in the transaction.
 */
public final class IdGenerators {
    private static final String SPRING_GENERATOR =
            "org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer";

    /** Spring's generator calls this class if it is configured to use the connection of the transaction. */
    private static final String SPRING_CONNECTIONS = "org.springframework.jdbc.datasource.DataSourceUtils";

    /** Leaves room for wrappers of the {@code DataSource}. */
    private static final int DEPTH_MAX = 12;

    private IdGenerators() {}

    /** Whether a generator is opening a connection of its own on this thread. Looks at the nearest callers only. */
    public static boolean isCaller() {
        return StackWalker.getInstance()
                .walk(stack -> stack.limit(DEPTH_MAX)
                        .map(StackWalker.StackFrame::getClassName)
                        .takeWhile(caller -> !caller.equals(SPRING_CONNECTIONS))
                        .anyMatch(SPRING_GENERATOR::equals));
    }
}
