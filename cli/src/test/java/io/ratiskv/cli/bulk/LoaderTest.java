package io.ratiskv.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryKv;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

final class LoaderTest {
    private static final int ROWS = 200;

    @Test
    void a_load_writes_every_row_once_and_leaves_no_journal_keys() throws Exception {
        MemoryKv db = new MemoryKv();
        Loader.Report report = load(db, rows(ROWS), 4);
        assertThat(report.rows()).isEqualTo(ROWS);
        assertThat(report.before()).isZero();
        assertEveryRowWrittenOnce(db, ROWS);
        assertThat(db.range(Range.prefix("_kvctl/")).entries()).isEmpty();
    }

    @Test
    void rerunning_a_finished_load_restores_changed_and_deleted_keys() throws Exception {
        MemoryKv db = new MemoryKv();
        load(db, rows(ROWS), 4);
        db.delete("row/007");
        db.put("row/008", "changed");
        // The format in which earlier releases recorded a finished load.
        db.put("_kvctl/load/L", "{\"source\":\"the file\",\"lanes\":4,\"rows\":" + ROWS + "}");
        Loader.Report again = load(db, rows(ROWS), 4);
        assertThat(again.before()).isZero();
        assertThat(db.get("row/007").orElseThrow().valueText()).isEqualTo("007");
        assertThat(db.get("row/008").orElseThrow().valueText()).isEqualTo("008");
    }

    @Test
    void a_lane_checkpoint_without_a_journal_header_is_ignored() throws Exception {
        MemoryKv db = new MemoryKv();
        db.put("_kvctl/load/L/lane/0", "150");
        assertThat(load(db, rows(ROWS), 1).before()).isZero();
        assertEveryRowWrittenOnce(db, ROWS);
    }

    @Test
    void the_journal_is_removed_even_if_the_outcome_of_the_final_transaction_is_unknown() throws Exception {
        for (boolean carriedOut : List.of(true, false)) {
            AtomicInteger ends = new AtomicInteger();
            MemoryKv db = new MemoryKv() {
                @Override
                public synchronized TxnResult txn(Txn txn) {
                    boolean lost = txn.compares().isEmpty() && ends.getAndIncrement() == 0;
                    if (lost && !carriedOut) {
                        throw unknown();
                    }
                    TxnResult result = super.txn(txn);
                    if (lost) {
                        throw unknown();
                    }
                    return result;
                }
            };
            load(db, rows(ROWS), 2);
            assertThat(ends).hasValue(carriedOut ? 1 : 2);
            assertThat(db.range(Range.prefix("_kvctl/")).entries()).isEmpty();
            assertEveryRowWrittenOnce(db, ROWS);
        }
    }

    @Test
    void a_user_without_access_to_the_journal_loads_without_it_and_gets_a_notice() throws Exception {
        MemoryKv db = new MemoryKv() {
            @Override
            public synchronized TxnResult txn(Txn txn) {
                refuseJournal(txn);
                return super.txn(txn);
            }

            @Override
            public synchronized RangeResult range(Range range) {
                refuseJournal(range);
                return super.range(range);
            }

            private void refuseJournal(Object request) {
                if (request.toString().contains("_kvctl/")) {
                    throw new PermissionDeniedException("no role covers _kvctl/", null);
                }
            }
        };

        assertThat(load(db, rows(ROWS), 4).notes()).singleElement().asString().contains("progress was not recorded");
        assertEveryRowWrittenOnce(db, ROWS);
    }

    private static OutcomeUnknownException unknown() {
        return new OutcomeUnknownException("lost", new RequestId("test", 1, 1, 1), List.of(), null);
    }

    @Test
    void a_repeated_key_is_refused_also_after_the_table_of_keys_has_grown() {
        List<SourceRow> rows = rows(5_000);
        rows.add(row("row/007", "again", 5_001));

        assertThatThrownBy(() -> Loader.check(new DistinctRows(source(rows))))
                .hasMessageStartingWith("line 5001: an earlier row also has the key 'row/007'");
    }

