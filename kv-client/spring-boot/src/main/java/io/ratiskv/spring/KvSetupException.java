package io.ratiskv.spring;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the application cannot start because its configuration or its use of the starter is invalid. Spring Boot
 * prints the message and the {@linkplain #remedy remedy} instead of a stack trace.
 */
public final class KvSetupException extends RuntimeException {
    private final String remedy;

    /** Creates an exception with a sentence that describes the problem, and one that says how to solve it. */
    public KvSetupException(String problem, String remedy, @Nullable Throwable cause) {
        super(problem, cause);
        this.remedy = remedy;
    }

    /** Returns the action that solves the problem. */
    public String remedy() {
        return remedy;
    }
}
