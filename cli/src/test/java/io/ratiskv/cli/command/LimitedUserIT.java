package io.ratiskv.cli.command;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.console.api.Api;
import io.ratiskv.cli.console.api.ClusterView;
import io.ratiskv.cli.console.api.Elections;
import io.ratiskv.cli.console.api.Query;
import io.ratiskv.cli.health.ReportedJobs;
import io.ratiskv.cli.health.TransactionFindings;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Op;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.WaiterSelector;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.AtomicCounter;
import io.ratiskv.client.recipes.CountDownLatch;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.Leader;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.client.recipes.Leadership;
import io.ratiskv.client.recipes.Observer;
import io.ratiskv.client.recipes.ReadWriteLock;
import io.ratiskv.client.recipes.Registration;
import io.ratiskv.client.recipes.Semaphore;
import io.ratiskv.client.recipes.ServiceRegistry;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.TransactionOutcome;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.StepRefusedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Commands, sagas and transactions on a secured member, by users who have no cluster-wide verb. The grants for sagas are
 * read from the manual: user shop has the default namespace, and user billing has its own.
 */
final class LimitedUserIT {
    private static final Namespace BILLING = Namespace.of("billing");

    @TempDir
    static Path directory;

    private static String endpoint = "";
    private static String tlsListen = "";
    private static EmbeddedMember member;

    private record Run(int exitCode, String output) {}

    @BeforeAll
    static void start_a_secured_member() throws Exception {
        member = EmbeddedMember.alone(directory.resolve("n1"));
        endpoint = member.endpoint();
        tlsListen = "127.0.0.1:" + member.httpsPort();
        Map<String, String> offline = Map.of("HOME", directory.toString());
        for (String command : List.of(
                "init",
                "issue member n1 --host 127.0.0.1",
                "issue user admin",
                "issue user shop",
                "issue user billing",
                "issue user keeper",
                "issue user watcher",
                "issue user worker")) {
            Run run = run(offline, "cert " + command);
            assertThat(run.exitCode()).as(run.output()).isZero();
        }
        member.start("--security.certificates=" + directory.resolve("certificates/members/n1"));
        await().until(() -> as("admin", "user show admin").exitCode() == 0);
        Files.readAllLines(Path.of("../docs/develop/transactions.md")).stream()
                .filter(line -> line.startsWith("kvctl role grant "))
                .forEach(line ->
                        succeed("admin", line.substring("kvctl ".length()).replaceAll(" *#.*", "")));
        succeed("admin", "role grant shop read-write shop/ --prefix");
        for (String verb : List.of("manage", "send", "receive")) {
            succeed("admin", "role grant shop " + verb + " shop. --prefix");
        }
        succeed("admin", "user add shop --role shop");
        succeed("admin", "user add billing --role billing");
        for (String prefix : List.of("narrow/q/", "narrow/rw/", "vote/c/")) {
            succeed("admin", "role grant worker read-write " + prefix + " --prefix");
        }
        succeed("admin", "user add worker --role worker");
    }

    @AfterAll
    static void stop_it() throws Exception {
        member.close();
    }

    @Test
    void commands_on_a_users_own_keys_leases_and_queues_need_no_cluster_wide_verb() {
        """
        status
        member list
        security status
        put shop/a 1
        get shop/a
        cas shop/b 2 --absent
        range shop/ --prefix
        dump shop/
        del shop/ --prefix
        lease grant 1m
        lease list
        lock shop/lock --ttl 10m -- true
        protect add shop/jobs/ --prefix
        protect list
        protect remove shop/jobs/ --prefix
        watch list
        queue define shop.orders --failures-max 3
        queue define shop.orders --messages-max 100
        topic bind shop.events shop.orders
        queue send --topic shop.events one
        queue send shop.orders two
        queue list
        topic list
        queue show shop.orders
        queue peek shop.orders
        queue take shop.orders --until-empty
        queue pause shop.orders
        queue resume shop.orders
        """.lines().forEach(command -> succeed("shop", command));
        assertThat(as("shop", "queue redrive shop.orders.dead").output()).contains("0 messages");
        """
        queue send shop.orders three
        queue purge shop.orders
        topic unbind shop.events shop.orders
        topic define shop.events --unrouted refuse
        topic definitions
        queue delete shop.orders
        tx list
        saga list
        """.lines().forEach(command -> succeed("shop", command));
    }

