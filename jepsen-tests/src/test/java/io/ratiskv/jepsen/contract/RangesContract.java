package io.ratiskv.jepsen.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.Range.Order;
import io.ratiskv.client.Range.SortBy;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests range reads: bounds, order, limits and pagination. */
interface RangesContract extends ContractFixture {
    @Test
    default void a_range_includes_its_start_key_and_excludes_its_end_key() {
        fill(5, 1);
        assertThat(names(db().range(Range.between(numbered(1), numbered(3))))).containsExactly("0001", "0002");
        assertThat(names(db().range(Range.key(numbered(1))))).containsExactly("0001");
        assertThat(names(db().range(Range.prefix(key("000"))))).hasSize(5);
        RangeResult fromHere = db().range(Range.all().atOrAbove(numbered(3)).limit(2));
        assertThat(names(fromHere)).containsExactly("0003", "0004");
        assertThat(db().range(Range.all().withCountOnly()).count().orElseThrow())
                .isGreaterThanOrEqualTo(5);
        assertThat(db().range(Range.prefix(key("nothing"))).entries()).isEmpty();
    }

    @Test
    default void a_limit_truncates_the_result_and_says_where_to_continue() {
        fill(5, 1);
        RangeResult first = db().range(Range.prefix(prefix()).limit(3).withCount());
        assertThat(names(first)).containsExactly("0000", "0001", "0002");
        assertThat(first.more()).isTrue();
        assertThat(first.count()).hasValue(5);
        Range rest = Range.prefix(prefix()).limit(100).after(first);
        assertThat(names(db().range(rest))).containsExactly("0003", "0004");
        RangeResult whole = db().range(Range.prefix(prefix()).limit(5));
        assertThat(whole.more()).isFalse();
        assertThat(whole.nextKey()).isEmpty();
    }

    @Test
    default void a_range_is_sorted_in_the_requested_order() {
        // by create: c a b; by modification: c b a; by version: c(1) b(2) a(3); by value: b a c
        db().put(key("c"), "3");
        db().put(key("a"), "x");
        db().put(key("b"), "x");
        db().put(key("b"), "1");
        db().put(key("a"), "y");
        db().put(key("a"), "2");
        assertThat(sorted(Order.ascending(SortBy.KEY))).containsExactly("a", "b", "c");
        assertThat(sorted(Order.descending(SortBy.KEY))).containsExactly("c", "b", "a");
        assertThat(sorted(Order.ascending(SortBy.CREATE_REVISION))).containsExactly("c", "a", "b");
        assertThat(sorted(Order.descending(SortBy.MOD_REVISION))).containsExactly("a", "b", "c");
        assertThat(sorted(Order.ascending(SortBy.VERSION))).containsExactly("c", "b", "a");
        assertThat(sorted(Order.ascending(SortBy.VALUE))).containsExactly("b", "a", "c");
        Range newest = Range.prefix(prefix())
                .order(Order.descending(SortBy.MOD_REVISION))
                .limit(1);
        assertThat(names(db().range(newest))).containsExactly("a");
        assertThat(db().range(newest).more()).isTrue();
    }

    @Test
    default void a_descending_range_is_read_in_pages() {
        fill(5, 1);
        Range newest = Range.prefix(prefix()).descending().limit(3);
        RangeResult first = db().range(newest);
        db().delete(numbered(1));

        assertThat(names(first)).containsExactly("0004", "0003", "0002");
        assertThat(names(db().range(newest.after(first)))).containsExactly("0001", "0000");
        String cursor = newest.cursorAfter(first).orElseThrow();
        assertThat(names(db().range(newest.afterCursor(cursor)))).containsExactly("0000");
    }

    private List<String> sorted(Order order) {
        return names(db().range(Range.prefix(prefix()).order(order)));
    }

