package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.kv.BufferedTransaction;
import io.ratiskv.client.memory.MemoryKv;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares random transactions with a sorted map. A started read is checked after all later writes. */
class TransactionModelTest {
    private static final int KEYS = 12;

    @Property(tries = 300)
    void calls_have_the_effect_of_running_in_turn_and_depend_on_all_that_they_have_seen(@ForAll long seed) {
        Random random = new Random(seed);
        NavigableMap<String, String> stored = new TreeMap<>();
        random.ints(KEYS, 0, KEYS).forEach(i -> stored.put(key(i), "0"));
        Run run = new Run(stored, seed);

        // A change that causes no conflict must not affect what the transaction reads.
        String changed = key(random.nextInt(KEYS));
        if (run.commit.reads().stream().noneMatch(read -> read.contains(Bytes.of(changed)))) {
            stored.compute(changed, (key, value) -> value == null || random.nextBoolean() ? "50" : null);
            assertThat(new Run(stored, seed).seen).isEqualTo(run.seen);
        }
    }

    private static String key(int index) {
        return Character.toString('a' + index);
    }

    private static List<String> text(Stream<KeyValue> entries) {
        return entries.map(entry -> entry.keyText() + "=" + entry.valueText()).toList();
    }

    private static List<String> text(Map<String, String> entries) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
    }

    private static final class Run {
        private final NavigableMap<String, String> model;
        private final List<List<String>> seen = new ArrayList<>();
        private final List<CompletableFuture<Stream<KeyValue>>> reads = new ArrayList<>();
        private final Commit commit;

        Run(NavigableMap<String, String> stored, long seed) {
            model = new TreeMap<>(stored);
            Random random = new Random(seed + 1);
            try (KvClient db = new MemoryKv()) {
                stored.forEach(db::put);
                BufferedTransaction tx = new BufferedTransaction((wanted, optional) -> db.ranges(wanted), List.of());
                tx.delete("unused");
                for (int left = random.nextInt(16); left >= 0; left--) {
                    call(tx, random);
                }
                assertThat(reads.stream().map(read -> text(read.join())).toList())
                        .isEqualTo(seen);
                tx.close();
                commit = tx.commit().orElseThrow();
                db.txn(Txn.of(List.of(), commit.writes(), List.of()));
                assertThat(text(db.range(Range.all()).entries().stream())).isEqualTo(text(model));
            }
        }

        private void call(Transaction tx, Random random) {
            int first = random.nextInt(KEYS);
            String key = key(first);
            boolean isOpenEnded = random.nextInt(4) == 0;
            String end = isOpenEnded ? "~" : key(first + 1 + random.nextInt(6));
            KeyRange keys = isOpenEnded ? KeyRange.all().atOrAbove(key) : KeyRange.between(key, end);
            NavigableMap<String, String> part = model.subMap(key, true, end, false);
            switch (random.nextInt(9)) {
                case 0 -> {
                    tx.put(key, "7");
                    model.put(key, "7");
                }
                case 1 -> {
                    tx.add(key, 1);
                    model.merge(key, "1", (old, one) -> "" + (Long.parseLong(old) + 1));
                }
                case 2 -> {
                    tx.delete(key);
                    model.remove(key);
                }
                case 3, 4 -> {
                    tx.deleteRange(keys);
                    part.clear();
                }
                case 5 -> {
                    reads.add(tx.getAsync(key).thenApply(Optional::stream));
                    seen.add(text(part.headMap(key, true)));
                }
                case 6 -> {
                    reads.add(CompletableFuture.completedFuture(
                            tx.getAll(List.of(key, key(first + 1))).values().stream()));
                    seen.add(text(model.subMap(key, key(first + 2))));
                }
                default -> {
                    int limit = random.nextInt(4);
                    boolean descending = random.nextBoolean();
                    Range ordered = descending ? Range.of(keys).descending() : Range.of(keys);
                    Range range = limit == 0 ? ordered : ordered.limit(limit);
                    List<String> all = text(descending ? part.descendingMap() : part);
                    reads.add(tx.rangeAsync(range).thenApply(found -> found.entries().stream()));
                    seen.add(limit == 0 ? all : all.stream().limit(limit).toList());
                    RangeResult page = tx.peek(range);
                    List<String> paged = new ArrayList<>(text(page.entries().stream()));
                    while (page.more()) {
                        page = tx.peek(range.after(page));
                        paged.addAll(text(page.entries().stream()));
                    }
                    assertThat(paged).isEqualTo(all);
                }
            }
        }
    }
}
