package io.ratiskv.jepsen.peers.transfer;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.Machine;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.testing.database.MysqlServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares two-phase commit over two databases with ratis-kv and with Narayana, including crash recovery.
 */
@Command(
        name = "transfers",
        header = "Compares two-phase commit with Narayana's.",
        description = {
            "Transfers money between two database servers, coordinated by ratis-kv on three members and by"
                    + " Narayana with its log in local files. Then kills the coordinating process under load, deletes"
                    + " its disk and starts another instance. Reports the time until no branch is left prepared, and"
                    + " the amount of money missing.",
            ""
        })
public final class TransfersCommand extends Benchmark {
    static final String OURS = "ours";

    private static final String MEMBER_HEAP = "512m";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description = "Product of both servers: postgresql, mysql (mysqld on the PATH) or mariadb (mariadbd).")
    private TransferDatabase.Kind kind = TransferDatabase.Kind.POSTGRESQL;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Least duration of the load before the first measurement. From 10 s on, it continues until the"
                            + " JIT compilers are idle.")
    private int warmUpSeconds = 90;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each measurement.")
    private int seconds = 30;

    @Option(
            names = "--outstanding",
            split = ",",
            defaultValue = "1,16,64",
            paramLabel = "N",
            description = "Numbers of concurrent transfers.")
    private List<Integer> outstanding = List.of();

    @Option(
            names = "--managers",
            split = ",",
            defaultValue = "ours,narayana",
            paramLabel = "NAME",
            description = "Transaction managers to measure: ours (ratis-kv) or narayana.")
    private List<String> managers = List.of();

    @Option(
            names = "--settle-seconds",
            paramLabel = "SECONDS",
            description = "Maximum time to wait for recovery after the crash.")
    private int settleSeconds = 120;

    @Option(names = "--no-recovery", description = "Measure only the throughput, without the crash and the recovery.")
    private boolean skipsRecovery;

    private final List<Sample> throughput = new ArrayList<>();
    private final List<Sample> recovery = new ArrayList<>();

    @Override
    protected void validate() {
        requireAtLeast("--warm-up", warmUpSeconds, 0);
        requireAtLeast("--seconds", seconds, 1);
        outstanding.forEach(count -> requireAtLeast("--outstanding", count, 1));
        if (!List.of(OURS, "narayana").containsAll(managers)) {
            throw new IllegalArgumentException(
                    "--managers accepts ours and narayana, but is " + String.join(",", managers));
        }
        kind.product().ifPresent(TransfersCommand::requireUsable);
    }

    private static void requireUsable(MysqlServer.Product product) {
        try {
            if (!product.isAvailable()) {
                throw new IllegalArgumentException(
                        product.unavailableMessage() + ". Install it, or choose another with --database.");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Machine.requireDisk(Path.of(System.getProperty("java.io.tmpdir")), "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR");
    }

    @Override
    protected List<Table> measure() throws Exception {
        for (String manager : managers) {
            if (manager.equals(OURS)) {
                // Members use CPU time even when they are idle, so they do not run beside the other manager.
                try (LocalCluster cluster = LocalCluster.start(ClusterSpec.named("transfers")
                        .root(directory())
                        .productionJvm(MEMBER_HEAP)
                        .ownSessions())) {
                    measure(manager, cluster.endpoints(), cluster.directory());
                }
            } else {
                Path directory = directory().toAbsolutePath().resolve("transfers-" + manager);
                Directories.delete(directory);
                measure(manager, "", directory);
            }
        }
        Table speed = Table.of("Transfers between two " + kind.title() + " databases.", throughput, List.of());
        return skipsRecovery
                ? List.of(speed)
                : List.of(
                        speed,
                        Table.of("Recovery after the coordinator crashes and loses its disk.", recovery, List.of()));
    }

    /** Measures one manager. {@code members} is empty if the manager keeps its own log. */
    private void measure(String manager, String members, Path directory) throws Exception {
        try (TransferDatabase first = TransferDatabase.start(kind);
                TransferDatabase second = TransferDatabase.start(kind);
                ServerProcess process = ServerProcess.inOwnSession(manager, directory.resolve(manager));
                ServerProcess successor =
                        ServerProcess.inOwnSession(manager, directory.resolve(manager + "-successor"))) {
            long before = first.total() + second.total();
            start(
                    process,
                    manager,
                    members,
                    first,
                    second,
                    outstanding.stream().map(String::valueOf).collect(Collectors.joining(",")));
            awaitResults(manager, process);
            if (skipsRecovery) {
                return;
            }

            // The process keeps transferring. Let it reach full concurrency again before the kill.
            TimeUnit.SECONDS.sleep(1);
            process.kill();
            Directories.delete(log(process));
            long killed = System.nanoTime();
            int inDoubt = first.prepared() + second.prepared();
            start(successor, manager, members, first, second, "0");
            while (first.prepared() + second.prepared() > 0 && seconds(killed) < settleSeconds) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
            double took = seconds(killed);
            int unresolved = first.prepared() + second.prepared();
            Sample sample = Sample.EMPTY
                    .labeled("manager", manager)
                    .with(Metric.PREPARED, inDoubt)
                    .with(Metric.MONEY_MISSING, (double) (before - first.total() - second.total()));
            recovery.add(logged(
                    unresolved == 0
                            ? sample.with(Metric.RECOVERY, took)
                            : sample.with(Metric.STILL_PREPARED, unresolved)));
        }
    }

    private void awaitResults(String manager, ServerProcess process) throws Exception {
        Poll.until(
                manager + " to start",
                START_TIMEOUT,
                () -> requireAlive(process)
                        .log()
                        .lines()
                        .filter(TransferProcess.READY::equals)
                        .findFirst());
        Compilers.warmUp(Duration.ofSeconds(warmUpSeconds), duration -> TimeUnit.NANOSECONDS.sleep(duration.toNanos()));
        Files.createFile(warmFile(process));
        for (int i = 0; i < outstanding.size(); i++) {
            int earlier = i;
            throughput.add(logged(Windows.observed(() -> {
                TransferResult result = Poll.until(
                        manager + " to be measured",
                        START_TIMEOUT.plusSeconds(2L * seconds),
                        () -> results(process).stream().skip(earlier).findFirst());
                return Sample.EMPTY
                        .labeled("manager", manager)
                        .labeled("concurrency", result.outstanding())
                        .with(Metric.PER_SECOND, result.perSecond())
                        .with(Metric.P50, result.p50Millis())
                        .with(Metric.P99, result.p99Millis())
                        .with(Metric.FAILED, (double) result.failed())
                        .withError(result.error());
            })));
        }
    }

    private void start(
            ServerProcess process,
            String manager,
            String members,
            TransferDatabase first,
            TransferDatabase second,
            String numbers)
            throws IOException {
        Files.createDirectories(log(process));
        Files.deleteIfExists(warmFile(process));
        process.start(new ServerCommand(
                TransferProcess.class.getName(),
                List.of("-Xmx512m", "-XX:+UseSerialGC"),
                List.of(
                        manager,
                        members.isEmpty() ? log(process).toString() : members,
                        first.url(),
                        second.url(),
                        warmFile(process).toString(),
                        Integer.toString(seconds),
                        numbers),
                ServerCommand.ownClassPath()));
    }

    private static Path warmFile(ServerProcess process) {
        return process.directory().resolve("warm").toAbsolutePath();
    }

    private static Path log(ServerProcess process) {
        return process.directory().resolve("log").toAbsolutePath();
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }

    private static ServerProcess requireAlive(ServerProcess process) {
        if (!process.isAlive()) {
            throw new IllegalStateException("the process has ended, see " + process.logFile());
        }
        return process;
    }

    private static List<TransferResult> results(ServerProcess process) {
        return requireAlive(process)
                .log()
                .lines()
                .map(TransferResult::parse)
                .flatMap(Optional::stream)
                .toList();
    }
}
