package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Committed;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TypedKv;
import io.ratiskv.client.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that optimistic transactions are serializable. */
interface TransactContract extends ContractFixture {
    @Test
    default void no_increment_is_lost_among_many_threads() throws InterruptedException {
        int threads = 6;
        int each = 6;
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            CompletableFuture.allOf(IntStream.range(0, threads)
                            .mapToObj(i -> CompletableFuture.runAsync(() -> incrementTimes(i, each), pool))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } finally {
            pool.shutdownNow();
            pool.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(db().get(key("counter")).orElseThrow().valueText()).isEqualTo("36");
        assertThat(db().get(key("counter")).orElseThrow().version()).isEqualTo(36);
    }

    @Test
    default void a_long_transaction_is_not_starved_by_short_ones() {
        commitLongTransactionBeside(() -> incrementTimes(1, 1));
    }

    @Test
    default void a_long_transaction_is_not_starved_by_adds() {
        commitLongTransactionBeside(() -> other().add(key("counter"), 1));
    }

    private void commitLongTransactionBeside(Runnable write) {
        AtomicBoolean isDone = new AtomicBoolean();
        incrementTimes(1, 1);
        CompletableFuture<Void> shortOnes = CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
                write.run();
            }
        });
        try {
            Committed<Long> report = db().withDeadline(TIMEOUT).transactReporting(tx -> {
                long seen = tx.get(key("counter")).orElseThrow().version();
                // Its duration is the subject of the test.
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                tx.put(key("report"), "" + seen);
                return seen;
            });

            assertThat(db().range(Range.key(key("counter")).atRevision(report.revision()))
                            .entries())
                    .singleElement()
                    .satisfies(counter -> assertThat(counter.version()).isEqualTo(report.value()));
        } finally {
            isDone.set(true);
            shortOnes.join();
        }
    }

    private void incrementTimes(int thread, int times) {
        var kv = (thread % 2 == 0 ? db() : other()).withDeadline(TIMEOUT);
        for (int i = 0; i < times; i++) {
            kv.transact(tx -> {
                int count = tx.get(key("counter"))
                        .map(found -> Integer.parseInt(found.valueText()))
                        .orElse(0);
                tx.put(key("counter"), "" + (count + 1));
                return count;
            });
        }
    }

    /** Runs a transaction whose first attempt is disturbed by another client after its reads. */
    private Committed<String> disturbed(Function<Transaction, String> body, Runnable meanwhile) {
        AtomicInteger attempts = new AtomicInteger();
        return db().transactReporting(tx -> {
            String read = body.apply(tx);
            if (attempts.incrementAndGet() == 1) {
                meanwhile.run();
            }
            tx.put(key("result"), read);
            return read;
        });
    }

    @Test
    default void a_transaction_is_retried_if_a_key_that_it_read_is_changed_deleted_or_created() {
        db().put(key("a"), "1");
        Committed<String> changed = disturbed(tx -> text(tx, "a"), () -> other().put(key("a"), "2"));
        assertThat(changed.value()).isEqualTo("2");
        assertThat(changed.attempts()).isEqualTo(2);
        Committed<String> gone = disturbed(tx -> text(tx, "a"), () -> other().delete(key("a")));
        assertThat(gone.value()).isEqualTo("none");
        Committed<String> came = disturbed(tx -> text(tx, "a"), () -> other().put(key("a"), "3"));
        assertThat(came.value()).isEqualTo("3");
        Committed<String> same = disturbed(tx -> text(tx, "a"), () -> {
            other().put(key("a"), "4");
            other().put(key("a"), "3");
        });
        assertThat(same.attempts())
                .as("the value is the old one, the key is not")
                .isEqualTo(2);
    }

    private String text(Transaction tx, String name) {
        return tx.get(key(name)).map(found -> found.valueText()).orElse("none");
    }

    @Test
    default void a_transaction_is_retried_if_a_key_is_added_to_or_deleted_from_a_range_that_it_read() {
        fill(3, 1);
        Committed<String> phantom = disturbed(this::rangeOfNumbers, () -> other().put(numbered(7), "v"));
        assertThat(phantom.value()).isEqualTo("[0000, 0001, 0002, 0007]");
        assertThat(phantom.attempts()).isEqualTo(2);
        Committed<String> vanished = disturbed(this::rangeOfNumbers, () -> other().delete(numbered(1)));
        assertThat(vanished.value()).isEqualTo("[0000, 0002, 0007]");
        assertThat(vanished.attempts()).isEqualTo(2);
        Committed<String> both = disturbed(this::rangeOfNumbers, () -> {
            other().put(numbered(8), "v");
            other().delete(numbered(8));
        });
        assertThat(both.attempts()).as("came and went").isEqualTo(2);
        Committed<String> elsewhere = disturbed(this::rangeOfNumbers, () -> other().put(key("9"), "v"));
        assertThat(elsewhere.attempts()).as("outside the range").isEqualTo(1);
    }

    private String rangeOfNumbers(Transaction tx) {
        return names(tx.range(Range.prefix(key("000")))).toString();
    }

    @Test
    default void only_changes_to_the_part_of_a_range_that_was_read_cause_a_retry() {
        fill(9, 1);
        Committed<String> beyond = disturbed(this::firstThree, () -> other().put(numbered(7), "x"));
        assertThat(beyond.attempts()).isEqualTo(1);
        Committed<String> within = disturbed(this::firstThree, () -> other().put(numbered(2), "x"));
        assertThat(within.attempts()).isEqualTo(2);
    }

    private String firstThree(Transaction tx) {
        return names(tx.range(Range.prefix(key("000")).limit(3))).toString();
    }

    @Test
    default void write_skew_is_prevented() {
        db().put(key("on call/alice"), "yes");
        db().put(key("on call/bob"), "yes");
        AtomicInteger attempts = new AtomicInteger();
        db().transact(tx -> {
            boolean mayLeave = onCall(tx) > 1;
            if (attempts.incrementAndGet() == 1) {
                other().transact(theirs -> leave(theirs, "bob", onCall(theirs) > 1));
            }
            return leave(tx, "alice", mayLeave);
        });
        assertThat(attempts).hasValue(2);
        assertThat(names(db().range(Range.prefix(key("on call/"))))).containsExactly("on call/alice");
    }

    private int onCall(Transaction tx) {
        return tx.range(Range.prefix(key("on call/"))).entries().size();
    }

    private boolean leave(Transaction tx, String who, boolean mayLeave) {
        if (mayLeave) {
            tx.delete(key("on call/" + who));
        }
        return mayLeave;
    }

    @Test
    default void a_read_only_transaction_sees_one_revision_and_never_conflicts() {
        db().put(key("a"), "1");
        long before = db().put(key("b"), "1").revision();
        Committed<List<String>> read = db().transactReporting(tx -> {
            List<String> seen = new ArrayList<>();
            seen.add(text(tx, "a"));
            other().put(key("a"), "2");
            other().put(key("b"), "2");
            other().put(key("c"), "2");
            seen.add(text(tx, "b"));
            seen.add(names(tx.range(Range.prefix(prefix()))).toString());
            return seen;
        });
        assertThat(read.value()).containsExactly("1", "1", "[a, b]");
        assertThat(read.attempts()).isEqualTo(1);
        assertThat(read.revision()).isEqualTo(before);
        assertThat(revision()).isEqualTo(before + 3);
    }

    @Test
    default void a_transaction_sees_its_own_writes_and_they_become_one_revision() {
        fill(3, 1);
        Committed<RangeResult> done = db().transactReporting(tx -> {
            tx.get(numbered(0));
            tx.put(numbered(1), "changed");
            tx.delete(numbered(2));
            tx.put(numbered(3), "new");
            assertThat(tx.get(numbered(2))).isEmpty();
            return tx.range(Range.prefix(key("000")));
        });
        assertThat(names(done.value())).containsExactly("0000", "0001", "0003");
        RangeResult after = db().range(Range.prefix(key("000")).modifiedBetween(done.revision(), done.revision()));
        assertThat(names(after)).containsExactly("0001", "0003");
        assertThat(db().get(numbered(2))).isEmpty();
    }

    @Test
    default void write_only_and_read_write_transactions_can_both_write_500_keys() {
        for (boolean reads : new boolean[] {false, true}) {
            db().transact(tx -> {
                if (reads) {
                    tx.get(numbered(0));
                }
                IntStream.range(0, 500).forEach(i -> tx.put(numbered(i), "reads " + reads));
                return 0;
            });
            assertThat(db().get(numbered(499)).orElseThrow().valueText()).isEqualTo("reads " + reads);
        }
    }

    @Test
    default void an_exception_from_the_transaction_body_propagates_and_nothing_is_written() {
        assertThatThrownBy(() -> db().transact(tx -> {
                    tx.put(key("a"), "1");
                    throw new IllegalArgumentException("changed my mind");
                }))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("changed my mind");
        assertThat(db().get(key("a"))).isEmpty();
    }

    @Test
    default void a_persistent_conflict_is_reported_at_the_deadline_with_its_key() {
        Bytes contested = Bytes.of(key("contested"));
        ConflictException conflict = null;
        // The deadline may also pass in the middle of an attempt, and then that is the failure.
        for (int tries = 0; conflict == null && tries < 10; tries++) {
            KvException failure = catchThrowableOfType(
                    KvException.class,
                    () -> db().withDeadline(Duration.ofMillis(500)).transact(tx -> {
                        tx.get(contested);
                        other().put(contested, Bytes.of("taken"));
                        tx.put(key("result"), "never");
                        return 0;
                    }));
            assertThat(failure)
                    .isInstanceOfAny(
                            ConflictException.class, UnavailableException.class, OutcomeUnknownException.class);
            conflict = failure instanceof ConflictException found ? found : null;
        }
        assertThat(conflict).isNotNull();
        assertThat(conflict.key()).isEqualTo(contested);
        assertThat(conflict.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(conflict.revision())
                .isEqualTo(db().get(contested).orElseThrow().modRevision());
        assertThat(db().get(key("result"))).isEmpty();
    }

    @Test
    default void many_keys_take_one_request_for_each_frame_of_results() {
        fill(15, 100_000);
        List<String> keys = IntStream.range(0, 20).mapToObj(this::numbered).toList();
        AtomicInteger requests = new AtomicInteger();
        try (KvClient counted = client().observer(operation -> {
                    requests.incrementAndGet();
                    return (attempts, failure) -> {};
                })
                .build()) {
            assertThat(counted.getAll(keys).keySet()).containsExactlyElementsOf(keys.subList(0, 15));
            // A busy member may use up its time slice before the frame is full.
            assertThat(requests).hasValueBetween(2, 19);
        }
        Range all = Range.prefix(prefix());
        List<Range> ranges = List.of(all.limit(1), all.descending().limit(2), all, all.withKeysOnly());
        assertThat(db().ranges(ranges).stream().map(this::names).toList())
                .isEqualTo(ranges.stream().map(db()::range).map(this::names).toList());
        refused(InvalidArgumentException.class, () -> db().getAll(List.of(numbered(0), "")));
    }

    @Test
    default void a_transaction_beyond_4096_reads_or_writes_is_refused_with_that_limit() {
        List<String> keys = IntStream.range(0, 4_097).mapToObj(this::numbered).toList();
        assertThat(refused(
                        TooLargeException.class,
                        () -> db().transactWithoutResult(tx ->
                                tx.put(key("size"), "" + tx.getAll(keys).size()))))
                .hasMessageContainingAll("reads", "4096");
        assertThat(refused(
                        TooLargeException.class,
                        () -> db().transactWithoutResult(tx -> keys.forEach(key -> tx.put(key, "")))))
                .hasMessageContainingAll("writes", "4096");
        db().transactWithoutResult(tx -> {
            tx.range(Range.prefix(prefix()));
            tx.put(key("covered"), "" + tx.getAll(keys).size());
        });
        assertThat(names(db().range(Range.prefix(prefix())))).containsExactly("covered");
    }

    @Test
    default void a_view_reads_pages_and_deletes_only_within_its_prefix() {
        TypedKv<String, Long> outer = db().view(Codec.TEXT, Codec.DECIMAL).withPrefix(prefix());
        TypedKv<String, Long> view = outer.withPrefix("m/");
        List.of("a", "m/1", "m/2", "m/3", "z").forEach(key -> outer.put(key, 1L));
        for (Range one : List.of(Range.all().limit(1), Range.all().descending().limit(1))) {
            assertThat(view.page(one.afterCursor(view.page(one).nextCursor().orElseThrow()))
                            .items())
                    .extracting(TypedKv.Entry::key)
                    .containsExactly("2");
        }
        db().transactWithoutResult(tx -> {
            view.in(tx).deleteRange(KeyRange.all());
            view.in(tx).put("2", 2L);
        });
        assertThat(outer.scan(Range.all()).map(TypedKv.Entry::key)).containsExactly("a", "m/2", "z");
    }

    @Test
    default void every_write_of_a_view_has_its_time_to_live_and_an_update_keeps_the_expiry() {
        TypedKv<String, Long> plain = db().view(Codec.TEXT, Codec.DECIMAL).withPrefix(prefix());
        TypedKv<String, Long> expiring = plain.withTtl(Duration.ofHours(1));
        expiring.put("a", 1L);
        expiring.putIfAbsent("b", 1L);
        assertThat(expiring.update("c", 5L, n -> n + 1)).isEqualTo(6);
        db().transact(tx -> expiring.in(tx).putIfAbsent("d", 1L));
        Optional<Instant> expiry = plain.entry("a").orElseThrow().expiresAt();

        assertThat(plain.update("a", n -> n + 1)).contains(2L);
        assertThat(plain.update("none", n -> n + 1)).isEmpty();

        assertThat(plain.entry("a").orElseThrow().expiresAt()).isEqualTo(expiry);
        assertThat(plain.scan(Range.all()))
                .hasSize(4)
                .allMatch(entry -> entry.expiresAt().isPresent());
    }
}
