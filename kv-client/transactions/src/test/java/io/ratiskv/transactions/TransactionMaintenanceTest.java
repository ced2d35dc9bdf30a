package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Txn;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TransactionMaintenanceTest {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);
    private static final Decisions DECISIONS = new Decisions(KEYS);

    @TempDir
    Path directory;

    private EmbeddedMember member;
    private KvClient db;

    @BeforeEach
    void start() throws Exception {
        member = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(member.endpoint()).build();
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
    void a_process_deletes_its_expired_decisions_but_not_while_an_earlier_transaction_is_open() {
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
    void only_old_decisions_of_dead_processes_are_deleted_as_orphans() {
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
    void the_decisions_of_a_busy_minute_are_deleted_with_several_commands() {
        ProcessLease names = new ProcessLease(db, KEYS, "shop");
        for (int i = 0; i < 25; i++) {
            db.txn(Txn.of(IntStream.range(0, 100)
                    .mapToObj(n -> DECISIONS.abort(names.next(), List.of(), "", 0))
                    .toArray(Txn[]::new)));
        }
        names.next();
        Range decisions = Range.of(KEYS.decisions()).withCountOnly();
        long before = db.range(decisions).revision();

        try (TransactionMaintenance maintenance =
                new TransactionMaintenance(db, KEYS, names, new PendingRecordDeleter(db), Duration.ZERO)) {
            await().until(() -> {
                maintenance.deleteOldDecisions();
                return db.range(decisions).count().orElseThrow() == 0;
            });
        }

        assertThat(db.range(decisions).revision() - before).isEqualTo(3);
    }

    @Test
    void a_commit_with_an_unknown_outcome_does_not_prevent_deleting_old_decisions_in_a_full_store() throws Exception {
        ProcessLease names = new ProcessLease(db, KEYS, "shop");
        TransactionId old = names.next();
        TransactionId lost = names.next();
        db.txn(DECISIONS.abort(old, List.of(), "", 0));
        member.restart("--storage.quota-bytes=1");

        try (KvClient hasty = KvClient.builder()
                        .endpoints(member.endpoint())
                        .deadline(Duration.ofSeconds(1))
                        .build();
                TransactionMaintenance maintenance =
                        new TransactionMaintenance(hasty, KEYS, names, new PendingRecordDeleter(db), Duration.ZERO)) {
            RequestId request = await().until(() -> refusedRequest(hasty), Optional::isPresent)
                    .orElseThrow();
            maintenance.unresolved(lost, new OutcomeUnknownException("no response", request, List.of(), null));
            names.next();
            await().ignoreExceptionsInstanceOf(KvException.class).until(() -> {
                maintenance.resolve();
                maintenance.deleteOldDecisions();
                return !isDecided(old);
            });
        }
    }

    /** The id of a put that was refused for lack of space; empty if it had another outcome. */
    private static Optional<RequestId> refusedRequest(KvClient client) {
        try {
            client.put("probe", "");
            return Optional.empty();
        } catch (KvException failure) {
            return failure instanceof OutOfSpaceException ? failure.requestId() : Optional.empty();
        }
    }

    @Test
    void an_unreachable_store_logs_one_warning_and_a_closed_client_logs_none() throws Exception {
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
            await().until(() -> {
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
    void finished_pending_records_are_deleted_in_batches_unless_they_were_modified_since() {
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
