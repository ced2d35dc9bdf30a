package io.ratiskv.jepsen.peers.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportTest {
    private final Sample put =
            Sample.EMPTY.labeled("workload", "put@1").with(Metric.P50, 2.345).with(Metric.PER_SECOND, 412);
    private final Sample get = Sample.EMPTY
            .labeled("workload", "get@1")
            .with(Metric.PER_SECOND, 12_345.6)
            .withError(Optional.of("3 operations failed"));

    private static Report report(Sample... samples) {
        return new Report(
                "bin/peers keys",
                Instant.parse("2026-01-02T03:04:05Z"),
                "2 cores",
                List.of(Table.of("A title.", List.of(samples), List.of("A note."))));
    }

    @Test
    void columns_follow_the_order_of_the_metrics_and_a_missing_value_is_a_dash() {
        assertThat(report(put, get).markdown()).contains("""
                | workload | ops/s | p50 ms |
                |---|---:|---:|
                | put@1 | 412 | 2.35 |
                | get@1 | 12,346 | – |
                """);
        assertThat(report(put, get).text()).contains("""
                workload   ops/s  p50 ms
                put@1        412    2.35
                get@1     12,346       –
                """);
    }

    @Test
    void every_format_has_the_command_the_machine_the_notes_and_the_errors() {
        Report report = report(put, get);

        assertThat(List.of(report.text(), report.markdown(), report.json()))
                .allSatisfy(output -> assertThat(output)
                        .contains(
                                "bin/peers keys",
                                "2026-01-02T03:04:05Z",
                                "2 cores",
                                "A title.",
                                "A note.",
                                "3 operations failed"));
        assertThat(report.hasErrors()).isTrue();
        assertThat(report(put).hasErrors()).isFalse();
    }

    @Test
    void json_has_full_precision() {
        assertThat(report(put).json()).contains("{\"workload\":\"put@1\",\"per_second\":412,\"p50\":2.345}");
    }

    @Test
    void a_measurement_that_other_programs_disturbed_is_marked_as_unreliable() {
        assertThat(report(put.with(Metric.OTHER_CPU, 23), get).text())
                .contains("during 1 of 2 measurements, first during workload put@1");
        assertThat(report(put.with(Metric.OTHER_CPU, 9), get).text()).doesNotContain("WARNING");
    }
}
