package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict.Result;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.Mop;
import io.ratiskv.jepsen.history.Mop.Append;
import io.ratiskv.jepsen.history.Mop.Read;
import io.ratiskv.jepsen.history.Mop.ReadList;
import io.ratiskv.jepsen.history.Mop.Write;
import io.ratiskv.jepsen.history.RegistersAsLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Test;

class TransactionCyclesTest {
    private final CallRecorder<List<Mop>, List<Mop>> recorder = new CallRecorder<>();

    @Property(tries = 1_500, edgeCases = EdgeCasesMode.NONE)
    void list_verdicts_match_a_brute_force_search(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 7) int calls,
            @ForAll @IntRange(min = 1, max = 4) int clients,
            @ForAll @IntRange(min = 1, max = 3) int keys,
            @ForAll @DoubleRange(max = 0.4) double wrong,
            @ForAll @DoubleRange(max = 0.3) double unknown,
            @ForAll Isolation promise) {
        List<Call<List<Mop>, List<Mop>>> history = TxnHistories.of(seed, true, calls, clients, keys, wrong, unknown)
                .calls();
        boolean exists = TryEverySerialOrder.exists(history, promise);
        Verdict verdict = TransactionCycles.check(history, promise);
        if (verdict.result() != Result.UNKNOWN) {
            assertThat(verdict.valid()).as("%s %s", history, verdict).isEqualTo(exists);
        }
        Statistics.label("order exists")
                .collect(exists)
                .coverage(share -> share.check(false).percentage(p -> p > 5));
    }

    @Property(tries = 1_500, edgeCases = EdgeCasesMode.NONE)
    void register_verdicts_have_no_false_positives_and_with_version_orders_no_false_negatives(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 7) int calls,
            @ForAll @IntRange(min = 1, max = 4) int clients,
            @ForAll @IntRange(min = 1, max = 3) int keys,
            @ForAll @DoubleRange(max = 0.4) double wrong,
            @ForAll @DoubleRange(max = 0.3) double unknown,
            @ForAll Isolation promise) {
        TxnHistories.Recording history = TxnHistories.of(seed, false, calls, clients, keys, wrong, unknown);
        boolean exists = TryEverySerialOrder.exists(history.calls(), promise);
        Verdict alone = TransactionCycles.check(history.calls(), promise);
        Verdict withVersions = TransactionCycles.check(history.calls(), promise, history.versions());
        if (exists) {
            assertThat(alone.result()).as("%s %s", history, alone).isNotEqualTo(Result.INVALID);
        } else {
            assertThat(withVersions.result()).as("%s", history).isEqualTo(Result.INVALID);
        }
        if (wrong == 0) {
            assertThat(withVersions.result()).as("%s %s", history, withVersions).isNotEqualTo(Result.INVALID);
        }
        Statistics.label("order exists").collect(exists);
    }

    @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
    void converting_registers_to_lists_preserves_violations_and_adds_none_to_correct_histories(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 12) int calls,
            @ForAll @IntRange(min = 1, max = 3) int keys,
            @ForAll @DoubleRange(max = 0.3) double wrong,
            @ForAll @DoubleRange(max = 0.3) double unknown) {
        TxnHistories.Recording history = TxnHistories.of(seed, false, calls, 3, keys, wrong, unknown);
        List<Call<List<Mop>, List<Mop>>> all = new ArrayList<>(history.calls());
        // Every workload ends like this; otherwise the last values would never be read.
        history.versions().forEach((key, values) -> {
            int at = 1_000_000 + all.size() * 2;
            Long last = values.get(values.size() - 1);
            all.add(new Call<>(
                    at,
                    "txn",
                    List.of(new Read(key, null)),
                    List.of(new Read(key, last)),
                    Completion.OK,
                    at,
                    at + 1,
                    0,
                    0,
                    ""));
        });
        Verdict registers = TransactionCycles.check(all, Isolation.STRICT_SERIALIZABLE, history.versions());
        Verdict lists =
                TransactionCycles.check(RegistersAsLists.of(all, history.versions()), Isolation.STRICT_SERIALIZABLE);
        if (registers.result() == Result.INVALID) {
            assertThat(lists.result()).as("%s %s", history, registers).isEqualTo(Result.INVALID);
        }
        if (wrong == 0) {
            assertThat(lists.result()).as("%s %s", history, lists).isNotEqualTo(Result.INVALID);
        }
        Statistics.label("valid").collect(registers.valid());
    }

    @Property(tries = 60, edgeCases = EdgeCasesMode.NONE)
    void long_histories_of_a_correct_store_pass(
            @ForAll long seed, @ForAll boolean lists, @ForAll @IntRange(min = 1, max = 20) int clients) {
        TxnHistories.Recording history = TxnHistories.of(seed, lists, 300, clients, 5, 0, 0.1);
        assertThat(TransactionCycles.check(history.calls(), Isolation.STRICT_SERIALIZABLE, history.versions())
                        .violations())
                .isEmpty();
    }

    @Test
    void writes_in_opposite_orders_are_G0() {
        txn(0, new Append("x", 1), new Append("y", 1));
        txn(1, new Append("x", 2), new Append("y", 2));
        txn(2, new ReadList("x", List.of(1L, 2L)), new ReadList("y", List.of(2L, 1L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).contains("G0");
    }

    @Test
    void two_transactions_that_read_each_others_writes_are_G1c() {
        txn(0, new Append("x", 1), new ReadList("y", List.of(1L)));
        txn(1, new Append("y", 1), new ReadList("x", List.of(1L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).containsExactly("G1c");
    }

    @Test
    void a_read_that_misses_half_of_a_transaction_is_G_single() {
        txn(0, new Append("x", 1), new Append("y", 1));
        txn(1, new ReadList("x", List.of(1L)), new ReadList("y", List.of()));
        txn(2, new ReadList("y", List.of(1L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).containsExactly("G-single");
    }

    @Test
    void two_transactions_that_miss_each_others_writes_are_G2_item() {
        txn(0, new ReadList("x", List.of()), new Append("y", 1));
        txn(1, new ReadList("y", List.of()), new Append("x", 1));
        txn(2, new ReadList("x", List.of(1L)), new ReadList("y", List.of(1L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).containsExactly("G2-item");
    }

    @Test
    void a_stale_read_violates_only_strict_serializability_and_the_report_explains_the_cycle() {
        txn(0, new Append("x", 1));
        txn(1, new ReadList("x", List.of()));
        txn(2, new ReadList("x", List.of(1L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).isEmpty();
        assertThat(kinds(Isolation.SESSION_SERIALIZABLE)).isEmpty();
        Verdict verdict = TransactionCycles.check(recorder.calls(), Isolation.STRICT_SERIALIZABLE);
        assertThat(kinds(Isolation.STRICT_SERIALIZABLE)).containsExactly("G-single-realtime");
        assertThat(verdict.violations().get(0).toString())
                .contains("T1's read of x did not find 1, which T2 wrote")
                .contains("T2 completed (event 1) before T1 started (event 2)");
    }

    @Test
    void an_acknowledged_append_missing_from_a_later_read_is_G_single_realtime() {
        txn(0, new Append("x", 1));
        txn(0, new Append("x", 2));
        txn(1, new ReadList("x", List.of(1L)));
        assertThat(kinds(Isolation.STRICT_SERIALIZABLE)).containsExactly("G-single-realtime");
    }

    @Test
    void a_non_monotonic_read_within_a_process_is_G_single_process() {
        txn(0, new Append("x", 1));
        txn(1, new ReadList("x", List.of(1L)));
        txn(1, new ReadList("x", List.of()));
        assertThat(kinds(Isolation.SERIALIZABLE)).isEmpty();
        assertThat(kinds(Isolation.SESSION_SERIALIZABLE)).containsExactly("G-single-process");
    }

    @Test
    void a_read_of_a_failed_write_is_G1a_and_a_write_on_top_of_it_is_a_dirty_update() {
        recorder.begin(0, "txn", List.of(new Append("x", 1))).failed("conflict");
        txn(1, new Append("x", 2));
        txn(2, new ReadList("x", List.of(1L, 2L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).containsExactlyInAnyOrder("G1a", "dirty-update");
    }

    @Test
    void a_read_of_an_intermediate_state_is_G1b() {
        txn(0, new Append("x", 1), new Append("x", 2));
        txn(1, new ReadList("x", List.of(1L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).contains("G1b");
    }

    @Test
    void duplicate_elements_incompatible_orders_and_phantoms_are_reported() {
        txn(0, new Append("x", 1));
        txn(0, new Append("x", 2));
        txn(1, new ReadList("x", List.of(1L, 2L, 1L)));
        txn(1, new ReadList("x", List.of(2L)));
        txn(1, new ReadList("x", List.of(1L, 9L)));
        assertThat(kinds(Isolation.SERIALIZABLE)).contains("duplicate-elements", "incompatible-order", "phantom");
    }

    @Test
    void a_transaction_that_contradicts_its_own_reads_or_writes_is_an_internal_anomaly() {
        txn(0, new Append("x", 1), new ReadList("x", List.of()));
        txn(1, new Write("r", 1), new Read("r", null));
        txn(1, new Read("r", null), new Read("r", 1L));
        assertThat(kinds(Isolation.SERIALIZABLE)).contains("internal");
        assertThat(TransactionCycles.check(recorder.calls(), Isolation.SERIALIZABLE).violations().stream()
                        .filter(v -> v.reason().startsWith("internal")))
                .hasSize(3);
    }

    @Test
    void two_updates_of_one_version_are_a_lost_update() {
        txn(0, new Write("r", 1));
        txn(1, new Read("r", 1L), new Write("r", 2));
        txn(2, new Read("r", 1L), new Write("r", 3));
        assertThat(kinds(Isolation.SERIALIZABLE)).contains("lost-update");
    }

    @Test
    void a_partly_visible_transaction_with_an_unknown_outcome_is_G_single() {
        recorder.begin(0, "txn", List.of(new Append("x", 1), new Append("y", 1)))
                .unknown("timeout");
        txn(1, new ReadList("x", List.of(1L)), new ReadList("y", List.of()));
        assertThat(kinds(Isolation.SERIALIZABLE)).containsExactly("G-single");
    }

    @Test
    void version_orders_reveal_G0_in_registers_that_were_never_read() {
        txn(0, new Write("a", 1), new Write("b", 1));
        txn(1, new Write("a", 2), new Write("b", 2));
        assertThat(kinds(Isolation.SERIALIZABLE)).isEmpty();
        Verdict verdict = TransactionCycles.check(
                recorder.calls(), Isolation.SERIALIZABLE, Map.of("a", List.of(1L, 2L), "b", List.of(2L, 1L)));
        assertThat(verdict.violations()).isNotEmpty().allMatch(v -> v.reason().startsWith("G0"));
    }

    private void txn(int process, Mop... mops) {
        recorder.begin(process, "txn", List.of(mops)).ok(List.of(mops));
    }

    private List<String> kinds(Isolation promise) {
        return TransactionCycles.check(recorder.calls(), promise).violations().stream()
                .map(v -> v.reason().substring(0, v.reason().indexOf(':')))
                .distinct()
                .collect(Collectors.toList());
    }
}
