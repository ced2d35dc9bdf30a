package io.ratiskv.client;

import static io.ratiskv.client.TestClients.elsewhere;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Welcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Optimistic transactions are serializable. */
class TransactTest {
    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final KvClient db = untimed(member).build();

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
    }

    @Test
    void compare_and_set_keeps_the_lease_or_expiry_of_an_existing_key() {
        long created = db.putIfAbsent("a", "1").revision();
        db.compareAndSet("a", created, "2");
        db.compareAndSet("a", "2", "3");
        long swapped = db.async().compareAndSet("a", "3", "4").join().revision();
        assertThat(db.view(Codec.TEXT, Codec.TEXT).compareAndSet("a", swapped, "5"))
                .isTrue();

        assertThat(member.seen(BodyCase.TXN))
                .extracting(request -> request.getTxn().getSuccess(0).getPut().getIgnoreLease())
                .containsExactly(false, true, true, true, true);
    }

    @Test
    void a_touch_keeps_the_lease_or_expiry_unless_it_states_another() {
        Put touch = Put.touch(Bytes.of("a"));

        assertThat(List.of(touch, touch.withTtl(TIMEOUT), touch.withLease(7)))
                .extracting(Put::keepsLease)
                .containsExactly(true, false, false);
    }

    @Test
    void concurrent_increments_lose_no_update() {
        List<CompletableFuture<Integer>> all = new ArrayList<>();
        AsyncKv longDeadline = db.async().withDeadline(TIMEOUT);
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
                elsewhere(() -> db.put("n", "10"));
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
                elsewhere(() -> db.put("seat/7", "taken"));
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
    void pages_and_scans_in_both_directions_see_own_writes() {
        NavigableMap<String, String> expected = new TreeMap<>();
        for (int i = 10; i < 70; i += 2) {
            db.put("k/" + i, "1");
            expected.put("k/" + i, "1");
        }
        Random random = new Random(1);
        db.transact(tx -> {
            for (int i = 0; i < 30; i++) {
                String key = "k/" + (10 + random.nextInt(62));
                if (random.nextBoolean()) {
                    tx.delete(key);
                    expected.remove(key);
                } else {
                    tx.add(key, 1);
                    expected.merge(key, "1", (old, one) -> "" + (Long.parseLong(old) + 1));
                }
            }
            for (boolean descending : new boolean[] {false, true}) {
                Range all = descending ? Range.prefix("k/").descending() : Range.prefix("k/");
                Map<String, String> ordered = descending ? expected.descendingMap() : expected;
                assertThat(tx.scan(all).map(entry -> Map.entry(entry.keyText(), entry.valueText())))
                        .containsExactlyElementsOf(ordered.entrySet());
                List<String> paged = new ArrayList<>();
                for (Optional<String> cursor = Optional.of(""); cursor.isPresent(); ) {
                    Range three = all.limit(3).withKeysOnly().afterCursor(cursor.get());
                    RangeResult page = tx.range(three);
                    paged.addAll(KvClientTest.keys(page));
                    cursor = three.cursorAfter(page);
                }
                assertThat(paged).containsExactlyElementsOf(ordered.keySet());
            }
            return 0;
        });
    }

    @Test
    void only_the_part_of_a_range_that_was_returned_conflicts() {
        List.of("k/1", "k/3", "k/5", "k/7").forEach(key -> db.put(key, "1"));
        Range newest = Range.prefix("k/").descending().limit(2);

        assertThat(attempts(tx -> tx.range(newest), "k/4")).isEqualTo(1);
        assertThat(attempts(tx -> tx.range(newest), "k/6")).isEqualTo(2);
        assertThat(attempts(tx -> tx.range(newest), "k/8")).isEqualTo(2);
        assertThat(attempts(tx -> tx.scan(Range.prefix("k/").limit(1)).forEach(item -> {}), "k/4"))
                .isEqualTo(1);
        assertThat(attempts(tx -> tx.scan(Range.prefix("k/").limit(1)).forEach(item -> {}), "k/0"))
                .isEqualTo(2);
    }

    @Test
    void peeks_and_adds_do_not_conflict_but_reading_a_sum_does() {
        assertThat(attempts(tx -> tx.peek("n"), "n")).isEqualTo(1);
        assertThat(attempts(tx -> tx.peeking().getAll(List.of("n")), "n")).isEqualTo(1);
        assertThat(attempts(tx -> tx.deleteRange(KeyRange.prefix("n")), "n")).isEqualTo(1);
        assertThat(attempts(tx -> tx.peeking().scan(Range.prefix("n")).forEach(item -> {}), "n"))
                .isEqualTo(1);
        Consumer<Transaction> twoAdds = tx -> {
            tx.add(Add.of("n", -1).atLeast(0));
            tx.add("n", 5);
            assertThat(tx.peek("n")).isPresent();
        };
        assertThat(attempts(twoAdds, "n")).isEqualTo(1);
        assertThat(db.get("n").orElseThrow().valueText()).isEqualTo("5");
        assertThat(attempts(twoAdds.andThen(tx -> tx.get("n")), "n")).isEqualTo(2);
    }

    /** Returns the attempts of a transaction during whose first one a rival writes 1 to a key. */
    private int attempts(Consumer<Transaction> work, String rivalKey) {
        AtomicInteger runs = new AtomicInteger();
        return db.transactReporting(tx -> {
                    work.accept(tx);
                    tx.put("written", "");
                    if (runs.incrementAndGet() == 1) {
                        elsewhere(() -> db.put(rivalKey, "1"));
                    }
                    return 0;
                })
                .attempts();
    }

    @Test
    void calls_on_one_key_have_the_effect_of_running_in_turn() {
        Random random = new Random(2);
        int rejected = 0;
        for (int i = 0; i < 200; i++) {
            String key = "n" + i;
            db.put(key, "0");
            List<Consumer<Transaction>> calls = new ArrayList<>();
            Optional<Long> value = Optional.of(0L);
            boolean withinBounds = true;
            for (int call = 0; call < 4; call++) {
                long number = random.nextInt(7) - 3L;
                int kind = random.nextInt(8);
                switch (kind) {
                    case 0 -> {
                        calls.add(tx -> tx.put(key, "" + number));
                        value = Optional.of(number);
                    }
                    case 1 -> {
                        calls.add(tx -> tx.delete(key));
                        value = Optional.empty();
                    }
                    case 2 -> {
                        Optional<Long> seen = value;
                        calls.add(tx -> assertThat(
                                        tx.view(Codec.TEXT, Codec.DECIMAL).get(key))
                                .isEqualTo(seen));
                    }
                    default -> {
                        Add add =
                                Add.of(key, number).atLeast(-random.nextInt(5)).atMost(random.nextInt(5));
                        calls.add(tx -> tx.add(add));
                        long sum = value.orElse(0L) + number;
                        withinBounds &= sum >= add.min() && sum <= add.max();
                        value = Optional.of(sum);
                    }
                }
            }
            if (withinBounds) {
                run(calls);
            } else {
                assertThatThrownBy(() -> run(calls)).as(key).isInstanceOf(OutOfBoundsException.class);
                rejected++;
            }
            assertThat(db.view(Codec.TEXT, Codec.DECIMAL).get(key))
                    .as(key)
                    .isEqualTo(withinBounds ? value : Optional.of(0L));
        }
        assertThat(rejected).isBetween(50, 150);
    }

    @Test
    void an_add_to_an_own_write_that_is_not_a_number_or_overflows_is_rejected() {
        assertThatThrownBy(() -> run(List.of(tx -> tx.put("n", "one"), tx -> tx.add("n", 1))))
                .isInstanceOf(NotANumberException.class);
        assertThatThrownBy(() -> run(List.of(tx -> tx.add("n", Long.MAX_VALUE), tx -> tx.add("n", 1))))
                .isInstanceOf(OverflowException.class);
        assertThat(db.get("n")).isEmpty();
    }

    @Test
    void a_window_survives_the_other_calls_on_its_key_and_those_that_need_its_sum_are_refused() {
        Duration window = Duration.ofMinutes(1);
        BufferedTransaction tx = new BufferedTransaction((wanted, optional) -> db.ranges(wanted), List.of());
        tx.add("plain", 1);
        tx.put("reset", "0");
        List.of("calls", "calls", "reset").forEach(key -> tx.add(Add.of(key, 0).withWindow(window)));

        List.<Runnable>of(
                        () -> tx.get("calls"),
                        () -> tx.range(Range.prefix("c")),
                        () -> tx.delete("calls"),
                        () -> tx.put("calls", "0"),
                        () -> tx.add(Add.of("plain", 1).withWindow(window)))
                .forEach(call -> assertThatThrownBy(call::run).isInstanceOf(InvalidArgumentException.class));
        assertThat(tx.writes())
                .containsExactly(
                        Add.of("calls", 0).withWindow(window),
                        Add.of("plain", 1),
                        Put.of("reset", "0").withTtl(window));
    }

    @Test
    void a_time_to_live_survives_later_adds_and_writes_that_keep_it() {
        Duration ttl = Duration.ofMinutes(1);
        BufferedTransaction tx = new BufferedTransaction((wanted, optional) -> db.ranges(wanted), List.of());
        tx.view(Codec.TEXT, Codec.DECIMAL).put("a", 1L, ttl);
        tx.add("a", 1);
        tx.add(Add.of("b", 1).withTtl(ttl));
        tx.putKeepingLease(Bytes.of("b"), Bytes.of("7"));
        tx.put("c", "1");
        tx.put(Put.touch(Bytes.of("c")).withTtl(ttl));
        tx.put(Put.of("d", "1").withTtl(ttl));
        tx.put("d", "2");

        assertThat(tx.writes())
                .containsExactly(
                        Put.of("a", "2").withTtl(ttl),
                        Put.of("b", "7").withTtl(ttl),
                        Put.of("c", "1").withTtl(ttl),
                        Put.of("d", "2"));
    }

    @Test
    void a_write_that_keeps_the_lease_follows_the_earlier_writes_of_its_key() {
        Bytes deleted = Bytes.of("b");
        Bytes missing = Bytes.of("c");
        BufferedTransaction tx = new BufferedTransaction((wanted, optional) -> db.ranges(wanted), List.of());
        tx.put("a", "1");
        tx.putKeepingLease(Bytes.of("a"), Bytes.of("2"));
        assertThat(tx.writes()).containsExactly(Put.of("a", "2"));

        tx.delete(deleted);
        tx.put(Put.touch(missing).withTtl(TIMEOUT));
        for (Bytes key : List.of(deleted, missing)) {
            assertThatThrownBy(() -> tx.putKeepingLease(key, Bytes.of("2"))).isInstanceOf(KeyNotFoundException.class);
        }
        assertThat(tx.writes())
                .containsExactly(
                        Put.of("a", "2"),
                        Delete.key(deleted),
                        Put.touch(missing).withTtl(TIMEOUT));
    }

    @Test
    void reads_of_an_own_write_return_the_expiry_that_the_key_will_have() {
        Bytes key = Bytes.of("n");
        Optional<Instant> expiry = Optional.of(Instant.EPOCH);
        List<KeyValue> stored = List.of(new KeyValue(key, Bytes.of("1"), 2, 2, 1, 0, expiry));
        BufferedTransaction tx = new BufferedTransaction(
                (wanted, optional) -> List.of(new RangeResult(
                        2,
                        wanted.get(0).keys().contains(key) ? stored : List.of(),
                        false,
                        Optional.empty(),
                        OptionalLong.empty(),
                        Duration.ZERO)),
                List.of());

        tx.add(Add.of(key, 1).withTtl(Duration.ofHours(1)));
        assertThat(tx.get(key).orElseThrow().expiresAt()).isEqualTo(expiry);
        tx.putKeepingLease(key, Bytes.of("7"));
        assertThat(tx.get(key).orElseThrow().expiresAt()).isEqualTo(expiry);
        assertThat(tx.scan(Range.all()).map(KeyValue::expiresAt)).containsExactly(expiry);
        TypedTransaction<String, Long> numbers = tx.view(Codec.TEXT, Codec.DECIMAL);
        assertThat(numbers.entry("n")).contains(new TypedKv.Entry<>("n", 7L, 0, expiry));
        tx.put("n", "8");
        assertThat(numbers.entry("n")).contains(new TypedKv.Entry<>("n", 8L, 0, Optional.empty()));
        assertThat(tx.get(key).orElseThrow().expiresAt()).isEmpty();

        Instant earliest = Instant.now().plus(Duration.ofHours(1));
        tx.put(Put.of("n", "9").withTtl(Duration.ofHours(1)));
        tx.add(Add.of("new", 1).withTtl(Duration.ofHours(1)));
        assertThat(numbers.putIfAbsent("unique", 1L, Duration.ofHours(1))).isTrue();
        assertThat(numbers.putIfAbsent("unique", 2L, Duration.ofHours(2))).isFalse();
        assertThat(tx.scan(Range.all()).map(entry -> entry.expiresAt().orElseThrow()))
                .hasSize(3)
                .allSatisfy(end -> assertThat(end).isBetween(earliest.minusSeconds(60), earliest.plusSeconds(60)));
    }

    @Test
    void a_typed_view_in_a_transaction_loses_no_update() {
        TypedKv<String, Long> counters = db.view(Codec.TEXT, Codec.LONG);
        List<CompletableFuture<Integer>> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            all.add(db.async().transact(tx -> {
                counters.in(tx).put("n", counters.in(tx).get("n").orElse(0L) + 1);
                return 0;
            }));
        }
        all.forEach(CompletableFuture::join);
        assertThat(counters.get("n")).contains(20L);
    }

    @Test
    void the_exception_of_a_codec_keeps_its_type_and_names_the_key() {
        db.put("k/2", "two");
        assertThatThrownBy(() -> db.view(Codec.TEXT, Codec.DECIMAL).page(Range.prefix("k/")))
                .isInstanceOf(NumberFormatException.class)
                .hasStackTraceContaining("cannot decode the entry of key k/2");
    }

    @Test
    void the_message_of_a_conflict_names_the_key() {
        Error conflict = Error.newBuilder()
                .setCode(ErrorCode.CONFLICT)
                .setKey(ByteString.copyFromUtf8("stock/pear"))
                .build();
        assertThat(Errors.decided(conflict, false, null)).hasMessageContaining("stock/pear");
    }

    private void run(List<Consumer<Transaction>> calls) {
        db.transact(tx -> {
            calls.forEach(call -> call.accept(tx));
            return 0;
        });
    }

    @Test
    void all_reads_see_the_revision_of_the_first_read() {
        db.put("a", "1");
        db.put("b", "1");
        String seen = db.transact(tx -> {
            String a = tx.get("a").orElseThrow().valueText();
            elsewhere(() -> db.put("b", "2"));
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
