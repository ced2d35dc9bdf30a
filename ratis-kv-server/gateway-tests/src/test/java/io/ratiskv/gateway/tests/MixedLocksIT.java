package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.Leader;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.client.recipes.ReadWriteLock;
import io.ratiskv.gateway.tests.Contender.Hold;
import io.ratiskv.gateway.tests.Contender.Target;
import io.ratiskv.jepsen.checker.LockChecks;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.LockRequest;
import io.ratiskv.jepsen.history.LockResponse;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java clients, the gateway's services, its HTTP API and etcd's recipe compete for the same names. */
class MixedLocksIT {
    private static final Target LOCK = new Target("locks/report", false);
    private static final Target ELECTION = new Target("elections/shop", true);
    private static final int HOLDS_PER_STEP = 3;

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private EmbeddedMember embedded;
    private List<GatewayProcess> gateways = List.of();
    private KvClient db;
    private GatewayContenders remote;

    private void start(int members) {
        cluster = LocalCluster.start(ClusterSpec.named("mixed-locks").members(members));
        gateways = GatewayProcess.startAll(cluster);
        connect(cluster.endpoints().split(","));
    }

    private void startEmbedded() throws Exception {
        embedded = EmbeddedMember.startAlone(directory.resolve("n1")).awaitReady();
        gateways = List.of(GatewayProcess.start(embedded.endpoint(), directory));
        connect(embedded.endpoint());
    }

    private void connect(String... endpoints) {
        remote = new GatewayContenders(gateways);
        db = KvClient.builder().endpoints(endpoints).deadline(TIMEOUT).build();
    }

    @AfterEach
    void stop() throws Exception {
        try (AutoCloseable closedLast = cluster == null ? embedded : cluster;
                KvClient closedFirst = db) {
            gateways.forEach(GatewayProcess::close);
        }
    }

    @Test
    void a_name_has_one_holder_while_the_gateway_and_the_member_are_killed() throws Exception {
        start(1);
        run(1);
    }

    @Test
    @Tag("soak")
    void a_name_has_one_holder_over_many_rounds_of_kills_on_three_members() throws Exception {
        start(3);
        run(Integer.getInteger("locks.rounds", 4));
    }

    private void run(int rounds) throws Exception {
        Contender java = Contender.java(db);
        List<Contender> all = List.of(java, remote::service, remote::httpApi, java, remote::recipe);
        Queue<Long> observed = new ConcurrentLinkedQueue<>();
        LeaderElection election = LeaderElection.of(db, ELECTION.name(), TIMEOUT);
        try (MixedLockWorkload workload = new MixedLockWorkload(db, remote);
                WatchHandle watch = election.observe(leader -> leader.ifPresent(one -> observed.add(one.token())))) {
            workload.start(LOCK, all);
            workload.start(ELECTION, all);
            workload.awaitHolds(HOLDS_PER_STEP);
            for (int round = 0; round < rounds; round++) {
                killAndRestart(gateways.get(round % gateways.size()));
                workload.awaitHolds(HOLDS_PER_STEP);
                killAndRestart(cluster.awaitLeader(TIMEOUT));
                workload.awaitHolds(HOLDS_PER_STEP);
                if (cluster.members().size() > 1) {
                    pauseUntilReplaced(cluster.awaitLeader(TIMEOUT));
                    workload.awaitHolds(HOLDS_PER_STEP);
                }
            }
            workload.finish();

            List<Verdict> verdicts = LockChecks.verdicts(workload.history());
            System.out.println(verdicts.stream().map(Verdict::summary).toList());
            assertThat(verdicts).allMatch(Verdict::valid);
            assertThat(tokens(workload, LOCK)).isSorted();
            assertThat(tokens(workload, ELECTION)).isSorted();
            assertThat(workload.wrongLeaders()).isEmpty();
            long lastLeader = Collections.max(tokens(workload, ELECTION));
            await().until(() -> observed.contains(lastLeader));
            assertThat(List.copyOf(observed)).isSorted();
        }
    }

    private static void killAndRestart(GatewayProcess gateway) {
        gateway.process().kill();
        gateway.launch();
        gateway.awaitListening();
    }

    private void killAndRestart(Member member) {
        member.kill();
        member.start();
        cluster.awaitServing(member, TIMEOUT);
    }

    private void pauseUntilReplaced(Member leader) {
        leader.process().pause();
        cluster.awaitLeaderOtherThan(leader, TIMEOUT);
        leader.process().resume();
    }

    /** Returns the tokens of a name in the order of their acquisitions. */
    private static List<Long> tokens(MixedLockWorkload workload, Target target) {
        List<Long> tokens = new ArrayList<>();
        for (Call<LockRequest, LockResponse> call : workload.history()) {
            if (call.input().lock().equals(target.name()) && call.output() instanceof LockResponse.Acquired acquired) {
                tokens.add(acquired.fence());
            }
        }
        return tokens;
    }

