package io.ratiskv.jepsen.money;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.Ports;
import io.ratiskv.jepsen.money.MoneyService.Settings;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.transactions.TransactionOutcome;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.UnknownSagaException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Moves money between two services and a cluster while the services halt at named steps, databases and leaders are
 * killed, and databases switch over to their replicas. The services then get time to finish, and {@link MoneyChecks}
 * examines the result.
 */
public final class MoneyRun implements AutoCloseable {
    /** The maximum time for which a branch may stay prepared after the last fault, once all processes are up. */
    public static final Duration FINISH_MAX = Duration.ofSeconds(60);

    /** The time that a saga may wait for its next attempt and for its runner's lease to expire. */
    private static final Duration SAGAS_FINISH_MAX = Duration.ofMinutes(2);

    /** Longer than a process's lease, a transaction and the interval of branch recovery together. */
    private static final Duration STOPPED = Duration.ofSeconds(24);

    /** The minimum number of completed transfers for each protocol. */
    private static final int DONE_MIN = 10;

    /** The maximum factor by which a run may exceed its planned duration. */
    private static final int LONGER_MAX = 4;

    /** Each check reads all event files. */
    private static final Duration PROGRESS_CHECK_INTERVAL = Duration.ofMillis(500);

    private static final String DAMAGED = "tx/x/tx/";
    private static final long TICK_MILLIS = 50;

    private final Plan plan;
    private final LocalCluster cluster;
    private final KvClient store;
    private final List<ReplicatedDatabase> databases = new ArrayList<>();
    private final Map<String, ReplicatedDatabase> databaseOfService = new TreeMap<>();
    private final Map<String, MoneyProcess> services = new TreeMap<>();
    private final Random random;
    private int faults;
    private int databaseKills;
    private int switchovers;
    private int leaderKills;
    private int pauses;

    /** Where the services have their schemas. */
    public enum Databases {
        /** In one database. */
        SHARED,
        /** On one server each. */
        SEPARATE
    }

    /**
     * The parameters of a run.
     *
     * @param lasting how long transfers and faults continue
     * @param interval the time between two faults
     * @param pauses whether the root is also paused once, between the last vote and its decision, for longer than its
     *     lease
     */
    public record Plan(
            Databases databases,
            Duration lasting,
            Duration interval,
            int tellers,
            boolean pauses,
            long seed,
            Sabotage sabotage) {}

    /**
     * The result of a run.
     *
     * @param deaths how often services halted at each step
     * @param unreachedSteps the named steps that a service never reached, so that it could not halt there
     * @param finished the time from the last restart until no branch was prepared
     */
    public record Outcome(
            MoneyHistory history,
            List<Verdict> verdicts,
            Map<String, Integer> deaths,
            List<String> unreachedSteps,
            int databaseKills,
            int switchovers,
            int leaderKills,
            int pauses,
            Duration finished) {
        public long count(Protocol protocol, Report report) {
            return history.transfers().stream()
                    .filter(transfer -> transfer.protocol() == protocol && transfer.report() == report)
                    .count();
        }
    }

    private MoneyRun(Plan plan, ClusterSpec spec) throws IOException, InterruptedException, SQLException {
        this.plan = plan;
        this.random = new Random(plan.seed());
        this.cluster = LocalCluster.start(spec);
        this.store = Clients.open(cluster.endpoints(), "money");
        for (String name : List.of(Transfer.A, Transfer.B)) {
            if (databases.isEmpty() || plan.databases() == Databases.SEPARATE) {
                databases.add(new ReplicatedDatabase(cluster.directory().resolve("address-" + name)));
            }
            ReplicatedDatabase database = databases.get(databases.size() - 1);
            databaseOfService.put(name, database);
            try (Connection connection = database.connectToPrimary()) {
                Accounts.create(connection, name);
            }
        }
        List<Integer> ports = Ports.free(2);
        databaseOfService.forEach((name, database) -> {
            Settings settings = new Settings(
                    name,
                    database.addressFile(),
                    true,
                    cluster.endpoints(),
                    ports.get(0),
                    ports.get(1),
                    "",
                    name.equals(Transfer.A) ? plan.tellers() : 0,
                    cluster.directory());
            services.put(
                    name,
                    new MoneyProcess(
                            settings,
                            plan.sabotage(),
                            cluster.directory(),
                            plan.seed() * 31 + ports.indexOf(name.equals(Transfer.A) ? ports.get(0) : ports.get(1))));
        });
    }