    @Test
    void a_large_delete_needs_the_permission_to_write_all_of_its_range_and_no_other() {
        try (KvClient admin = client("admin")) {
            for (int batch = 0; batch < 101; batch++) {
                String prefix = "bulk/a/" + batch + "/";
                admin.txn(Txn.of(IntStream.range(0, 100)
                        .mapToObj(i -> Put.of(prefix + i, ""))
                        .toArray(Op[]::new)));
            }
        }
        succeed("admin", "cert issue user sweeper");
        succeed("admin", "role grant sweeper write bulk/a/ --prefix");
        succeed("admin", "role grant sweeper read bulk/ --prefix");
        succeed("admin", "user add sweeper --role sweeper");

        assertThat(as("sweeper", "del bulk/a/ bulk/c --range").exitCode()).isEqualTo(5);

        succeed("admin", "role revoke sweeper read bulk/ --prefix");
        assertThat(succeed("sweeper", "del bulk/a/ --prefix")).contains("deleted 10100");
    }

    @Test
    void a_redrive_warns_only_if_a_group_has_continued_without_its_dead_letter() {
        succeed("shop", "queue define shop.states --failures-max 1 --no-hold-groups");
        assertThat(redriveOfFailed("plain")).doesNotContain("warning");
        assertThat(redriveOfFailed("--group 7 old")).contains("warning: in shop.states,", "--hold-groups");

        succeed("shop", "queue define shop.states --hold-groups");
        assertThat(redriveOfFailed("--group 7 old")).doesNotContain("warning");
        succeed("shop", "queue delete shop.states");
    }

    @Test
    void take_until_empty_exits_when_only_a_held_group_is_left_and_doctor_names_it() {
        succeed("shop", "queue define shop.held --failures-max 1");
        succeed("shop", "queue send shop.held --group 7 first");
        succeed("shop", "queue send shop.held --group 7 second");
        as("shop", "queue take shop.held --messages 1 --exec false");
        succeed("shop", "queue send shop.held --group 8 other");

        assertThat(as("shop", "queue take shop.held --until-empty").output())
                .contains("other", "behind dead letters of their groups: 1")
                .doesNotContain("second");
        assertThat(as("admin", "doctor").output())
                .containsPattern("warning .* queue shop.held has groups that wait for a dead letter: 7 ");

        succeed("shop", "queue purge shop.held.dead");
        succeed("shop", "queue purge shop.held");
        succeed("shop", "queue delete shop.held");
    }

    private static String redriveOfFailed(String message) {
        succeed("shop", "queue send shop.states " + message);
        as("shop", "queue take shop.states --messages 1 --exec false");
        String output = as("shop", "queue redrive shop.states.dead").output();
        assertThat(output).contains("sent back 1 message");
        succeed("shop", "queue purge shop.states");
        return output;
    }

    @Test
    void a_withheld_queue_is_explained_to_its_reader_and_shown_to_the_operator() {
        succeed("admin", "role grant news receive news");
        succeed("admin", "user grant-role shop news");
        succeed("shop", "queue define shop.news");
        succeed("shop", "topic bind news shop.news");

        succeed("admin", "user revoke-role shop news");

        assertThat(as("shop", "queue peek shop.news").output()).contains("is withheld", "kvctl topic bind");
        assertThat(as("admin", "queue show shop.news").output()).contains("withheld from", "topic news");
        await().untilAsserted(() -> assertThat(
                        as("admin", "doctor --http https://" + tlsListen).output())
                .contains("queue shop.news is withheld"));
        succeed("admin", "topic bind news shop.news");
        succeed("shop", "queue peek shop.news");
        succeed("shop", "queue delete shop.news");
    }

