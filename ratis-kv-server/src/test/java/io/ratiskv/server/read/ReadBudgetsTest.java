package io.ratiskv.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.SortTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReadBudgetsTest extends ServedReads {
    private static final int MIB = 1 << 20;
    private static final RangeRequest SORT = request(Consistency.LOCAL).toBuilder()
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .setSortTarget(SortTarget.MOD)
            .build();

    @Test
    void excess_sorts_wait_without_a_view_and_all_complete() {
        List<Answer<RangeResponse>> sorts = stalledSorts(10);
        assertThat(state.openViews()).isEqualTo(2);

        sorts.forEach(sort -> sort.takeMore(10));
        sorts.forEach(sort -> pass(Duration.ZERO));

        assertThat(sorts).allSatisfy(sort -> assertThat(sort.continued).containsExactly(true, true, false));
        assertThat(state.openViews()).isZero();
    }

    @Test
    void a_sort_of_one_page_overtakes_waiting_sorts() {
        Answer<RangeResponse> waiting = stalledSorts(3).get(2);
        state.become(1, 1, 1);
        Answer<RangeResponse> small = range(SORT);
        pool.runAll();

        assertThat(small.continued).containsExactly(false);
        assertThat(waiting.parts).isEmpty();
    }

    @Test
    void a_waiting_sort_reports_progress_and_ends_when_its_client_has_gone() {
        Answer<RangeResponse> waiting = stalledSorts(3).get(2);
        pass(Duration.ofMillis(200));
        assertThat(waiting.last().getKvsList()).isEmpty();

        waiting.gone = true;
        pass(Duration.ofMillis(200));
        assertThat(reads.budgetFor(MIB).hasWaiting()).isFalse();
    }

    @Test
    void a_stalled_sort_is_rejected_only_while_another_waits() {
        List<Answer<RangeResponse>> stalled = stalledSorts(2);
        pass(Duration.ofSeconds(4));
        assertThat(stalled).allMatch(sort -> sort.refused == null);

        stalledSorts(1);
        pass(Duration.ofSeconds(4));
        assertThat(stalled)
                .filteredOn(sort -> sort.refused != null)
                .extracting(sort -> sort.refusal().code())
                .containsExactly(ErrorCode.OVERLOADED);
    }

    @Test
    void a_sort_whose_client_reads_slowly_is_not_rejected() {
        List<Answer<RangeResponse>> sorts = stalledSorts(3);
        sorts.forEach(sort -> sort.readsSlowly = true);

        pass(Duration.ofSeconds(4));

        assertThat(sorts).allMatch(sort -> sort.refused == null);
    }

    @Test
    void a_sort_with_a_small_limit_does_not_wait_for_large_sorts() {
        stalledSorts(3);
        state.sortsGrow(10_000, 10_000);

        Answer<RangeResponse> first = range(SORT.toBuilder().setLimit(1).build());
        pool.runAll();

        assertThat(first.continued).endsWith(false);
    }

    @Test
    void the_result_of_a_sort_that_has_waited_has_the_revision_of_its_progress_reports() {
        List<Answer<RangeResponse>> sorts = stalledSorts(3);
        pass(Duration.ofMillis(200));
        state.become(2, 3, 1);

        sorts.forEach(sort -> sort.takeMore(10));
        sorts.forEach(sort -> pass(Duration.ZERO));

        assertThat(sorts.get(2).parts).extracting(RangeResponse::getRevision).containsExactly(1L, 1L, 1L, 1L);
    }

    @Test
    void sorts_reserve_what_they_hold_and_not_the_most_that_they_could() {
        state.become(1, 3, 1);
        state.sortsGrow(MIB, MIB);

        List<Answer<RangeResponse>> sorts = startSorts(30, null);

        assertThat(sorts).allSatisfy(sort -> assertThat(sort.continued).containsExactly(true));
    }

    @Test
    void a_sort_that_outgrows_the_budget_waits_without_memory_and_then_reserves_the_most() {
        List<Answer<RangeResponse>> stalled = stalledSorts(2);
        state.sortsGrow(50_000, MIB);
        state.pause(3);
        Answer<RangeResponse> growing = new Answer<>(1);
        reads.range(SORT, clock.in(Duration.ofMinutes(1)), growing);
        pool.runAll();
        assertThat(state.pagesRead())
                .as("two stalled pages, and three of the growing sort")
                .isEqualTo(5);
        assertThat(state.openViews()).isEqualTo(2);

        stalled.get(0).takeMore(10);
        pool.runAll();
        state.sortsGrow(MIB, MIB);
        Answer<RangeResponse> later = new Answer<>(1);
        reads.range(SORT, clock.in(Duration.ofMinutes(1)), later);
        pool.runAll();
        assertThat(state.openViews()).as("the later sort finds no room").isOne();

        growing.takeMore(10);
        pass(Duration.ZERO);
        assertThat(growing.continued).endsWith(false);
    }

    @Test
    void the_stalled_sorts_of_one_connection_leave_a_share_to_another() {
        state.become(1, 3, 1);
        state.sortsGrow(16 * MIB, 16 * MIB);
        startSorts(10, "heavy");

        Answer<RangeResponse> neighbor = range(SORT);
        pool.runAll();

        assertThat(neighbor.continued).endsWith(false);
    }

    @Test
    void a_stalled_scan_is_not_rejected_because_a_large_sort_waits() {
        stalledSorts(3);
        Answer<RangeResponse> scan = new Answer<>(1);
        reads.range(SORT.toBuilder().clearSortTarget().build(), clock.in(Duration.ofMinutes(1)), scan);
        pool.runAll();
        stalledSorts(5);

        pass(Duration.ofSeconds(4));

        assertThat(scan.refused).isNull();
    }

    @Test
    void a_thousand_small_sorts_of_one_connection_block_no_sort_of_another() {
        state.become(1, 3, 1);
        state.sortsGrow(100_000, 100_000);
        startSorts(1_000, "heavy");

        Answer<RangeResponse> small = range(SORT);
        pool.runAll();
        state.sortsGrow(MIB, MIB);
        Answer<RangeResponse> large = range(SORT);
        pool.runAll();

        assertThat(List.of(small, large))
                .allSatisfy(sort -> assertThat(sort.continued).endsWith(false));
    }

    @Test
    void waiting_connections_take_turns_however_many_sorts_each_has() {
        state.become(1, 3, 1);
        state.sortsGrow(16 * MIB, 16 * MIB);
        List<Answer<RangeResponse>> heavy = new ArrayList<>(startSorts(50, "first"));
        heavy.addAll(startSorts(50, "second"));
        Answer<RangeResponse> neighbor = startSorts(1, null).get(0);
        heavy.addAll(startSorts(50, "first"));

        heavy.forEach(sort -> sort.takeMore(10));
        while (neighbor.parts.isEmpty() && heavy.stream().anyMatch(sort -> sort.parts.isEmpty())) {
            pass(Duration.ZERO);
        }

        assertThat(heavy).filteredOn(sort -> sort.continued.contains(false)).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void only_keys_use_many_threads_and_only_while_their_reads_are_slow() {
        readKeys(Duration.ofMillis(1));
        range(request(Consistency.LOCAL));
        range(SORT);
        assertThat(List.of(coldPool.size(), pool.size())).containsExactly(1, 1);

        readKeys(Duration.ZERO);
        range(request(Consistency.LOCAL));
        assertThat(List.of(coldPool.size(), pool.size())).containsExactly(0, 1);
    }

    @Test
    void a_batch_prefetches_a_bounded_number_of_keys_once_its_reads_are_slow() {
        RangeRequest key = request(Consistency.LOCAL);
        RangeRequest batch =
                key.toBuilder().addAllFurther(Collections.nCopies(30, key)).build();
        range(batch);
        pool.runAll();
        assertThat(coldPool.size()).isZero();

        state.beforeEachPage(() -> clock.advance(Duration.ofMillis(1)));
        Answer<RangeResponse> slow = range(batch);
        pool.runAll();
        assertThat(coldPool.size()).isEqualTo(8);
        assertThat(slow.last().getFurtherCount()).isEqualTo(30);
    }

    private void readKeys(Duration each) {
        state.beforeEachPage(() -> clock.advance(each));
        for (int i = 0; i < 300; i++) {
            range(request(Consistency.LOCAL));
            pool.runAll();
            coldPool.runAll();
        }
    }

    private List<Answer<RangeResponse>> stalledSorts(int count) {
        state.become(1, 3, 1);
        state.sortsGrow(16 * MIB, 16 * MIB);
        return startSorts(count, null);
    }

    /** Starts sorts whose clients take one part, on the given connection or else each on its own. */
    private List<Answer<RangeResponse>> startSorts(int count, @Nullable Object connection) {
        List<Answer<RangeResponse>> sorts =
                Stream.generate(() -> new Answer<RangeResponse>(1)).limit(count).toList();
        for (Answer<RangeResponse> sort : sorts) {
            sort.connection = connection == null ? sort : connection;
            reads.range(SORT, clock.in(Duration.ofMinutes(1)), sort);
            pool.runAll();
        }
        return sorts;
    }

    private void pass(Duration time) {
        clock.advance(time);
        reads.tick();
        pool.runAll();
    }
}
