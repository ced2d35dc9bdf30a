package io.ratiskv.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.FakeCalls;
import io.ratiskv.gateway.etcd.RangeCounts.Count;
import io.ratiskv.gateway.etcd.RangeCounts.Snapshot;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads from a store that counts the keys which it scans. Every second key has the modification revision 3. */
class RangeReaderTest {
    private static final int KEYS = 1_000;
    private static final int BATCH_MAX = 100;
    private static final Range LIST = Range.prefix("k").withCount().limit(20);
    private static final Range SECOND_PAGE = LIST.atOrAbove(key(19).next());

    private final RangeReader reader = new RangeReader(null);
    private final FakeCalls calls = new FakeCalls(client());
    private List<KeyValue> stored = keys(KEYS);
    private Consumer<Range> beforeRead = range -> {};
    private CompletableFuture<?> countsStart = CompletableFuture.completedFuture(null);
    private long revision = 10;
    private long history;
    private long scanned;
    private int requests;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_the_first_page_scans_the_rest_of_the_range(boolean descending) {
        Range next = descending ? LIST.descending() : LIST;
        for (int left = KEYS; left > 0; left -= 20) {
            RangeResult page = read(next);
            assertThat(page.count()).hasValue(left);
            next = page.more() ? next.after(page).over(after(next, page, 19)) : next;
        }

        assertThat(scanned).isLessThan(KEYS * 21 / 10);
    }

    @Test
    void lists_that_grow_their_limits_filter_and_restart_within_a_page_are_linear_side_by_side() {
        List<Range> lists = new ArrayList<>(List.of(LIST, LIST.modifiedBetween(3, 3), LIST.limit(7)));
        while (!lists.isEmpty()) {
            Range range = lists.remove(0);
            RangeResult page = read(range);
            assertThat(page.count()).hasValue(within(range.keys()).size());
            if (page.more()) {
                KeyRange rest = after(range, page, page.entries().size() - 3);
                lists.add(range.over(rest).atRevision(page.revision()).limit(range.limit() + 1));
            }
        }

        assertThat(scanned).as("three first pages, and the overlapping rest").isLessThan(KEYS * (3 + 6));
    }

    @Test
    void a_count_is_not_used_for_another_revision_history_or_client() {
        read(LIST);

        stored = keys(900);
        revision++;
        assertThat(read(SECOND_PAGE).count()).hasValue(880);

        read(LIST);
        stored = keys(800);
        history++;
        assertThat(read(SECOND_PAGE).count()).hasValue(780);

        read(LIST);
        stored = keys(700);
        assertThat(reader.read(SECOND_PAGE, new FakeCalls(client()).of("bob"))
                        .join()
                        .count())
                .hasValue(680);
    }

    @Test
    void a_page_is_read_again_if_the_history_changes_during_it() {
        read(LIST);
        beforeRead = range -> {
            stored = keys(500);
            history = 1;
        };

        assertThat(read(SECOND_PAGE).count()).hasValue(480);
    }

    @Test
    void a_page_is_counted_in_full_if_the_keys_before_it_are_refused() {
        read(LIST);
        beforeRead = range -> {
            if (range.keys().contains(key(25))) {
                throw new InvalidArgumentException("range", "refused");
            }
        };

        assertThat(read(LIST.atOrAbove(key(30)).atRevision(revision)).count()).hasValue(KEYS - 30);
    }

    @Test
    void a_new_list_near_the_end_of_a_counted_range_scans_only_its_own_keys() {
        read(LIST);
        scanned = 0;

        assertThat(read(LIST.atOrAbove(key(KEYS - 30))).count()).hasValue(30);

        assertThat(scanned).isLessThan(60);
    }

    @Test
    void a_large_page_holds_no_memory_while_its_count_waits_for_a_turn() {
        countsStart = new CompletableFuture<>();
        List<CompletableFuture<RangeResult>> lists = IntStream.range(0, 10)
                .mapToObj(i -> reader.read(LIST.limit(100), calls.of("ann")))
                .toList();
        assertThat(calls.budget.used()).isZero();

        countsStart.complete(null);
        calls.runTasks();

        assertThat(lists)
                .allSatisfy(list -> assertThat(list)
                        .isCompletedWithValueMatching(page ->
                                page.entries().size() == 100 && page.count().orElseThrow() == KEYS));
    }

    @Test
    void the_oldest_counts_are_forgotten() {
        RangeCounts counts = new RangeCounts();
        WeakReference<KvClient> client =
                new WeakReference<>(calls.of("ann").caller().client());
        KeyRange large = KeyRange.prefix(new byte[RangeCounts.BYTES_MAX / 20]);

        IntStream.range(0, 11).forEach(i -> counts.add(new Count(new Snapshot(client, 0, i), large, 1, false)));

        assertThat(counts.enclosing(new Snapshot(client, 0, 0), large)).isEmpty();
        assertThat(counts.enclosing(new Snapshot(client, 0, 2), large)).isPresent();
    }

