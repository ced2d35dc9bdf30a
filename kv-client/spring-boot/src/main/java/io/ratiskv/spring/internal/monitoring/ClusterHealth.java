package io.ratiskv.spring.internal.monitoring;

import io.ratiskv.spring.internal.client.Reachability;
import io.ratiskv.spring.internal.listener.KvListeners;
import io.ratiskv.spring.internal.support.StartupProblems;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.ListableBeanFactory;

/** Checks whether every cluster responds and no listener is stalled. */
final class ClusterHealth {
    /** Below one second, the default timeout of a Kubernetes probe, which must succeed without the cluster. */
    private static final Duration OPTIONAL_TIMEOUT = Duration.ofMillis(500);

    /** @param status the code of a health status in Boot 3 and 4 */
    record Result(String status, Map<String, String> problems) {}

    private final ListableBeanFactory beans;
    private final KvListeners listeners;
    private final boolean isRequired;

    /** @param isRequired if false, an outage is UNKNOWN, which does not affect the application's overall status */
    ClusterHealth(ListableBeanFactory beans, KvListeners listeners, boolean isRequired) {
        this.beans = beans;
        this.listeners = listeners;
        this.isRequired = isRequired;
    }

    Result check() {
        Map<String, String> problems = new TreeMap<>(
                Reachability.problems(beans, isRequired ? Reachability.ELECTION_TIMEOUT : OPTIONAL_TIMEOUT));
        // An outage also stalls the listeners.
        boolean isTolerated = !isRequired && !problems.isEmpty();
        problems.putAll(listeners.problems());
        String status = problems.isEmpty() ? "UP" : isTolerated ? "UNKNOWN" : "DOWN";
        // These leave the status alone, because all instances have them, and a restart does not help.
        beans.getBeanProvider(StartupProblems.class).stream()
                .flatMap(startup -> startup.reported().stream())
                .forEach(problem -> problems.merge("transactions", problem, (first, next) -> first + " " + next));
        return new Result(status, problems);
    }
}
