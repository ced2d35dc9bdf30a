package io.ratiskv.cli.command.queue;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.MetricsPort;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.output.RowSink;
import io.ratiskv.cli.session.Access;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.NamedCluster;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.link.LinkRoute;
import io.ratiskv.client.link.LinkStatus;
import io.ratiskv.client.link.QueueLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "link",
        description = "Carries messages from one cluster to another, exactly once. See docs/develop/links.md.",
        footer = {"  kvctl link run --from shop:7100 --to warehouse:7100 orders=incoming"},
        subcommands = LinkCommand.Run.class)
public final class LinkCommand extends CommandGroup {
    @Command(
            name = "run",
            description = {
                "Carries messages exactly once and in group order, until Ctrl-C or SIGTERM. Prints a route whenever its"
                        + " state or problem changes. A blocked route keeps retrying. Several processes may run the same routes.",
                "Exits with 1 if every route has stopped because an operator must decide, as after a restore."
            },
            footer = {
                "  kvctl link run --from shop:7100 --to warehouse:7100 orders=incoming returns",
                "  kvctl link run --from a:7100 --from-certificates a/link --to b:7100 --to-certificates b/link orders"
            })
    static final class Run extends SessionCommand {
        private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

        /** The process must end within the grace time of a signal, even if a cluster does not respond. */
        private static final Duration DRAIN = Duration.ofSeconds(1);

        @Parameters(
                arity = "1..*",
                paramLabel = "QUEUE[=QUEUE]",
                description = "A source queue and its target queue, which has the same name by default.")
        private List<String> queues = List.of();

        @Option(
                names = "--from",
                required = true,
                split = ",",
                paramLabel = "HOST:PORT",
                description = "Client addresses of some or all members of the source cluster.")
        private List<String> from = List.of();

        @Option(
                names = "--from-certificates",
                paramLabel = "PATH",
                description =
                        "For a secured source: a directory with tls.crt, tls.key and ca.crt, or for a login the members' ca.crt.")
        private @Nullable Path fromCertificates;

        @Option(names = "--from-user", paramLabel = "NAME", description = "Log in to the source as this user.")
        private @Nullable String fromUser;

        @Option(
                names = "--from-password-file",
                paramLabel = "FILE",
                description = "File with the password of --from-user on a single line.")
        private @Nullable Path fromPasswordFile;

        @Option(names = "--from-token-file", paramLabel = "FILE", description = "Log in to the source with this JWT.")
        private @Nullable Path fromTokenFile;

        @Option(
                names = "--to",
                required = true,
                split = ",",
                paramLabel = "HOST:PORT",
                description = "Client addresses of some or all members of the target cluster.")
        private List<String> to = List.of();

        @Option(
                names = "--to-certificates",
                paramLabel = "PATH",
                description =
                        "For a secured target: a directory with tls.crt, tls.key and ca.crt, or for a login the members' ca.crt.")
        private @Nullable Path toCertificates;

        @Option(names = "--to-user", paramLabel = "NAME", description = "Log in to the target as this user.")
        private @Nullable String toUser;

        @Option(
                names = "--to-password-file",
                paramLabel = "FILE",
                description = "File with the password of --to-user on a single line.")
        private @Nullable Path toPasswordFile;

        @Option(names = "--to-token-file", paramLabel = "FILE", description = "Log in to the target with this JWT.")
        private @Nullable Path toTokenFile;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Name of the link, which keeps its state under links/NAME/ at the target. Give each"
                        + " source cluster its own. Default: 'default'.")
        private String name = LinkRoute.DEFAULT_NAME;

        @Option(
                names = "--accept-repeats",
                paramLabel = "CLUSTER",
                description = "Continue with this restored source, although messages may be carried again.")
        private String acceptedSource = "";

        @Option(
                names = "--accept-losses",
                paramLabel = "CLUSTER",
                description = "Continue with this restored target, although carried messages may be lost.")
        private String acceptedTarget = "";

        @Option(names = "--metrics", paramLabel = "[HOST:]PORT", description = MetricsPort.DESCRIPTION)
        private @Nullable String metrics;

        @Override
        public Integer call() throws IOException, InterruptedException {
            List<LinkRoute> routes = queues.stream().map(this::route).toList();
            InetSocketAddress metricsAddress = metrics == null ? null : MetricsPort.address(metrics);
            Access sourceAccess = new NamedCluster(
                            "--from", from, fromCertificates, fromUser, fromPasswordFile, fromTokenFile)
                    .access(session);
            Access targetAccess =
                    new NamedCluster("--to", to, toCertificates, toUser, toPasswordFile, toTokenFile).access(session);
            RowSink shown = session.output(Format.SIMPLE).live();
            CountDownLatch ended = new CountDownLatch(1);
            // The shutdown signal is closed last: the process must not exit before the link has released its messages.
            try (ShutdownSignal shutdown = new ShutdownSignal(ended::countDown);
                    KvClient source = session.clients().connect(sourceAccess);
                    KvClient target = session.clients().connect(targetAccess)) {
                int exitCode;
                try (QueueLink link = QueueLink.start(source, target, routes);
                        MetricsPort _ = metricsAddress == null
                                ? null
                                : new MetricsPort(metricsAddress, () -> LinkMetrics.page(link.status()))) {
                    exitCode = watch(link, shown, ended);
                }
                source.close(DRAIN);
                target.close(DRAIN);
                return shutdown.endsWith(exitCode);
            }
        }

        private LinkRoute route(String typed) {
            String[] ends = typed.split("=", -1);
            if (ends.length > 2 || ends[0].isEmpty() || ends[ends.length - 1].isEmpty()) {
                throw new UsageException("'" + typed + "' is not QUEUE or QUEUE=QUEUE");
            }
            return new LinkRoute(name, ends[0], ends[ends.length - 1], acceptedSource, acceptedTarget);
        }

        private static int watch(QueueLink link, RowSink shown, CountDownLatch ended) throws InterruptedException {
            Map<LinkRoute, LinkStatus> last = new HashMap<>();
            do {
                List<LinkStatus> now = link.status();
                for (LinkStatus status : now) {
                    LinkStatus before = last.put(status.route(), status);
                    if (before == null
                            || before.state() != status.state()
                            || !before.problem().equals(status.problem())) {
                        shown.row(row(status));
                    }
                }
                if (now.stream().allMatch(status -> status.state() == LinkStatus.State.STOPPED)) {
                    return ExitCode.NO;
                }
            } while (!ended.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
            link.close();
            link.status().forEach(status -> shown.row(row(status)));
            return ExitCode.OK;
        }

        private static Row row(LinkStatus status) {
            return new Row()
                    .text(
                            "route",
                            status.route().sourceQueue() + "=" + status.route().targetQueue())
                    .text("state", status.state().name())
                    .number("carried", status.carried())
                    .text("problem", status.problem().orElse(""));
        }
    }
}
