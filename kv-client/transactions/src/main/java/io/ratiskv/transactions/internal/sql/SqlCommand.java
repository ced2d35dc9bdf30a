package io.ratiskv.transactions.internal.sql;

/**
 * What one command in the application's SQL means for the session of a branch.
 *
 * @param refusal the message for a command that is refused; otherwise empty
 */
public record SqlCommand(Kind kind, String refusal) {
    static final SqlCommand NEUTRAL = new SqlCommand(Kind.NEUTRAL, "");
    public static final SqlCommand QUERY = new SqlCommand(Kind.QUERY, "");
    public static final SqlCommand PROGRAM = new SqlCommand(Kind.PROGRAM, "");
    public static final SqlCommand WRITE = new SqlCommand(Kind.WRITE, "");
    public static final SqlCommand READ_ONLY = new SqlCommand(Kind.READ_ONLY, "");

    static final SqlCommand TRANSACTION_CONTROL = new SqlCommand(
            Kind.REFUSED, "SQL text cannot begin or end a transaction inside a JTA transaction: remove the statement");
    static final SqlCommand TRANSACTION_DEFAULTS = new SqlCommand(
            Kind.REFUSED,
            "SQL text cannot change the session's transaction characteristics inside a distributed transaction: set the"
                    + " isolation level and the read-only mode when the transaction begins, or on the pool");
    public static final SqlCommand SAVEPOINT = new SqlCommand(
            Kind.REFUSED,
            "a global transaction has no savepoints, because a rollback to one would not undo its other parts: remove"
                    + " the savepoint or the nested transaction");

    public enum Kind {
        /** Changes no rows. */
        NEUTRAL,
        /** May write or lock rows, for example in a function. */
        QUERY,
        /** May run a stored program or a compound statement. */
        PROGRAM,
        /** Has an effect that must be committed. */
        WRITE,
        /** Makes the rest of the transaction read-only, which MySQL and MariaDB cannot do themselves. */
        READ_ONLY,
        /** Fails the whole transaction, for example because it would end the server's transaction. */
        REFUSED
    }
}
