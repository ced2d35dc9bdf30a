package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Optimistic transactions are serializable. */
class TransactTest {
    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final KvClient db = KvClient.builder()
            .endpoints(member.address())
            .deadline(Duration.ofSeconds(20))
            .build();

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    private int increment(Transaction tx) {
        int n = tx.get("n").map(found -> Integer.parseInt(found.valueText())).orElse(0) + 1;
        tx.put("n", "" + n);
        return n;
    }

    @Test
    void writes_keep_the_lease_of_a_key_on_request() {
        db.put("a", "1");
        db.transact(tx -> {
            tx.putKeepingLease(Bytes.of("a"), Bytes.of("2"));
            tx.putKeepingLease(Bytes.of("b"), Bytes.of("2"));
            tx.put("b", "3");
            return 0;
        });
        assertThat(member.seen(BodyCase.COMMIT).get(0).getCommit().getWritesList())
                .extracting(write -> write.getPut().getIgnoreLease())
                .containsExactly(true, false);
        db.compareAndSetKeepingLease(Bytes.of("a"), Bytes.of("2"), Bytes.of("3"));
        assertThat(member.seen(BodyCase.TXN)
                        .get(0)
                        .getTxn()
                        .getSuccess(0)
                        .getPut()
                        .getIgnoreLease())
                .isTrue();
    }

    @Test
    void concurrent_increments_lose_no_update() {
        List<CompletableFuture<Integer>> all = new ArrayList<>();
        AsyncKv longDeadline = db.async().withDeadline(Duration.ofSeconds(30));
        for (int i = 0; i < 40; i++) {
            all.add(longDeadline.transact(this::increment));
        }
        all.forEach(CompletableFuture::join);
        assertThat(db.get("n").orElseThrow().valueText()).isEqualTo("40");
    }

    @Test
    void a_conflict_runs_the_body_again_on_a_new_snapshot() {
        AtomicInteger runs = new AtomicInteger();
        Committed<Integer> committed = db.transactReporting(tx -> {
            int n = increment(tx);
            if (runs.incrementAndGet() == 1) {
                db.put("n", "10");
            }
            return n;
        });
        assertThat(committed.value()).isEqualTo(11);
        assertThat(committed.attempts()).isEqualTo(2);
        assertThat(db.get("n").orElseThrow().modRevision()).isEqualTo(committed.revision());
    }

    @Test
    void a_key_that_appears_in_a_range_that_was_read_is_a_conflict() {
        AtomicInteger runs = new AtomicInteger();
        int count = db.transact(tx -> {
            int found = tx.range(Range.prefix("seat/")).entries().size();
            if (runs.incrementAndGet() == 1) {
                db.put("seat/7", "taken");
            }
            tx.put("count", "" + found);
            return found;
        });
        assertThat(count).isEqualTo(1);
        assertThat(runs).hasValue(2);
    }

    @Test
    void reads_see_own_writes_over_the_snapshot() {
        for (String key : List.of("k/1", "k/2", "k/3", "k/4")) {
            db.put(key, "old");
        }
        db.transact(tx -> {
            tx.delete("k/1");
            tx.put("k/2", "new");
            tx.put("k/25", "new");
            tx.put("other", "new");
            assertThat(tx.get("k/1")).isEmpty();
            assertThat(tx.get("k/2").orElseThrow().valueText()).isEqualTo("new");
            assertThat(KvClientTest.keys(tx.range(Range.prefix("k/")))).containsExactly("k/2", "k/25", "k/3", "k/4");
            RangeResult two = tx.range(Range.prefix("k/").limit(2));
            assertThat(KvClientTest.keys(two)).containsExactly("k/2", "k/25");
            assertThat(two.nextKey()).contains(Bytes.of("k/3"));
            assertThat(two.more()).isTrue();
            return true;
        });
        assertThat(KvClientTest.keys(db.range(Range.all()))).containsExactly("k/2", "k/25", "k/3", "k/4", "other");
    }

