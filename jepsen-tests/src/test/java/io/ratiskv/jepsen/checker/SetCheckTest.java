package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.CallRecorder;
import io.ratiskv.jepsen.history.SetRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SetCheckTest {
    private final CallRecorder<SetRequest, List<Long>> recorder = new CallRecorder<>();

    @Property(tries = 4_000, edgeCases = EdgeCasesMode.NONE)
    void set_verdicts_match_a_brute_force_search(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 9) int calls,
            @ForAll @IntRange(min = 1, max = 5) int clients,
            @ForAll @DoubleRange(max = 0.3) double stale,
            @ForAll @DoubleRange(max = 0.4) double unknown,
            @ForAll @DoubleRange(max = 0.4) double torn) {
        AtomicLong nextElement = new AtomicLong();
        Random answers = new Random(seed);
        GrowingSet model = new GrowingSet();
        List<Call<SetRequest, List<Long>>> history = new ModelHistories<Set<Long>, SetRequest, List<Long>>(
                        seed,
                        model,
                        (state, input) -> input instanceof SetRequest.Add
                                ? List.of()
                                : answers.nextDouble() < torn
                                        ? anySubset(answers, nextElement.get())
                                        : List.copyOf(state),
                        stale,
                        unknown)
                .run(
                        calls,
                        clients,
                        random -> random.nextBoolean()
                                ? new SetRequest.ReadAll()
                                : new SetRequest.Add(nextElement.incrementAndGet()));
        boolean linearizable = TryEveryOrder.linearizable(model, history);
        assertThat(SetCheck.check(history).isEmpty()).as("%s", history).isEqualTo(linearizable);
        Statistics.label("linearizable")
                .collect(linearizable)
                .coverage(share -> share.check(false).percentage(p -> p > 5));
    }

    /** Of all that was ever asked for. */
    private static List<Long> anySubset(Random random, long elements) {
        List<Long> found = new ArrayList<>();
        for (long element = 1; element <= elements; element++) {
            if (random.nextBoolean()) {
                found.add(element);
            }
        }
        return found;
    }

    @Test
    void a_read_that_contains_an_add_but_misses_an_earlier_add_is_reported_as_torn() {
        CallRecorder<SetRequest, List<Long>>.OpenCall read = recorder.begin(0, "read", new SetRequest.ReadAll());
        recorder.begin(1, "add", new SetRequest.Add(1)).ok(List.of());
        recorder.begin(1, "add", new SetRequest.Add(2)).ok(List.of());
        read.ok(List.of(2L));
        recorder.begin(0, "read", new SetRequest.ReadAll()).ok(List.of(1L, 2L));
        assertThat(SetCheck.check(recorder.calls())).singleElement().satisfies(v -> {
            assertThat(v.reason()).startsWith("torn: a read found 2 and not 1");
            assertThat(v.operations()).hasSize(3);
        });
    }

    @Test
    void two_reads_that_each_miss_an_element_of_the_other_are_reported_as_a_long_fork() {
        CallRecorder<SetRequest, List<Long>>.OpenCall one = recorder.begin(0, "add", new SetRequest.Add(1));
        CallRecorder<SetRequest, List<Long>>.OpenCall two = recorder.begin(1, "add", new SetRequest.Add(2));
        CallRecorder<SetRequest, List<Long>>.OpenCall read = recorder.begin(2, "read", new SetRequest.ReadAll());
        recorder.begin(3, "read", new SetRequest.ReadAll()).ok(List.of(2L));
        read.ok(List.of(1L));
        one.ok(List.of());
        two.ok(List.of());
        assertThat(SetCheck.check(recorder.calls())).singleElement().satisfies(v -> {
            assertThat(v.reason()).startsWith("long fork: ");
            assertThat(v.operations()).hasSize(2);
        });
    }

    @Test
    void a_correct_history_of_ten_thousand_adds_passes() {
        List<Long> found = new ArrayList<>();
        for (long element = 1; element <= 10_000; element++) {
            recorder.begin(0, "add", new SetRequest.Add(element)).ok(List.of());
            found.add(element);
            if (element % 20 == 0) {
                recorder.begin(1, "read", new SetRequest.ReadAll()).ok(List.copyOf(found));
            }
        }
        assertThat(SetCheck.check(recorder.calls())).isEmpty();
    }

    /** A set that only grows, as a model of one thread. */
    private static final class GrowingSet implements Model<Set<Long>, SetRequest, List<Long>> {
        @Override
        public Set<Long> init() {
            return Set.of();
        }

        @Override
        public @Nullable Set<Long> step(Set<Long> state, SetRequest input, @Nullable List<Long> output) {
            if (input instanceof SetRequest.Add add) {
                Set<Long> more = new HashSet<>(state);
                more.add(add.element());
                return more;
            }
            return output == null || (output.size() == state.size() && state.equals(Set.copyOf(output))) ? state : null;
        }

        @Override
        public boolean readOnly(SetRequest input) {
            return input instanceof SetRequest.ReadAll;
        }
    }
}
