package io.ratiskv.cli.command;

import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.local.ClusterLayout;
import io.ratiskv.cli.local.ClusterProcesses;
import io.ratiskv.cli.local.LocalMember;
import io.ratiskv.cli.local.ServerJvm;
import io.ratiskv.cli.local.SharedClasses;
import io.ratiskv.cli.local.StartOptions;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "up",
        description = "Starts a cluster on this machine and waits until it serves. Members that were stopped or killed"
                + " are started again with their data; a cluster that runs is left as it is.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  kvctl up                            three members, data in ./.ratis-kv",
            "  kvctl up --nodes 1 --dir /tmp/kv --base-port 9101",
            "  kvctl up --foreground               until Ctrl-C",
            "  kvctl up --secure                   with TLS: kvctl has a certificate for it, others need one",
            "  kvctl up --heap 2g --set snapshot.every-entries=1000000",
            "  kvctl down                          stops it; the data stays"
        })
final class UpCommand implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ClusterOptions where = new ClusterOptions();

    @Option(names = "--nodes", paramLabel = "N", description = "1, 3 or 5 members. Default: 3.")
    private @Nullable Integer nodes;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Client port of the first member; the others follow, Raft ports are 100 higher, HTTP ports"
                    + " (metrics, probes) 200. Default: 7101.")
    private @Nullable Integer basePort;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            description =
                    "Java heap of each member, such as 512m (default) or 2g; at least 416m unless bounds are lowered."
                            + " Kept for later starts.")
    private @Nullable String heap;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting of the members; see docs/configuration.md. Kept for later starts.")
    private List<String> settings = List.of();

    @Option(names = "--unset", paramLabel = "KEY", description = "Forget a setting that an earlier --set gave.")
    private List<String> unset = List.of();

    @Option(
            names = "--secure",
            description =
                    "Make certificates for the members and for an administrator, as whom kvctl works with this cluster"
                            + " from now on. Nobody is served without one. Kept for later starts.")
    private boolean secure;

    @Option(names = "--wait", paramLabel = "TIME", description = "How long to wait until it serves. Default: 60s.")
    private Duration wait = Duration.ofSeconds(60);

    @Option(names = "--foreground", description = "Stay, and stop the members at Ctrl-C.")
    private boolean foreground;

    UpCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws InterruptedException {
        check();
        ClusterProcesses cluster = cluster();
        StartOptions options = options(cluster.directory());
        ServerJvm command = ServerJvm.ofProcess(options.heap(), options.settingLines());
        Console console = session.console();
        if (foreground) {
            // Those that run already belong to somebody else.
            List<LocalMember> ours = cluster.notRunning();
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> cluster.stop(ours, DownCommand.GRACE), "stop-members"));
        }
        if (!cluster.notRunning().isEmpty()) {
            cluster.directory().tryOut(options);
        }
        List<LocalMember> started = cluster.startAll(command, archive(command));
        started.forEach(member -> console.note(
                "starting " + member.id() + " at " + member.place().endpoint() + ", log in " + member.log()));
        new Readiness(session, cluster).await(wait);
        cluster.directory().keepTried();
        if (started.isEmpty()) {
            console.note("the cluster in " + cluster.directory().path() + " is already running"
                    + (heap != null || !settings.isEmpty() || !unset.isEmpty()
                            ? "; --heap, --set and --unset are for a start: give them again after 'kvctl down'"
                            : ""));
        }
        show(cluster);
        if (foreground) {
            stay(cluster, !started.isEmpty());
        }
        return ExitCode.OK;
    }

    private ClusterProcesses cluster() {
        ClusterDirectory place = where.directory(session);
        Optional<ClusterLayout> found = place.read();
        if (found.isEmpty()) {
            ClusterLayout created = place.create(newNodes(), newBasePort());
            return new ClusterProcesses(place, secure ? place.secure(created) : created);
        }
        ClusterLayout layout = found.get();
        if (nodes != null && nodes != layout.nodes()) {
            throw new UsageException("the cluster in " + place.path() + " has " + layout.nodes() + " members, not "
                    + nodes + "; make another one with --dir, or remove this one with its data: kvctl down --wipe");
        }
        if (basePort != null && basePort != layout.basePort()) {
            throw new UsageException("the cluster in " + place.path() + " was made with --base-port "
                    + layout.basePort() + "; its addresses are part of its data");
        }
        return new ClusterProcesses(place, secure ? secured(place, layout) : layout);
    }

    /** Members get certificates when they start: all of them, or those without could not speak to the others. */
    private static ClusterLayout secured(ClusterDirectory place, ClusterLayout layout) {
        ClusterProcesses plain = new ClusterProcesses(place, layout);
        if (!layout.isSecured() && plain.notRunning().size() < layout.nodes()) {
            throw new UsageException("the cluster in " + place.path() + " runs without certificates: stop it first with"
                    + " 'kvctl down', or make another one with --dir and --base-port");
        }
        return place.secure(layout);
    }

    private int newNodes() {
        return nodes == null ? 3 : nodes;
    }

    private int newBasePort() {
        return basePort == null ? ClusterLayout.BASE_PORT : basePort;
    }

    private void check() {
        ClusterOptions.check(newNodes(), newBasePort());
        if (heap != null && !heap.matches("[0-9]{1,6}[kKmMgG]")) {
            throw new UsageException("--heap: '" + heap + "' is not a size such as 512m or 2g");
        }
        settings.forEach(setting -> {
            if (!setting.matches("[a-z][a-z0-9.-]*=.*")) {
                throw new UsageException("--set: '" + setting + "' is not KEY=VALUE");
            }
        });
    }

    private StartOptions options(ClusterDirectory place) {
        StartOptions last = place.startOptions();
        return (heap == null ? last : last.withHeap(heap)).with(settings, unset);
    }

    /** Next to the members' jars, if the script that started us names their place. */
    private static SharedClasses archive(ServerJvm command) {
        String directory = System.getProperty("kvctl.server.archives", "");
        return directory.isEmpty() ? SharedClasses.NONE : SharedClasses.in(Path.of(directory), command);
    }

    private void show(ClusterProcesses cluster) {
        Output output = session.output(Format.TABLE);
        List<Row> rows = cluster.members().stream()
                .map(member -> new Row()
                        .text("member", member.id())
                        .text("endpoint", member.place().endpoint())
                        .number("pid", member.process().map(ProcessHandle::pid).orElse(0L))
                        .text("log", member.log().toString()))
                .toList();
        output.all("members", rows, new Row().text("cluster", cluster.layout().clusterId()));
        if (output.format() == Format.TABLE) {
            session.console().note("""

                The cluster serves. Try:
                  %1$s put greeting hello
                  %1$s get greeting
                  %1$s status
                  %4$s kill leader%3$s     and then: %1$s get greeting
                  %1$s top             how busy they are; metrics at %2$s
                  %1$s console         all of it in a browser
                  %4$s down%3$s            stops it; the data stays, '%4$s up%3$s' goes on\
                """.formatted(
                            System.getProperty("kvctl.name", "kvctl") + endpoints(cluster),
                            cluster.layout().metricsOf(cluster.members().get(0).place()),
                            directory(cluster),
                            System.getProperty("kvctl.name", "kvctl")));
            cluster.directory().certificates().ifPresent(this::explain);
        }
    }

    private void explain(Path certificates) {
        session.console().note("""

                Nobody is served without a certificate. kvctl uses one with all rights by itself; the Java client gets it by
                  .certificates(Path.of("%2$s"))
                '%1$s cert issue user NAME --directory %3$s' makes one for somebody else, '%1$s user add NAME' lets them in.\
                """.formatted(
                        System.getProperty("kvctl.name", "kvctl"),
                        certificates,
                        session.typed(certificates.resolve("../..").normalize())));
    }

    /** What a call without options needs to reach this cluster and no other. */
    private String endpoints(ClusterProcesses cluster) {
        List<String> ours = cluster.layout().endpoints();
        String certificates = cluster.directory()
                .certificates()
                .map(own -> " --certificates '" + own + "'")
                .orElse("");
        return isFoundWithoutThem(ours) ? "" : " --endpoints " + String.join(",", ours) + certificates;
    }

    private boolean isFoundWithoutThem(List<String> ours) {
        try {
            return session.endpoints().equals(ours);
        } catch (UsageException nobodyNamedAny) {
            return false;
        }
    }

    private String directory(ClusterProcesses cluster) {
        Path usual = session.clusterDirectory(null).path();
        Path ours = cluster.directory().path();
        return usual.equals(ours) ? "" : " --dir '" + ours + "'";
    }

    private void stay(ClusterProcesses cluster, boolean someStarted) throws InterruptedException {
        session.console()
                .note(
                        someStarted
                                ? "\nCtrl-C stops the members that were started here."
                                : "\nCtrl-C ends this; the members ran before and go on.");
        session.console().out().flush();
        List<LocalMember> running = cluster.members();
        while (!running.isEmpty()) {
            Thread.sleep(500);
            List<LocalMember> gone = running.stream()
                    .filter(member -> member.process().isEmpty())
                    .toList();
            gone.forEach(member ->
                    session.console().note(member.id() + " has ended; 'kvctl up' in another terminal starts it again"));
            running = running.stream().filter(member -> !gone.contains(member)).toList();
        }
    }
}
