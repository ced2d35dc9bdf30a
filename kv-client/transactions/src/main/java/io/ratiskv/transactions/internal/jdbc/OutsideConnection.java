package io.ratiskv.transactions.internal.jdbc;

import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection that was opened outside a distributed transaction. It behaves like the pool's own, except that it
 * refuses to work for a thread that is inside one: that work would commit on its own.
 */
final class OutsideConnection implements InvocationHandler, JdbcProxy.Owner {
    /**
     * The connections that a thread has opened. The references are weak, so that a leaked one does not count forever.
     */
    private static final ThreadLocal<Set<OutsideConnection>> OPENED =
            ThreadLocal.withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

    private final Connection target;
    private final BranchDataSource.Current current;
    private final Connection proxy;
    private volatile boolean closed;

    private OutsideConnection(Connection target, BranchDataSource.Current current) {
        this.target = target;
        this.current = current;
        this.proxy = (Connection) JdbcProxy.like(target, this);
    }

    static Connection wrap(Connection target, BranchDataSource.Current current) {
        OutsideConnection connection = new OutsideConnection(target, current);
        Set<OutsideConnection> opened = OPENED.get();
        opened.removeIf(other -> other.closed);
        opened.add(connection);
        return connection.proxy;
    }

    /** Whether this thread holds a connection with auto-commit off that may write. */
    static boolean isThreadInLocalTransaction() {
        return OPENED.get().stream().anyMatch(OutsideConnection::isInLocalTransaction);
    }

    private boolean isInLocalTransaction() {
        try {
            return !closed && !target.isClosed() && !target.getAutoCommit() && !target.isReadOnly();
        } catch (SQLException e) {
            System.getLogger("io.ratiskv.transactions")
                    .log(System.Logger.Level.DEBUG, "a broken connection cannot commit, and is ignored", e);
            return false;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
        Object[] args = JdbcProxy.arguments(given);
        switch (method.getName()) {
            case "hashCode" -> {
                return System.identityHashCode(self);
            }
            case "equals" -> {
                return self == args[0];
            }
            case "unwrap" -> {
                checkOutside();
                Object driver = target.unwrap((Class<?>) args[0]);
                return args[0] == Connection.class ? new OutsideConnection((Connection) driver, current).proxy : driver;
            }
            case "close", "abort" -> closed = true;
            case "commit", "setAutoCommit", "getCopyAPI", "getLargeObjectAPI" -> checkOutside();
            default -> {}
        }
        return JdbcProxy.callConnection(this, target, method, args);
    }

    private void checkOutside() throws SQLException {
        BranchDataSource.Source source = current.source();
        if (source != null && source.isGlobal()) {
            throw source.refuse("a connection that was opened before the transaction began was used inside it, where"
                    + " its work would commit on its own: get the connection inside the block");
        }
    }

    @Override
    public Connection proxy() {
        return proxy;
    }

    @Override
    public @Nullable Object execute(
            @Nullable Statement statement, Supplier<List<SqlCommand>> commands, JdbcProxy.Call call) throws Throwable {
        checkOutside();
        return call.call();
    }

    @Override
    public List<SqlCommand> commands(String sql) {
        return List.of();
    }

    @Override
    public void failed() {
        // The server alone tracks the state of this connection's transaction.
    }

    @Override
    public boolean exposesDriver() {
        return true;
    }
}