    @Test
    void java_clients_wait_for_a_caller_of_the_gateway_whose_lease_a_java_client_granted() throws Exception {
        startEmbedded();
        GatewayContenders foreign = new GatewayContenders(remote, db.leases()::grantOnce);
        for (Contender contender : List.<Contender>of(foreign::service, foreign::httpApi)) {
            for (Target target : List.of(LOCK, ELECTION)) {
                String name = target.name();
                Hold first = Contender.java(db).acquire(target, TIMEOUT).orElseThrow();
                FutureTask<Optional<Hold>> second = new FutureTask<>(() -> contender.acquire(target, TIMEOUT));
                new Thread(second).start();
                await().until(() -> keys(name + "/") == 4 || second.isDone());
                assertThat(second).isNotDone();
                first.release().run();
                Hold hold = second.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).orElseThrow();

                assertThat(FencedLock.of(db, name, TIMEOUT).tryLock()).isEmpty();
                assertThat(ReadWriteLock.of(db, name, TIMEOUT).readLock().tryLock())
                        .isEmpty();
                assertThat(LeaderElection.of(db, name, TIMEOUT).leader().map(Leader::token))
                        .hasValue(hold.token());
                assertThat(remote.leader(name)).isEqualTo(hold.token());
                hold.release().run();
            }
        }

        assertThatAWaiterWithoutOneOfItsKeysJoinsAgain(foreign);
        assertThat(remote.recipe(ELECTION, TIMEOUT)).isPresent();
        assertThat(foreign.recipe(LOCK, TIMEOUT)).isPresent();
        assertThat(gateways.get(0).process().log())
                .contains("do not wait for the key " + LOCK.name())
                .doesNotContain("do not wait for the key " + ELECTION.name());
    }

    private void assertThatAWaiterWithoutOneOfItsKeysJoinsAgain(GatewayContenders foreign) throws Exception {
        Hold first = Contender.java(db).acquire(LOCK, TIMEOUT).orElseThrow();
        FutureTask<Optional<Hold>> second = new FutureTask<>(() -> foreign.httpApi(LOCK, TIMEOUT));
        new Thread(second).start();
        await().until(() -> keys(LOCK.name() + "/") == 4);

        long deleted = db.delete(Delete.prefix(LOCK.name() + "/q/")).revision();

        Hold hold = second.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).orElseThrow();
        assertThat(hold.token()).isGreaterThan(deleted);
        first.release().run();
        hold.release().run();
    }

    /** The negative control. */
    @Test
    @Tag("soak")
    void the_checker_finds_two_holders_if_a_contender_ignores_the_keys_of_etcd() throws Exception {
        startEmbedded();
        for (Target target : List.of(LOCK, ELECTION)) {
            try (MixedLockWorkload workload = new MixedLockWorkload(db, remote)) {
                workload.start(target, List.of(remote::service, remote::releasedJavaRecipe));
                await().until(() -> hasTwoHolders(workload));
                workload.finish();
            }
        }
    }

    private static boolean hasTwoHolders(MixedLockWorkload workload) {
        return LockChecks.verdicts(workload.history()).stream()
                .anyMatch(
                        verdict -> verdict.checker().equals("exclusion") && verdict.result() == Verdict.Result.INVALID);
    }

    @Test
    void etcdctl_and_a_java_client_wait_for_each_other() throws Exception {
        Programs.require("etcdctl", "version");
        startEmbedded();
        takeTurns(LOCK, "lock", "--ttl=180", LOCK.name());
        takeTurns(ELECTION, "elect", ELECTION.name(), "go");
    }

    private void takeTurns(Target target, String... arguments) throws Exception {
        Contender java = Contender.java(db);
        String prefix = target.name() + "/";
        List<String> command = new ArrayList<>(List.of("etcdctl", "--dial-timeout=1m"));
        command.add("--endpoints=" + gateways.get(0).url());
        command.addAll(List.of(arguments));
        Hold first = java.acquire(target, TIMEOUT).orElseThrow();
        try (ServerProcess etcdctl = new ServerProcess("etcdctl", directory.resolve(arguments[0]))) {
            etcdctl.start(command);
            await().until(() -> keys(prefix) == 2);
            assertThat(etcdctl.log()).doesNotContain(prefix);
            first.release().run();
            await().until(() -> etcdctl.log().contains(prefix));

            if (target.isElection()) {
                Optional<Leader> leader =
                        LeaderElection.of(db, target.name(), TIMEOUT).leader();
                assertThat(leader.map(Leader::proposalText)).hasValue("go");
            } else {
                assertThat(FencedLock.of(db, target.name(), TIMEOUT).tryLock()).isEmpty();
            }
            FutureTask<Optional<Hold>> third = new FutureTask<>(() -> java.acquire(target, TIMEOUT));
            new Thread(third).start();
            await().until(() -> keys(prefix) == 2);
            assertThat(third).isNotDone();
            etcdctl.terminate();
            assertThat(third.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isPresent();
        }
    }

    private int keys(String prefix) {
        return db.range(Range.prefix(prefix)).entries().size();
    }
}
