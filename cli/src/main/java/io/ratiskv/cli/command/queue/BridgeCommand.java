package io.ratiskv.cli.command.queue;

import com.rabbitmq.client.ConnectionFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.MetricsPort;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.output.RowSink;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.rabbitmq.AmqpUri;
import io.ratiskv.rabbitmq.BridgeMeters;
import io.ratiskv.rabbitmq.InboundRoute;
import io.ratiskv.rabbitmq.OutboundRoute;
import io.ratiskv.rabbitmq.RabbitBridge;
import io.ratiskv.rabbitmq.Route;
import io.ratiskv.rabbitmq.RouteStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "bridge",
        description =
                "Forwards messages between ratis-kv and RabbitMQ. See docs/develop/rabbitmq.md for the guarantees.",
        footer = {
            "  kvctl bridge check --out orders --in replies     check that both ends of each route exist",
            "  kvctl bridge run --out orders --in replies       forward messages until Ctrl-C"
        },
        subcommands = {BridgeCommand.Run.class, BridgeCommand.Check.class})
public final class BridgeCommand extends CommandGroup {
    static PrometheusMeterRegistry meters(RabbitBridge bridge) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new BridgeMeters(bridge).bindTo(registry);
        return registry;
    }

    /** Options for the broker's address and the routes. */
    static final class Routes {
        private static final String URI = "KVCTL_AMQP_URI";
        private static final String LOCAL = "amqp://guest:guest@127.0.0.1:5672";

        @Option(
                names = "--amqp",
                paramLabel = "URI",
                description = "URI of the broker: amqp://USER:PASSWORD@HOST:PORT/VHOST, or amqps://. Default: $" + URI
                        + ", which keeps the password out of the process list, or else " + LOCAL + ".")
        private @Nullable String amqp;

        @Option(
                names = "--out",
                paramLabel = "QUEUE[=TO]",
                description = "Forward messages from a ratis-kv queue to RabbitMQ. TO is a queue (default: the same"
                        + " name), EXCHANGE/KEY, or EXCHANGE/ to use each message's routing key. May be repeated.")
        private List<String> out = List.of();

        @Option(
                names = "--in",
                paramLabel = "QUEUE[=TO]",
                description = "Forward messages from a RabbitMQ queue to the ratis-kv queue TO (default: the same"
                        + " name). May be repeated.")
        private List<String> in = List.of();

        @Option(
                names = "--reject",
                description = "Reject messages that ratis-kv cannot accept. They go to the dead-letter exchange of"
                        + " their RabbitMQ queue, and are lost if it has none. By default they stay in the queue"
                        + " and the route reports them.")
        private boolean reject;

        @Option(
                names = "--prefetch",
                paramLabel = "N",
                description = "Maximum number of messages in flight. Default: 100.")
        private int prefetch = Route.PREFETCH;

        List<Route> routes() {
            List<Route> routes = new ArrayList<>();
            if (prefetch < 1 || prefetch > 1_000) {
                throw new UsageException("--prefetch must be 1 to 1000, is " + prefetch);
            }
            out.forEach(typed -> routes.add(outbound(typed).prefetch(prefetch)));
            for (String typed : in) {
                String[] ends = ends("--in", typed);
                InboundRoute route = InboundRoute.from(ends[0]).toQueue(ends[1]).prefetch(prefetch);
                routes.add(reject ? route.rejecting() : route);
            }
            if (routes.isEmpty()) {
                throw new UsageException("specify at least one route with --out QUEUE or --in QUEUE");
            }
            return routes;
        }

        private static OutboundRoute outbound(String typed) {
            String[] ends = ends("--out", typed);
            int slash = ends[1].indexOf('/');
            OutboundRoute route = OutboundRoute.from(ends[0]);
            return slash < 0 || ends[1].equals(ends[0])
                    ? route.toQueue(ends[1])
                    : route.toExchange(ends[1].substring(0, slash), ends[1].substring(slash + 1));
        }

        private static String[] ends(String option, String typed) {
            if (typed.matches("(?is)(.*=)?amqps?://.*")) {
                throw new UsageException(option + " takes a queue name; specify the broker's URI with --amqp");
            }
            int equals = typed.indexOf('=');
            String from = equals < 0 ? typed : typed.substring(0, equals);
            String to = equals < 0 ? typed : typed.substring(equals + 1);
            if (from.isEmpty() || to.isEmpty()) {
                throw new UsageException(option + ": '" + typed + "' is not QUEUE or QUEUE=TO");
            }
            return new String[] {from, to};
        }

        ConnectionFactory broker(Session session) {
            String uri = amqp != null ? amqp : session.console().environment().getOrDefault(URI, LOCAL);
            try {
                return AmqpUri.parse(uri);
            } catch (IllegalArgumentException malformed) {
                throw new UsageException((amqp != null ? "--amqp" : URI)
                        + " is not amqp://USER:PASSWORD@HOST:PORT/VHOST: " + malformed.getMessage());
            }
        }
    }

    @Command(
            name = "run",
            description = {
                "Forwards messages until Ctrl-C or SIGTERM. Prints the routes whenever the state or"
                        + " problem of one changes. A blocked route keeps retrying.",
                "Exits with 1 if every route has stopped because of a problem that an operator must solve."
            },
            footer = {
                "  kvctl bridge run --out orders --in replies",
                "  kvctl bridge run --out orders=events/order.created --amqp amqp://user:password@broker",
                "  kvctl bridge run --in legacy=orders --reject --metrics 9464"
            })
    static final class Run extends SessionCommand {
        private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

        @Mixin
        private Routes routes = new Routes();

        @Option(names = "--metrics", paramLabel = "[HOST:]PORT", description = MetricsPort.DESCRIPTION)
        private @Nullable String metrics;

        @Override
        public Integer call() throws InterruptedException {
            List<Route> wanted = routes.routes();
            ConnectionFactory broker = routes.broker(session);
            InetSocketAddress metricsAddress = metrics == null ? null : MetricsPort.address(metrics);
            CountDownLatch ended = new CountDownLatch(1);
            // The shutdown signal is closed last: the process must not exit before the bridge has settled its messages.
            try (ShutdownSignal shutdown = new ShutdownSignal(ended::countDown);
                    KvClient db = session.connect();
                    RabbitBridge bridge = RabbitBridge.start(db, broker, wanted);
                    MetricsPort _ =
                            metricsAddress == null ? null : new MetricsPort(metricsAddress, meters(bridge)::scrape)) {
                RowSink shown = session.output(Format.SIMPLE).live();
                List<Optional<String>> problems = new ArrayList<>();
                List<RouteStatus.State> states = new ArrayList<>();
                do {
                    List<RouteStatus> now = bridge.status();
                    if (!now.stream().map(RouteStatus::problem).toList().equals(problems)
                            || !now.stream().map(RouteStatus::state).toList().equals(states)) {
                        now.forEach(status -> shown.row(row(status)));
                    }
                    problems = now.stream().map(RouteStatus::problem).toList();
                    states = now.stream().map(RouteStatus::state).toList();
                    if (states.stream().allMatch(state -> state == RouteStatus.State.STOPPED)) {
                        return shutdown.endsWith(ExitCode.NO);
                    }
                } while (!ended.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
                bridge.status().forEach(status -> shown.row(row(status)));
                return shutdown.endsWith(ExitCode.OK);
            }
        }

        private static Row row(RouteStatus status) {
            return new Row()
                    .text("route", status.route().name())
                    .text("state", status.state().name())
                    .number("carried", status.carried())
                    .number("returned", status.returned())
                    .number("duplicates", status.duplicates())
                    .number("rejected", status.rejected())
                    .number("withoutId", status.withoutId())
                    .text("problem", status.problem().orElse(""));
        }
    }

    @Command(
            name = "check",
            description = "Checks that both ends of each route exist, without forwarding or declaring anything."
                    + " Exits with 1 if one is missing.",
            footer = {"  kvctl bridge check --out orders --in replies"})
    static final class Check extends SessionCommand {
        @Mixin
        private Routes routes = new Routes();

        @Override
        public Integer call() {
            List<Route> wanted = routes.routes();
            ConnectionFactory broker = routes.broker(session);
            try (KvClient db = session.connect()) {
                Map<Route, Optional<String>> found = RabbitBridge.check(db, broker, wanted);
                List<Row> rows = found.entrySet().stream()
                        .map(entry -> new Row()
                                .text("route", entry.getKey().name())
                                .text("problem", entry.getValue().orElse("")))
                        .toList();
                list(session, "routes", rows, "");
                return found.values().stream().allMatch(Optional::isEmpty) ? ExitCode.OK : ExitCode.NO;
            }
        }
    }
}
