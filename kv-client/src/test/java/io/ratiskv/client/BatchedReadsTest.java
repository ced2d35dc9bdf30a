package io.ratiskv.client;

import static io.ratiskv.client.TestClients.elsewhere;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads share requests and one revision, on any thread. */
class BatchedReadsTest {
    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final KvClient db = client().build();

    private KvClientBuilder client() {
        return untimed(member);
    }

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    private List<String> fill(int count) {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> "k/" + i).toList();
        db.transactWithoutResult(tx -> keys.forEach(key -> tx.put(key, key)));
        return keys;
    }

    private int requests() {
        return member.seen(BodyCase.RANGE).size();
    }

    @Test
    void many_keys_take_one_request_and_keep_their_order() {
        fill(3);
        assertThat(db.getAll(List.of())).isEmpty();
        assertThat(db.getAll(List.of("k/2", "none", "k/0", "k/2")).keySet()).containsExactly("k/2", "k/0");
        assertThat(requests()).isEqualTo(1);
        assertThatThrownBy(() -> db.ranges(List.of(Range.all(), Range.all().atRevision(1))))
                .isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void leading_ranges_are_those_that_one_request_serves() {
        List<Range> ranges = fill(40).stream().map(Range::key).toList();
        store.serveFurther(7);

        assertThat(db.async().leadingRanges(ranges).join()).hasSize(8);
        assertThat(db.async().leadingRanges(List.of()).join()).isEmpty();
        assertThat(requests()).isEqualTo(1);
    }

    @Test
    void what_the_member_omits_or_the_client_cannot_accept_is_read_at_the_same_revision() {
        List<String> keys = fill(40);
        try (KvClient narrow = client().inFlightMax(4).rangeBytesMax(1_024).build()) {
            for (int further : new int[] {0, 7, 40}) {
                store.serveFurther(further);
                assertThat(narrow.getAll(keys).keySet()).containsExactlyElementsOf(keys);
                assertThat(narrow.async().getAll(keys).join().keySet()).containsExactlyElementsOf(keys);
            }
        }
        assertThat(member.seen(BodyCase.RANGE))
                .filteredOn(request -> request.getRange().getRevision() == 0)
                .extracting(request -> request.getRange().getKey().toStringUtf8())
                .containsOnly("k/0");
    }

    @Test
    void the_requests_for_single_ranges_leave_room_for_other_calls() {
        List<String> keys = fill(40);
        store.serveFurther(0);
        try (KvClient narrow = client().inFlightMax(32).build()) {
            assertThat(Stream.generate(() -> narrow.async().getAll(keys))
                            .limit(4)
                            .toList())
                    .allSatisfy(read -> assertThat(read.join()).hasSize(40));
        }
    }

    @Test
    void a_compaction_between_two_requests_restarts_the_read_unless_it_names_its_revision() {
        List<String> keys = fill(2);
        store.serveFurther(0);
        AtomicInteger calls = new AtomicInteger();
        try (KvClient observed = client().observer(operation -> {
                    if (calls.incrementAndGet() % 4 == 2) {
                        member.next(
                                BodyCase.RANGE, Action.error(Error.newBuilder().setCode(ErrorCode.COMPACTED)));
                    }
                    return (attempts, failure) -> {};
                })
                .build()) {
            assertThat(observed.getAll(keys)).hasSize(2);
            assertThat(observed.async().getAll(keys).join()).hasSize(2);
            assertThat(calls).hasValue(8);
            Range fixed = Range.all().atRevision(db.put("a", "").revision());
            assertThatThrownBy(() -> observed.ranges(List.of(fixed, fixed))).isInstanceOf(CompactedException.class);
        }
    }

    @Test
    void a_transaction_fetches_no_key_twice() {
        List<String> keys = fill(3);
        db.transactWithoutResult(tx -> {
            tx.range(Range.prefix("k/"));
            tx.peek("none");
            assertThat(tx.getAll(keys)).hasSize(3);
            assertThat(tx.peeking().getAll(keys)).hasSize(3);
            assertThat(tx.getAsync("none").join()).isEmpty();
        });
        assertThat(requests()).isEqualTo(2);
    }

    @Test
    void the_cache_of_a_transaction_is_bounded() {
        Bytes large = Bytes.of(new byte[1 << 20]);
        AtomicInteger fetches = new AtomicInteger();
        Transaction tx = new BufferedTransaction(
                (wanted, optional) -> {
                    fetches.incrementAndGet();
                    KeyValue entry = new KeyValue(wanted.get(0).keys().start(), large, 1, 1, 1, 0);
                    return List.of(new RangeResult(
                            1, List.of(entry), false, Optional.empty(), OptionalLong.empty(), Duration.ZERO));
                },
                List.of());
        IntStream.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 8, 0).forEach(i -> tx.get("k" + i));
        assertThat(fetches).hasValue(10);
    }

    @Test
    void started_reads_share_a_request() {
        fill(3);
        // A thread that is descheduled between two starts needs two requests, so one run in many is enough.
        assertThat(IntStream.range(0, 200).anyMatch(run -> {
                    int before = requests();
                    db.transactWithoutResult(tx -> List.of(
                                    tx.getAsync("a"),
                                    tx.rangeAsync(Range.all()),
                                    tx.peeking().getAsync("b"))
                            .forEach(CompletableFuture::join));
                    return requests() == before + 1;
                }))
                .isTrue();
    }

    @Test
    void a_retry_fetches_the_earlier_reads_together_and_conflicts_only_on_those_that_it_repeats() {
        List<String> keys = fill(5);
        AtomicInteger runs = new AtomicInteger();
        db.transactWithoutResult(tx -> {
            keys.subList(0, runs.incrementAndGet() == 1 ? 5 : 4).forEach(tx::get);
            elsewhere(() -> db.put("k/4", "changed"));
            tx.put("done", "");
        });
        assertThat(runs).hasValue(2);
        assertThat(requests()).isEqualTo(5 + 1);
    }

    @Test
    void the_commit_includes_reads_that_were_not_awaited_and_the_writes_of_their_callbacks() {
        db.put("a", "1");
        List<CompletableFuture<?>> started = new ArrayList<>();
        db.transactWithoutResult(tx -> started.add(tx.getAsync("a").thenAccept(found -> {
            String value = found.orElseThrow().valueText();
            if (value.equals("1")) {
                elsewhere(() -> db.put("a", "2"));
            }
            tx.put("copy", value);
        })));
        assertThat(started).hasSize(2);
        assertThat(db.get("copy").orElseThrow().valueText()).isEqualTo("2");
    }

    @Test
    void a_callback_may_block_on_other_reads() {
        fill(3);
        db.transactWithoutResult(tx -> {
            CompletableFuture<Integer> outer = tx.getAsync("k/0").thenApply(found -> {
                CompletableFuture.allOf(tx.getAsync("k/1"))
                        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join();
                return tx.range(Range.all()).entries().size();
            });
            assertThat(outer).succeedsWithin(TIMEOUT).isEqualTo(3);
        });
    }

    @Test
    void a_callback_may_wait_for_another_one_that_waits_for_reads() {
        assertThat(db.async().transact(tx -> {
                    CompletableFuture<Integer> first = tx.getAsync("a")
                            .thenApply(a -> tx.getAsync("c")
                                    .thenCombine(tx.getAsync("d"), (c, d) -> 1)
                                    .join());
                    CompletableFuture<Integer> second = tx.getAsync("b").thenApply(b -> first.join());
                    return first.join() + second.join();
                }))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(2);
    }

    @Test
    void an_exception_in_a_callback_fails_the_transaction_unless_it_is_joined_or_handled() {
        RuntimeException failure = new IllegalStateException("no credit");
        Function<Transaction, CompletableFuture<Boolean>> half =
                tx -> tx.getAsync("a").thenApply(found -> {
                    tx.add("debit", 1);
                    throw failure;
                });
        assertThatThrownBy(() -> db.transact(half::apply)).isSameAs(failure);
        assertThat(db.get("debit")).isEmpty();

        db.transact(tx -> half.apply(tx).exceptionally(handled -> false));
        db.transactWithoutResult(tx -> assertThatThrownBy(half.apply(tx)::join).hasCause(failure));
        assertThat(db.get("debit").orElseThrow().valueText()).isEqualTo("2");
    }

    @Test
    void requests_are_combined_again_after_a_response_with_one_result() {
        List<String> keys = fill(100);
        AtomicInteger calls = new AtomicInteger();
        try (KvClient observed = client().observer(operation -> {
                    store.serveFurther(calls.getAndIncrement() == 0 ? 0 : 100);
                    return (attempts, failure) -> {};
                })
                .build()) {
            assertThat(observed.getAll(keys).keySet()).containsExactlyElementsOf(keys);
        }
        assertThat(calls).hasValue(1 + 32 + 1);
    }

    @Test
    void a_started_read_that_has_lost_its_snapshot_repeats_the_transaction() {
        fill(1);
        AtomicInteger runs = new AtomicInteger();
        db.transactWithoutResult(tx -> {
            tx.get("a");
            if (runs.incrementAndGet() == 1) {
                member.next(BodyCase.RANGE, Action.error(Error.newBuilder().setCode(ErrorCode.COMPACTED)));
            }
            tx.getAsync("b").join();
        });
        assertThat(runs).hasValue(2);
    }

    @Test
    void threads_of_one_transaction_share_its_snapshot_and_lose_no_read_or_write() {
        List<String> keys = fill(16);
        TypedKv<String, Long> numbers = db.view(Codec.TEXT, Codec.DECIMAL);
        db.transactWithoutResult(tx -> keys.stream()
                .map(key -> CompletableFuture.runAsync(
                        () -> {
                            tx.get(key);
                            for (int i = 0; i < 100; i++) {
                                tx.add("added", 1);
                                numbers.in(tx).update("updated", 0L, n -> n + 1);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join));

        assertThat(member.seen(BodyCase.RANGE))
                .filteredOn(request -> request.getRange().getRevision() == 0)
                .hasSize(1);
        assertThat(member.seen(BodyCase.COMMIT).get(1).getCommit().getReadsCount())
                .isEqualTo(17);
        assertThat(numbers.getAll(List.of("added", "updated")).values()).containsExactly(1_600L, 1_600L);
    }
}