    @Test
    void all_reads_see_the_revision_of_the_first_read() {
        db.put("a", "1");
        db.put("b", "1");
        String seen = db.transact(tx -> {
            String a = tx.get("a").orElseThrow().valueText();
            db.put("b", "2");
            return a + tx.get("b").orElseThrow().valueText();
        });
        assertThat(seen).isEqualTo("11");
        // It wrote nothing, so there was nothing to commit.
        assertThat(member.seen(BodyCase.COMMIT)).isEmpty();
    }

    @Test
    void a_transaction_without_reads_commits_only_the_last_write_to_a_key() {
        db.transact(tx -> {
            tx.put("a", "1");
            tx.put("a", "2");
            tx.delete("b");
            return true;
        });
        assertThat(db.get("a").orElseThrow().valueText()).isEqualTo("2");
        assertThat(db.get("a").orElseThrow().version()).isEqualTo(1);
    }

    @Test
    void a_commit_is_exempt_from_the_txn_operation_limit_but_not_from_the_key_size_limit() {
        member.welcome(Welcome.newBuilder().setVersion(1).setTxnOperationsMax(2).setKeyBytesMax(10));
        for (boolean reads : new boolean[] {false, true}) {
            db.transact(tx -> {
                if (reads) {
                    tx.get("a");
                }
                tx.put("a", "1");
                tx.put("b", "2");
                tx.put("c", "" + reads);
                return 0;
            });
            assertThat(db.get("c").orElseThrow().valueText()).isEqualTo("" + reads);
        }
        assertThatThrownBy(() -> db.transact(tx -> {
                    tx.put("a longer key", "1");
                    return 0;
                }))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("commit.writes[0].put.key");
    }

    @Test
    void a_conflict_exception_thrown_by_the_body_propagates_without_a_retry() {
        ConflictException own = new ConflictException("of somebody else's", Bytes.of("a"), 1, null);
        int[] runs = new int[1];

        assertThatThrownBy(() -> db.transact(tx -> {
                    runs[0]++;
                    throw own;
                }))
                .isSameAs(own);
        assertThat(runs[0]).isEqualTo(1);
    }

    @Test
    void a_commit_that_fails_as_compacted_is_retried() {
        db.put("a", "1");
        Committed<Integer> done = db.transactReporting(tx -> {
            tx.get("a");
            tx.put("b", "1");
            return 0;
        });
        long revision = done.revision();
        member.next(
                BodyCase.COMMIT,
                Action.error(Error.newBuilder().setCode(ErrorCode.COMPACTED).setRevision(revision)));

        assertThat(db.transactReporting(tx -> {
                            tx.get("a");
                            tx.put("b", "2");
                            return 0;
                        })
                        .attempts())
                .isEqualTo(2);
    }

    @Test
    void an_exception_from_the_body_propagates_and_nothing_is_written() {
        assertThatThrownBy(() -> db.transact(tx -> {
                    tx.put("a", "1");
                    throw new IllegalStateException("no");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("no");
        assertThat(db.get("a")).isEmpty();
    }

    @Test
    void a_commit_whose_response_was_lost_is_applied_once_and_the_body_runs_once() {
        member.next(BodyCase.COMMIT, Action.SERVE_AND_BREAK, Action.SERVE_AND_BREAK);
        assertThat(db.transactReporting(this::increment).attempts()).isEqualTo(1);
        assertThat(db.get("n").orElseThrow().valueText()).isEqualTo("1");
    }

    @Test
    void a_transaction_cannot_be_used_after_its_body_returns() {
        List<Transaction> kept = new ArrayList<>();
        db.transact(kept::add);
        assertThatThrownBy(() -> kept.get(0).put("a", "1")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_read_at_an_explicit_revision_is_rejected_in_a_transaction() {
        assertThatThrownBy(() -> db.transact(tx -> tx.range(Range.all().atRevision(1))))
                .isInstanceOf(InvalidArgumentException.class);
    }
}
