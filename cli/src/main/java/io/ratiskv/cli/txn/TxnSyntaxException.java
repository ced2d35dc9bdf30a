package io.ratiskv.cli.txn;

/** Thrown when a transaction has a syntax error. The message gives the line and what was expected. */
public final class TxnSyntaxException extends Exception {
    private static final long serialVersionUID = 1;

    TxnSyntaxException(int line, String problem) {
        super("line " + line + ": " + problem);
    }
}
