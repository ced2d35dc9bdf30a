package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.TxnResult;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.TransactionAdmin.Settled;
import io.ratiskv.transactions.TransactionAdmin.State;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TransactionAdminTest {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);
    private static final Decisions DECISIONS = new Decisions(KEYS);
    private static final int MANY = 1_000;

    @Test
    void lists_are_complete_or_say_that_they_are_not(@TempDir Path directory) throws Exception {
        try (EmbeddedMember member = EmbeddedMember.startAlone(directory);
                KvClient db = KvClient.builder().endpoints(member.endpoint()).build()) {
            db.put(KEYS.database("orders"), "");
            List<CompletableFuture<TxnResult>> answers = IntStream.rangeClosed(0, MANY)
                    .mapToObj(TransactionAdminTest::id)
                    .map(id -> new BranchName("shop/test", id, "orders", id, 0))
                    .map(branch -> db.async().txn(DECISIONS.abort(branch.transaction(), List.of(branch), "", 0)))
                    .toList();
            answers.forEach(CompletableFuture::join);
            TransactionAdmin admin = TransactionAdmin.of(db);
            String last = id(MANY).toString();

            assertThat(admin.unfinished()).hasSize(MANY + 1);
            assertThat(admin.details(last).unfinished())
                    .singleElement()
                    .satisfies(found -> assertThat(found.state()).isEqualTo(State.ROLLING_BACK))
                    .satisfies(found -> assertThat(found.database()).isEqualTo("orders"));
            db.delete(KEYS.decision(id(MANY)));
            assertThat(admin.settle(last)).isEqualTo(Settled.NOTHING);

            IntStream.range(0, 100)
                    .mapToObj(team -> db.async().put("tx-" + team + "/r/orders", ""))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(Namespace.find(db).isComplete()).isTrue();
            db.put("tx-last/r/orders", "");
            assertThat(Namespace.find(db).namespaces()).hasSize(100);
            assertThat(Namespace.find(db).isComplete()).isFalse();
        }
    }

    private static TransactionId id(int number) {
        return new TransactionId(5, number);
    }
}
