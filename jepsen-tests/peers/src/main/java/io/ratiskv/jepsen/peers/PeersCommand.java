package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.Links;
import io.ratiskv.jepsen.cluster.ShippedPrograms;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.Machine;
import io.ratiskv.jepsen.peers.harness.MemoryLimits;
import io.ratiskv.jepsen.peers.harness.Timing;
import io.ratiskv.jepsen.peers.outbox.OutboxCommand;
import io.ratiskv.jepsen.peers.page.PageCommand;
import io.ratiskv.jepsen.peers.page.PublishCommand;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.scaling.FsyncCommand;
import io.ratiskv.jepsen.peers.scaling.KeysCommand;
import io.ratiskv.jepsen.peers.scaling.MemoryCommand;
import io.ratiskv.jepsen.peers.scaling.PlanCommand;
import io.ratiskv.jepsen.peers.scaling.ValuesCommand;
import io.ratiskv.jepsen.peers.sets.SetsCommand;
import io.ratiskv.jepsen.peers.store.EtcdStore;
import io.ratiskv.jepsen.peers.store.GatewayStore;
import io.ratiskv.jepsen.peers.store.PostgresStore;
import io.ratiskv.jepsen.peers.store.RabbitStore;
import io.ratiskv.jepsen.peers.store.RatisKvStore;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.ZooKeeperStore;
import io.ratiskv.jepsen.peers.tpcc.TpccCommand;
import io.ratiskv.jepsen.peers.transfer.TransfersCommand;
import io.ratiskv.testing.rabbitmq.RabbitInstallation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The entry point of {@code bin/peers}. Without a subcommand, it compares ratis-kv with etcd, ZooKeeper or RabbitMQ.
 */
@Command(
        name = "bin/peers",
        description = {
            "Without a command, compares ratis-kv with other stores. It starts three members of each store in turn on"
                    + " the loopback interface and runs the same workloads against them for several rounds.",
            ""
        },
        subcommands = {
            TransfersCommand.class,
            OutboxCommand.class,
            SetsCommand.class,
            TpccCommand.class,
            YoungCommand.class,
            ValuesCommand.class,
            KeysCommand.class,
            MemoryCommand.class,
            PlanCommand.class,
            OverloadCommand.class,
            LocksCommand.class,
            FsyncCommand.class,
            PageCommand.class,
            PublishCommand.class
        },
        footer = {
            "",
            "Workloads: put@N, get@N, local-get@N, mixed@N, cas@N, txn@N, queue@N, add@N and transact@N keep N"
                    + " operations in flight; add and transact increment one key;"
                    + " put:R/s and the others start R operations per second, and put:R/s:random does so at random times;"
                    + " put:half and the others do so at half of etcd's throughput in a preceding put@N;"
                    + " slow:WORKLOAD makes each random disk read of ratis-kv take 1 ms;"
                    + " first:WORKLOAD runs a workload on a new cluster without a warm-up;"
                    + " watch@NxW keeps N puts in flight for W watchers; load writes many keys and restarts the"
                    + " cluster; failover kills the leader, and failover:frozen, failover:isolated and failover:disk"
                    + " make it fail in other ways. A name without @N selects all of its entries in this list,"
                    + " and 'all' the whole list:",
            "  " + Scenario.ALL_NAMES,
            "",
            "Examples:",
            "  bin/peers --etcd=/opt/etcd/etcd                     all workloads; takes about four hours",
            "  bin/peers --workloads=put,get --rounds=5 -o md      puts and gets, as Markdown",
            "  bin/peers --stores=ours,rabbitmq --workloads=queue  messages",
            "  bin/peers tpcc --help                               the options of a command"
        })
public final class PeersCommand extends Benchmark {
    @Option(
            names = "--stores",
            split = ",",
            defaultValue = "ours,etcd,zookeeper",
            paramLabel = "NAME",
            description =
                    "Stores to measure: ours (ratis-kv), gateway (ratis-kv through its gateways, with etcd's client),"
                            + " etcd, zookeeper, rabbitmq (messages only), postgresql (add and transact only) or limit"
                            + " (puts only;"
                            + " ratis-kv without a state machine, which shows the cost of the network, batching and"
                            + " Raft). previous and previous-gateway are ours and gateway from the release that"
                            + " --previous names.")
    private List<String> stores;