    public static Outcome run(Plan plan, ClusterSpec spec) throws IOException, InterruptedException, SQLException {
        try (MoneyRun run = new MoneyRun(plan, spec)) {
            run.disturb();
            return run.finish();
        }
    }

    private MoneyProcess service(String name) {
        return requireNonNull(services.get(name));
    }

    private void disturb() throws IOException, InterruptedException, SQLException {
        MoneyProcess root = service(Transfer.A);
        service(Transfer.B).start();
        if (plan.pauses()) {
            root.startToStop("before-decision");
        } else {
            root.start();
        }
        awaitServices();
        long begun = System.nanoTime();
        long nextFault = begun + plan.interval().toNanos();
        long doneBefore = 0;
        long resumeNanos = 0;
        while (isAnyAddressStale() || !isEnough(System.nanoTime() - begun)) {
            for (ReplicatedDatabase database : databases) {
                database.updateAddressIfDue();
            }
            services.values().forEach(MoneyProcess::keepAlive);
            if (!root.isStopped()) {
                resumeNanos = System.nanoTime() + STOPPED.toNanos();
            } else if (System.nanoTime() > resumeNanos) {
                forgetDecisions();
                root.resume();
                pauses++;
            }
            if (System.nanoTime() > nextFault && !isAnyAddressStale()) {
                long done = done().values().stream().mapToLong(Long::longValue).sum();
                // The next fault waits until the services have recovered from the last one.
                if (done >= doneBefore + DONE_MIN) {
                    doneBefore = done;
                    injectFault();
                    nextFault = System.nanoTime() + plan.interval().toNanos();
                } else {
                    nextFault = System.nanoTime() + PROGRESS_CHECK_INTERVAL.toNanos();
                }
            }
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
        }
    }

    private boolean isAnyAddressStale() {
        return databases.stream().anyMatch(ReplicatedDatabase::isAddressStale);
    }

    private void awaitServices() {
        Poll.until(
                "both services to be ready",
                LocalCluster.START_TIMEOUT,
                () -> services.values().stream().allMatch(MoneyProcess::isReady)
                        ? Optional.of(true)
                        : Optional.empty());
    }

    /** A busy machine completes fewer transfers in the same time, so the run is extended. */
    private boolean isEnough(long lastedNanos) {
        long wanted = plan.lasting().toNanos();
        if (lastedNanos < wanted || lastedNanos > wanted * LONGER_MAX) {
            return lastedNanos > wanted;
        }
        Map<Protocol, Long> done = done();
        return switchovers > 0
                && done.size() == Protocol.values().length
                && done.values().stream().allMatch(count -> count >= DONE_MIN);
    }

    private Map<Protocol, Long> done() {
        return service(Transfer.A).transfers().stream()
                .filter(transfer -> transfer.report() == Report.DONE)
                .collect(Collectors.groupingBy(Transfer::protocol, Collectors.counting()));
    }

    private void injectFault() throws IOException, InterruptedException, SQLException {
        String place = random.nextBoolean() ? Transfer.A : Transfer.B;
        ReplicatedDatabase database = requireNonNull(databaseOfService.get(place));
        switch (faults++ % 4) {
            // The switchover comes first, so that a short run on a slow machine has one.
            case 0 -> {
                database.switchOver();
                switchovers++;
            }
            case 1 -> {
                database.crashPrimary();
                databaseKills++;
            }
            case 2 -> {
                Member leader = cluster.awaitLeader(LocalCluster.START_TIMEOUT);
                leader.kill();
                leader.start();
                leaderKills++;
            }
            default -> service(place).kill();
        }
    }

