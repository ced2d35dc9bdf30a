package io.ratiskv.transactions.internal.deferred;

import io.ratiskv.transactions.internal.database.BranchSession;
import io.ratiskv.transactions.internal.database.Sessions.Restore;
import io.ratiskv.transactions.internal.database.SharedSession;
import io.ratiskv.transactions.internal.database.UnpreparableException;
import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.jdbc.Participant;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import io.ratiskv.transactions.internal.sql.SqlCommand.Kind;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements what appears to the application as a connection of its own. It has its own auto-commit mode, isolation
 * level, read-only mode, settings and local transaction, but its statements run on the session of the branch.
 */
final class BranchConnection implements InvocationHandler, JdbcProxy.Owner {
    private static final String CONNECTION_CLOSED = "08003";
    private static final String ACTIVE_TRANSACTION = "25001";
    private static final String NO_ACTIVE_TRANSACTION = "25P01";
    private static final String NOT_SUPPORTED = "0A000";

    private final Branch branch;
    private final BranchSession session;
    private final Connection proxy;
    /** How the connection's settings differ from the pool's, as of its last commit. */
    private Map<String, @Nullable String> settings = new HashMap<>();

    private @Nullable LocalTransaction local;
    /** Begins before the first statement of the local transaction. */
    private LocalScopes.Scope scope;

    private boolean hasExecuted;
    private boolean autoCommit;
    private boolean readOnly;
    /** {@link Connection#TRANSACTION_NONE} for the pool's level. */
    private int isolation = Connection.TRANSACTION_NONE;
    /** Whether the application has obtained the driver's own API, which bypasses this connection. */
    private boolean isUnwrapped;

    private boolean closed;

    BranchConnection(Branch branch, BranchSession session, boolean readOnly) {
        this.branch = branch;
        this.session = session;
        this.scope = branch.scopes().open();
        this.autoCommit = session.poolAutoCommit();
        this.readOnly = readOnly;
        this.proxy = (Connection) Proxy.newProxyInstance(
                BranchConnection.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
    }

    @Override
    public Connection proxy() {
        return proxy;
    }

    @Override
    public boolean exposesDriver() {
        return false;
    }

    boolean isAutoCommit() {
        return autoCommit;
    }

    Branch.Activity activity() {
        return local == null ? Branch.Activity.NONE : local.activity();
    }

    boolean hasLocalTransaction() {
        return local != null;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
        Object[] args = JdbcProxy.arguments(given);
        return switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(self);
            case "equals" -> self == args[0];
            case "toString" -> "connection of a transaction on " + session.connection();
            case "isClosed" -> closed;
            case "isValid" -> !closed && session.connection().isValid((int) args[0]);
            case "isWrapperFor" -> isWrapperFor(self, (Class<?>) args[0]);
            case "unwrap" -> ((Class<?>) args[0]).isInstance(self) ? self : unwrap((Class<?>) args[0]);
            case "close", "abort" -> {
                close();
                yield null;
            }
            default -> {
                checkOpen();
                yield invokeOpen(method, args);
            }
        };
    }

