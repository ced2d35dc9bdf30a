package io.ratiskv.cli;

import static io.ratiskv.cli.RunbookSite.NEW_DATA;
import static io.ratiskv.cli.RunbookSite.find;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.Runbook.Row;
import io.ratiskv.cli.RunbookSite.Cluster;
import io.ratiskv.cli.RunbookSite.Service;
import io.ratiskv.cli.health.MemberPages;
import io.ratiskv.cli.health.ReportedJobs;
import io.ratiskv.client.Admin;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.link.LinkRoute;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.raft.RaftParts;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.Sagas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows each row of docs/operate/disaster-recovery.md with the commands of the manual, and asserts its data loss. */
final class DisasterRecoveryIT {
    private static final String FIND = "archive.md#find-the-point-before-a-mistake";
    private static final String RESTORE = "archive.md#restore-to-a-point-in-time";
    private static final String PROMOTE = "archive.md#promote";
    private static final String SURVIVOR = Runbook.PAGE + "#one-member-survives";
    private static final String FATAL_ENTRY = Runbook.PAGE + "#an-entry-stops-every-member";
    private static final String DATA = "/var/lib/ratis-kv";

    @TempDir
    Path directory;

    private RunbookSite site;

    @BeforeEach
    void open() throws IOException {
        site = new RunbookSite(directory);
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        site.close();
    }

    @Test
    @Row(when = "Keys were deleted or overwritten by mistake", then = "none; later writes are kept")
    void undo_reverses_a_mistake_and_keeps_later_writes() throws Exception {
        Cluster shop = shop(1);
        long wrong = mistake(shop.db());
        shop.db().put("orders/3", "later");

        String section = "undo.md#find-the-mistake-then-apply";
        assertThat(site.follow(section, "--since 10m").expect(0).out()).containsPattern("(?m)^" + wrong + " +1 +1 ");
        site.follow(section, "--revisions 9730 --apply", "9730", wrong).expect(0);

        assertThat(shop.orders()).containsExactly("1=paid", "2=paid", "3=later");
    }

    @Test
    @Row(
            when = "The same, but the history is compacted",
            then = "none with an archive; later puts are kept, but keys of the range that were deleted later return")
    void undo_from_a_separately_restored_cluster_recovers_deleted_and_overwritten_keys() throws Exception {
        Cluster shop = shop(1);
        KvClient db = shop.db();
        List.of("orders/3", "orders/4").forEach(key -> db.put(key, "paid"));
        site.archive();
        db.put("orders/2", "shipped");
        long wrong = mistake(db);
        db.put("orders/3", "later");
        db.admin().compact(db.delete("orders/4").revision());
        site.archive();
        assertThat(site.run("undo orders/ --prefix --revisions " + wrong)
                        .expect(5)
                        .err())
                .contains("--source");

        String section = "undo.md#when-history-is-gone";
        String source = "127.0.0.1:" + site.basePort();
        site.follow(section, "snapshot restore", "9730", wrong, "8101", site.basePort())
                .expect(0);
        site.follow(section, "up --dir", "up", "up --wait 3m").expect(0);
        Run preview = site.follow(section, "--source", "127.0.0.1:8101", source).expect(1);
        assertThat(preview.out()).containsPattern("orders/2 +skip +" + wrong + " +exists with another value");
        site.follow(section, "--apply", "127.0.0.1:8101", source, "9730..9736", wrong)
                .expect(1);
        assertThat(shop.orders()).containsExactly("1=paid", "2=shipped", "3=later", "4=paid");

        // The other remedy of the preview names the good write that it would undo, and does so only when told again.
        db.put("orders/2", "wrong again");
        String overwrite = "undo orders/ --prefix --source " + source + " " + find("(--overwrite)", preview.err());
        String command =
                find("kvctl (undo .*--apply)", site.run(overwrite).expect(1).out());
        site.run(command).expect(1);
        assertThat(shop.orders()).containsExactly("1=paid", "2=wrong again", "3=paid", "4=paid");
        site.follow(section, "down --dir").expect(0);
    }

