package io.ratiskv.transactions.internal.database;

import java.sql.SQLException;

/** The error codes that MySQL and MariaDB share, unless noted. */
public final class MysqlErrors {
    /** MariaDB with {@code innodb_snapshot_isolation}: another transaction has changed the row. */
    public static final int RECORD_CHANGED = 1020;

    static final int DATABASE_DENIED = 1044;
    static final int UNKNOWN_DATABASE = 1049;
    static final int UNKNOWN_COLUMN = 1054;
    static final int DUPLICATE_KEY = 1062;
    static final int TABLE_DENIED = 1142;
    static final int COLUMN_DENIED = 1143;
    static final int UNKNOWN_TABLE = 1146;
    static final int NOT_SUPPORTED_BY_ENGINE = 1178;

    /** A warning: a rollback has left changes in a table without transactions. */
    static final int INCOMPLETE_ROLLBACK = 1196;

    static final int LOCK_WAIT_TIMEOUT = 1205;
    static final int LOCK_TABLE_FULL = 1206;
    public static final int DEADLOCK = 1213;
    static final int OPTION_PREVENTS_STATEMENT = 1290;
    static final int XA_UNKNOWN_XID = 1397;

    /** The statement is not allowed in the present state of the XA transaction, which the message names. */
    static final int XA_WRONG_STATE = 1399;

    /** The session is in a transaction that is not this XA transaction. */
    static final int XA_OUTSIDE = 1400;

    /** Also MySQL's response to {@code XA RECOVER} without the privilege. */
    static final int XA_FAILED = 1401;

    static final int READ_ONLY_MODE = 1836;

    /** MySQL only. */
    static final int XA_TEMPORARY_TABLE = 4091;

    private MysqlErrors() {}

    /** Whether the server reports that it has rolled back the XA transaction: XA_RBROLLBACK, RBTIMEOUT or RBDEADLOCK. */
    static boolean isXaRollback(SQLException e) {
        return e.getErrorCode() == 1402 || e.getErrorCode() == 1613 || e.getErrorCode() == 1614;
    }

    static boolean isReadOnlyServer(SQLException e) {
        return e.getErrorCode() == READ_ONLY_MODE
                || (e.getErrorCode() == OPTION_PREVENTS_STATEMENT
                        && String.valueOf(e.getMessage()).contains("read-only"));
    }

    static boolean isDenied(SQLException e) {
        return e.getErrorCode() == DATABASE_DENIED
                || e.getErrorCode() == TABLE_DENIED
                || e.getErrorCode() == COLUMN_DENIED;
    }
}
