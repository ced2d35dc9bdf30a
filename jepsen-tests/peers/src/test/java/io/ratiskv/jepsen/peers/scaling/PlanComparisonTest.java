package io.ratiskv.jepsen.peers.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PlanComparisonTest {
    private static final PlanCase THREE = PlanCase.ALL.get(1);
    private static final double PREDICTED = plan(Costs.REFERENCE).writesOf(64).perSecond();
    private static final double CPU = 1_000 * plan(Costs.REFERENCE).writesOf(64).cpuMillis();

    private static Plan plan(Costs costs) {
        return THREE.plan(LogNormal.of(0.35, 1), 100_000, 256, costs);
    }

    private static PlanComparison measured(double cpu, double others, double... perSecond) {
        List<Sample> rounds = Arrays.stream(perSecond)
                .mapToObj(each -> Sample.EMPTY
                        .labeled("workload", "put@64")
                        .with(Metric.PER_SECOND, each)
                        .with(Metric.CPU, cpu)
                        .with(Metric.OTHER_CPU, others))
                .toList();
        return new PlanComparison("put@64", rounds, PlanComparisonTest::plan);
    }

    @Test
    void a_prediction_within_the_measured_range_needs_no_explanation() {
        PlanComparison compared = measured(CPU, 0, 1.2 * PREDICTED, 0.9 * PREDICTED, 1.1 * PREDICTED);
        assertThat(compared.explanation()).isEmpty();
        Sample sample = compared.sample();
        assertThat(sample.value(Metric.PER_SECOND)).isEqualTo(1.1 * PREDICTED);
        assertThat(sample.value(Metric.SLOWEST_ROUND)).isEqualTo(0.9 * PREDICTED);
        assertThat(sample.value(Metric.FASTEST_ROUND)).isEqualTo(1.2 * PREDICTED);
        assertThat(sample.value(Metric.PREDICTED)).isEqualTo(PREDICTED);
    }

    @Test
    void a_prediction_within_the_tolerance_is_counted_and_needs_no_explanation() {
        PlanComparison within = measured(CPU, 0, 0.9 * PREDICTED, 1.1 * PREDICTED);
        PlanComparison close = measured(CPU, 0, 1.05 * PREDICTED);
        PlanComparison far = measured(CPU, 0, 1.5 * PREDICTED);
        assertThat(close.explanation()).isEmpty();
        assertThat(far.explanation()).isPresent();
        assertThat(PlanComparison.summary(List.of(within, close, far)))
                .isEqualTo("1 of 3 predictions are within the measured range, and 1 more within 10 % of it.");
    }

    @Test
    void higher_cpu_time_of_the_members_explains_lower_throughput() {
        double cold = plan(Costs.times(3)).writesOf(64).perSecond();
        assertThat(measured(3 * CPU, 0, cold).explanation())
                .get()
                .asString()
                .contains("The members used " + Metric.format(3 * CPU) + " µs of CPU");
        assertThat(measured(3 * CPU, 0, cold / 3).explanation())
                .get()
                .asString()
                .contains("CPU time does not explain this");
    }

    @Test
    void other_programs_explain_a_deviation() {
        assertThat(measured(CPU, 30, PREDICTED / 2).explanation())
                .get()
                .asString()
                .startsWith("workload put@64: 50 % less than predicted.")
                .endsWith("Other programs used 30 % of the CPU time.");
    }

    @Test
    void a_round_in_which_everything_failed_is_reported_and_not_compared() {
        PlanComparison failed = new PlanComparison(
                "put@64", List.of(Sample.EMPTY.withError(Optional.of("all failed"))), PlanComparisonTest::plan);
        assertThat(failed.sample().error()).contains("all failed");
        assertThat(failed.explanation()).isEmpty();
    }
}