    private @Nullable Object invokeOpen(Method method, Object[] args) throws Throwable {
        JdbcProxy.Call call = () -> JdbcProxy.callConnection(this, session.connection(), method, args);
        switch (method.getName()) {
            case "getAutoCommit" -> {
                return autoCommit;
            }
            case "isReadOnly" -> {
                return readOnly;
            }
            case "getTransactionIsolation" -> {
                return isolation == Connection.TRANSACTION_NONE ? branch.offeredIsolation() : isolation;
            }
            case "getSchema" -> {
                return session.sql().hasTransactionalSettings() ? execute(null, List::of, call) : withSettings(call);
            }
            case "setSavepoint" -> {
                return setSavepoint(args.length == 0 ? null : (String) args[0], call);
            }
            case "setAutoCommit" -> setAutoCommit((boolean) args[0]);
            case "setSchema", "setCatalog" -> {
                if (!session.sql().hasTransactionalSettings()) {
                    selectDatabase(call);
                } else if (method.getName().equals("setSchema")) {
                    setSchema((String) args[0]);
                } else {
                    watch(call);
                }
            }
            case "setReadOnly" -> {
                checkNoLocalTransaction("read-only mode");
                readOnly = (boolean) args[0];
            }
            case "setTransactionIsolation" -> {
                checkNoLocalTransaction("isolation level");
                SharedSession.isolationName((int) args[0]);
                isolation = (int) args[0];
            }
            case "commit" -> {
                checkManualCommit("commit");
                commitAndContinue();
            }
            case "rollback" -> {
                checkManualCommit("roll back");
                if (args.length == 0) {
                    rollBackExplicitly();
                } else {
                    useSavepoint(args[0], call).rolledBackTo(args[0]);
                }
                beginIfUnwrapped();
            }
            case "releaseSavepoint" -> {
                checkManualCommit("release a savepoint");
                useSavepoint(args[0], call).released(args[0]);
            }
            default -> {
                return withSettings(call);
            }
        }
        return null;
    }

    @Override
    public List<SqlCommand> commands(String sql, Map<Integer, String> parameters) {
        return session.sql().commands(sql, parameters);
    }

    @Override
    public @Nullable Object execute(@Nullable Statement statement, Supplier<List<SqlCommand>> sql, JdbcProxy.Call call)
            throws Throwable {
        checkOpen();
        List<SqlCommand> commands = sql.get();
        for (SqlCommand command : commands) {
            if (command.kind() == Kind.REFUSED) {
                // Applications often ignore the error of a ROLLBACK, and the work would then commit.
                throw branch.refuse(command.name());
            }
        }
        boolean becomesReadOnly = false;
        for (SqlCommand command : commands) {
            if (command.kind() == Kind.UNSUPPORTED) {
                throw new SQLException(command.name(), NOT_SUPPORTED);
            }
            becomesReadOnly |= command.kind() == Kind.READ_ONLY;
        }
        // Set before the timeout is checked, so that either that check or the cancellation stops the statement.
        session.running(statement);
        try (Restore timeout = limit(statement)) {
            LocalTransaction transaction = begin(becomesReadOnly);
            return autoCommit
                    ? executeAndCommit(statement, () -> transaction.execute(commands, call))
                    : withSettings(() -> transaction.execute(commands, call));
        } catch (UnpreparableException e) {
            SQLException refusal = branch.refuse(String.valueOf(e.getMessage()));
            refusal.initCause(e.getCause());
            throw refusal;
        } finally {
            session.running(null);
        }
    }

    /** Code that locks a row and then reads others is correct at READ COMMITTED, but not on an earlier snapshot. */
    @Override
    public void check(List<String> sql) throws SQLException {
        // On a read-only connection, a procedure is taken to read only.
        if (branch.writesAfterOldRead(sql) && (autoCommit || !readOnly)) {
            throw branch.refuse(
                    "isolation level " + SharedSession.isolationName(isolation) + " is not possible for work that reads"
                            + " and then writes, because the transaction already has an older snapshot of this database at"
                            + " REPEATABLE READ: ask for it at first use of the database, or set it on the pool");
        }
    }

    /** Makes a statement that cannot be canceled end with the transaction's timeout. */
    private Restore limit(@Nullable Statement statement) throws SQLException {
        if (statement == null || session.sql().isCancelable()) {
            return () -> {};
        }
        int own = statement.getQueryTimeout();
        statement.setQueryTimeout(own == 0 ? branch.secondsLeft() : Math.min(own, branch.secondsLeft()));
        return () -> statement.setQueryTimeout(own);
    }