    @Test
    void doctor_and_console_report_a_blocked_job_to_those_who_may_read_its_status() {
        String doctor = "doctor --http https://" + tlsListen;
        try (KvClient db = client("admin")) {
            ReportedJobs.report(db, "orders", Job.Type.OUTBOX, JobStatus.State.BLOCKED, "a\033[2J\nb", Duration.ZERO);

            Run admin = as("admin", doctor);
            assertThat(admin.exitCode()).isEqualTo(ExitCode.NO);
            assertThat(admin.output())
                    .containsPattern("critical .*outbox orders is blocked: a.*b .*kvctl sync check")
                    .doesNotContain("\033");
            ClusterView console = ClusterView.of(db, List.of(endpoint), new Elections());
            await().untilAsserted(() -> assertThat(Api.of()
                            .answer("cluster", console, new Query(Map.of()))
                            .compact())
                    .contains("outbox orders is blocked"));

            assertThat(as("shop", doctor).output())
                    .containsPattern("note .*outboxes and table sync were not examined.*'read' on the prefix 'sync/'")
                    .doesNotContain("outbox orders");
        }
    }

    @Test
    void doctor_notes_restrictions_and_what_a_limited_user_cannot_examine() {
        String doctor = "doctor --http https://" + tlsListen;
        int exitCode = as("admin", doctor).exitCode();
        succeed("admin", "queue define prices --when-full oldest-deleted");

        Run admin = as("admin", doctor);
        assertThat(admin.output())
                .containsPattern("note .*queue prices: the oldest messages are deleted")
                .containsPattern("note .*knows of no archive")
                .doesNotContain("not examined", "not enforced");
        assertThat(admin.exitCode()).isEqualTo(exitCode);
        assertThat(as("shop", doctor).output())
                .contains("the queues of other users were not examined", "backups and archives were not examined")
                .containsOnlyOnce("outboxes and table sync were not examined")
                .doesNotContain("prices", "no problems found");
    }

    @Test
    void doctor_does_not_report_missing_backups_to_a_user_who_cannot_read_their_metrics() {
        succeed("admin", "role grant keeper backup");
        succeed("admin", "user add keeper --role keeper");

        assertThat(as("keeper", "doctor --http https://" + tlsListen).output())
                .containsPattern("note .*backups were not examined.*'observe'")
                .doesNotContain("no member reports a backup");
    }

    @Test
    void doctor_names_a_hot_key_only_to_those_who_may_read_it() {
        succeed("admin", "role grant watcher observe");
        succeed("admin", "role grant watcher read hot/open");
        succeed("admin", "user add watcher --role watcher");
        try (KvClient db = client("admin")) {
            for (String key : List.of("hot/open", "hot/secret")) {
                long stale = db.put(key, "1").revision();
                db.put(key, "2");
                for (int i = 0; i < 21; i++) {
                    assertThatThrownBy(() ->
                                    db.commitIfUnchanged(stale, List.of(KeyRange.key(key)), List.of(Put.of(key, "3"))))
                            .isInstanceOf(ConflictException.class);
                }
            }
            assertThat(db.admin().figures(endpoint).metrics())
                    .containsPattern("conflicted_writes_total\\S* [1-9]")
                    .doesNotContain("hot/");
        }

        assertThat(as("watcher", "doctor --http https://" + tlsListen).output())
                .containsPattern("note .*compete for .*hot/open.* 21 conflicts")
                .contains("compete for a key that you may not read")
                .doesNotContain("hot/secret");
    }

