package io.ratiskv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.testing.TestSeed;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads where many keys came and went. Keys are numbers. */
class EmptyRangesTest {
    private static final int MANY = 5_000;

    @TempDir
    Path parent;

    private RocksStore store;
    private MvccStore mvcc;

    @BeforeEach
    void open() {
        store = RocksStore.open(parent.resolve("db"), StateLimits.defaults().store());
        mvcc = MvccStore.load(store, 1 << 20, 1 << 20);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void only_the_first_read_scans_a_range_of_deleted_keys() {
        put(0, MANY + 1);
        delete(0, MANY);

        assertThat(stepsToFirst(mvcc.revision())).isGreaterThan(MANY);
        assertThat(stepsToFirst(mvcc.revision())).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void a_scan_among_random_sessions_costs_in_proportion_to_the_live_ones_also_at_a_recent_revision() {
        int live = 1_500;
        for (int first = 0; first < 60_000; first += 100) {
            replaceSessions(first, live);
            mvcc.scrub(1, new ReentrantLock());
        }

        assertThat(stepsToAll(mvcc.revision(), false)).as("the first scan").isBetween((long) live, 5L * live);
        assertThat(stepsToAll(mvcc.revision(), true)).isBetween((long) live, 2L * live);
        assertThat(stepsToAll(mvcc.revision() - 2, false)).isBetween((long) live, 2L * live);
        assertThat(mvcc.empty().size()).isLessThan(2 * live);
    }

    @Test
    @Tag("extended")
    void a_bulk_load_into_an_empty_range_leaves_the_index_small_and_keeps_the_range_with_the_deleted_keys() {
        put(0, MANY);
        delete(0, MANY);
        stepsToAll(mvcc.revision(), false);

        put(MANY, 20_000);

        assertThat(mvcc.empty().size()).isLessThan(20);
        assertThat(stepsToFirst(mvcc.revision())).isOne();
    }

    @Test
    @Tag("extended")
    void a_read_before_more_deletions_than_a_scan_tracks_finds_all_its_keys() {
        put(0, 10_000);
        delete(0, 10_000);
        stepsToAll(mvcc.revision(), false);

        assertThat(numbers(0, 10_000, mvcc.revision() - 1, 0)).hasSize(10_000);
    }

    @Test
    void a_descending_page_reads_only_its_own_keys_also_at_an_older_revision() {
        put(0, MANY);
        long revision = mvcc.revision();
        delete(MANY - 5, 5);

        assertThat(descending(0, MANY, revision, 3, 4)).containsExactly(MANY - 1, MANY - 2, MANY - 3);
        assertThat(descending(0, MANY, 0, 2, 8)).containsExactly(MANY - 6, MANY - 7);
        assertThat(descending(0, 2_000, 0, 2, 3)).containsExactly(1_999, 1_998);
    }

    @Test
    void only_the_first_descending_read_scans_a_range_of_deleted_keys() {
        put(0, 2 * MANY);
        delete(MANY, MANY);
        delete(2, MANY - 3);
        assertThat(descending(0, 2 * MANY, 0, 2, Long.MAX_VALUE)).containsExactly(MANY - 1, 1);
        long revision = mvcc.revision();
        delete(1, 1);

        assertThat(descending(0, 2 * MANY, revision, 2, 2 * LatestCursor.SURPLUS_MIN))
                .containsExactly(MANY - 1, 1);
    }

    @Test
    void the_last_key_of_a_stack_is_found_in_a_few_steps_regardless_of_past_deletes() {
        put(0, 1_000);
        for (int top = 999; top > 1; top--) {
            assertThat(descending(0, MANY, 0, 1, 2 * LatestCursor.SURPLUS_MIN)).containsExactly(top);
            delete(top, 1);
        }
    }

    @Test
    void the_first_key_of_a_queue_is_found_in_a_few_steps_regardless_of_past_deletes() {
        put(0, 100);
        for (int i = 0; i < MANY; i++) {
            assertThat(stepsToFirst(mvcc.revision())).isLessThanOrEqualTo(2 * LatestCursor.SURPLUS_MIN);
            put(100 + i, 1);
            delete(i, 1);
        }
    }

    @Test
    void the_cost_of_a_read_at_an_older_revision_is_proportional_to_the_deletes_since_then() {
        put(0, MANY);
        for (int i = 0; i < MANY - 1; i++) {
            delete(i, 1);
            stepsToFirst(mvcc.revision());
        }

        for (int ago = 1; ago < MANY; ago *= 2) {
            assertThat(stepsToFirst(mvcc.revision() - ago)).isLessThanOrEqualTo(2 * ago + 2 * LatestCursor.SURPLUS_MIN);
        }
    }

    @Test
    void the_keys_deleted_last_in_an_empty_range_are_still_found_at_the_previous_revision() {
        put(0, 300);
        delete(0, 150);
        delete(200, 100);
        delete(150, 50);
        assertThat(numbers(100, 200, mvcc.revision(), 0)).isEmpty();
        assertThat(numbers(0, 300, mvcc.revision(), 0)).isEmpty();

        assertThat(mvcc.empty().size()).isEqualTo(1);
        assertThat(numbers(0, 300, mvcc.revision() - 1, 0)).hasSize(50);
    }

    @Test
    void keys_that_are_written_into_an_empty_range_are_found() {
        put(0, MANY);
        delete(0, MANY);
        assertThat(numbers(0, MANY, mvcc.revision(), 0)).isEmpty();
        put(3_000, 1);
        put(2_000, 1);

        assertThat(numbers(0, MANY, mvcc.revision(), 0)).containsExactly(2_000, 3_000);
        assertThat(numbers(0, MANY, mvcc.revision() - 1, 0)).containsExactly(3_000);
        assertThat(numbers(0, MANY, mvcc.revision() - 2, 0)).isEmpty();
        assertThat(numbers(0, MANY, mvcc.revision() - 3, 10)).hasSize(10);
        assertThat(mvcc.empty().size()).isEqualTo(3);
    }

    @Test
    void a_key_written_during_a_scan_is_not_hidden_by_the_empty_range_that_the_scan_records() {
        put(0, MANY);
        delete(0, MANY);
        try (ReadView view = mvcc.viewAt(0);
                RangeCursor cursor = view.range(RangeQuery.all(interval(0, MANY)))) {
            // Some steps only: the walk's state is frozen now.
            assertThat(cursor.next(1_000, 100).isLast()).isFalse();
            put(4_000, 1);
            assertThat(cursor.next(1_000).keyVersions()).isEmpty();
        }

        assertThat(numbers(0, MANY, mvcc.revision(), 0)).containsExactly(4_000);
    }

    @Test
    void a_suspended_scan_keeps_its_result_although_its_keys_are_deleted_and_compacted() {
        put(0, 1_000);
        delete(100, 800);
        List<List<Integer>> found = List.of(new ArrayList<>(), new ArrayList<>());
        try (ReadView view = mvcc.viewAt(0);
                RangeCursor up = view.range(counted(false));
                RangeCursor down = view.range(counted(true))) {
            List<RangeCursor> cursors = List.of(up, down);
            for (int i = 0; i < 2; i++) {
                add(cursors.get(i).next(500), found.get(i));
                cursors.get(i).suspend();
            }
            delete(0, 1_000);
            put(400, 10);
            compact(mvcc.revision());
            assertThat(numbers(0, 1_000, mvcc.revision(), 0)).hasSize(10);

            for (int i = 0; i < 2; i++) {
                RangePage page;
                do {
                    page = cursors.get(i).next(500, 30);
                    add(page, found.get(i));
                    cursors.get(i).suspend();
                } while (!page.isLast());
                assertThat(page.count()).hasValue(200);
            }
        }

        assertThat(found.get(0)).hasSize(200).isSorted().doesNotHaveDuplicates().allMatch(n -> n < 100 || n >= 900);
        Collections.reverse(found.get(1));
        assertThat(found.get(1)).isEqualTo(found.get(0));
    }

    private static RangeQuery counted(boolean descending) {
        return new RangeQuery(interval(0, 1_000), 0, RangeQuery.SortBy.KEY, descending, false, false, true, 0, 0, 0, 0);
    }

    @Test
    void scrubbing_finds_empty_ranges_on_a_member_that_serves_no_reads() {
        put(0, 100);
        for (int i = 0; i < 5 * EmptyRangeFinder.HINT_EVERY; i += 10) {
            put(100 + i, 10);
            delete(i, 10);
            if (i % 500 == 0) {
                mvcc.scrub(1, new ReentrantLock());
            }
        }

        assertThat(stepsToFirst(mvcc.revision())).isLessThan(2 * EmptyRangeFinder.HINT_EVERY);
    }

    @Test
    @Tag("extended")
    void after_a_restart_scrubbing_finds_the_empty_ranges_again() {
        int keys = 3 * EmptyRangeFinder.STEPS_MAX;
        put(0, keys);
        delete(10, keys - 20);
        mvcc = MvccStore.load(store, 1 << 20, 1 << 20);
        for (int i = 0; i < 4; i++) {
            mvcc.scrub(1, new ReentrantLock());
        }

        assertThat(stepsToAll(mvcc.revision(), false)).isLessThanOrEqualTo(20 + 2 * LatestCursor.SURPLUS_MIN);
        assertThat(numbers(5, keys, mvcc.revision(), 6)).containsExactly(5, 6, 7, 8, 9, keys - 10);
        delete(0, 10);
        assertThat(stepsToFirst(mvcc.revision())).isLessThanOrEqualTo(10 + LatestCursor.SURPLUS_MIN + 1);
    }

    @Test
    void after_a_restart_the_search_for_empty_ranges_reads_a_limited_number_of_bytes_per_scrub() {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        for (int i = 0; i < 4; i++) {
            txn.put(key(i), ByteBuffer.allocate(EmptyRangeFinder.BYTES_MAX / 2), 0);
        }
        write(txn);
        put(4, MANY);
        delete(4, MANY - 1);
        mvcc = MvccStore.load(store, 1 << 20, 1 << 20);

        mvcc.scrub(1, new ReentrantLock());
        mvcc.scrub(1, new ReentrantLock());
        assertThat(mvcc.empty().size()).isZero();
        mvcc.scrub(1, new ReentrantLock());
        assertThat(mvcc.empty().containing(key(MANY))).isNotNull();
    }

    @Test
    void a_transaction_that_takes_the_first_key_scans_only_a_few_keys() {
        put(0, MANY);
        delete(0, MANY - 10);
        stepsToFirst(mvcc.revision());

        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        try (VersionScanner scanner = txn.scan(interval(0, MANY), VersionScanner.NEWEST)) {
            assertThat(scanner.next()).isTrue();
            assertThat(number(scanner.key())).isEqualTo(MANY - 10);
            assertThat(scanner.steps()).isEqualTo(1);
        }
    }

    @Test
    void pages_limited_by_steps_together_return_the_complete_result() {
        put(0, 1_000);
        delete(100, 800);

        for (boolean descending : new boolean[] {false, true}) {
            RangeQuery query = new RangeQuery(
                    interval(0, 1_000), 150, RangeQuery.SortBy.KEY, descending, false, false, true, 0, 0, 0, 0);
            List<Integer> found = new ArrayList<>();
            int pages = 1;
            try (ReadView view = mvcc.viewAt(0);
                    RangeCursor cursor = view.range(query)) {
                RangePage page = cursor.next(1 << 20, 50);
                for (; !page.isLast(); page = cursor.next(1 << 20, 50)) {
                    page.keyVersions().forEach(kv -> found.add(number(kv.key())));
                    pages++;
                }
                page.keyVersions().forEach(kv -> found.add(number(kv.key())));
                assertThat(page.count()).hasValue(200);
                assertThat(page.more()).isTrue();
            }
            assertThat(found).hasSize(150).startsWith(descending ? 999 : 0).endsWith(descending ? 50 : 949);
            assertThat(pages).isGreaterThan(200 / 50);
        }
    }

    /**
     * Against a model that remembers every revision; with compaction, and with cursors that are older than what is
     * read.
     */
    @Test
    @Tag("extended")
    void range_reads_match_a_reference_model_after_random_puts_deletes_and_compactions() {
        for (long seed = TestSeed.get(); seed < TestSeed.get() + TestSeed.tries(1); seed++) {
            Random random = new Random(seed);
            List<NavigableSet<Integer>> past = new ArrayList<>(List.of(new TreeSet<>(), new TreeSet<>()));
            store.close();
            store = RocksStore.open(
                    parent.resolve("db" + seed), StateLimits.defaults().store());
            mvcc = MvccStore.load(store, 1 << 20, 1 << 20);
            for (int i = 0; i < TestSeed.tries(120); i++) {
                int from = random.nextInt(1_000);
                int count = random.nextBoolean() ? 1 + random.nextInt(3) : random.nextInt(400);
                List<Integer> expected =
                        List.copyOf(past.get((int) mvcc.revision()).subSet(from, from + 500));
                List<Integer> found = new ArrayList<>();
                try (RangeCursor old = mvcc.viewAt(0).range(RangeQuery.all(interval(from, from + 500)))) {
                    boolean more = add(old.next(100, random.nextInt(60)), found);
                    change(random, from, count, past);
                    if (random.nextInt(20) == 0) {
                        compact(mvcc.revision() - random.nextInt(5));
                    }
                    while (more) {
                        more = add(old.next(100, 70), found);
                    }
                }
                assertThat(found).as("seed %d, step %d, cursor", seed, i).isEqualTo(expected);
                for (int j = 0; j < 5; j++) {
                    long oldest = Math.max(1, mvcc.compactRevision());
                    long revision = mvcc.revision() - random.nextInt((int) Math.min(30, mvcc.revision() - oldest + 1));
                    int at = random.nextInt(1_000);
                    if (random.nextBoolean()) {
                        assertThat(descending(at, at + 600, revision, 0, Long.MAX_VALUE))
                                .as("seed %d, step %d, revision %d, descending", seed, i, revision)
                                .isEqualTo(List.copyOf(past.get((int) revision)
                                        .subSet(at, true, at + 600, false)
                                        .descendingSet()));
                    }
                    assertThat(numbers(at, at + 600, revision, 0))
                            .as("seed %d, step %d, revision %d", seed, i, revision)
                            .isEqualTo(List.copyOf(past.get((int) revision).subSet(at, at + 600)));
                }
            }
            assertThat(mvcc.empty().size()).isPositive();
        }
    }

    @Test
    void concurrent_readers_find_the_first_key_of_their_revision() {
        int length = 50;
        put(0, length);
        long begun = mvcc.revision();
        AtomicBoolean stop = new AtomicBoolean();
        List<CompletableFuture<Integer>> readers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            readers.add(CompletableFuture.supplyAsync(() -> {
                int reads = 0;
                while (!stop.get()) {
                    long revision = mvcc.revision();
                    // Each two revisions put one at the end and take the first.
                    assertThat(numbers(0, 1_000_000, revision, 1)).containsExactly((int) (revision - begun) / 2);
                    reads++;
                }
                return reads;
            }));
        }
        try {
            for (int i = 0; i < 10_000 && readers.stream().noneMatch(CompletableFuture::isDone); i++) {
                put(length + i, 1);
                delete(i, 1);
            }
        } finally {
            stop.set(true);
        }
        assertThat(readers).allSatisfy(reader -> assertThat(reader.join()).isPositive());
    }

    private void change(Random random, int from, int count, List<NavigableSet<Integer>> past) {
        NavigableSet<Integer> now = new TreeSet<>(past.get(past.size() - 1));
        long before = mvcc.revision();
        if (random.nextInt(3) > 0) {
            delete(from, count);
            now.subSet(from, from + count).clear();
        } else {
            put(from, count);
            for (int i = from; i < from + count; i++) {
                now.add(i);
            }
        }
        if (mvcc.revision() > before) {
            past.add(now);
        }
    }

    /** Returns whether further pages follow. */
    private static boolean add(RangePage page, List<Integer> found) {
        page.keyVersions().forEach(kv -> found.add(number(kv.key())));
        return !page.isLast();
    }

    /** Begins 100 sessions with scattered ids, and ends the oldest ones. */
    private void replaceSessions(int first, int live) {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        for (int i = first; i < first + 100; i++) {
            txn.put(key(scattered(i)), ByteBuffer.allocate(1), 0);
            txn.deleteRange(KeyInterval.single(key(scattered(i - live))));
        }
        write(txn);
    }

    /** A permutation, because 3 does not divide 999,982. */
    private static int scattered(long number) {
        return Math.floorMod(number * number * number, 999_983);
    }

    private long stepsToAll(long revision, boolean descending) {
        try (VersionScanner scanner = new VersionScanner(mvcc, store, interval(0, 1_000_000), revision, descending)) {
            while (scanner.next()) {
                assertThat(scanner.withoutValue().modRevision()).isLessThanOrEqualTo(revision);
            }
            return scanner.steps();
        }
    }

    private long stepsToFirst(long revision) {
        try (VersionScanner scanner = new VersionScanner(mvcc, store, interval(0, 1_000_000), revision, false)) {
            assertThat(scanner.next()).isTrue();
            return scanner.steps();
        }
    }

    private List<Integer> numbers(int from, int to, long revision, int limit) {
        RangeQuery query =
                new RangeQuery(interval(from, to), limit, RangeQuery.SortBy.KEY, false, true, false, false, 0, 0, 0, 0);
        try (ReadView view = mvcc.viewAt(revision);
                RangeCursor cursor = view.range(query)) {
            return cursor.next(1 << 20).keyVersions().stream()
                    .map(kv -> number(kv.key()))
                    .toList();
        }
    }

    /** Fails unless the read is complete within this many steps. */
    private List<Integer> descending(int from, int to, long revision, int limit, long stepsMax) {
        RangeQuery query =
                new RangeQuery(interval(from, to), limit, RangeQuery.SortBy.KEY, true, true, false, false, 0, 0, 0, 0);
        try (ReadView view = mvcc.viewAt(revision);
                RangeCursor cursor = view.range(query)) {
            List<Integer> found = new ArrayList<>();
            assertThat(add(cursor.next(1 << 20, stepsMax), found))
                    .as("more steps are needed")
                    .isFalse();
            return found;
        }
    }

    private void compact(long revision) {
        if (revision <= Math.max(1, mvcc.compactRevision())) {
            return;
        }
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        txn.compact(revision);
        write(txn);
        while (mvcc.scrub(1_000, new ReentrantLock())) {
            // until nothing is left
        }
    }

    private void put(int from, int count) {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        for (int i = from; i < from + count; i++) {
            txn.put(key(i), ByteBuffer.wrap(new byte[1]), 0);
        }
        write(txn);
    }

    private void delete(int from, int count) {
        WriteTxn txn = mvcc.begin(HistoryLayout.WITH_CHANGES);
        txn.beginCommand();
        txn.deleteRange(count == 1 ? KeyInterval.single(key(from)) : interval(from, from + count));
        write(txn);
    }

    private void write(WriteTxn txn) {
        txn.commitCommand(change -> {});
        txn.finish();
        mvcc.write(txn);
    }

    private static KeyInterval interval(int from, int to) {
        return KeyInterval.of(key(from), key(to));
    }

    private static byte[] key(int number) {
        return String.format("k%07d", number).getBytes(StandardCharsets.UTF_8);
    }

    private static int number(byte[] key) {
        return Integer.parseInt(new String(key, 1, key.length - 1, StandardCharsets.UTF_8));
    }
}
