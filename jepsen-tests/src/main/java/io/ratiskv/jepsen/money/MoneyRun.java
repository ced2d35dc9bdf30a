package io.ratiskv.jepsen.money;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.money.MoneyService.Settings;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.database.MysqlServer.Product;
import io.ratiskv.transactions.TransactionOutcome;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.UnknownSagaException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves money between databases and a cluster while two services halt at named steps, databases and leaders are
 * killed, and databases switch over to their replicas. The services then get time to finish, and {@link MoneyChecks}
 * examines the result.
 *
 * <p>If the plan has an old build, one service runs on its jars. The services exchange their builds after half of the
 * planned duration, each at its next restart, and so also recover what the other build has left prepared.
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

    /** The maximum factor by which the run of a mutant may exceed its planned duration. */
    private static final int LONGER_MAX = 4;
    /** The time that another run may add for its faults, each of which is followed by a recovery. */
    private static final Duration ALL_FAULTS_MAX = Duration.ofMinutes(40);

    /** Each check reads all event files. */
    private static final Duration PROGRESS_CHECK_INTERVAL = Duration.ofMillis(500);

    private static final String UNCAUGHT = "Exception in thread";
    private static final String DAMAGED = "tx/x/tx/";
    private static final long TICK_MILLIS = 50;

    private final Plan plan;
    private final LocalCluster cluster;
    private final KvClient store;
    private final List<MoneyDatabase> servers = new ArrayList<>();
    private final List<ReplicatedDatabase> replicated = new ArrayList<>();
    private final Map<String, MoneyDatabase> databaseOfPlace = new TreeMap<>();
    private final Map<String, MoneyProcess> services = new TreeMap<>();
    private final MovementCapture capture;
    private final MoneyFaults faults;
    private int pauses;

    /** Where the accounts are. */
    public enum Databases {
        /** Each service has its own schema in one PostgreSQL database. */
        SHARED,
        /** Each service has its own PostgreSQL server. */
        SEPARATE,
        /** Both services use MySQL and MariaDB, so that a defect cannot show on PostgreSQL instead. */
        XA,
        /** Both services use PostgreSQL, MySQL and MariaDB. */
        ALL;

        List<String> places() {
            return switch (this) {
                case SHARED, SEPARATE -> Transfer.SERVICES;
                case XA -> Transfer.XA_PLACES;
                case ALL -> List.of(Transfer.POSTGRESQL, Transfer.MYSQL, Transfer.MARIADB);
            };
        }

        /** Returns whether the run needs MySQL and MariaDB. */
        public boolean usesXa() {
            return places().containsAll(Transfer.XA_PLACES);
        }

        List<String> placesOf(String service) {
            return usesXa() ? places() : List.of(service);
        }

        Path addressFile(Path directory, String place) {
            return directory.resolve("address-" + (this == SHARED ? Transfer.A : place));
        }
    }

    /**
     * The parameters of a run.
     *
     * @param lasting how long transfers and faults continue, at least
     * @param interval the time between two faults
     * @param isExhaustive whether the run is extended until each service has halted at each of its steps. Without a
     *     mutant, it is always extended until every other fault has occurred
     * @param oldBuild the build on whose jars one service runs; empty for this build
     */
    public record Plan(
            Databases databases,
            Duration lasting,
            Duration interval,
            int tellers,
            boolean isExhaustive,
            long seed,
            Sabotage sabotage,
            Optional<Distribution> oldBuild) {
        private FrontEnd.Kind kindOf(String service, boolean isExchanged) {
            return service.equals(Transfer.A) == isExchanged ? otherKind() : FrontEnd.Kind.THIS_BUILD;
        }

        private FrontEnd.Kind otherKind() {
            return oldBuild.isPresent() ? FrontEnd.Kind.OLD_BUILD : FrontEnd.Kind.THIS_BUILD;
        }
    }

    /**
     * The result of a run.
     *
     * @param commitsByKinds the two-phase commits that are done, by the kinds of the calling and the called service
     * @param missingPairs the pairs of kinds that have completed no two-phase commit
     * @param deaths how often services halted at each step
     * @param faults how often each of the other faults was injected
     * @param missingFaults the faults and halts that never occurred
     * @param unreachedSteps the named steps that a service never reached, so that it could not halt there
     * @param deadlocks the number of payments that were the victim of a provoked deadlock
     * @param uncaught the exceptions that ended a thread of a service. Such a thread may leave locks behind, which no
     *     checker sees, because the services restart before the end
     * @param lasted the duration of the transfers and faults
     * @param finished the time from the last restart until no branch was prepared
     */
    public record Outcome(
            MoneyHistory history,
            List<Verdict> verdicts,
            Map<String, Integer> commitsByKinds,
            List<String> missingPairs,
            Map<String, Integer> deaths,
            Map<String, Integer> faults,
            List<String> missingFaults,
            List<String> unreachedSteps,
            int deadlocks,
            List<String> uncaught,
            Duration lasted,
            Duration finished) {
        /** Returns the counts and the verdicts, one on each line. */
        public String summary() {
            List<String> lines = new ArrayList<>();
            lines.add("lasted " + lasted.toSeconds() + " s, finished in " + finished.toSeconds() + " s");
            for (Protocol protocol : Protocol.values()) {
                lines.add(Stream.of(Report.values())
                        .map(report -> count(protocol, report) + " " + report)
                        .collect(Collectors.joining(", ", protocol + ": ", "")));
            }
            commitsByKinds.forEach((pair, count) -> lines.add(pair + ": " + count + " DONE"));
            missingPairs.forEach(pair -> lines.add(pair + ": never"));
            lines.add("deadlocks: " + deadlocks);
            lines.addAll(uncaught);
            deaths.forEach((step, count) -> lines.add("halt service " + step + ": " + count));
            faults.forEach((fault, count) -> lines.add(fault + ": " + count));
            missingFaults.forEach(fault -> lines.add(fault + ": never"));
            verdicts.forEach(
                    verdict -> lines.add(verdict.checker() + ": " + verdict.result() + ", " + verdict.summary()));
            return String.join("\n", lines);
        }

        public long count(Protocol protocol, Report report) {
            return history.transfers().stream()
                    .filter(transfer -> transfer.protocol() == protocol && transfer.report() == report)
                    .count();
        }
    }

    private MoneyRun(Plan plan, ClusterSpec spec) {
        this.plan = plan;
        this.cluster = LocalCluster.start(spec);
        this.store = Clients.open(cluster.endpoints(), "money");
        this.capture = new MovementCapture(store);
        List<Integer> ports = FreePorts.free(2);
        for (String name : Transfer.SERVICES) {
            Settings settings = new Settings(
                    name,
                    plan.databases(),
                    cluster.directory().toAbsolutePath(),
                    plan.kindOf(name, false),
                    true,
                    cluster.endpoints(),
                    ports.get(0),
                    ports.get(1),
                    "",
                    name.equals(Transfer.A) ? plan.tellers() : 0,
                    cluster.directory());
            long seed = plan.seed() * 31 + Transfer.SERVICES.indexOf(name);
            services.put(name, new MoneyProcess(settings, plan.sabotage(), plan.oldBuild(), cluster.directory(), seed));
        }
        this.faults = new MoneyFaults(plan.databases(), cluster, databaseOfPlace, services, plan.seed());
    }

    public static Outcome run(Plan plan, ClusterSpec spec) throws IOException, InterruptedException, SQLException {
        try (MoneyRun run = new MoneyRun(plan, spec)) {
            run.startDatabases();
            return run.finish(run.disturb());
        }
    }

    /**
     * Makes a short run without random faults. It kills the called service after it has prepared a branch, and the root
     * once before and once after a decision.
     */
    public static Outcome killDuringCommits(ClusterSpec spec) throws IOException, InterruptedException, SQLException {
        Plan plan =
                new Plan(Databases.SHARED, Duration.ZERO, Duration.ZERO, 4, false, 0, Sabotage.NONE, Optional.empty());
        try (MoneyRun run = new MoneyRun(plan, spec)) {
            run.startDatabases();
            long begun = System.nanoTime();
            MoneyProcess root = run.service(Transfer.A);
            MoneyProcess called = run.service(Transfer.B);
            called.startWithoutHalt();
            root.startWithoutHalt();
            run.awaitServices();
            Poll.until(
                    "a transfer of each protocol",
                    LocalCluster.START_TIMEOUT,
                    () -> Optional.of(run.done()).filter(done -> done.size() == Protocol.values().length));
            called.killAt("after-prepare");
            called.startWithoutHalt();
            root.killAt("after-decision");
            root.startWithoutHalt();
            root.killAt("before-decision");
            return run.finish(Duration.ofNanos(System.nanoTime() - begun));
        }
    }

    private void startDatabases() throws IOException, InterruptedException, SQLException {
        for (String place : plan.databases().places()) {
            if (servers.isEmpty() || plan.databases() != Databases.SHARED) {
                servers.add(startServer(place));
            }
            MoneyDatabase database = servers.get(servers.size() - 1);
            databaseOfPlace.put(place, database);
            database.install(place);
            if (plan.databases().usesXa()) {
                capture.start(place, database);
            }
        }
    }

    private MoneyDatabase startServer(String place) throws IOException, InterruptedException, SQLException {
        Path addressFile = plan.databases().addressFile(cluster.directory(), place);
        if (Transfer.XA_PLACES.contains(place)) {
            return new StandaloneDatabase(place.equals(Transfer.MYSQL) ? Product.MYSQL : Product.MARIADB, addressFile);
        }
        ReplicatedDatabase database = new ReplicatedDatabase(addressFile);
        replicated.add(database);
        return database;
    }

    private MoneyProcess service(String name) {
        return requireNonNull(services.get(name));
    }

    /** Returns how long the transfers and faults have lasted. */
    private Duration disturb() throws IOException, InterruptedException, SQLException {
        MoneyProcess root = service(Transfer.A);
        service(Transfer.B).start();
        root.startToStop("before-decision");
        awaitServices();
        long begun = System.nanoTime();
        long nextFault = begun + plan.interval().toNanos();
        long doneBefore = 0;
        long resumeNanos = 0;
        boolean isExchanged = false;
        while (isAnyAddressStale() || !isEnough(System.nanoTime() - begun)) {
            for (ReplicatedDatabase database : replicated) {
                database.updateAddressIfDue();
            }
            if (!isExchanged && isHalfDone(System.nanoTime() - begun)) {
                isExchanged = true;
                services.forEach((name, service) -> service.restartAs(plan.kindOf(name, true)));
            }
            services.values().forEach(MoneyProcess::keepAlive);
            if (!root.isStopped()) {
                resumeNanos = System.nanoTime() + STOPPED.toNanos();
            } else if (System.nanoTime() > resumeNanos) {
                forgetDecisions();
                root.resume();
                pauses++;
            }
            if (faults.isWaiting()) {
                if (!root.isStopped()) {
                    faults.injectIfHit();
                    doneBefore = faults.isWaiting() ? doneBefore : doneInAll();
                }
                nextFault = System.nanoTime() + plan.interval().toNanos();
            } else if (System.nanoTime() > nextFault && !isAnyAddressStale()) {
                long done = doneInAll();
                // The next fault waits until the services have recovered from the last one.
                if (done >= doneBefore + DONE_MIN) {
                    doneBefore = done;
                    faults.next();
                    nextFault = System.nanoTime() + plan.interval().toNanos();
                } else {
                    nextFault = System.nanoTime() + PROGRESS_CHECK_INTERVAL.toNanos();
                }
            }
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
        }
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** The services exchange their builds once, so the first pair must have committed by then. */
    private boolean isHalfDone(long lastedNanos) {
        return lastedNanos > plan.lasting().toNanos() / 2
                && (plan.sabotage() != Sabotage.NONE
                        || !missingPairs().contains(MoneyProcess.pair(FrontEnd.Kind.THIS_BUILD, plan.otherKind())));
    }

    private boolean isAnyAddressStale() {
        return replicated.stream().anyMatch(ReplicatedDatabase::isAddressStale);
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
        boolean isMutant = plan.sabotage() != Sabotage.NONE;
        long limit = isMutant ? wanted * LONGER_MAX : wanted + ALL_FAULTS_MAX.toNanos();
        if (lastedNanos < wanted || lastedNanos > limit) {
            return lastedNanos > wanted;
        }
        boolean lacksFaults = isMutant
                ? faults.injected().isEmpty()
                : !(plan.isExhaustive() ? missingFaults() : faults.missing()).isEmpty();
        if (lacksFaults || (!isMutant && !missingPairs().isEmpty())) {
            return false;
        }
        Map<Protocol, Long> done = done();
        return done.size() == Protocol.values().length && done.values().stream().allMatch(count -> count >= DONE_MIN);
    }

    private Map<Protocol, Long> done() {
        return service(Transfer.A).transfers().stream()
                .filter(transfer -> transfer.report() == Report.DONE)
                .collect(Collectors.groupingBy(Transfer::protocol, Collectors.counting()));
    }

    private long doneInAll() {
        return done().values().stream().mapToLong(Long::longValue).sum();
    }

    private List<String> missingPairs() {
        Map<String, Integer> commits = service(Transfer.A).commitsByKinds();
        return Stream.of(
                        MoneyProcess.pair(FrontEnd.Kind.THIS_BUILD, plan.otherKind()),
                        MoneyProcess.pair(plan.otherKind(), FrontEnd.Kind.THIS_BUILD))
                .distinct()
                .filter(pair -> !commits.containsKey(pair))
                .toList();
    }

    private List<String> missingFaults() {
        List<String> missing = new ArrayList<>(faults.missing());
        services.values().forEach(service -> missing.addAll(service.missingHalts()));
        return missing;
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

    private Outcome finish(Duration lasted) throws InterruptedException, SQLException {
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
        open.addAll(faults.abandoned());
        MoneyHistory history = history(transfers, open);
        Map<String, Integer> deaths = new TreeMap<>();
        services.forEach(
                (name, service) -> service.deaths().forEach((step, count) -> deaths.put(name + " at " + step, count)));
        List<String> unreached = services.values().stream()
                .flatMap(service -> service.unreachedSteps().stream())
                .toList();
        List<Verdict> verdicts = new ArrayList<>(MoneyChecks.verdicts(history));
        if (plan.databases().usesXa()) {
            verdicts.add(capture.verdict());
        }
        Map<String, Integer> injected = new TreeMap<>(faults.injected());
        injected.put("pause service a at before-decision", pauses);

        return new Outcome(
                history,
                verdicts,
                service(Transfer.A).commitsByKinds(),
                missingPairs(),
                deaths,
                injected,
                missingFaults(),
                unreached,
                logged(Deadlocks.LOGGED).size(),
                logged(UNCAUGHT),
                lasted,
                finished);
    }

    private List<String> logged(String prefix) {
        return services.values().stream()
                .flatMap(service -> service.logged(prefix).stream())
                .toList();
    }

    private List<String> prepared() throws SQLException {
        List<String> all = new ArrayList<>();
        for (MoneyDatabase server : servers) {
            server.prepared().forEach(name -> all.add("branch " + name));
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
        for (Map.Entry<String, MoneyDatabase> database : databaseOfPlace.entrySet()) {
            try (Connection connection = database.getValue().connect(database.getKey())) {
                balances.put(database.getKey(), Accounts.total(connection));
                movements.addAll(Accounts.movements(connection, database.getKey()));
            }
        }
        List<String> damaged = store.range(Range.prefix(DAMAGED)).entries().stream()
                .map(KeyValue::keyText)
                .toList();
        return new MoneyHistory(
                Accounts.BALANCE * Accounts.COUNT * databaseOfPlace.size(),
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
        capture.close();
        for (MoneyDatabase server : servers) {
            server.close();
        }
        store.close();
        cluster.close();
    }
}
