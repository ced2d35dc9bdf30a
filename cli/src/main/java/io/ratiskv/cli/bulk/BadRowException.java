package io.ratiskv.cli.bulk;

import java.io.IOException;

/** Thrown when a row cannot be converted to a key and a value. The message gives the line and the problem. */
public final class BadRowException extends IOException {
    private static final long serialVersionUID = 1;

    BadRowException(long line, String problem) {
        super("line " + line + ": " + problem);
    }

    /** For a setting, whose line is not known. The problem must identify it. */
    BadRowException(String problem) {
        super(problem);
    }
}
