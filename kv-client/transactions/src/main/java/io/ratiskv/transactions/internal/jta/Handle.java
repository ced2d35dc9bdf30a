package io.ratiskv.transactions.internal.jta;

import io.ratiskv.transactions.internal.database.SharedSession;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What {@code getConnection} returns in a JTA transaction. As JDBC prescribes, it cannot end that transaction. */
final class Handle implements InvocationHandler, JdbcProxy.Owner {
    static final String CONNECTION_CLOSED = "08003";

    private static final Set<String> SCHEMA_SETTERS = Set.of("setSchema", "setCatalog");

    private final Enlistment enlistment;
    private final Connection physical;
    private final Connection proxy;
    private boolean isClosed;
    /** Null unless this handle has selected one in a global transaction. */
    private @Nullable String schema;

    Handle(Enlistment enlistment, Connection physical) {
        this.enlistment = enlistment;
        this.physical = physical;
        this.proxy = (Connection)
                Proxy.newProxyInstance(Handle.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
    }

    @Override
    public Connection proxy() {
        return proxy;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
        Object[] args = JdbcProxy.arguments(given);
        return switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(self);
            case "equals" -> self == args[0];
            case "toString" -> "connection of a transaction on " + physical;
            case "isClosed" -> isClosed();
            case "isValid" -> !isClosed() && physical.isValid((int) args[0]);
            case "isWrapperFor" -> isWrapperFor(self, (Class<?>) args[0]);
            case "unwrap" -> ((Class<?>) args[0]).isInstance(self) ? self : unwrap((Class<?>) args[0]);
            case "close", "abort" -> {
                isClosed = true;
                yield null;
            }
            default -> invokeOpen(method, args);
        };
    }

    private @Nullable Object invokeOpen(Method method, Object[] args) throws Throwable {
        checkOpen();
        switch (method.getName()) {
            case "getAutoCommit" -> {
                return false;
            }
            case "isReadOnly" -> {
                return enlistment.terms.isReadOnly();
            }
            case "setReadOnly" -> {
                // It is a hint, and the transaction has its own mode.
                return null;
            }
            case "setAutoCommit" -> {
                if ((boolean) args[0]) {
                    throw refuse("setAutoCommit(true)");
                }
                return null;
            }
            case "setTransactionIsolation" -> {
                if (!enlistment.runsAt((int) args[0])) {
                    throw enlistment.refuse("isolation level " + SharedSession.isolationName((int) args[0])
                            + " was requested on a connection whose transaction has another: ask for it when the"
                            + " transaction begins");
                }
                return null;
            }
            case "commit" -> throw refuse("commit()");
            case "rollback", "setSavepoint" -> {
                if (method.getName().equals("rollback") && args.length == 0) {
                    throw refuse("rollback()");
                }
                if (enlistment.isGlobal()) {
                    throw enlistment.refuse(SqlCommand.SAVEPOINT.refusal());
                }
            }
            default -> {}
        }
        try {
            if (enlistment instanceof GlobalEnlistment global && SCHEMA_SETTERS.contains(method.getName())) {
                schema = global.selectSchema(
                        method.getName().equals("setCatalog"),
                        (String) args[0],
                        () -> JdbcProxy.callConnection(this, physical, method, args));
                return null;
            }
            return JdbcProxy.callConnection(this, physical, method, args);
        } catch (SQLException e) {
            failed();
            throw e;
        }
    }

    private SQLException refuse(String call) {
        return enlistment.refuse(call + " was called on a connection of a JTA transaction, which only its manager can"
                + " end: remove the call, and any other transaction manager for this DataSource. To commit"
                + " independently, suspend the transaction, as the propagation NOT_SUPPORTED does");
    }

    private boolean isClosed() {
        return isClosed || enlistment.hasEnded();
    }

    private void checkOpen() throws SQLException {
        if (isClosed()) {
            throw new SQLException(
                    isClosed ? "the connection is closed" : "the transaction of this connection has ended",
                    CONNECTION_CLOSED);
        }
    }

    private boolean isWrapperFor(Object self, Class<?> type) throws SQLException {
        if (type
                == BranchDataSource.Source
                        .class) { // BranchDataSource.takesPart asks through the wrappers of frameworks.
            return enlistment.isGlobal();
        }
        return type.isInstance(self) || ((type.isInterface() || exposesDriver()) && physical.isWrapperFor(type));
    }

    /** In a global transaction, the JDBC methods of the driver's interface lead back here. */
    private Object unwrap(Class<?> type) throws SQLException {
        checkOpen();
        enlistment.exposed();
        if (exposesDriver()) {
            return physical.unwrap(type);
        }
        JdbcProxy.checkInterface(type);
        Object driver = physical.unwrap(type);
        return JdbcProxy.like(driver, (self, method, args) -> {
            if (method.getDeclaringClass().isInstance(proxy)) {
                return invoke(self, method, args);
            }
            checkOpen();
            return JdbcProxy.callConnection(this, driver, method, JdbcProxy.arguments(args));
        });
    }

    @Override
    public List<SqlCommand> commands(String sql) {
        return enlistment.commands(sql);
    }

    @Override
    public @Nullable Object execute(
            @Nullable Statement statement, Supplier<List<SqlCommand>> commands, JdbcProxy.Call call) throws Throwable {
        checkOpen();
        boolean[] isSent = {false};
        try {
            if (enlistment instanceof GlobalEnlistment global) {
                global.checkSchema(schema);
            }
            return enlistment.execute(statement, commands, () -> {
                isSent[0] = true;
                return call.call();
            });
        } catch (SQLException | RuntimeException e) {
            if (!isSent[0]) {
                enlistment.hasWithheldStatement = true;
            }
            failed();
            throw e;
        }
    }

    @Override
    public void failed() {
        enlistment.mayBeAborted = true;
    }

    @Override
    public boolean exposesDriver() {
        return !enlistment.isGlobal();
    }
}
