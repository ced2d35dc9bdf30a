package io.ratiskv.spring.internal.sync;

import io.ratiskv.spring.internal.sync.PositionScope.Write;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** Tells the {@link PositionScope} that uses a connection whether it writes, and whether a transaction is open. */
final class WatchedConnection {
    private final WatchedPool pool;
    private final Connection target;
    private final Connection proxy;
    private volatile PositionScope user;
    private volatile boolean isInTransaction;
    private volatile boolean isReadOnly;

    /** Work on the connection that the proxy does not see. */
    interface Work<T> {
        T run(Connection connection) throws SQLException;
    }

    private interface Restore extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }

    WatchedConnection(WatchedPool pool, Connection target) {
        this.pool = pool;
        this.target = target;
        this.proxy = proxy(Connection.class, this::onConnection);
        this.user = PositionScope.current();
    }

    Connection proxy() {
        user.connections.add(this);
        return proxy;
    }

    WatchedPool pool() {
        return pool;
    }

    boolean isOpen() throws SQLException {
        return !target.isClosed();
    }

    /** A transaction begins with its first statement. */
    boolean isInTransaction() {
        return isInTransaction;
    }

    /** Must not be called in a transaction, which it would commit. */
    @SuppressWarnings("try") // the resources only restore the settings
    <T> T withAutoCommit(Work<T> work) throws SQLException {
        boolean autoCommit = target.getAutoCommit();
        target.setAutoCommit(true);
        try (Restore commitMode = () -> target.setAutoCommit(autoCommit)) {
            if (!target.isReadOnly()) {
                return work.run(target);
            }
            target.setReadOnly(false);
            try (Restore accessMode = () -> target.setReadOnly(true)) {
                return work.run(target);
            }
        }
    }

    private @Nullable Object onConnection(Object self, Method method, Object @Nullable [] given) throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        String name = method.getName();
        if (name.equals("close") || name.equals("abort")) {
            user.connections.remove(this);
        }
        boolean ends = ((name.equals("commit") || name.equals("rollback")) && arguments.length == 0)
                || (name.equals("setAutoCommit") && arguments[0].equals(true) && !target.getAutoCommit());
        Object result = forward(self, target, method, arguments);
        if (ends) {
            isInTransaction = false;
        } else if (name.equals("setSavepoint")) {
            isInTransaction = true;
        } else if (name.equals("setReadOnly")) {
            isReadOnly = arguments[0].equals(true);
        }
        if (result instanceof Statement statement && Statement.class.isAssignableFrom(method.getReturnType())) {
            SqlEffect prepared = arguments.length > 0 && arguments[0] instanceof String sql
                    ? SqlEffect.of(sql)
                    : SqlEffect.WRITES; // the batch of a plain statement
            return proxy(
                    method.getReturnType(), (own, called, with) -> onStatement(own, statement, prepared, called, with));
        }
        return result;
    }

    private @Nullable Object onStatement(
            Object self, Statement statement, SqlEffect prepared, Method method, Object @Nullable [] given)
            throws Throwable {
        Object[] arguments = given == null ? new Object[0] : given;
        if (method.getName().equals("getConnection")) {
            return proxy;
        }
        if (method.getName().startsWith("execute")) {
            record(arguments.length > 0 && arguments[0] instanceof String sql ? SqlEffect.of(sql) : prepared);
        }
        return forward(self, statement, method, arguments);
    }

    /** Runs before the statement, which may take effect although it throws. */
    private void record(SqlEffect effect) throws SQLException {
        if (target.isClosed()) {
            return;
        }
        PositionScope scope = PositionScope.current();
        if (!scope.equals(user)) {
            user.connections.remove(this);
            user = scope;
            scope.connections.add(this);
        }
        boolean wasInTransaction = isInTransaction;
        isInTransaction =
                effect != SqlEffect.ENDS && (wasInTransaction || effect == SqlEffect.BEGINS || !target.getAutoCommit());
        if (isInTransaction && !wasInTransaction) {
            scope.began(pool);
        }
        if (effect == SqlEffect.WRITES || (effect == SqlEffect.MAY_WRITE && !isReadOnly)) {
            scope.wrote(pool, effect == SqlEffect.WRITES ? Write.CERTAIN : Write.POSSIBLE);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private @Nullable Object forward(Object self, Object to, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("equals")) {
            return self == arguments[0];
        }
        boolean unwraps = method.getName().equals("unwrap");
        if (unwraps && ((Class<?>) arguments[0]).isInstance(self)) {
            return self;
        }
        Object result;
        try {
            result = method.invoke(to, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
        if (unwraps) {
            record(SqlEffect.MAY_WRITE);
        }
        return result;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(WatchedConnection.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