    @Test
    @Row(when = "A queue was purged, or a release corrupted data everywhere", then = "all writes after that point")
    @Row(when = "An archive", then = "the old archive stays restorable")
    void a_purge_is_found_in_the_archive_and_the_state_before_it_is_restored() throws Exception {
        Cluster shop = shop(1);
        site.archive();
        KvClient db = shop.db();
        db.txn(Txn.of(
                IntStream.range(0, 100).mapToObj(i -> Put.of("carts/" + i, "")).toArray(Op[]::new)));
        long deleted = db.deleteRange(KeyRange.prefix("carts/")).revision();
        purge(shop);

        site.follow(FIND, "--once", "TARGET", RunbookSite.ARCHIVE).expect(0);
        String listed = site.follow(FIND, "--deletions").expect(0).out();
        assertThat(listed).containsPattern("Z +delete keys +carts/ +100 +" + deleted + "\\.\\." + deleted);
        shop.stop();
        site.follow(RESTORE, "--to-index", "31966", pointBeforePurge(listed)).expect(0);

        assertHasOnlyWhatPrecedesThePurge(site.successor());
        site.run("archive run archive --once").expect(2);
        String section = "archive.md#run-the-archiver";
        Service archiver =
                site.serve(section, "archive run", "/mnt/backups/shop", "second", "--metrics", "", "9410", "");
        archiver.awaitOutput("added a base");
        archiver.stop();
        site.run("archive show second --verify --max-age 1h").expect(0);
        site.run("archive show archive --verify --max-age 1h").expect(0);
    }

    @Test
    @Tag("soak")
    @Row(when = "The same, and a delayed standby has not applied it", then = "the same; it is faster")
    void promoting_a_delayed_standby_requires_a_restore_point_and_stops_at_that_point() throws Exception {
        Cluster shop = shop(1);
        site.archive();
        // With the delay, it would wait an hour for its first base.
        Service first = site.standby("");
        first.awaitOutput("loaded the base");
        first.stop();
        Service delayed = site.standby("--delay 1h");
        delayed.awaitOutput("following the archive");
        purge(shop);
        site.archive();
        shop.stop();

        assertThat(site.follow(PROMOTE, "standby promote").expect(2).err()).contains("has a delay", "--to-end");
        assertThat(delayed.exitCode()).isZero();
        String point =
                pointBeforePurge(site.follow(FIND, "--deletions").expect(0).out());
        site.follow("archive.md#promote-a-delayed-standby", "standby promote", "31966", point)
                .expect(0);

        assertHasOnlyWhatPrecedesThePurge(site.successor());
    }

    @Test
    @Tag("soak")
    @Row(when = "A minority of the members or disks is lost", then = "none")
    void a_member_restarted_on_an_empty_disk_recovers_all_data() throws Exception {
        Cluster shop = shop(3);
        shop.stop("n3");
        site.lose(shop.data("n3"));
        shop.db().put("orders/3", "later");

        shop.start("n3");

        moveLeader(shop, "n3");
        shop.awaitEqual();
        shop.stop("n1");
        assertHasEverything(shop, "3=later");
    }

    @Test
    @Tag("soak")
    @Row(when = "A member reports that a leader contradicts it", then = "the writes of the other history")
    void either_history_of_a_fork_can_be_kept() throws Exception {
        Cluster shop = fork();

        String section = Runbook.PAGE + "#the-history-has-forked";
        site.follow(section, "salvage", "FILE", "minority.backup", "DIR", "shop/n1")
                .expect(0);
        site.lose(shop.data("n1"));
        shop.start("n1");
        shop.awaitEqual();
        assertHasEverything(shop, "4=majority");

        shop.stop();
        restoreBackup("minority.backup");
        assertHasEverything(site.successor(), "3=minority");
    }

    @Test
    @Row(
            when = "No leader is elected after members were added, removed or replaced",
            then = "none, unless a majority is lost")
    void doctor_names_a_missed_membership_change_and_a_completed_majority_has_all_data() throws Exception {
        Cluster shop = shop(5);
        shop.awaitEqual();
        shop.stop("n3", "n5");
        shop.db().admin().change(MembershipChange.remove("n5"));
        shop.db().put("orders/3", "later");
        shop.stop();

        shop.start("n2", "n3");
        await().untilAsserted(() -> assertThat(site.run("doctor --timeout 3s").out())
                .contains("a membership change has not reached all members"));

        assertHasEverything(shop.start("n4"), "3=later");
    }

