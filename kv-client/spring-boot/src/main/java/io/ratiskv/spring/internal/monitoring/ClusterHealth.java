package io.ratiskv.spring.internal.monitoring;

import io.ratiskv.spring.internal.client.Reachability;
import io.ratiskv.spring.internal.listener.KvListeners;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Checks whether every cluster responds and no listener is stalled. */
final class ClusterHealth extends AbstractHealthIndicator {
    /** Below one second, the default timeout of a Kubernetes probe, which must succeed without the cluster. */
    private static final Duration OPTIONAL_TIMEOUT = Duration.ofMillis(500);

    private final ListableBeanFactory beans;
    private final KvListeners listeners;
    private final boolean isRequired;

    /** @param isRequired if false, an outage is UNKNOWN, which does not affect the application's overall status */
    ClusterHealth(ListableBeanFactory beans, KvListeners listeners, boolean isRequired) {
        super("The health check of the cluster failed");
        this.beans = beans;
        this.listeners = listeners;
        this.isRequired = isRequired;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        Map<String, String> problems = new TreeMap<>(
                Reachability.problems(beans, isRequired ? Reachability.ELECTION_TIMEOUT : OPTIONAL_TIMEOUT));
        // An outage also stalls the listeners.
        boolean isTolerated = !isRequired && !problems.isEmpty();
        problems.putAll(listeners.problems());
        health.status(problems.isEmpty() ? Status.UP : isTolerated ? Status.UNKNOWN : Status.DOWN);
        health.withDetails(problems);
    }
}
