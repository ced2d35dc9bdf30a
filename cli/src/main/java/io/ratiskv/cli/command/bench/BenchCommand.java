package io.ratiskv.cli.command.bench;

import io.ratiskv.cli.bench.load.BenchRun;
import io.ratiskv.cli.bench.load.Comparison;
import io.ratiskv.cli.bench.load.Comparison.Side;
import io.ratiskv.cli.bench.load.Result;
import io.ratiskv.cli.bench.load.Settings;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.cli.bench.report.ComparisonRows;
import io.ratiskv.cli.bench.report.HtmlReport;
import io.ratiskv.cli.bench.report.ResultRows;
import io.ratiskv.cli.bench.store.RatisKvTarget;
import io.ratiskv.cli.command.common.ClusterOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.local.ClusterProcesses;
import io.ratiskv.cli.local.LocalMember;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "bench",
        description = {
            "Measures the throughput and latency of a cluster, and the resources that members use per"
                    + " operation. Writes keys under --prefix and does not delete them.",
            "",
            "A workload is put, get, local-get, mixed, range, cas, txn, watch, lease, queue, add or transact. The"
                    + " suffix @N selects a closed loop with N operations in flight. The suffix :N/s selects an"
                    + " open loop that starts N operations per second, regardless of how fast the cluster"
                    + " responds; :N/s:random starts them at random times."
                    + " The default is @64. Multiple workloads run in sequence.",
            "",
            "See docs/internals/benchmarking.md for the meaning of the columns."
        },
        footer = {
            "  kvctl bench put@64,get@1000",
            "  kvctl bench put:5000/s --seconds 30 --html put.html",
            "  kvctl bench mixed@256 --reads 50 --distribution zipf -o json",
            "  kvctl bench watch:200/s --watchers 1000",
            "  kvctl bench put@256 --versus other-cluster --seconds 2",
            "  kvctl bench put --endpoints 10.0.0.5:7101 --value-size 4096"
        })
public final class BenchCommand extends SessionCommand {
    /** A member accepts this many requests in flight per connection; the client queues any more. */
    private static final int LANES_PER_CONNECTION = 1_000;

    private static final int CONNECTIONS = 3;
    private static final int CONNECTIONS_MAX = 10_000;

    /**
     * Calls in flight beyond those of the lanes: loading, counting, and completed calls that the client has not yet
     * released.
     */
    private static final int IN_FLIGHT_SPARE = 512;

    private static final int IN_FLIGHT_MAX = 1 << 20;

    private static final int ROUNDS = 10;
    private static final int ROUNDS_MAX = 1_000;

    @Mixin
    private BenchOptions options = new BenchOptions();

    @Mixin
    private ClusterOptions where = new ClusterOptions();