    @Test
    void the_only_member_is_salvaged_after_the_second_is_lost_while_it_is_being_added() throws Exception {
        AtomicReference<RatisMember> first = new AtomicReference<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Cluster shop = site.cluster("shop", 1);
        shop.member("n1").parts(new ServerParts() {
            @Override
            public ReplicatedLog log(RatisMember member) {
                first.set(member);
                return member.log();
            }
        });
        fill(shop.start());
        try (EmbeddedMember second = new EmbeddedMember("n2", directory.resolve("shop/n2"))) {
            String raft = "127.0.0.1:" + second.raftPort();
            second.parts(beforeEachSync(() -> {
                if (isJoint(first.get())) {
                    released.join();
                }
            }));
            second.start(
                    "--cluster.id=shop",
                    "--cluster.bootstrap=false",
                    "--raft.listen=" + raft,
                    "--client.listen=" + second.endpoint());
            try {
                Admin admin = shop.db().admin();
                var _ = CompletableFuture.runAsync(
                        () -> admin.change(MembershipChange.add("n2", raft, second.endpoint())));
                await().until(() -> isJoint(first.get()));
                shop.stop();
            } finally {
                released.complete(null);
            }
        }

        shop.start();
        await().untilAsserted(() -> assertThat(site.run("doctor --timeout 1s").out())
                .contains("only 1 of 2 members respond", "disaster-recovery.md"));
        shop.stop();
        site.follow(SURVIVOR, "last.backup", DATA, "shop/n1").expect(0);
        restoreBackup("last.backup");

        Cluster restored = site.successor();
        restored.db().put("orders/3", "later");
        assertHasEverything(restored, "3=later");
    }

    @Test
    @Row(
            when = "Every member exits at the same log entry, also after a restart",
            then = "no acknowledged write, unless a member had applied that entry")
    void a_salvage_ends_before_an_entry_that_cannot_be_applied() throws Exception {
        Cluster shop = site.cluster("shop", 1);
        shop.member("n1").parts(failingAfterItHasWritten("orders/3"));
        fill(shop.start());
        site.run("snapshot take n1").expect(0);
        shop.db().put("orders/4", "acknowledged");
        CompletableFuture<?> fatal = shop.db().async().put("orders/3", "never acknowledged");
        await().until(() -> shop.faults.containsKey("n1"));
        shop.db().close(Duration.ZERO);
        shop.stop();
        assertThat(fatal).failsWithin(TIMEOUT);
        long entry = Long.parseLong(find("Could not apply (?:log )?entry ([0-9]+)", shop.faults.get("n1")));

        site.follow(FATAL_ENTRY, "--to-index", DATA, "shop/n1", "31966", entry - 1)
                .expect(0);
        restoreBackup("last.backup");

        assertHasEverything(site.successor(), "4=acknowledged");
    }

    @Test
    @Tag("soak")
    void a_salvage_that_runs_out_of_memory_names_the_entry_and_succeeds_with_more_heap() throws Exception {
        Cluster shop = shop(1);
        for (int i = 0; i < 48; i++) {
            shop.db().put("large/" + i, "x".repeat(1 << 20));
        }
        shop.db().deleteRange(KeyRange.prefix("large/"));

        String refusal = site.follow(FATAL_ENTRY, "--heap", DATA, "shop/n1", "8g", "48m")
                .expect(6)
                .err();

        long entry = Long.parseLong(find("ran out of memory .* --heap.* applying entry ([0-9]+)", refusal));
        assertThat(refusal).contains("--to-index " + (entry - 1));
        assertThat(directory).isDirectoryNotContaining("glob:**/last.backup*");
        site.follow(FATAL_ENTRY, "--heap", DATA, "shop/n1").expect(0);
    }

