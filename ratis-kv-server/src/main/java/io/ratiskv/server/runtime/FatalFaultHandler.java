package io.ratiskv.server.runtime;

import org.jspecify.annotations.Nullable;

/**
 * Terminates the process after a local fault, such as a disk error, a checksum mismatch or an impossible state. A
 * member that continued could diverge from the others, and a half-working member does more harm than a stopped one.
 * Test implementations record the fault instead.
 */
@FunctionalInterface
public interface FatalFaultHandler {
    /**
     * Logs the fault and terminates the process; does not return in production.
     *
     * @param sentence what happened and what the operator can do
     */
    void halt(String sentence, @Nullable Throwable cause);

    /**
     * Terminates the process because this member was removed from the cluster. This is not a fault, and a restart would
     * not help.
     *
     * @param sentence the message to log
     */
    default void left(String sentence) {
        halt(sentence, null);
    }
}