    @Test
    void the_ranges_of_a_transaction_have_one_revision_although_writes_continue() {
        beforeRead = range -> revision++;

        assertThat(revisions(Range.key("a").atRevision(5), Range.key("b"), LIST))
                .isCompletedWithValue(List.of(5L, 11L, 11L));
        assertThat(revisions(Range.key("a"), Range.key("b").atRevision(revision + 2)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("future revision");
    }

    @Test
    void a_transaction_starts_again_if_its_revision_is_compacted_between_two_ranges() {
        beforeRead = range -> {
            if (range.revision() == 10) {
                throw new CompactedException("compacted", ++revision, null);
            }
        };

        assertThat(revisions(Range.key("a"), Range.key("b"))).isCompletedWithValue(List.of(11L, 11L));
    }

    @Test
    void a_transaction_and_a_first_page_use_no_more_of_a_rate_quota_than_their_results_need() {
        Range[] gets = IntStream.range(0, 128).mapToObj(i -> Range.key(key(i))).toArray(Range[]::new);
        beforeRead = range -> revision++;

        assertThat(revisions(gets)).isCompletedWithValue(Collections.nCopies(128, 11L));
        assertThat(requests).as("a full batch, and the rest").isEqualTo(2);

        read(LIST);
        read(LIST);
        assertThat(requests).isEqualTo(4);
    }

    private CompletableFuture<List<Long>> revisions(Range... ranges) {
        return reader.read(
                List.of(ranges),
                calls.of("ann"),
                (latest, results) -> results.stream().map(RangeResult::revision).toList());
    }

    private RangeResult read(Range range) {
        Call call = calls.of("ann");
        CompletableFuture<RangeResult> result = reader.read(range, call);
        calls.runTasks();
        calls.disconnect(call);
        assertThat(result).isDone();
        return result.join();
    }

    /** Returns what follows the entry with this index, as etcd's clients name it. */
    private static KeyRange after(Range range, RangeResult page, int index) {
        Bytes key = page.entries().get(index).key();
        return range.order().descending()
                ? range.keys().below(key)
                : range.keys().atOrAbove(key.next());
    }

    private KvClient client() {
        AsyncKvClient async = FakeCalls.fake(AsyncKvClient.class, (self, method, arguments) -> {
            requests++;
            if (arguments[0] instanceof List<?> ranges) {
                List<RangeResult> served = new ArrayList<>();
                for (Object any : ranges.subList(0, Math.min(BATCH_MAX, ranges.size()))) {
                    Range next = (Range) any;
                    served.add(serve(
                            served.isEmpty()
                                    ? next
                                    : next.atRevision(served.get(0).revision())));
                }
                return CompletableFuture.completedFuture(served);
            }
            Range range = (Range) arguments[0];
            Range limited = method.getName().equals("page") && range.limit() == 0 ? range.limit(128) : range;
            return (range.countOnly() || range.wantsCount() ? countsStart : CompletableFuture.completedFuture(null))
                    .thenApply(any -> serve(limited));
        });
        return FakeCalls.fake(
                KvClient.class, (self, method, arguments) -> method.getName().equals("async") ? async : history);
    }

    private RangeResult serve(Range range) {
        beforeRead.accept(range);
        if (range.revision() > revision) {
            throw new FutureRevisionException("future", revision, null);
        }
        List<KeyValue> all = new ArrayList<>(within(range.keys()));
        if (range.order().descending()) {
            Collections.reverse(all);
        }
        List<KeyValue> matches = all.stream()
                .filter(entry -> !range.countOnly() && entry.modRevision() >= range.minModRevision())
                .toList();
        int size = (int) Math.min(matches.size(), range.limit() == 0 ? KEYS : range.limit());
        Optional<KeyValue> next = matches.stream().skip(size).findFirst();
        boolean counts = range.countOnly() || range.wantsCount();
        scanned += counts || next.isEmpty() ? all.size() : all.indexOf(next.get()) + 1;
        return new RangeResult(
                range.revision() == 0 ? revision : range.revision(),
                matches.subList(0, size),
                next.isPresent(),
                next.map(KeyValue::key),
                counts ? OptionalLong.of(all.size()) : OptionalLong.empty(),
                Duration.ZERO);
    }

    private List<KeyValue> within(KeyRange keys) {
        return stored.stream().filter(entry -> keys.contains(entry.key())).toList();
    }

    private static List<KeyValue> keys(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new KeyValue(key(i), Bytes.EMPTY, 2, 2 + i % 2, 1, 0))
                .toList();
    }

    private static Bytes key(int index) {
        return Bytes.of("k" + (1_000 + index));
    }
}