    @Test
    @Row(when = "Most or all members have new addresses, and still have their disks", then = "none")
    @Row(
            when = "A majority is lost for good, and one disk remains",
            then = "the writes that had not reached that member, or that its disk has lost")
    void a_cluster_moves_to_new_addresses_and_is_later_rebuilt_from_its_last_member() throws Exception {
        Cluster old = shop(3);
        old.awaitEqual();
        site.run("snapshot take n1").expect(0);
        Cluster shop = site.cluster("shop", 3);
        assertThat(site.run("member relocate --data-dir shop/n1 --peers " + shop.peers())
                        .expect(6)
                        .err())
                .contains("in use");
        old.stop();
        assertThat(site.run("member relocate --data-dir shop/n1 --peers n1=nowhere")
                        .expect(2)
                        .err())
                .contains("needs the form");
        String example = "n1=a:7200/a:7100,n2=b:7200/b:7100,n3=c:7200/c:7100";
        for (String member : List.of("n1", "n2", "n3")) {
            String section = Runbook.PAGE + "#the-members-have-moved";
            assertThat(site.follow(section, "relocate", DATA, "shop/" + member, example, shop.peers())
                            .expect(0)
                            .out())
                    .contains(shop.endpoint("n3"));
        }
        shop.start();
        shop.db().put("orders/3", "moved");
        assertHasEverything(shop, "3=moved");
        assertThat(site.run("member list").expect(0).out()).contains(shop.endpoint("n1"));

        site.archive();
        shop.db().queues().send(Message.to("mails").body("not archived"));
        shop.awaitEqual();
        shop.stop("n1");
        shop.db().put("orders/4", "lost");
        shop.stop();
        salvage(shop.start("n1"));

        Cluster restored = site.successor();
        assertThat(restored.orders()).containsExactly("1=paid", "2=paid", "3=moved");
        assertThat(restored.messages("mails")).containsExactly("receipt", "not archived");
    }

    @Test
    @Row(
            when = "The site is lost, and a standby runs elsewhere",
            then = "the archive's lag: normally 1 s, or 5 s with S3")
    void a_promoted_standby_loses_only_unarchived_writes() throws Exception {
        Cluster shop = shop(1);
        addWhatARestoreAffects(shop.db());
        site.archive();
        Service standby = site.standby("");
        standby.awaitOutput("loaded the base");
        shop.db().put("orders/3", "archived");
        Instant acknowledged = Instant.ofEpochMilli(System.currentTimeMillis());
        site.follow(PROMOTE, "--once", "TARGET", RunbookSite.ARCHIVE).expect(0);
        shop.db().put("orders/4", "lost");
        shop.stop();

        Run promotion = site.follow(PROMOTE, "standby promote").expect(0);

        Instant completeAt = Instant.parse(find("all writes up to (\\S+Z)", promotion.out()));
        assertThat(completeAt).isAfterOrEqualTo(acknowledged);
        if (completeAt.plusSeconds(60).isAfter(Instant.now())) {
            assertThat(promotion.err()).contains("the old cluster may still be running");
        }
        assertThat(standby.exitCode()).isZero();
        Cluster promoted = site.successor();
        assertHasEverything(promoted, "3=archived");
        assertIsPausedAndReportedUntilAccepted(promoted);
    }

    private static void addWhatARestoreAffects(KvClient db) {
        db.queues().define(QueueSpec.of("replies.bridge-receipts"));
        db.put(LinkRoute.from("orders").to("incoming").key(), "");
        db.put("tx-billing/r/ledger", "");
        ReportedJobs.report(db, "events", Job.Type.OUTBOX, JobStatus.State.RUNNING, "", Duration.ZERO, Instant.now());
        try (Sagas sagas = Sagas.of(db, Namespace.of("billing"))) {
            sagas.start(
                    Saga.named("buy", 1, Codec.TEXT).pivot("pay", step -> {}).build(), "order-1", "");
        }
    }

