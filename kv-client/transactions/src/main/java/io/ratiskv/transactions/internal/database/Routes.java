package io.ratiskv.transactions.internal.database;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Recognizes an {@code AbstractRoutingDataSource}, of Spring or of dynamic-datasource. JDBC has no call for that. */
final class Routes {
    private static final int WRAPPERS_MAX = 8;

    private Routes() {}

    /** Whether the pool routes, or delegates to one that does. */
    static boolean isRouter(DataSource source) throws SQLException {
        Object pool = source;
        for (int i = 0; i < WRAPPERS_MAX && pool instanceof DataSource; i++) {
            if (method(pool, "determineTargetDataSource", "determineDataSource").isPresent()) {
                return true;
            }
            Optional<Method> delegate = method(pool, "getTargetDataSource");
            pool = delegate.isPresent() ? call(pool, delegate.get()).orElse("") : "";
        }
        return false;
    }

    private static Stream<Class<?>> types(Object object) {
        return Stream.<Class<?>>iterate(object.getClass(), type -> type != Object.class, Class::getSuperclass);
    }

    private static Optional<Method> method(Object object, String... names) {
        return types(object)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method ->
                        method.getParameterCount() == 0 && Set.of(names).contains(method.getName()))
                .filter(Method::trySetAccessible)
                .findFirst();
    }

    private static Optional<Object> call(Object object, Method method) throws SQLException {
        try {
            return Optional.ofNullable(method.invoke(object));
        } catch (ReflectiveOperationException e) {
            throw new SQLException("cannot determine what a DataSource wraps: " + e.getCause(), e);
        }
    }
}
