package io.ratiskv.spring;

import io.ratiskv.spring.internal.listener.KvListeners;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** The health indicator for Boot 3: reports whether every cluster responds and no listener is stalled. */
final class KvHealthOfBoot3 extends AbstractHealthIndicator {
    private final ListableBeanFactory beans;
    private final KvListeners listeners;

    KvHealthOfBoot3(ListableBeanFactory beans, KvListeners listeners) {
        super("The health check of the cluster failed");
        this.beans = beans;
        this.listeners = listeners;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        Map<String, String> problems = new TreeMap<>(Reachability.problems(beans));
        problems.putAll(listeners.problems());
        if (problems.isEmpty()) {
            builder.up();
        } else {
            builder.down().withDetails(problems);
        }
    }
}
