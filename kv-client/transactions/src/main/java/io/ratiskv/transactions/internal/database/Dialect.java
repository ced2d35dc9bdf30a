package io.ratiskv.transactions.internal.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The SQL of two-phase commit for one kind of server. {@link Database} describes the methods that have its names.
 *
 * <p>Every statement that writes an inbox row, or whose result is used to judge a branch, checks that it runs on the
 * primary of the accepted database. Every call has a timeout. Implementations are thread-safe.
 */
public interface Dialect {
    /** The row of the inbox table that holds {@link Identity#id}. */
    String IDENTITY_ROW = "tx/database";

    /** The state of a committed branch's row. The states are shared with the steps of sagas. */
    String DONE = "DONE";

    /** The state of a row that prevents a commit. */
    String UNDONE = "UNDONE";

    /** Selects the rows of branches in the inbox table. */
    String OF_TRANSACTIONS = "id LIKE 'kv:%'";

    SharedSession share(Connection session, BranchSession.Name name) throws SQLException;

    Optional<Identity> identify(Connection session, boolean creates) throws SQLException;

    /**
     * Prepares the session's transaction, with its inbox row. Afterwards the session has no open transaction or is
     * closed, also after a failure.
     */
    void prepare(Connection session, String branch, Duration timeLeft) throws SQLException;

    /** As {@link #prepare}, and commits in one phase. */
    void commit(Connection session, String branch, Duration timeLeft) throws SQLException;

    boolean isRejection(SQLException e);

    boolean isLockTimeout(SQLException e);

    /**
     * Inserts a row in the state {@link #UNDONE}. Waits for a transaction that has inserted the same row.
     *
     * @return false if the row exists
     */
    boolean insertUndone(Connection session, String row) throws SQLException;

    void finish(Connection session, String branch, boolean commits) throws SQLException;

    List<PreparedBranch> prepared(Connection session, String prefix) throws SQLException;

    /** Whether the row exists in the state {@link #DONE}. */
    boolean hasCommitted(Connection session, String row) throws SQLException;

    /** Like {@link #hasCommitted}, for any row whose name starts with the prefix. An underscore matches any character. */
    boolean hasCommittedAny(Connection session, String prefix) throws SQLException;

    void index(Connection session) throws SQLException;

    /** @param beforeMillis rows that were written earlier are deleted */
    int forget(Connection session, long beforeMillis) throws SQLException;
}
