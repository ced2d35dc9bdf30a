package io.ratiskv.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.ratiskv.transactions.saga.SagaMetrics;
import io.ratiskv.transactions.saga.SagaStatus;
import java.time.Duration;
import java.util.Locale;

/**
 * Reports sagas to Micrometer. The timer {@code ratis.kv.saga.steps} records the duration of each attempt, and the
 * counter {@code ratis.kv.saga.phases} counts the phases that sagas have reached. Alert on the phase {@code stuck}.
 */
public final class SagaMeters implements SagaMetrics {
    private final MeterRegistry registry;

    /** Creates metrics that are registered with the given registry. */
    public SagaMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void stepEnded(String saga, int version, String step, boolean undo, boolean succeeded, Duration time) {
        registry.timer(
                        "ratis.kv.saga.steps",
                        "saga",
                        saga,
                        "version",
                        Integer.toString(version),
                        "step",
                        step,
                        "undo",
                        Boolean.toString(undo),
                        "outcome",
                        succeeded ? "success" : "failure")
                .record(time);
    }

    @Override
    public void phaseReached(String saga, int version, SagaStatus.Phase phase) {
        registry.counter(
                        "ratis.kv.saga.phases",
                        "saga",
                        saga,
                        "version",
                        Integer.toString(version),
                        "phase",
                        phase.name().toLowerCase(Locale.ROOT))
                .increment();
    }
}