    @Parameters(
            arity = "1..*",
            paramLabel = "WORKLOAD",
            description = "Workloads to run, such as put@64,get@1000 or put:5000/s.")
    private List<String> typed = List.of();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Number of clients, each with its own connection to every member. Default: 3, or one per"
                    + " 1000 operations in flight if that is more.")
    private @Nullable Integer connections;

    @Option(names = "--no-load", description = "Do not load the keys first, even if they are missing.")
    private boolean noLoad;

    @Option(
            names = "--pids",
            split = ",",
            paramLabel = "PID",
            description = "Process IDs of the members, if they run on this machine but were not started by 'kvctl up'.")
    private List<Long> pids = List.of();

    @Option(names = "--html", paramLabel = "FILE", description = "Also write an HTML report with plots to this file.")
    private @Nullable Path html;

    @Option(
            names = "--versus",
            paramLabel = "DIRECTORY",
            description = "Compare throughput with a second cluster, created in this directory by 'kvctl up --dir'."
                    + " The two clusters are measured alternately.")
    private @Nullable Path versus;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Number of measurements per cluster with --versus. Default: 10.")
    private @Nullable Integer rounds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Workload> workloads = workloads();
        Settings settings = options.settings(pids());
        workloads.forEach(workload -> check(workload, settings));
        BenchProgress progress = new BenchProgress(session.console());
        try {
            return versus == null
                    ? measure(workloads, settings, progress)
                    : compare(workloads, settings, versus, progress);
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RuntimeException cause ? cause : wrapped;
        }
    }

    private int measure(List<Workload> workloads, Settings settings, BenchProgress progress)
            throws IOException, InterruptedException {
        if (rounds != null) {
            throw new UsageException("--rounds requires --versus");
        }
        List<Result> results = new ArrayList<>();
        try (RatisKvTarget target = target(workloads, settings, session::connectBusy)) {
            load(target, workloads, settings, progress);
            for (Workload workload : workloads) {
                progress.begin(workload.typed());
                results.add(BenchRun.run(target, workload, settings, progress));
            }
        } finally {
            progress.end();
        }
        show(results, settings);
        return results.stream().anyMatch(Result::everythingFailed) ? ExitCode.NO : ExitCode.OK;
    }

    private int compare(List<Workload> workloads, Settings settings, Path directory, BenchProgress progress)
            throws InterruptedException {
        int count = rounds == null ? ROUNDS : rounds;
        if (count < 1 || count > ROUNDS_MAX) {
            throw new UsageException("--rounds must be 1 to " + ROUNDS_MAX + ", is " + count);
        }
        if (workloads.stream().anyMatch(workload -> workload.offer() instanceof Workload.Open)) {
            throw new UsageException(
                    "--versus compares throughput, so it requires closed-loop workloads such as put@64");
        }
        if (html != null) {
            throw new UsageException("--html cannot be combined with --versus");
        }
        ClusterProcesses cluster = ClusterOptions.clusterIn(session.clusterDirectory(directory), "--versus");
        Settings itsSettings = options.settings(pids(cluster));
        List<Comparison> results = new ArrayList<>();
        try (RatisKvTarget one = target(workloads, settings, session::connectBusy);
                RatisKvTarget other = target(workloads, itsSettings, max -> session.connectBusy(cluster, max))) {
            load(one, workloads, settings, progress);
            load(other, workloads, itsSettings, progress);
            for (Workload workload : workloads) {
                progress.begin(workload.typed());
                results.add(Comparison.run(
                        workload, new Side(one, settings), new Side(other, itsSettings), count, progress));
            }
        } finally {
            progress.end();
        }
        Output output = session.output(Format.TABLE);
        output.all(
                "results",
                results.stream()
                        .map(output.format() == Format.JSON ? ComparisonRows::json : ComparisonRows::table)
                        .toList(),
                about(settings));
        results.forEach(result -> ComparisonRows.notes(result).forEach(session.console()::note));
        return results.stream().allMatch(result -> result.ratio().orElse(0) > 0) ? ExitCode.OK : ExitCode.NO;
    }

    private void load(RatisKvTarget target, List<Workload> workloads, Settings settings, BenchProgress progress)
            throws InterruptedException {
        if (!noLoad && workloads.stream().anyMatch(workload -> workload.kind().needsKeys())) {
            progress.begin("keys");
            BenchRun.load(target, settings, progress);
        }
    }

    private List<Workload> workloads() {
        try {
            return typed.stream()
                    .flatMap(list -> Workload.parseAll(list).stream())
                    .toList();
        } catch (IllegalArgumentException wrong) {
            throw new UsageException(String.valueOf(wrong.getMessage()));
        }
    }

    private static void check(Workload workload, Settings settings) {
        try {
            BenchRun.check(workload, settings);
        } catch (IllegalArgumentException wrong) {
            throw new UsageException(String.valueOf(wrong.getMessage()));
        }
    }

    /**
     * Creates the clients for one cluster.
     *
     * @param connect creates a client with the given limit on calls in flight
     */
    private RatisKvTarget target(List<Workload> workloads, Settings settings, IntFunction<KvClient> connect) {
        int lanes = workloads.stream()
                .mapToInt(workload -> BenchRun.lanes(workload, settings.mix()))
                .max()
                .orElse(1);
        int needed = (lanes + LANES_PER_CONNECTION - 1) / LANES_PER_CONNECTION;
        int count = connections == null ? Math.max(CONNECTIONS, needed) : connections;
        if (count < 1 || count > CONNECTIONS_MAX) {
            throw new UsageException("--connections must be 1 to " + CONNECTIONS_MAX + ", is " + count);
        }
        // A call is released only after its callback has issued the next one, so each lane needs two.
        int inFlightMax = Math.min(IN_FLIGHT_MAX, 2 * (lanes / count + 1) + IN_FLIGHT_SPARE);
        List<KvClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(connect.apply(inFlightMax));
        }
        return new RatisKvTarget(clients, settings.data());
    }

    /** Returns the process IDs given by --pids, or those of the local cluster if it is the one being measured. */
    private List<Long> pids() {
        List<String> endpoints = session.endpoints();
        Optional<ClusterProcesses> local = where.directory(session)
                .read()
                .filter(layout -> layout.endpoints().containsAll(endpoints))
                .map(layout -> new ClusterProcesses(where.directory(session), layout));
        if (local.isEmpty() && where.isGiven()) {
            throw new UsageException("the cluster in --dir is not the selected one, " + String.join(",", endpoints)
                    + ", so nothing was measured; select it with KVCTL_DIR instead");
        }
        return pids.isEmpty() ? local.map(BenchCommand::pids).orElse(List.of()) : pids;
    }

    private static List<Long> pids(ClusterProcesses cluster) {
        return cluster.members().stream()
                .map(LocalMember::process)
                .flatMap(Optional::stream)
                .map(ProcessHandle::pid)
                .toList();
    }

    private void show(List<Result> results, Settings settings) throws IOException {
        Output output = session.output(Format.TABLE);
        boolean json = output.format() == Format.JSON;
        output.all(
                "results",
                results.stream()
                        .map(json ? ResultRows::json : ResultRows::table)
                        .toList(),
                about(settings));
        results.forEach(result -> ResultRows.notes(result).forEach(session.console()::note));
        if (settings.serverPids().isEmpty()) {
            session.console()
                    .note("the members' resource usage is not reported because their process IDs are unknown;"
                            + " specify them with --pids");
        }
        if (html != null) {
            Files.writeString(session.resolve(html), HtmlReport.of(results, settings));
            session.console().note("plots: " + session.resolve(html));
        }
    }

    private static Row about(Settings settings) {
        return new Row()
                .number("keys", settings.data().keys())
                .number("keySize", settings.data().keySize())
                .number("valueSize", settings.data().valueSize())
                .text("distribution", settings.mix().distribution().name().toLowerCase(Locale.ROOT))
                .number("seed", settings.seed())
                .number("warmupMillis", settings.window().warmup().toMillis());
    }
}
