package io.ratiskv.transactions.internal.jta;

import io.ratiskv.transactions.internal.database.BranchSession;
import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.database.Sessions.Restore;
import io.ratiskv.transactions.internal.database.SharedSession;
import io.ratiskv.transactions.internal.database.UnpreparableException;
import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A database's branch of a global JTA transaction. SQL text is examined only to refuse what would end the server's
 * transaction, and to skip the question whether a branch has written. No branch is left out because of its text.
 * Used by one thread, except for {@link #expire}.
 */
public final class GlobalEnlistment extends Enlistment {
    private final BranchSession.Name name;
    private volatile @Nullable BranchSession session;
    private volatile boolean isExpired;
    private boolean hasWritten;
    /** The schema of the session as it was borrowed, and now. Both are null until a handle selects one. */
    private @Nullable String originalSchema;

    private @Nullable String currentSchema;

    public GlobalEnlistment(Database database, BranchSession.Name name, Terms terms) {
        super(database, terms);
        this.name = name;
    }

    @Override
    Connection physical() throws SQLException {
        if (session == null) {
            BranchSession borrowed = BranchSession.borrow(database, name);
            try {
                checkIsolation(borrowed.connection());
                borrowed.sql().begin(terms.isolation(), terms.isReadOnly());
            } catch (SQLException | RuntimeException e) {
                borrowed.release();
                throw e;
            }
            session = borrowed;
            if (isExpired) {
                borrowed.expire();
            }
        }
        return session().connection();
    }

    private BranchSession session() {
        return Objects.requireNonNull(session, "the branch has no connection");
    }

    @Override
    public boolean runsAt(int isolation) throws SQLException {
        return session == null
                || session().sql().effective(isolation) == session().sql().isolation();
    }

    @Override
    List<SqlCommand> commands(String sql) {
        return session().sql().commands(sql);
    }

    @Override
    @Nullable
    Object execute(@Nullable Statement statement, Supplier<List<SqlCommand>> sql, JdbcProxy.Call call)
            throws Throwable {
        List<SqlCommand> commands = sql.get();
        for (SqlCommand command : commands) {
            switch (command.kind()) {
                case REFUSED -> throw refuse(command.refusal());
                case WRITE -> hasWritten = true;
                case NEUTRAL, QUERY, PROGRAM, READ_ONLY -> {}
            }
        }
        BranchSession current = session();
        // Set before the timeout is checked, so that either that check or the cancellation stops the statement.
        current.running(statement);
        try (Restore timeout = limit(current.sql().isCancelable() ? null : statement)) {
            checkUsable();
            return current.sql().execute(commands, call);
        } catch (UnpreparableException e) {
            SQLException refusal = refuse(String.valueOf(e.getMessage()));
            refusal.initCause(e.getCause());
            throw refusal;
        } finally {
            current.running(null);
        }
    }

    /** Selects a schema until the transaction ends, and returns the value for {@link #checkSchema}. */
    String selectSchema(boolean isCatalog, @Nullable String schema, JdbcProxy.Call call) throws Throwable {
        if (originalSchema == null) {
            originalSchema = readSchema();
            currentSchema = originalSchema;
        }
        session().sql().selectSchema(isCatalog, schema, call);
        String selected = readSchema();
        currentSchema = selected;
        return selected;
    }

    private String readSchema() throws SQLException {
        return session().connection().getCatalog() + "."
                + session().connection().getSchema();
    }

    /**
     * Separate connections would not share a schema, so a statement would otherwise run in another one than intended.
     *
     * @param selected null if the handle has selected none
     */
    void checkSchema(@Nullable String selected) throws SQLException {
        if (!Objects.equals(currentSchema, selected == null ? originalSchema : selected)) {
            throw refuse("another connection of this transaction has selected another schema on the session that they"
                    + " share: select the schema on each connection, or restore it after use");
        }
    }

    @Override
    void exposed() {
        super.exposed();
        session().sql().exposed();
    }

    /** The transaction has timed out: stops its statements and releases its locks, unless it is sealed. Never waits. */
    public void expire() {
        isExpired = true;
        BranchSession current = session;
        if (current != null) {
            current.expire();
        }
    }

    /**
     * Closes the connections that the application has left open.
     *
     * @return what the application must change before the transaction can commit; null if nothing
     */
    public @Nullable String closeConnections() throws SQLException {
        closeHandles();
        if (refusal() != null || session == null) {
            return refusal();
        }
        if (mayBeAborted) {
            session().sql().checkNotAborted();
        }
        return session().sql().endWork();
    }

    /**
     * Ends the work, after {@link #closeConnections}. A branch that is known to have only read is committed immediately,
     * which validates its reads at isolation level SERIALIZABLE.
     *
     * @return whether {@link #prepare} or {@link #commit} must follow
     */
    public boolean seal() throws SQLException {
        if (session == null) {
            return false;
        }
        SharedSession sql = session().sql();
        if (terms.isReadOnly() || (!hasWritten && !sql.needsDecision())) {
            sql.commit();
            return false;
        }
        if (!session().seal()) {
            throw timedOut();
        }
        return true;
    }

    /**
     * Prepares the work, with the branch's row in the inbox table.
     *
     * @param timeLeft until the transaction's deadline
     * @throws UnpreparableException if the work can never be prepared, and is rolled back
     * @throws SQLException otherwise; unless it is a rejection, the branch may be prepared nevertheless
     */
    public void prepare(Duration timeLeft) throws SQLException {
        session().sql().handOver();
        database.dialect(sealed()).prepare(sealed(), name.get(), timeLeft);
    }

    /**
     * Commits the work in one phase, with the branch's row in the inbox table.
     *
     * @throws SQLException unless it is a rejection, {@link Database#resolve} finds out whether the commit has happened
     */
    public void commit(Duration timeLeft) throws SQLException {
        session().sql().handOver();
        database.dialect(sealed()).commit(sealed(), name.get(), timeLeft);
    }

    /** The session that holds the work; after {@link #seal}. */
    public Connection sealed() {
        return session().connection();
    }

    /** Returns the session to the pool, and rolls back what is neither committed nor prepared. Idempotent. */
    public void release() {
        closeHandles();
        BranchSession current = session;
        if (current != null) {
            // On PostgreSQL, the rollback restores the settings.
            current.release(!hasWithheldStatement || current.sql().hasTransactionalSettings());
        }
    }
}
