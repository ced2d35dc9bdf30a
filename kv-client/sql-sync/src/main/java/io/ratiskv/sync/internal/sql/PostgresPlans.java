package io.ratiskv.sync.internal.sql;

import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Keeps PostgreSQL from caching the plan of a statement. A plan that was made for a small table scans all of it, and is
 * kept until the next ANALYZE, however the table grows. JDBC has no call for this, and the driver is the application's.
 */
final class PostgresPlans {
    private static final Optional<Method> SET_THRESHOLD = find();

    private PostgresPlans() {}

    private static Optional<Method> find() {
        try {
            return Optional.of(Class.forName("org.postgresql.PGStatement").getMethod("setPrepareThreshold", int.class));
        } catch (ReflectiveOperationException e) {
            System.getLogger("io.ratiskv.sync").log(Level.DEBUG, "the driver decides which plans are cached", e);
            return Optional.empty();
        }
    }

    static void planEachTime(PreparedStatement statement) throws SQLException {
        Method method = SET_THRESHOLD.orElse(null);
        if (method != null && statement.isWrapperFor(method.getDeclaringClass())) {
            try {
                method.invoke(statement.unwrap(method.getDeclaringClass()), 0);
            } catch (ReflectiveOperationException e) {
                throw new SQLException("cannot set the statement's prepareThreshold", e);
            }
        }
    }
}
