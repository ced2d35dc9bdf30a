package io.ratiskv.transactions.saga;

import io.ratiskv.transactions.saga.internal.records.SagaRecord;

/** Translates the records of runners up to release 0.5, which mark a stopped saga only in the text of its error. */
final class FormerSagas {
    /** Begins the error of every stopped saga. No step name contains a space. */
    static final String STOPPED = "stopped by ";

    private FormerSagas() {}

    /** Whether such a runner has written the error, so that the field {@code stopped} is absent or out of date. */
    static boolean lacksCause(SagaRecord saga) {
        return !saga.hasErrorHash()
                || saga.getErrorHash() != saga.getLastError().hashCode();
    }

    static boolean isStopped(SagaRecord saga) {
        return saga.getLastError().startsWith(STOPPED);
    }
}
