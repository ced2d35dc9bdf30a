package io.ratiskv.cli.command.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.console.http.WebConnections;
import io.ratiskv.cli.console.http.WebPort;
import io.ratiskv.cli.console.http.WebResponse;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.rabbitmq.RouteMetric;
import io.ratiskv.rabbitmq.RouteStatus;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves the metrics of a bridge at {@code /metrics}, in the text format of Prometheus. */
final class BridgeMetricsPort implements AutoCloseable {
    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final int PORT_MAX = 65_535;

    private final WebConnections connections;
    private final WebPort port;

    /**
     * Starts serving.
     *
     * @throws UsageException if the address cannot be used
     */
    BridgeMetricsPort(InetSocketAddress address, Supplier<List<RouteStatus>> status) {
        connections = new WebConnections(request -> CompletableFuture.completedFuture(
                request.path().equals("/metrics")
                        ? WebResponse.of(200, TYPE, page(status.get()).getBytes(UTF_8))
                        : WebResponse.of(404, TYPE, "only /metrics is served\n".getBytes(UTF_8))));
        try {
            port = WebPort.open(address, connections);
        } catch (IOException e) {
            throw new UsageException("--metrics: " + e.getMessage());
        }
    }

    /** Parses {@code [HOST:]PORT}; without a host the port is for this machine only. */
    static InetSocketAddress address(String typed) {
        int colon = typed.lastIndexOf(':');
        String digits = typed.substring(colon + 1);
        int port = digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : 0;
        if (colon == 0 || port < 1 || port > PORT_MAX) {
            throw new UsageException("--metrics must be PORT or HOST:PORT, with a port of 1 to " + PORT_MAX);
        }
        InetSocketAddress address = colon < 0
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
                : new InetSocketAddress(typed.substring(0, colon), port);
        if (address.isUnresolved()) {
            throw new UsageException("--metrics: the host name cannot be resolved");
        }
        return address;
    }

    int port() {
        return port.port();
    }

    private static String page(List<RouteStatus> routes) {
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

    private static String escaped(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    @Override
    public void close() {
        connections.close();
        port.close();
    }
}
