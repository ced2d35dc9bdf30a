package io.ratiskv.cli.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.WriteResult;
import io.ratiskv.client.link.LinkRoute;
import io.ratiskv.client.memory.MemoryKv;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UndoTest {
    private static final KeyRange KEYS = KeyRange.prefix("k/");
    private static final Exclusions NONE = new Exclusions(List.of(), false);
    /** About three keys in a round. */
    private static final long NOTES_BYTES = 450;

    @TempDir
    Path directory;

    @Test
    void any_history_is_undone_except_for_keys_that_changed_later_and_a_repetition_writes_nothing() throws Exception {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Store db = new Store();
            boolean onlyDeletes = seed % 2 == 1;
            for (int i = 0; i < 15; i++) {
                change(db, random);
            }
            Map<String, String> before = db.state();
            long first = db.store().revision() + 1;
            Map<String, String> lastDeleted = new TreeMap<>();
            for (int i = 0; i < 15; i++) {
                Map<String, String> previous = db.state();
                change(db, random);
                previous.keySet().removeAll(db.state().keySet());
                lastDeleted.putAll(previous);
            }
            long last = db.store().revision();
            Map<String, String> after = db.state();
            for (int i = 0; i < 3; i++) {
                change(db, random);
            }
            var selection = new HistoryPlanner.Selection(KEYS, first, last, onlyDeletes);
            Set<String> later = new HashSet<>();
            db.eventsAfter(last).forEach(event -> later.add(event.key().utf8()));
            Map<String, String> latest = db.state();
            // One key is created and deleted again between the check of the watch and the commit.
            String raced = "k/" + random.nextInt(12);
            db.beforeCommit = () -> {
                db.put(raced, "racing");
                db.delete(raced);
                later.add(raced);
                latest.remove(raced);
            };

            undo(db, selection, NONE);

            Map<String, String> expected = new TreeMap<>(onlyDeletes ? lastDeleted : before);
            if (onlyDeletes) {
                expected.putAll(after);
            }
            expected.keySet().removeAll(later);
            latest.keySet().retainAll(later);
            expected.putAll(latest);
            assertThat(db.state()).as("seed %d", seed).isEqualTo(expected);
            assertThat(undo(db, selection, NONE))
                    .as("seed %d", seed)
                    .noneMatch(step -> step.verdict().writes());
        }
    }

    @Test
    void keys_of_libraries_and_protected_ranges_are_skipped() throws Exception {
        Store db = new Store();
        List.of("a", "jobs/1", "sync/x", "tx-shop/s", "tx/d").forEach(key -> db.put(key, "v"));
        long wrong = db.deleteRange(KeyRange.all()).revision();

        List<Step> steps = undo(
                db,
                new HistoryPlanner.Selection(KeyRange.all(), wrong, wrong, false),
                new Exclusions(List.of(KeyRange.prefix("jobs/")), true));

        assertThat(steps)
                .extracting(step -> step.key().utf8(), Step::verdict)
                .containsExactlyInAnyOrder(
                        tuple("a", Verdict.RESTORE),
                        tuple("jobs/1", Verdict.PROTECTED),
                        tuple("sync/x", Verdict.LIBRARY),
                        tuple("tx-shop/s", Verdict.LIBRARY),
                        tuple("tx/d", Verdict.LIBRARY));
        assertThat(db.state()).containsOnlyKeys("a");
    }

    @Test
    void keys_of_links_and_caches_are_skipped_but_not_an_applications_keys_beside_them() {
        Exclusions exclusions = new Exclusions(List.of(), true);
        Predicate<String> isSkipped = key -> exclusions
                .filter(Step.of(Bytes.of(key.getBytes(ISO_8859_1)), Verdict.DELETE, 1))
                .verdict()
                .isSkipped();

        assertThat(List.of(
                        LinkRoute.from("eu/orders").key(),
                        "links/default/=orders=orders=7",
                        "cache/prices/\u00ff" + "-A".repeat(21) + "_",
                        "cache/\u00ffevicted/17",
                        "cache/\u00ffcleared/0",
                        "locks/shedlock/report"))
                .allMatch(isSkipped);
        assertThat(List.of("links/abc", "links/abc/clicks", "cache/\u00ff")).noneMatch(isSkipped);
    }

    @Test
    void a_source_supplies_only_the_missing_keys() {
        Store db = new Store();
        Store source = new Store();
        List.of("k/1", "k/2", "k/4", "k/6", "other").forEach(key -> source.put(key, "old"));
        Map.of("k/0", "new", "k/2", "old", "k/3", "new", "k/4", "new").forEach(db::put);
        List<Step> steps = new ArrayList<>();

        SourcePlanner.plan(db, db.store().revision(), source, KEYS, SourcePlanner.Puts.NONE, NONE, steps::add);

        assertThat(steps)
                .extracting(step -> step.key().utf8(), Step::verdict)
                .containsExactly(
                        tuple("k/1", Verdict.RESTORE),
                        tuple("k/2", Verdict.UNCHANGED),
                        tuple("k/4", Verdict.DIFFERS_FROM_SOURCE),
                        tuple("k/6", Verdict.RESTORE));
    }

    @Test
    void a_source_undoes_only_the_puts_of_the_named_revisions_or_single_puts() {
        Store source = new Store();
        Store db = new Store();
        for (Store one : List.of(source, db)) {
            List.of("k/before", "k/later", "k/twice", "k/wrong").forEach(key -> one.put(key, "old"));
        }
        db.put("k/before", "good");
        db.put("k/young", "good");
        long first = db.put("k/twice", "wrong").revision();
        List.of("k/twice", "k/wrong", "k/x-created", "k/young").forEach(key -> db.put(key, "wrong"));
        long last = db.store().revision();
        db.put("k/later", "good");
        db.put("k/new", "good");

        assertThat(fromSource(db, source, new SourcePlanner.Puts(first, last, false)))
                .containsExactly(
                        "k/before UNCHANGED",
                        "k/later CHANGED_LATER",
                        "k/twice RESTORE",
                        "k/wrong RESTORE",
                        "k/x-created DELETE",
                        "k/young NOT_IN_SOURCE");
        assertThat(fromSource(db, source, SourcePlanner.Puts.SINGLE))
                .containsExactly("k/before RESTORE", "k/later RESTORE", "k/twice CHANGED_LATER", "k/wrong RESTORE");
        assertThat(fromSource(db, db, new SourcePlanner.Puts(first, last, false)))
                .contains("k/wrong SOURCE_TOO_RECENT");
    }

    private static List<String> fromSource(Store db, Store source, SourcePlanner.Puts puts) {
        List<String> steps = new ArrayList<>();
        SourcePlanner.plan(
                db,
                db.store().revision(),
                source,
                KEYS,
                puts,
                NONE,
                step -> steps.add(step.key().utf8() + " " + step.verdict()));
        return steps;
    }

    private static void change(Store db, Random random) {
        String key = "k/" + random.nextInt(12);
        switch (random.nextInt(8)) {
            case 0 -> db.deleteRange(KeyRange.between(key, "k/" + (char) (key.charAt(2) + 3)));
            case 1, 2 -> db.delete(key);
            default -> db.put(key, "v" + random.nextInt(3));
        }
    }

    @Test
    void a_commit_with_an_unknown_outcome_is_resolved_and_repeated_only_if_it_was_not_applied() throws Exception {
        Store db = new Store();
        db.put("k/1", "v");
        long wrong = db.delete("k/1").revision();
        db.beforeCommit = db.afterCommit = () -> {
            throw new OutcomeUnknownException("no leader", new RequestId("undo", 1, 1, 1), List.of(), null);
        };

        assertThat(undo(db, new HistoryPlanner.Selection(KEYS, wrong, wrong, false), NONE))
                .extracting(Step::verdict)
                .containsExactly(Verdict.RESTORE);
        assertThat(db.store().revision()).isEqualTo(wrong + 1);
    }

    private List<Step> undo(Store db, HistoryPlanner.Selection selection, Exclusions exclusions)
            throws IOException, InterruptedException {
        long revision = db.store().revision();
        List<Step> done = new ArrayList<>();
        try (PlanFile file = new PlanFile(directory)) {
            new HistoryPlanner(db, selection, exclusions, NOTES_BYTES).plan(revision, file::add);
            new PlanWriter(db, db, selection.keys(), done::add, cause -> {}).write(revision, file.steps());
        }
        assertThat(done).extracting(Step::key).doesNotHaveDuplicates();
        assertThat(directory).isEmptyDirectory();
        return done;
    }

    /** Commits at most four keys at a time, and checks them against its history. */
    private static final class Store extends MemoryKv {
        /** Runs once. */
        Runnable beforeCommit = () -> {};
        /** Runs once. */
        Runnable afterCommit = () -> {};

        private Optional<WriteResult> lastCommit = Optional.empty();

        @Override
        public Resolution resolve(RequestId id) {
            return new Resolution(
                    id, lastCommit.isPresent() ? Outcome.APPLIED : Outcome.NOT_APPLIED, lastCommit, Optional.empty());
        }

        @Override
        public long commitIfUnchanged(long readRevision, List<KeyRange> reads, List<Op> writes) {
            if (writes.size() > 4) {
                throw new TooLargeException("commit.writes", 4, writes.size(), "too many");
            }
            lastCommit = Optional.empty();
            Runnable before = beforeCommit;
            beforeCommit = () -> {};
            before.run();
            for (Event event : eventsAfter(readRevision)) {
                if (reads.contains(KeyRange.key(event.key()))) {
                    throw new ConflictException("conflict", event.key(), event.revision(), null);
                }
            }
            lastCommit = Optional.of(txn(Txn.of(List.of(), writes, List.of())));
            Runnable after = afterCommit;
            afterCommit = () -> {};
            after.run();
            return lastCommit.orElseThrow().revision();
        }

        /** Reports progress instead of waiting, because nothing writes concurrently. */
        @Override
        public WatchStream watch(Watch watch) {
            WatchStream changes = super.watch(watch);
            return new WatchStream() {
                @Override
                public WatchItem next() throws InterruptedException {
                    return changes.poll(Duration.ZERO).orElseGet(() -> new WatchItem.Progress(store().revision()));
                }

                @Override
                public Optional<WatchItem> poll(Duration timeout) throws InterruptedException {
                    return Optional.of(next());
                }

                @Override
                public long revision() {
                    return changes.revision();
                }

                @Override
                public void requestProgress() {}

                @Override
                public void close() {
                    changes.close();
                }
            };
        }

        List<Event> eventsAfter(long revision) {
            List<Event> events = new ArrayList<>();
            try (WatchStream stream = watch(Watch.of(KeyRange.all()).from(revision + 1))) {
                while (stream.revision() < store().revision()) {
                    if (stream.poll(Duration.ZERO).orElseThrow() instanceof WatchItem.Changes changes) {
                        events.addAll(changes.events());
                    }
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return events;
        }

        Map<String, String> state() {
            Map<String, String> state = new TreeMap<>();
            range(Range.all()).entries().forEach(entry -> state.put(entry.keyText(), entry.valueText()));
            return state;
        }
    }
}
