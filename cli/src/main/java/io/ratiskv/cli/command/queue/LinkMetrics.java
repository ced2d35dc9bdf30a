package io.ratiskv.cli.command.queue;

import io.ratiskv.client.link.LinkStatus;
import java.time.Instant;
import java.util.List;
import java.util.function.ToLongFunction;

/** Formats the metrics of a link in the text format of Prometheus. */
final class LinkMetrics {
    private record Metric(String name, String help, ToLongFunction<LinkStatus> value) {}

    private static final List<Metric> METRICS = List.of(
            new Metric(
                    "running", "1 if the route runs without a problem.", route -> is(route, LinkStatus.State.RUNNING)),
            new Metric(
                    "stopped", "1 if the route waits for an operator.", route -> is(route, LinkStatus.State.STOPPED)),
            new Metric(
                    "complete_timestamp_seconds",
                    "Messages that were ready before this time are carried; an estimate.",
                    route -> route.completeAt().map(Instant::getEpochSecond).orElse(0L)),
            new Metric(
                    "lag_seconds",
                    "How far the route is behind.",
                    route -> route.lag().toSeconds()),
            new Metric("waiting_messages", "Messages in the source queue, except delayed ones.", LinkStatus::waiting),
            new Metric("carried_total", "Messages that this process has carried.", LinkStatus::carried),
            new Metric("conflicts_total", "Times that this process has yielded to another.", LinkStatus::conflicts));

    private LinkMetrics() {}

    private static long is(LinkStatus route, LinkStatus.State state) {
        return route.state() == state ? 1 : 0;
    }

    static String page(List<LinkStatus> routes) {
        StringBuilder page = new StringBuilder();
        for (Metric metric : METRICS) {
            String name = "ratiskv_link_" + metric.name();
            page.append("# HELP %s %s\n".formatted(name, metric.help()));
            page.append("# TYPE %s %s\n".formatted(name, name.endsWith("_total") ? "counter" : "gauge"));
            for (LinkStatus status : routes) {
                page.append("%s{link=\"%s\",source=\"%s\",target=\"%s\"} %s\n"
                        .formatted(
                                name,
                                status.route().name(),
                                BridgeMetrics.escaped(status.route().sourceQueue()),
                                BridgeMetrics.escaped(status.route().targetQueue()),
                                metric.value().applyAsLong(status)));
            }
        }
        return page.toString();
    }
}