    @Test
    void doctor_reads_metrics_from_the_tls_address_that_it_is_given() {
        assertThat(as("admin", "doctor -o json --http https://" + tlsListen).output())
                .contains("\"members\":1")
                .doesNotContain("serves no metrics");

        for (String address : List.of("127.0.0.1", "127.0.0.1:99999", "https://" + tlsListen + "/metrics")) {
            Run run = as("admin", "doctor --http " + address);
            assertThat(run.exitCode()).as(run.output()).isEqualTo(ExitCode.USAGE);
            assertThat(run.output()).contains("https://HOST:PORT");
        }
    }

    @Test
    void recipes_need_only_their_own_prefix() throws Exception {
        try (KvClient db = client("shop")) {
            assertThat(FencedLock.of(db, "shop/r/lock", TIMEOUT)
                            .<Boolean>whileHeld(token -> db.withFences(token)
                                            .put("shop/r/fenced", "x")
                                            .revision()
                                    > 0))
                    .isTrue();
            assertThat(ReadWriteLock.of(db, "shop/r/rw", TIMEOUT).readLock().<Boolean>whileHeld(token -> true))
                    .isTrue();
            LeaderElection.of(db, "shop/r/election", TIMEOUT).campaign("me").close();
            Semaphore permits = Semaphore.of(db, "shop/r/permits", TIMEOUT);
            permits.init(1);
            permits.acquire().close();
            CountDownLatch latch = CountDownLatch.of(db, "shop/r/latch");
            latch.init(1);
            latch.countDown();
            assertThat(latch.await(TIMEOUT)).isTrue();
            assertThat(AtomicCounter.of(db, "shop/r/counter").incrementAndGet()).isOne();
            ServiceRegistry services = ServiceRegistry.of(db, "shop/r/services", TIMEOUT);
            Registration registration = services.register("web", "1", "here");
            assertThat(services.lookup("web")).hasSize(1);
            registration.close();
        }
    }

    @Test
    void keys_that_an_application_names_after_its_leases_are_neither_holders_nor_leaders() throws Exception {
        List<Optional<String>> seen = new CopyOnWriteArrayList<>();
        try (KvClient db = client("shop")) {
            Lease alive = db.leases().grant(TIMEOUT);
            db.put(Put.of("shop/workers/" + alive.id(), "announced").withLease(alive.id()));
            LeaderElection election = LeaderElection.of(db, "shop/workers", TIMEOUT);
            try (WatchHandle watch = election.observe(leader -> seen.add(leader.map(Leader::proposalText)))) {
                await().until(() -> !seen.isEmpty());
                assertThat(election.leader()).isEmpty();
                assertThat(FencedLock.of(db, "shop/workers", TIMEOUT).tryLock()).isPresent();

                long gateway = joinAsGateway(db, "shop/workers");
                assertThat(election.leader().map(Leader::proposalText)).hasValue("go");
                assertThat(election.campaign(Bytes.of("java"), Duration.ZERO)).isEmpty();
                db.leases().revoke(gateway);
                assertThat(election.campaign(Bytes.of("java"), Duration.ZERO)).isPresent();

                await().until(() -> seen.contains(Optional.of("java")));
                assertThat(seen)
                        .containsExactly(Optional.empty(), Optional.of("go"), Optional.empty(), Optional.of("java"));
            }
        }
    }

    @Test
    void a_forbidden_key_is_refused_also_behind_a_permitted_one() throws Exception {
        try (KvClient db = client("shop")) {
            assertThat(db.getAll(List.of("shop/none", "shop/neither"))).isEmpty();
            assertThatThrownBy(() -> db.getAll(List.of("shop/none", "secret")))
                    .isInstanceOf(PermissionDeniedException.class)
                    .hasMessageContaining("secret");
        }
    }