    private @Nullable Object executeAndCommit(@Nullable Statement statement, JdbcProxy.Call call) throws Throwable {
        Object result;
        try {
            result = statement == null ? call.call() : fetchAll(statement, call);
            branch.checkAutoCommit(begin(false));
        } catch (SQLException | RuntimeException e) {
            if (branch.keepsPartialWork()) {
                commitAfter(e);
            } else {
                rollBackAfter(e);
            }
            throw e;
        }
        commit();
        return result;
    }

    /**
     * As the driver does in auto-commit mode. With a cursor, the server would evaluate only the rows that are fetched.
     */
    private static @Nullable Object fetchAll(Statement statement, JdbcProxy.Call call) throws Throwable {
        int fetchSize = statement.getFetchSize();
        if (fetchSize == 0) {
            return call.call();
        }
        statement.setFetchSize(0);
        try {
            return call.call();
        } finally {
            statement.setFetchSize(fetchSize);
        }
    }

    /**
     * Where settings are not transactional, another connection may have changed them at any time, and the driver binds
     * a new statement to the current database.
     */
    private @Nullable Object withSettings(JdbcProxy.Call call) throws Throwable {
        if (!session.sql().hasTransactionalSettings()) {
            session.settings().apply(settings);
        }
        return watch(call);
    }

    /** The driver's configuration decides whether the call has an effect. */
    private void selectDatabase(JdbcProxy.Call call) throws Throwable {
        List<String> names = List.of(SharedSession.DRIVER_SCHEMA, SqlCommand.SCHEMA);
        for (String name : names) {
            session.settings().changed(name, session.settings().original(name));
        }
        withSettings(call);
        session.settings().invalidate();
        for (String name : names) {
            settings.put(name, session.sql().setting(name));
        }
    }

    private @Nullable Object watch(JdbcProxy.Call call) throws Throwable {
        try {
            return call.call();
        } catch (SQLException | RuntimeException e) {
            failed();
            throw e;
        }
    }

    @Override
    public void failed() {
        if (local != null) {
            local.failed();
        }
    }

    private LocalTransaction begin(boolean becomesReadOnly) throws SQLException {
        branch.checkTime();
        if (!hasExecuted) {
            branch.checkRoute(true);
            hasExecuted = true;
        }
        if (local == null) {
            boolean hasEarlierWork = branch.beforeLocalTransaction(isolation);
            boolean needsSavepoint = hasEarlierWork && !(autoCommit && branch.keepsPartialWork());
            // Like the driver, this ignores the read-only mode while auto-commit is on.
            local = new LocalTransaction(
                    branch, session, needsSavepoint || becomesReadOnly, readOnly && !autoCommit, settings);
        }
        return local;
    }

    /** Ends the local transaction, by a rollback if it fails. */
    private void commit() throws SQLException {
        LocalTransaction transaction = local;
        if (transaction == null) {
            return;
        }
        try {
            branch.checkTime();
            transaction.commit();
            branch.committed(transaction);
        } catch (SQLException e) {
            rollBackAfter(e);
            throw e;
        }
        settings = transaction.settings();
        local = null;
    }

    /** Work through the driver's API needs a new local transaction after a failed commit, too. */
    private void commitAndContinue() throws SQLException {
        try (Restore next = this::beginIfUnwrapped) {
            commit();
        } catch (SQLException e) {
            scope.rolledBack(branch);
            throw e;
        } finally {
            scope = branch.scopes().open();
        }
    }

    /** On a read-only connection, a rollback is merely a way to end the transaction. */
    private void rollBackExplicitly() throws SQLException {
        if (!readOnly) {
            scope.rolledBack(branch);
        }
        scope = branch.scopes().open();
        rollBack();
    }

    private void rollBack() throws SQLException {
        LocalTransaction transaction = local;
        local = null;
        if (transaction != null) {
            branch.rollBack(transaction);
        }
    }

    private void commitAfter(Exception failure) {
        failed();
        try {
            commit();
        } catch (SQLException e) {
            // Its cause may be the failure itself.
            failure.addSuppressed(new SQLException(e.getMessage(), e.getSQLState()));
        }
    }