    private void assertIsPausedAndReportedUntilAccepted(Cluster restored) throws Exception {
        String doctor = "doctor --http " + restored.http("n1");
        MemberPages pages = MemberPages.of(TIMEOUT, Optional.empty());
        String gauge = "(?m)^ratiskv_member_unaccepted_restore_state\\S* ";
        assertThat(site.run("restore report").expect(0).out())
                .contains(
                        "Restored from cluster shop at revision",
                        "kvctl tx recover --namespace billing --database ledger=JDBC-URL",
                        "sagas 'buy 1' of namespace billing that were in flight at the restored point: 1",
                        "outboxes (unchecked): outbox events has not run since the restore. It keeps no relayed rows",
                        "link default/orders=incoming",
                        "into queue replies in",
                        "access (unchecked)",
                        "No messages are delivered");
        assertThat(site.run("restore report -o json").expect(0).out()).contains("\"acceptance\":\"paused\"");
        assertThat(site.run(doctor).expect(1).out()).containsPattern("warning +cluster +no messages are delivered");
        assertThat(pages.get(restored.http("n1"), "/metrics")).containsPattern(gauge + "1");

        assertThat(site.follow(Runbook.PAGE + "#after-a-restore", "restore accept")
                        .expect(0)
                        .out())
                .contains("messages are delivered again");

        assertThat(site.run(doctor).out()).doesNotContain("accept");
        assertThat(pages.get(restored.http("n1"), "/metrics")).containsPattern(gauge + "0");
        assertThat(site.run("restore accept").expect(0).out()).contains("no restore waits");
    }

    @Test
    @Tag("soak")
    @Row(when = "All disks are lost", then = "the same; it takes longer")
    void a_restore_from_the_archive_loses_only_unarchived_writes() throws Exception {
        Cluster shop = shop(1);
        site.archive();
        shop.db().put("orders/3", "archived");
        site.archive();
        shop.db().put("orders/4", "lost");
        shop.stop();
        site.lose(shop.data("n1"));

        site.follow(RESTORE, "--data-dir", "--to-index", "", "31966", "").expect(0);

        assertHasEverything(site.successor(), "3=archived");
    }

    @Test
    @Tag("soak")
    @Row(when = "All disks are lost, and there is no archive", then = "all writes since the backup")
    void a_restore_from_a_backup_loses_only_later_writes() throws Exception {
        Cluster shop = shop(1);
        site.follow("backup.md#back-up", "snapshot save").expect(0);
        shop.db().put("orders/3", "lost");
        shop.stop();
        site.lose(shop.data("n1"));

        site.follow("backup.md#restore", "snapshot verify", "FILE", "monday.backup")
                .expect(0);
        site.follow("backup.md#restore", "snapshot inspect", "FILE", "monday.backup")
                .expect(0);
        for (String member : List.of("n1", "n2", "n3")) {
            site.follow("backup.md#restore", "restore", "FILE", "monday.backup", DATA, "shop-2/" + member, "n1", member)
                    .expect(0);
        }

        Cluster restored = site.cluster("shop-2", 3).start();
        assertHasEverything(restored);
        restored.awaitEqual();
        site.follow("backup.md#restore", "status").expect(0);
        site.follow("backup.md#restore", "check").expect(0);
    }

    /** Starts a cluster with two orders and a message. */
    private Cluster shop(int members) throws IOException, InterruptedException {
        return fill(site.cluster("shop", members).start());
    }

    private static Cluster fill(Cluster shop) {
        shop.db().put("orders/1", "paid");
        shop.db().put("orders/2", "paid");
        shop.db().queues().define(QueueSpec.of("mails"));
        shop.db().queues().send(Message.to("mails").body("receipt"));
        return shop;
    }

    private static boolean isJoint(RatisMember member) {
        return !member.leadership().voters().previous().isEmpty();
    }

