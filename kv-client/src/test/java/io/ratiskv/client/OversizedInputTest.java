package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The fake member has no limits, so every refusal is the client's own. */
class OversizedInputTest {
    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = untimed(member).build();

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    private static Txn nested(int levels) {
        Txn txn = Txn.of(Put.of("a", "1"));
        for (int level = 1; level < levels; level++) {
            txn = Txn.of().otherwise(txn);
        }
        return txn;
    }

    private static KeyRange between(int start, int end) {
        return KeyRange.between(Bytes.of("k" + (1_000_000 + start)), Bytes.of("k" + (1_000_000 + end)));
    }

    @Test
    void a_transaction_has_at_most_16_levels() {
        assertThat(db.txn(nested(16)).succeeded()).isTrue();

        for (int levels : List.of(17, 60, 100_000)) {
            assertThatThrownBy(() -> db.txn(nested(levels)))
                    .isInstanceOf(TooLargeException.class)
                    .hasMessageContaining("deeper than 16 levels; nothing was sent");
            assertThat(db.async().txn(nested(levels)))
                    .failsWithin(TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(TooLargeException.class);
        }
    }

    @Test
    void a_transaction_that_repeats_its_parts_beyond_the_size_of_a_request_is_not_converted() {
        Txn txn = Txn.of(Range.key("a"));
        for (int level = 1; level < 16; level++) {
            txn = Txn.of(List.of(), Collections.nCopies(8, txn), List.of());
        }
        Txn huge = txn;

        assertThatThrownBy(() -> db.txn(huge))
                .isInstanceOfSatisfying(
                        TooLargeException.class,
                        refusal -> assertThat(refusal.field()).isEqualTo("request"));
    }

    @Test
    void a_commit_of_50000_range_deletes_is_refused_before_its_deadline() {
        assertThatThrownBy(() -> db.withDeadline(TIMEOUT).transact(tx -> {
                    for (int i = 0; i < 50_000; i++) {
                        tx.deleteRange(between(2 * i, 2 * i + 1));
                    }
                    return 0;
                }))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContainingAll("commit.writes: 50000 operations", "4096", "nothing was applied");
    }

    @Test
    void ranges_that_adjoin_or_overlap_are_each_deleted_once() {
        BufferedTransaction tx = new BufferedTransaction((wanted, optional) -> List.of(), List.of());
        List.of(between(4, 5), between(2, 3), between(3, 4), between(7, 8), between(1, 9), between(2, 6))
                .forEach(tx::deleteRange);

        assertThat(tx.writes())
                .extracting(write -> ((Delete) write).range())
                .containsExactly(
                        between(1, 2),
                        between(2, 3),
                        between(3, 4),
                        between(4, 5),
                        between(5, 7),
                        between(7, 8),
                        between(8, 9));
    }
}