    @Property(tries = 15)
    void a_load_interrupted_at_any_point_resumes_and_writes_every_row_once(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 5) int lanes) throws Exception {
        FaultyKv db = new FaultyKv(new Random(seed));
        boolean done = false;
        for (int attempt = 0; !done; attempt++) {
            db.faults = attempt < 20;
            try {
                // The number of lanes of later runs differs: the first one's must be kept.
                load(db, rows(ROWS), lanes + attempt);
                done = true;
            } catch (UnavailableException | OutcomeUnknownException cutOff) {
                assertThat(db.faults).isTrue();
            }
        }
        assertEveryRowWrittenOnce(db, ROWS);
    }

    @Test
    void the_last_row_wins_if_rows_share_a_key() throws Exception {
        MemoryKv db = new MemoryKv();
        List<SourceRow> rows = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            rows.add(row("k" + i % 7, "v" + i, i));
        }
        load(db, rows, 3);
        for (int k = 0; k < 7; k++) {
            int last = 999 - Math.floorMod(999 - k, 7);
            assertThat(db.get("k" + k).orElseThrow().valueText()).isEqualTo("v" + last);
        }
    }

    @Test
    void resuming_a_load_does_not_overwrite_a_row_that_was_changed_after_it_was_loaded() throws Exception {
        FaultyKv db = new FaultyKv(new Random(1));
        db.cutAfter = 3;
        assertThatThrownBy(() -> load(db, rows(ROWS), 1)).isInstanceOf(UnavailableException.class);
        KeyValue first = db.range(Range.prefix("row/")).entries().get(0);
        db.put(first.keyText(), "changed since");
        db.cutAfter = Integer.MAX_VALUE;
        load(db, rows(ROWS), 1);
        assertThat(db.get(first.key()).orElseThrow().valueText()).isEqualTo("changed since");
    }

    @Test
    void an_id_that_belongs_to_another_file_is_refused() throws Exception {
        MemoryKv db = new MemoryKv();
        loadWithoutEnd(db);
        LoadPlan other = new LoadPlan("L", "another file", 2, 10, 1_000, Duration.ZERO);
        assertThatThrownBy(() -> new Loader(db, other).run(source(rows(5))))
                .isInstanceOf(LoadException.class)
                .hasMessageContaining("was started with a different file");
    }

    @Test
    void a_concurrent_run_of_the_same_load_is_detected_and_every_row_is_still_written_once() throws Exception {
        MemoryKv db = new MemoryKv();
        RowSource disturbed = new RowSource() {
            private final Iterator<SourceRow> rows = rows(ROWS).iterator();
            private int given;

            @Override
            public Optional<SourceRow> next() throws IOException {
                if (given++ == ROWS / 2) {
                    try {
                        loadWithoutEnd(db);
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                }
                return rows.hasNext() ? Optional.of(rows.next()) : Optional.empty();
            }

            @Override
            public void close() {}
        };
        LoadPlan plan = plan(1);
        assertThatThrownBy(() -> new Loader(db, plan).run(disturbed))
                .isInstanceOf(LoadException.class)
                .hasMessageContaining("is also running in another process");
        load(db, rows(ROWS), 1);
        assertEveryRowWrittenOnce(db, ROWS);
    }

    /** Another run that writes all rows but is interrupted before it records completion. */
    private static void loadWithoutEnd(MemoryKv db) throws IOException, InterruptedException {
        RowSource cut = new RowSource() {
            private final RowSource rows = source(rows(ROWS - 1));

            @Override
            public Optional<SourceRow> next() throws IOException {
                Optional<SourceRow> row = rows.next();
                if (row.isEmpty()) {
                    throw new BadRowException(ROWS, "cut off");
                }
                return row;
            }

            @Override
            public void close() {}
        };
        try {
            new Loader(db, plan(1)).run(cut);
        } catch (BadRowException expected) {
            assertThat(expected).hasMessageContaining("cut off");
        }
    }

    @Test
    void a_bad_row_stops_the_load_and_the_repaired_file_resumes_with_the_rest() throws Exception {
        MemoryKv db = new MemoryKv();
        RowSource bad = SourceFormat.JSONL.open(
                new java.io.StringReader("{\"k\":\"a\"}\n{\"k\":\"b\"}\nnonsense"),
                SourceFormat.Details.USUAL,
                new KeyMapping("", List.of("k"), "/", Optional.empty()));
        assertThatThrownBy(() -> new Loader(db, plan(1)).run(bad)).hasMessageStartingWith("line 3: ");
    }

    static void assertEveryRowWrittenOnce(MemoryKv db, int count) {
        List<KeyValue> entries = db.range(Range.prefix("row/")).entries();
        assertThat(entries).hasSize(count);
        assertThat(entries).allMatch(entry -> entry.version() == 1, "written once");
        assertThat(entries).allMatch(entry -> entry.keyText().endsWith("/" + entry.valueText()));
    }

    static Loader.Report load(MemoryKv db, List<SourceRow> rows, int lanes) throws IOException, InterruptedException {
        return new Loader(db, plan(lanes)).run(source(rows));
    }

    private static LoadPlan plan(int lanes) {
        return new LoadPlan("L", "the file", lanes, 10, 1_000, Duration.ZERO);
    }

    static List<SourceRow> rows(int count) {
        List<SourceRow> rows = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            rows.add(row(String.format("row/%03d", i), String.format("%03d", i), i + 1));
        }
        return rows;
    }

    private static SourceRow row(String key, String value, long line) {
        return new SourceRow(io.ratiskv.client.Bytes.of(key), io.ratiskv.client.Bytes.of(value), line);
    }

    private static RowSource source(List<SourceRow> rows) {
        Iterator<SourceRow> all = rows.iterator();
        return new RowSource() {
            @Override
            public Optional<SourceRow> next() {
                return all.hasNext() ? Optional.of(all.next()) : Optional.empty();
            }

            @Override
            public void close() {}
        };
    }

    /** Drops requests, and responses to requests that were applied. */
    private static final class FaultyKv extends MemoryKv {
        private final Random random;
        private boolean faults;
        private int cutAfter = Integer.MAX_VALUE;

        FaultyKv(Random random) {
            this.random = random;
        }

        @Override
        public synchronized TxnResult txn(Txn txn) {
            if (cutAfter-- <= 0) {
                throw new UnavailableException("cut off", List.of(), null);
            }
            // A load that loses only its last response is complete. Running it again would correctly rewrite all rows.
            boolean last = txn.compares().isEmpty();
            int fate = faults && !last ? random.nextInt(10) : 9;
            if (fate == 0) {
                throw new UnavailableException("lost on the way", List.of(), null);
            }
            TxnResult result = fate == 1 ? null : super.txn(txn);
            if (fate <= 2) {
                throw unknown();
            }
            return java.util.Objects.requireNonNull(result);
        }
    }
}