    @Option(
            names = "--previous",
            paramLabel = "DIR",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description =
                    "The absolute path of an unpacked release archive, for the stores previous and previous-gateway.")
    private @Nullable Path previous;

    @Option(names = "--workloads", paramLabel = "LIST", description = "Comma-separated workloads; see below.")
    private String workloads = "all";

    @Option(
            names = "--round-trip",
            split = ",",
            paramLabel = "TIME",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Round-trip times between the members, such as 2ms,10ms. Every workload runs at each of them."
                    + " Clients are not delayed. Needs root, ip, nft and gcc. Default: the loopback interface")
    private List<String> roundTrips = new ArrayList<>();

    @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds. Each round starts new clusters.")
    private int rounds = 3;

    @Option(
            names = "--windows",
            paramLabel = "N",
            description = "Number of measurements of each workload on a warm cluster. Each counts as a round.")
    private int windows = 1;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Least duration of the load on each new cluster before the first measurement, shared equally among"
                            + " the workloads; for etcd, at most 15 s. From 10 s on, it continues until the JIT"
                            + " compilers are idle.")
    private double warmUp = 30;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description =
                    "Duration of the unmeasured load before each measurement, during which JVMs compile its code.")
    private double settle = 20;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each measurement.")
    private double seconds = ComparisonPlan.SUSTAINED_SECONDS;

    @Option(
            names = "--first-seconds",
            paramLabel = "SECONDS",
            description = "Duration of a first: workload, which is reported in quarters.")
    private double firstSeconds = 60;

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys that the workloads use.")
    private int keys = 100_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Size of each value.")
    private int valueSize = 256;

    @Option(names = "--load-keys", paramLabel = "N", description = "Number of keys that the load workload writes.")
    private int loadKeys = 1_000_000;

    @Option(
            names = "--trials",
            paramLabel = "N",
            description = "Number of leader failures per round of a failover workload.")
    private int trials = 10;

    @Option(
            names = "--etcd",
            paramLabel = "FILE",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "The etcd server binary. Default: etcd on the PATH")
    private @Nullable Path etcd;

    @Option(
            names = "--rabbitmq",
            paramLabel = "DIR",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Directory that contains sbin/rabbitmq-server. Default: that of the Debian package")
    private @Nullable Path rabbitmq;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Maximum heap of each ratis-kv member.")
    private String heap = "1g";

    @Option(
            names = "--memory",
            paramLabel = "MIB",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Memory limit of each member, including its page cache. Needs root. Default: none")
    private @Nullable Integer memory;

    @Option(names = "--zookeeper-heap", paramLabel = "SIZE", description = "Maximum heap of each ZooKeeper server.")
    private String zooKeeperHeap = "2g";

    private PeersCommand() {}

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new PeersCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(PeersCommand::execute)
                .setParameterExceptionHandler((problem, arguments) -> usageError(problem, problem.getCommandLine()))
                .setExecutionExceptionHandler((problem, command, parsed) -> {
                    if (problem instanceof IllegalArgumentException) {
                        return usageError(problem, command);
                    }
                    throw problem;
                });
    }

    private static int execute(ParseResult parsed) {
        // The subcommand would silently ignore them and measure with its own defaults.
        if (parsed.hasSubcommand()
                && !parsed.isUsageHelpRequested()
                && !parsed.matchedOptions().isEmpty()) {
            throw new ParameterException(
                    parsed.commandSpec().commandLine(),
                    "Options must follow the command '"
                            + parsed.subcommand().commandSpec().name() + "'.");
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static int usageError(Exception problem, CommandLine command) {
        command.getErr().println(problem.getMessage());
        command.getErr().println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    protected void validate() {
        requireAtLeast("--rounds", rounds, 1);
        requireAtLeast("--windows", windows, 1);
        requireAtLeast("--trials", trials, 1);
        requireAtLeast("--warm-up", warmUp, 0);
        requireAtLeast("--settle", settle, 0);
        requireAtLeast("--seconds", seconds, 0.001);
        requireAtLeast("--first-seconds", firstSeconds, 1);
        if (memory != null) {
            requireAtLeast("--memory", memory, 256);
            MemoryLimits.unavailable().ifPresent(reason -> {
                throw new IllegalArgumentException("--memory is unavailable: " + reason);
            });
        }
        if (!parsedRoundTrips().isEmpty()) {
            Hosts.unavailable().or(Links::unavailable).ifPresent(reason -> {
                throw new IllegalArgumentException("--round-trip is unavailable: " + reason);
            });
        }
        List<Scenario> scenarios = Scenario.parseAll(workloads);
        EtcdPeaks.validate(stores, scenarios);
        if (scenarios.stream().anyMatch(Scenario::hasSlowReads)) {
            NativeCode.unavailable().ifPresent(reason -> {
                throw new IllegalArgumentException("slow reads are unavailable: " + reason);
            });
        }
        List<Store> selected = stores.stream().map(this::store).toList();
        if (selected.stream().noneMatch(store -> scenarios.stream().anyMatch(scenario -> scenario.runsOn(store)))) {
            throw new IllegalArgumentException("none of the stores " + stores + " supports " + workloads);
        }
    }

    @Override
    protected List<Table> measure() throws InterruptedException {
        ComparisonPlan plan = new ComparisonPlan(
                stores.stream().map(this::store).toList(),
                Scenario.parseAll(workloads),
                parsedRoundTrips(),
                new Timing(duration(warmUp), duration(settle), duration(seconds)),
                windows,
                duration(firstSeconds),
                keys,
                valueSize,
                loadKeys,
                trials,
                memory == null ? OptionalInt.empty() : OptionalInt.of(memory),
                directory());
        List<Sample> samples = new ArrayList<>();
        EtcdPeaks peaks = new EtcdPeaks();
        for (int round = 1; round <= rounds; round++) {
            for (Store store : plan.order(round)) {
                new StoreRound(plan, store, round, peaks, sample -> {
                            samples.add(logged(sample));
                            save(tables(plan, samples));
                        })
                        .run();
            }
        }
        return tables(plan, samples);
    }

    private List<Duration> parsedRoundTrips() {
        return roundTrips.stream().map(PeersCommand::roundTrip).distinct().toList();
    }

    private static Duration roundTrip(String typed) {
        if (!typed.matches("\\d{1,3}(\\.\\d{1,2})?ms")) {
            throw new IllegalArgumentException(
                    "--round-trip accepts times from 0ms to 999ms, such as 0.5ms or 10ms, but not '" + typed + "'");
        }
        return Duration.ofNanos(Math.round(Double.parseDouble(typed.replace("ms", "")) * 1e6));
    }

    private static List<Table> tables(ComparisonPlan plan, List<Sample> samples) {
        return List.of(new StoreComparison(samples).table(plan.method()));
    }

    private Store store(String name) {
        return switch (name) {
            case "ours" -> RatisKvStore.product(heap);
            case "gateway" -> new GatewayStore(name, ShippedPrograms.THIS_BUILD, heap);
            case "previous" -> RatisKvStore.previous(previousRelease(name), heap);
            case "previous-gateway" -> new GatewayStore(name, previousRelease(name), heap);
            case "limit" -> RatisKvStore.limit(heap);
            case "etcd" -> etcdStore(etcd);
            case "rabbitmq" ->
                new RabbitStore(Optional.ofNullable(rabbitmq)
                        .map(RabbitInstallation::new)
                        .or(RabbitInstallation::find)
                        .orElseThrow(() -> new IllegalArgumentException(RabbitStore.MISSING)));
            case "postgresql" -> {
                Machine.requireDisk(Path.of(System.getProperty("java.io.tmpdir")), "java.io.tmpdir");
                yield new PostgresStore();
            }
            case "zookeeper" -> new ZooKeeperStore(zooKeeperHeap);
            default ->
                throw new IllegalArgumentException(
                        "--stores accepts ours, gateway, previous, previous-gateway, etcd, zookeeper, rabbitmq, postgresql and limit, but not '"
                                + name + "'");
        };
    }

    static Store etcdStore(@Nullable Path binary) {
        return new EtcdStore(Optional.ofNullable(binary)
                .or(EtcdStore::onPath)
                .orElseThrow(() -> new IllegalArgumentException(EtcdStore.MISSING)));
    }

    private ShippedPrograms previousRelease(String store) {
        if (previous == null) {
            throw new IllegalArgumentException("the store " + store + " needs --previous=DIR");
        }
        return ShippedPrograms.ofRelease(previous);
    }
}