    @Test
    default void keys_only_omits_values_and_count_only_omits_entries() {
        fill(3, 10);
        RangeResult keys = db().range(Range.prefix(prefix()).withKeysOnly());
        assertThat(names(keys)).hasSize(3);
        assertThat(keys.entries()).allMatch(entry -> entry.value().isEmpty() && entry.modRevision() > 0);
        RangeResult count = db().range(Range.prefix(prefix()).withCountOnly().limit(1));
        assertThat(count.entries()).isEmpty();
        assertThat(count.count()).hasValue(3);
    }

    @Test
    default void revision_filters_select_keys_by_create_and_mod_revision() {
        long first = db().put(key("a"), "1").revision();
        long second = db().put(key("b"), "1").revision();
        long third = db().put(key("a"), "2").revision();
        Range all = Range.prefix(prefix());
        assertThat(names(db().range(all.modifiedBetween(third, 0)))).containsExactly("a");
        assertThat(names(db().range(all.modifiedBetween(0, second)))).containsExactly("b");
        assertThat(names(db().range(all.createdBetween(first, first)))).containsExactly("a");
        assertThat(names(db().range(all.createdBetween(second, 0).limit(1)))).containsExactly("b");
        assertThat(db().range(all.modifiedBetween(third, 0).withCount()).count())
                .as("filters do not change the count")
                .hasValue(2);
    }

    @Test
    default void all_pages_show_one_revision_despite_concurrent_writes_and_deletes() {
        long revision = fill(900, 2_000);
        Iterator<RangeResult> pages = db().pages(Range.prefix(prefix()));
        List<KeyValue> seen = new ArrayList<>();
        int count = 0;
        while (pages.hasNext()) {
            RangeResult page = pages.next();
            assertThat(page.revision()).isGreaterThanOrEqualTo(revision);
            seen.addAll(page.entries());
            // Ahead of the cursor and behind it: a key goes, one changes, one comes.
            other().delete(numbered(899 - count));
            other().put(numbered(898 - count), "changed");
            other().put(key("0500-new-" + count), "new");
            other().delete(numbered(count));
            count++;
        }
        assertThat(count).isGreaterThan(2);
        assertThat(names(seen))
                .isEqualTo(IntStream.range(0, 900)
                        .mapToObj(i -> String.format("%04d", i))
                        .toList());
        assertThat(seen).allMatch(entry -> entry.value().length() == 2_000);
    }

    @Test
    default void a_manual_continuation_reads_at_the_revision_of_the_first_page() {
        fill(10, 1);
        Range range = Range.prefix(prefix()).limit(4);
        RangeResult first = db().range(range);
        other().deleteRange(KeyRange.prefix(prefix()));
        Range next = Range.prefix(prefix()).after(first);
        assertThat(names(other().range(next))).containsExactly("0004", "0005", "0006", "0007", "0008", "0009");
    }

    @Test
    default void a_range_of_several_mebibytes_is_returned_in_full_unless_it_exceeds_a_memory_limit() {
        fill(1_200, 4_096);
        RangeResult whole = db().range(Range.prefix(prefix()));
        assertThat(names(whole)).hasSize(1_200).isSorted().doesNotHaveDuplicates();
        assertThat(whole.entries()).allMatch(entry -> entry.value().length() == 4_096);
        assertThat(whole.more()).isFalse();
        assertThat(db().scan(Range.prefix(prefix())).count()).isEqualTo(1_200);
        assertThat(db().scan(Range.prefix(prefix()).limit(700)).count()).isEqualTo(700);

        Range byValue = Range.prefix(prefix()).order(Order.ascending(SortBy.VALUE));
        assertThat(refused(TooLargeException.class, () -> db().range(byValue)).limit())
                .as("memory that one member gives to a sort")
                .isEqualTo(1 << 20);
        try (var modest = client().rangeBytesMax(1 << 20).build()) {
            assertThat(refused(TooLargeException.class, () -> modest.range(Range.prefix(prefix())))
                            .limit())
                    .as("memory that the client gives to an answer")
                    .isEqualTo(1 << 20);
            assertThat(modest.scan(Range.prefix(prefix())).count())
                    .as("pages are made to fit")
                    .isEqualTo(1_200);
        }
    }
}