    /** The store then holds writes of the failed entry, as it does after the first steps of a large one. */
    private static ServerParts failingAfterItHasWritten(String key) {
        return new ServerParts() {
            @Override
            public RaftParts raft() {
                return new RaftParts() {
                    @Override
                    public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                        List<byte[]> responses = state.apply(term, index, batch);
                        if (batch.getCommandsList().stream()
                                .anyMatch(command ->
                                        command.getPut().getKey().toStringUtf8().equals(key))) {
                            state.flush();
                            throw new ArithmeticException("integer overflow");
                        }
                        return responses;
                    }
                };
            }
        };
    }

    private static ServerParts beforeEachSync(Runnable task) {
        return new ServerParts() {
            @Override
            public RaftParts raft() {
                return new RaftParts() {
                    @Override
                    public void syncing(long index) {
                        task.run();
                    }
                };
            }
        };
    }

    private static void assertHasEverything(Cluster cluster, String... laterOrders) {
        assertThat(cluster.orders()).startsWith("1=paid", "2=paid").hasSize(2 + laterOrders.length);
        assertThat(cluster.orders().subList(2, 2 + laterOrders.length)).isEqualTo(List.of(laterOrders));
        assertThat(cluster.messages("mails")).containsExactly("receipt");
    }

    private static long mistake(KvClient db) {
        return db.txn(Txn.of(Delete.key("orders/1"), Put.of("orders/2", "wrong")))
                .revision();
    }

    private static void purge(Cluster shop) {
        shop.db().queues().send(Message.to("mails").body("last"));
        shop.db().queues().purge("mails");
        shop.db().put("orders/3", "lost");
    }

    private static String pointBeforePurge(String listed) {
        return find("Z +purge queue +mails +2 +- +--to-index ([0-9]+)", listed);
    }

    private static void assertHasOnlyWhatPrecedesThePurge(Cluster restored) {
        assertThat(restored.messages("mails")).containsExactly("receipt", "last");
        assertThat(restored.db().range(Range.all()).entries())
                .extracting(entry -> entry.keyText())
                .containsExactly("orders/1", "orders/2");
    }

    /** Leaves n1 stopped with a write that n2 has forgotten, and n2 and n3 running with another. */
    private Cluster fork() throws IOException, InterruptedException {
        Cluster shop = shop(3);
        shop.awaitEqual();
        shop.stop();
        Path copy = directory.resolve("copy");
        RunbookSite.copy(shop.data("n2"), copy);
        shop.start("n1", "n2");
        moveLeader(shop, "n1");
        shop.db().put("orders/3", "minority");
        shop.stop();
        site.lose(shop.data("n2"));
        Files.move(copy, shop.data("n2"));

        shop.start("n2", "n3");
        // The majority's term overtakes that of n1, so that n1 does not win the next election.
        for (String leader : List.of("n2", "n3", "n2", "n3", "n2", "n3")) {
            moveLeader(shop, leader);
            shop.db().put("orders/4", "majority");
        }
        shop.start("n1");
        await().untilAsserted(() -> assertThat(shop.faults.get("n1")).contains("A leader contradicts"));
        shop.stop("n1");
        return shop;
    }

    private static void moveLeader(Cluster cluster, String member) {
        KvClient db = cluster.db();
        await().ignoreExceptions().untilAsserted(() -> db.admin().change(MembershipChange.moveLeader(member)));
    }

    /** The survivor is ahead of the archive by a message, which has created no revision. */
    private void salvage(Cluster shop) throws IOException, InterruptedException {
        assertThat(site.run("snapshot save last.backup --timeout 10s --from " + shop.endpoint("n1"))
                        .expect(3)
                        .err())
                .contains("has no leader", "snapshot salvage");
        String survivor = site.follow(SURVIVOR, "salvage --data-dir", DATA, "shop/n1")
                .expect(0)
                .out();
        String archive = site.run("archive show archive --max-age 1h").expect(0).err();
        String index = "ends at .*index ([0-9]+)";
        assertThat(Long.parseLong(find(index, survivor))).isGreaterThan(Long.parseLong(find(index, archive)));

        assertThat(site.follow(SURVIVOR, "last.backup", DATA, "shop/n1")
                        .expect(0)
                        .err())
                .contains("are missing, even if they were acknowledged");
        shop.stop();
        restoreBackup("last.backup");
    }

    private void restoreBackup(String file) throws IOException, InterruptedException {
        site.follow("backup.md#restore", "snapshot restore", "FILE", file, DATA, NEW_DATA)
                .expect(0);
    }
}
