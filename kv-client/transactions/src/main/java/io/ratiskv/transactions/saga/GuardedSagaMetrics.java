package io.ratiskv.transactions.saga;

import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.transactions.Namespace;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** Wraps the application's metrics, so that their failures are logged and do not affect sagas. */
record GuardedSagaMetrics(SagaMetrics metrics) implements SagaMetrics {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    @Override
    public void stepEnded(String saga, int version, String step, boolean undo, boolean succeeded, Duration time) {
        guarded(() -> metrics.stepEnded(saga, version, step, undo, succeeded, time));
    }

    @Override
    public void phaseReached(String saga, int version, SagaStatus.Phase phase) {
        guarded(() -> metrics.phaseReached(saga, version, phase));
    }

    @Override
    public void counted(Namespace namespace, SagaCensus census) {
        guarded(() -> metrics.counted(namespace, census));
    }

    private static void guarded(Runnable report) {
        ApplicationCode.run(report::run, e -> LOG.log(Level.WARNING, "a SagaMetrics callback has failed", e));
    }
}
