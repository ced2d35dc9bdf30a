package io.ratiskv.cli.command.queue;

import io.ratiskv.rabbitmq.RouteMetric;
import io.ratiskv.rabbitmq.RouteStatus;
import java.math.BigDecimal;
import java.util.List;

/** Formats the metrics of a bridge in the text format of Prometheus. */
final class BridgeMetrics {
    private BridgeMetrics() {}

    static String page(List<RouteStatus> routes) {
        StringBuilder page = new StringBuilder();
        for (RouteMetric metric : RouteMetric.values()) {
            String name = metric.meterName().replace('.', '_') + (metric.isCounter() ? "_total" : "");
            page.append("# HELP %s %s\n".formatted(name, metric.description()));
            page.append("# TYPE %s %s\n".formatted(name, metric.isCounter() ? "counter" : "gauge"));
            for (RouteStatus route : routes) {
                String value = BigDecimal.valueOf(metric.of(route)).toPlainString();
                page.append("%s{route=\"%s\"} %s\n"
                        .formatted(name, escaped(route.route().name()), value));
            }
        }
        return page.toString();
    }

    static String escaped(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
