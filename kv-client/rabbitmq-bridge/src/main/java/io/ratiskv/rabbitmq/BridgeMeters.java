package io.ratiskv.rabbitmq;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Registers each {@link RouteMetric} of a bridge with Micrometer, tagged with {@code route}. The application provides
 * Micrometer.
 */
public final class BridgeMeters implements MeterBinder {
    private final RabbitBridge bridge;

    /** Creates the metrics of the given bridge. */
    public BridgeMeters(RabbitBridge bridge) {
        this.bridge = bridge;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        List<RouteStatus> routes = bridge.status();
        for (int i = 0; i < routes.size(); i++) {
            for (RouteMetric metric : RouteMetric.values()) {
                register(registry, metric, i, routes.get(i).route().name());
            }
        }
    }

    private void register(MeterRegistry registry, RouteMetric metric, int index, String route) {
        ToDoubleFunction<RabbitBridge> value = of -> metric.of(of.status().get(index));
        if (metric.isCounter()) {
            FunctionCounter.builder(metric.meterName(), bridge, value)
                    .description(metric.description())
                    .tag("route", route)
                    .register(registry);
        } else {
            Gauge.builder(metric.meterName(), bridge, value)
                    .description(metric.description())
                    .tag("route", route)
                    .strongReference(true)
                    .register(registry);
        }
    }
}