    private void rollBackAfter(Exception failure) {
        try {
            rollBack();
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    private void setAutoCommit(boolean on) throws SQLException {
        boolean commits = on && !autoCommit;
        if (autoCommit && !on) {
            scope = branch.scopes().open();
        }
        autoCommit = on;
        if (commits) {
            commit();
        } else if (!on) {
            beginIfUnwrapped();
        }
    }

    private void setSchema(@Nullable String schema) throws Throwable {
        if (autoCommit) {
            settings.put(SqlCommand.SCHEMA, session.sql().schemaValue(schema));
        } else {
            // As in the driver, a rollback undoes it.
            watch(() -> {
                begin(false).setSchema(schema);
                return null;
            });
        }
    }

    private @Nullable Object setSavepoint(@Nullable String name, JdbcProxy.Call call) throws Throwable {
        checkManualCommit("set a savepoint");
        LocalTransaction transaction = begin(false);
        Savepoint savepoint = (Savepoint) watch(call);
        transaction.savepointSet(savepoint, name);
        return savepoint;
    }

    private LocalTransaction useSavepoint(Object savepoint, JdbcProxy.Call call) throws Throwable {
        boolean wasIdle = local == null;
        LocalTransaction transaction = begin(false);
        try {
            watch(() -> {
                transaction.checkSavepoint(savepoint);
                return call.call();
            });
        } catch (SQLException e) {
            // The driver begins no transaction for this call, so its error must not abort the next statements.
            if (wasIdle) {
                rollBackAfter(e);
            }
            throw e;
        }
        return transaction;
    }

    private boolean isWrapperFor(Object self, Class<?> type) throws SQLException {
        if (type == Participant.class) { // BranchDataSource.takesPart asks through the wrappers of frameworks.
            return !branch.isIndependent();
        }
        return type.isInstance(self)
                || (type.isInterface() && session.connection().isWrapperFor(type));
    }

    /**
     * Returns the driver's own API, for COPY and large objects; its JDBC methods lead back here. Work through that API
     * is not visible, so from now on a local transaction is always open.
     */
    private Object unwrap(Class<?> type) throws SQLException {
        checkOpen();
        JdbcProxy.checkInterface(type);
        if (autoCommit) {
            throw new SQLException("inside a distributed transaction, set auto-commit off before you unwrap "
                    + type.getSimpleName() + ", and commit the work that is done with it");
        }
        Object driver = session.connection().unwrap(type);
        isUnwrapped = true;
        beginIfUnwrapped();
        return JdbcProxy.like(driver, (self, method, args) -> {
            if (method.getDeclaringClass().isInstance(proxy)) {
                return invoke(self, method, args);
            }
            checkOpen();
            return JdbcProxy.callConnection(this, driver, method, JdbcProxy.arguments(args));
        });
    }

    private void beginIfUnwrapped() throws SQLException {
        if (isUnwrapped) {
            begin(false).exposed();
        }
    }

    private void checkOpen() throws SQLException {
        if (closed) {
            throw new SQLException("the connection is closed", CONNECTION_CLOSED);
        }
    }

    private void checkManualCommit(String action) throws SQLException {
        if (autoCommit) {
            throw new SQLException("cannot " + action + ": auto-commit is on", NO_ACTIVE_TRANSACTION);
        }
    }

    private void checkNoLocalTransaction(String property) throws SQLException {
        if (local != null && !isUnwrapped) {
            throw new SQLException(
                    "cannot change the " + property + " in the middle of a transaction", ACTIVE_TRANSACTION);
        }
    }

    /** The branch has ended. */
    void detach() {
        closed = true;
    }

    /** Rolls back an open local transaction, as a pool does. If that drops writes, the whole transaction fails. */
    void close() throws SQLException {
        if (closed) {
            return;
        }
        closed = true;
        LocalTransaction transaction = local;
        local = null;
        try {
            if (transaction != null) {
                branch.abandon(transaction);
            }
        } finally {
            branch.closed(this);
        }
    }
}
