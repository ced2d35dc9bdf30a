package io.ratiskv.transactions;

import io.ratiskv.testing.database.DatabaseServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/** Does what an administrator does on a database server, and supplies the SQL that differs between servers. */
interface ServerAdmin extends AutoCloseable {
    /** The login of services. It is no superuser. */
    String USER = "shop";

    DatabaseServer server();

    String superuser();

    /** Each connection is a new session. */
    DataSource source(int port, String database, String user);

    default DataSource source(String database, String user) {
        return source(server().port(), database, user);
    }

    /** The login has the privileges on the server that the manual requires. */
    void createUser(String user) throws SQLException;

    /** Creates an empty database in which {@link #USER} may create and use the table {@code inbox}. */
    void createDatabase(String name) throws SQLException;

    /** Copies the tables {@code account} and {@code inbox} to a new database, as a dump and restore does. */
    void copyDatabase(String original, String copy) throws SQLException;

    /** Creates what {@link #useSchema} can select from a connection to this database. */
    void createSchema(String database, String schema) throws SQLException;

    void useSchema(Connection connection, String schema) throws SQLException;

    /** Lets {@link #USER} create and use an inbox table of this name. */
    void allowInbox(String database, String table) throws SQLException;

    /** Lets {@link #USER} create and use a table, as migrations do. */
    void allowMigration(String database, String table) throws SQLException;

    /** The names of the prepared branches of all databases. */
    List<String> branches() throws SQLException;

    /** Prepares a branch with the statement's work, in the database of an existing one. */
    void prepareBeside(String database, String existing, String branch, String sql) throws SQLException;

    /** Ends a branch manually. */
    void finish(String database, String branch, boolean commits) throws SQLException;

    /** Ends the sessions of {@link #USER}. */
    void endSessions() throws SQLException;

    /** Whether {@link #USER} can open new sessions. */
    void allowLogins(boolean allowed) throws SQLException;

    boolean isAnySessionWaitingForLock() throws SQLException;

    int tableCount(String database) throws SQLException;

    /** Returns a query that takes 10 from the account. */
    String writingQuery(String database) throws SQLException;

    /** A query that takes longer than a test waits. */
    String sleepSql();

    /** Locks the table for as long as the session's transaction, or longer. */
    String lockSql(String table);

    /** Needs an exclusive lock on the table, and therefore waits for prepared branches. */
    String rebuildSql(String table);

    /** The comment that starts this server's SQL examples in the manual. */
    String manualLabel();

    /** Deletes the databases and users, also if a test has left branches prepared. */
    @Override
    void close() throws IOException, InterruptedException, SQLException;
}
