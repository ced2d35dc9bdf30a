package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransactionMaintenanceTest {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);
    private static final Decisions DECISIONS = new Decisions(KEYS);

    @TempDir
    Path directory;

    private StoreMember member;
    private KvClient db;

    @BeforeEach
    void start() throws Exception {
        member = new StoreMember(directory);
        db = member.client();
    }

    @AfterEach
    void stop() throws Exception {
        db.close();
        member.close();
    }

    private boolean isDecided(TransactionId id) {
        return db.get(KEYS.decision(id)).isPresent();
    }

    @Test
    void a_process_deletes_its_decisions_after_their_time_but_none_that_is_open() {
        Transactions.Timing quick = new Transactions.Timing(Duration.ofSeconds(5), Duration.ofMillis(100));
        try (Transactions tx = new Transactions(db, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, quick)) {
            TransactionId first = begin(tx);
            assertThat(tx.outcome(first.toString())).isEqualTo(TransactionOutcome.COMMITTED);
            await().until(() -> {
                begin(tx); // Names rise.
                return !isDecided(first);
            });
            tx.run(t -> {
                TransactionId open = TransactionId.parse(t.id());
                // Another process aborts it. While the transaction is open, only this decision blocks its commit.
                db.txn(DECISIONS.abort(open, List.of(), "", 0));
                TransactionId later = onOtherThread(tx);
                await().during(Duration.ofMillis(500)).until(() -> isDecided(open) && isDecided(later));
                db.delete(KEYS.decision(open));
            });
        }
    }

    private static TransactionId begin(Transactions tx) {
        return TransactionId.parse(tx.call(t -> {
            t.put("a", "1");
            return t.id();
        }));
    }

    private static TransactionId onOtherThread(Transactions tx) {
        return CompletableFuture.supplyAsync(() -> begin(tx)).join();
    }

    @Test
    void decisions_of_dead_processes_go_when_they_are_old_and_those_of_live_ones_stay() {
        TransactionId live = new TransactionId(0x50, 1);
        TransactionId old = new TransactionId(5, 1);
        TransactionId young = new TransactionId(5, 2);
        TransactionId other = new TransactionId(0xf, 1);
        db.put(KEYS.process(live.process()), "");
        long now = System.currentTimeMillis();
        long longAgo = now - Duration.ofHours(2).toMillis();
        List.of(live, old, other).forEach(id -> db.txn(DECISIONS.abort(id, List.of(), "", longAgo)));
        db.txn(DECISIONS.abort(young, List.of(), "", now));

        TransactionMaintenance maintenance = new TransactionMaintenance(
                db, KEYS, new ProcessLease(db, KEYS, "shop"), new PendingRecordDeleter(db), Duration.ofMinutes(1));
        maintenance.deleteOrphanedDecisions(Duration.ofHours(1));
        maintenance.close();

        assertThat(List.of(live, old, young, other)).filteredOn(this::isDecided).containsExactly(live, young);
    }

    @Test
    void a_store_that_is_away_is_reported_once_and_a_client_that_is_closed_never() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(Transactions.LOG.getName());
        log.setFilter(line -> warnings.add(line.getMessage()));
        try (KvClient shortDeadline = KvClient.builder()
                .endpoints(member.endpoint())
                .deadline(Duration.ofMillis(200))
                .build()) {
            ProcessLease names = new ProcessLease(shortDeadline, KEYS, "shop");
            await().ignoreExceptions().until(() -> names.next().number() > 0);
            names.lost(names.next());

            member.stop();
            names.renewIfLost();
            names.renewIfLost();
            assertThat(warnings).singleElement().asString().contains("cannot decide transactions now");

            member.restart();
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                names.renewIfLost();
                return names.isCurrent(names.next());
            });
            names.lost(names.next());
            shortDeadline.close();
            names.renewIfLost();
            assertThat(warnings).hasSize(1);
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void what_databases_have_done_is_deleted_many_at_a_time_and_nothing_that_was_written_since() {
        PendingRecordDeleter done = new PendingRecordDeleter(db);
        for (int i = 1; i <= 100; i++) {
            TransactionId id = new TransactionId(5, i);
            BranchName branch = new BranchName("shop/test", id, "orders", id, 0);
            long revision = db.txn(DECISIONS.abort(id, List.of(branch), "", 0)).revision();
            done.done(KEYS.branches("orders", id), i == 7 ? revision - 1 : revision);
        }
        long before = db.range(Range.prefix("tx/b/")).revision();

        done.flush();

        await().until(() -> db.range(Range.prefix("tx/b/")).entries().size() == 1);
        assertThat(db.get(KEYS.branches("orders", new TransactionId(5, 7)))).isPresent();
        assertThat(db.range(Range.prefix("tx/b/")).revision()).isEqualTo(before + 2);
    }
}