    @Test
    void a_user_who_may_read_only_the_java_waiters_waits_for_a_gateway_holder_without_seeing_its_key()
            throws Exception {
        try (KvClient admin = client("admin");
                KvClient db = client("worker")) {
            long gateway = joinAsGateway(admin, "narrow");
            FencedLock lock = FencedLock.of(db, "narrow", TIMEOUT);
            assertThat(lock.tryLock()).isEmpty();
            assertThat(ReadWriteLock.of(db, "narrow", TIMEOUT).readLock().tryLock())
                    .isEmpty();
            KeyValue holder = db.range(Range.ofWaiters(new WaiterSelector("narrow", false)))
                    .entries()
                    .get(0);
            long created = holder.createRevision();
            assertThat(holder)
                    .isEqualTo(new KeyValue(Bytes.of("narrow/#" + created), Bytes.EMPTY, created, created, 1, 0));
            for (WaiterSelector other :
                    List.of(new WaiterSelector("narrow", true), new WaiterSelector("vote", false))) {
                assertThatThrownBy(() -> db.range(Range.ofWaiters(other)))
                        .isInstanceOf(PermissionDeniedException.class);
                assertThatThrownBy(() -> db.watch(Watch.ofWaiters(other)))
                        .isInstanceOf(PermissionDeniedException.class);
            }

            FutureTask<Long> waiter = new FutureTask<>(lock::lockAndGetFence);
            new Thread(waiter).start();
            await().until(() -> succeed("worker", "watch list").contains("line narrow/#"));
            assertThat(waiter).isNotDone();
            admin.leases().revoke(gateway);

            assertThat(waiter.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isGreaterThan(created);
        }
    }

    @Test
    void a_user_who_may_read_only_the_java_candidates_sees_the_leader_unless_it_is_at_a_gateway() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
        Observer<Optional<Leader>> observer = new Observer<>() {
            @Override
            public void told(Optional<Leader> leader) {
                leader.ifPresent(one -> seen.add(one.proposalText()));
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                end.complete(reason);
            }
        };
        try (KvClient admin = client("admin");
                KvClient db = client("worker")) {
            LeaderElection election = LeaderElection.of(db, "vote", TIMEOUT);
            Leadership java = election.campaign("java");
            joinAsGateway(admin, "vote");
            try (WatchHandle watch = election.observe(observer)) {
                await().until(() -> !seen.isEmpty());
                assertThat(election.leader().map(Leader::proposalText)).hasValue("java");
                java.resign();

                assertThatThrownBy(election::leader).hasMessageContaining("'read' on the whole prefix 'vote/'");
                assertThat(end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .containsInstanceOf(PermissionDeniedException.class);
                assertThat(seen).containsExactly("java");
            }
        }
    }

    /** Writes the key that a gateway writes for a waiter, and returns its lease. */
    private static long joinAsGateway(KvClient db, String name) {
        long lease = db.leases().grantDetached(BEYOND_TIMEOUT, 0);
        db.put(Put.of(name + "/" + Long.toHexString(lease), "go").withLease(lease));
        return lease;
    }

    @Test
    void a_user_lists_only_its_own_watches() throws InterruptedException {
        try (KvClient db = client("shop");
                WatchStream watch = db.watch(Watch.prefix("shop/watched/").fromSnapshot())) {
            assertThat(watch.poll(TIMEOUT)).isPresent();

            assertThat(succeed("shop", "watch list")).contains("shop/watched/");
            assertThat(succeed("admin", "watch list")).contains("shop/watched/");
            assertThat(succeed("billing", "watch list")).doesNotContain("shop/watched/");
        }
    }

    @Test
    void two_teams_use_the_same_saga_id_and_cannot_reach_each_others_saga() throws InterruptedException {
        Saga<String> works = Saga.named("buy", 1, Codec.TEXT)
                .step("note", step -> {})
                .harmless()
                .build();
        Saga<String> stuck = Saga.named("buy", 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .step("ship", step -> {
                    throw new StepRefusedException("address unknown");
                })
                .build();
        try (KvClient shopClient = client("shop");
                KvClient billingClient = client("billing");
                KvClient admin = client("admin");
                Sagas shop = Sagas.of(shopClient);
                Sagas billing = Sagas.of(billingClient, BILLING)) {
            billing.start(stuck, "order-1", "");
            assertThat(succeed("billing", "saga list --namespace billing")).contains("no process runs buy 1");
            shop.run(works);
            billing.run(stuck);

            assertThat(shop.start(works, "order-1", "").await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
            assertThat(billing.await("order-1", TIMEOUT).phase()).isEqualTo(Phase.STUCK);
            assertThat(as("shop", "saga skip order-1 --namespace billing").exitCode())
                    .isEqualTo(ExitCode.REJECTED);
            assertThat(as("billing", "saga show order-1").exitCode()).isEqualTo(ExitCode.REJECTED);
            assertThat(succeed("shop", "queue list")).contains("saga.buy.1").doesNotContain("billing");

            admin.put("tx-a", "a key of an application");
            assertThat(TransactionFindings.ask(admin))
                    .singleElement()
                    .satisfies(finding ->
                            assertThat(finding.advice()).contains("'kvctl saga retry order-1 --namespace billing'"));
            assertThat(admin.admin().figures(endpoint).metrics())
                    .containsPattern("ratiskv_transaction_stuck_saga_keys 1");

            succeed("billing", "saga skip order-1 --namespace billing");
            assertThat(billing.await("order-1", TIMEOUT).phase()).isEqualTo(Phase.DONE);
        }
    }

    @Test
    void a_transaction_is_decided_in_its_namespace_and_cannot_be_joined_from_another() {
        try (KvClient db = client("billing");
                KvClient shopClient = client("shop");
                Transactions billing = Transactions.of(db, BILLING, "group");
                Transactions shop = Transactions.of(shopClient, "group")) {
            String id = billing.call(t -> {
                String header = t.header();
                assertThatThrownBy(() -> shop.join(header, joined -> true))
                        .isInstanceOf(InvalidArgumentException.class);
                t.vote(CompletableFuture.supplyAsync(
                                () -> billing.join(header, joined -> true).vote())
                        .join());
                t.put(BILLING.keyPrefix() + "written", "x");
                return t.id();
            });

            assertThat(billing.outcome(id)).isEqualTo(TransactionOutcome.COMMITTED);
            assertThat(shop.outcome(id)).isEqualTo(TransactionOutcome.UNDECIDED);
            assertThat(succeed("billing", "tx show " + id + " --namespace billing"))
                    .contains("committed");
        }
    }

    @Test
    void steps_of_sagas_with_the_same_id_have_different_idempotency_keys_in_different_namespaces()
            throws InterruptedException {
        List<String> keys = new CopyOnWriteArrayList<>();
        Saga<String> saga = Saga.named("keys", 1, Codec.TEXT)
                .pivot("pay", step -> keys.add(step.key()))
                .build();
        try (KvClient db = client("admin")) {
            for (Namespace namespace : List.of(Namespace.DEFAULT, BILLING)) {
                try (Sagas sagas = Sagas.of(db, namespace)) {
                    sagas.run(saga);
                    sagas.start(saga, "order-7", "").await(TIMEOUT);
                }
            }
        }
        assertThat(keys).containsExactly("order-7/pay", "/billing/order-7/pay");
    }

    @Test
    void a_full_quota_leaves_no_branch_prepared_and_recovery_spares_another_namespace() throws Exception {
        try (PostgresServer server = PostgresServer.start(10);
                KvClient db = client("billing");
                KvClient shopClient = client("shop");
                Transactions billing = Transactions.of(db, BILLING, "group");
                Transactions shop = Transactions.of(shopClient, "group")) {
            DataSource shared = server.dataSource();
            server.execute("CREATE TABLE item (id int)");
            JtaTransactions.of(shop).database("shared", shared);

            shop.run(BEYOND_TIMEOUT, ofShop -> {
                ofShop.vote(prepareElsewhere(shopClient, Namespace.DEFAULT, ofShop.header(), shared, 1));
                try (Transactions first = Transactions.of(db, BILLING, "group")) {
                    DataSource bills = JtaTransactions.of(first).database("shared", shared);
                    assertThatThrownBy(() -> first.run(TIMEOUT, t -> {
                                insert(bills, 2);
                                t.put(BILLING.keyPrefix() + "bill", "2");
                                succeed("admin", "quota set user billing --bytes 1");
                            }))
                            .isInstanceOf(RolledBackException.class)
                            .hasCauseInstanceOf(QuotaExceededException.class);
                    assertThat(count(shared, "pg_prepared_xacts")).isOne();
                }

                // A service stops after it has prepared, and its next instance starts with a full quota.
                succeed("admin", "quota set user billing --bytes none");
                assertThatThrownBy(() -> billing.run(Duration.ofSeconds(10), t -> {
                            t.vote(prepareElsewhere(db, BILLING, t.header(), shared, 3));
                            succeed("admin", "quota set user billing --bytes 1");
                        }))
                        .isInstanceOf(RolledBackException.class);
                JtaTransactions.of(billing).database("shared", shared);
                await().until(() -> count(shared, "pg_prepared_xacts") < 2);
            });

            await().until(() -> count(shared, "pg_prepared_xacts") == 0);
            assertThat(count(shared, "item WHERE id = 1")).isOne();
            assertThat(count(shared, "item")).isOne();
        } finally {
            as("admin", "quota set user billing --bytes none");
        }
    }

    /** Returns the vote of a service that inserts a row and then stops. */
    private static String prepareElsewhere(KvClient db, Namespace namespace, String header, DataSource pool, int id)
            throws SQLException {
        try (Transactions service = Transactions.of(db, namespace, "group")) {
            DataSource source = JtaTransactions.of(service).database("shared", pool);
            return service.join(header, joined -> insert(source, id)).vote();
        }
    }

    private static int insert(DataSource source, int id) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            return statement.executeUpdate("INSERT INTO item VALUES (" + id + ")");
        }
    }

    private static int count(DataSource source, String rows) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT count(*) FROM " + rows)) {
            result.next();
            return result.getInt(1);
        }
    }

    @Test
    void a_user_changes_its_own_password() throws IOException {
        Files.writeString(directory.resolve("old"), "the old password");
        Files.writeString(directory.resolve("new"), "the new password");
        succeed("admin", "user add report --role shop --password-file old");
        String login = "--certificates certificates/users/shop/ca.crt --user report --user-password-file ";

        succeed("shop", login + "old user password report --password-file new");

        succeed("shop", login + "new queue list");
    }

    private static KvClient client(String user) {
        return KvClient.builder()
                .endpoints(endpoint)
                .certificates(certificates(user))
                .deadline(TIMEOUT)
                .build();
    }

    private static Path certificates(String user) {
        return directory.resolve("certificates/users").resolve(user);
    }

    private static String succeed(String user, String command) {
        Run run = as(user, command);
        assertThat(run.exitCode()).as("kvctl %s: %s", command, run.output()).isZero();
        return run.output();
    }

    private static Run as(String user, String command) {
        return run(
                Map.of(
                        "HOME",
                        directory.toString(),
                        "KVCTL_ENDPOINTS",
                        endpoint,
                        "KVCTL_TIMEOUT",
                        TIMEOUT.toSeconds() + "s",
                        "KVCTL_CERTIFICATES",
                        certificates(user).toString()),
                command);
    }

    private static Run run(Map<String, String> environment, String command) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int exitCode = Kvctl.run(
                TestConsole.of(directory, environment, "", output, output),
                ClientFactory.OVER_NETWORK,
                command.split(" +"));
        return new Run(exitCode, output.toString(UTF_8));
    }
}