    /**
     * Deletes the decisions of dead processes, which would otherwise be kept for a day. Commit decisions remain,
     * because a request of the paused process may still be in flight.
     */
    private void forgetDecisions() {
        try (Transactions transactions = Transactions.of(store, MoneyService.GROUP)) {
            for (KeyValue decision : store.range(Range.prefix("tx/d/")).entries()) {
                String[] words = decision.keyText().split("/", -1);
                boolean isAbort = transactions.outcome(words[2] + "-" + words[3]) == TransactionOutcome.ROLLED_BACK;
                if (isAbort && store.get("tx/c/" + words[2]).isEmpty()) {
                    store.deleteRange(KeyRange.key(decision.key()));
                }
            }
        }
    }

    private Outcome finish() throws InterruptedException, SQLException {
        services.values().forEach(MoneyProcess::restartToFinish);
        awaitServices();
        long begun = System.nanoTime();
        List<String> open = prepared();
        while (!open.isEmpty() && System.nanoTime() - begun < FINISH_MAX.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
            open = prepared();
        }
        Duration finished = Duration.ofNanos(System.nanoTime() - begun);
        List<Transfer> transfers = service(Transfer.A).transfers();
        List<String> sagas = unfinished(transfers);
        while (!sagas.isEmpty() && System.nanoTime() - begun < SAGAS_FINISH_MAX.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS * 10);
            sagas = unfinished(transfers);
        }
        open = new ArrayList<>(open);
        open.addAll(sagas);
        MoneyHistory history = history(transfers, open);
        Map<String, Integer> deaths = new TreeMap<>();
        services.forEach(
                (name, service) -> service.deaths().forEach((step, count) -> deaths.put(name + " " + step, count)));
        List<String> unreached = services.values().stream()
                .flatMap(service -> service.unreachedSteps().stream())
                .toList();
        return new Outcome(
                history,
                MoneyChecks.verdicts(history),
                deaths,
                unreached,
                databaseKills,
                switchovers,
                leaderKills,
                pauses,
                finished);
    }

    private List<String> prepared() throws SQLException {
        List<String> all = new ArrayList<>();
        for (ReplicatedDatabase database : databases) {
            try (Connection connection = database.connectToPrimary()) {
                Accounts.prepared(connection).forEach(name -> all.add("branch " + name));
            }
        }
        return all;
    }

    private List<String> unfinished(List<Transfer> transfers) {
        List<String> all = new ArrayList<>();
        try (Sagas sagas = Sagas.of(store)) {
            for (Transfer transfer : transfers) {
                if (transfer.protocol() != Protocol.TWO_PHASE && transfer.report() == Report.UNKNOWN) {
                    unfinished(sagas, transfer.id()).ifPresent(all::add);
                }
            }
        }
        return all;
    }

    private static Optional<String> unfinished(Sagas sagas, String id) {
        try {
            SagaStatus status = sagas.status(id);
            return status.phase().isFinished() ? Optional.empty() : Optional.of("saga " + status);
        } catch (UnknownSagaException neverStarted) {
            return Optional.empty();
        }
    }

    private MoneyHistory history(List<Transfer> transfers, List<String> open) throws SQLException {
        Map<String, Long> balances = new HashMap<>(Map.of(Transfer.STORE, Fees.total(store)));
        List<Movement> movements = new ArrayList<>(Fees.movements(store));
        for (Map.Entry<String, ReplicatedDatabase> database : databaseOfService.entrySet()) {
            try (Connection connection = database.getValue().connectToPrimary()) {
                connection.setSchema(database.getKey());
                balances.put(database.getKey(), Accounts.total(connection));
                movements.addAll(Accounts.movements(connection, database.getKey()));
            }
        }
        List<String> damaged = store.range(Range.prefix(DAMAGED)).entries().stream()
                .map(KeyValue::keyText)
                .toList();
        return new MoneyHistory(
                Accounts.BALANCE * Accounts.COUNT * services.size(),
                balances,
                transfers,
                service(Transfer.A).inputs(),
                movements,
                open,
                damaged);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        services.values().forEach(MoneyProcess::close);
        for (ReplicatedDatabase database : databases) {
            database.close();
        }
        store.close();
        cluster.close();
    }
}
