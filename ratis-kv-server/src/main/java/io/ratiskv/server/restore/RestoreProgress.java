package io.ratiskv.server.restore;

/** Receives the progress of a restore. */
@FunctionalInterface
interface RestoreProgress {
    /**
     * @param what is being done
     * @param bytes of {@code total} are done
     */
    void at(String what, long bytes, long total);
}
