package io.ratiskv.jepsen.peers.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.jepsen.peers.page.PageTable.Column;
import io.ratiskv.jepsen.peers.page.PageTable.Row;
import io.ratiskv.jepsen.peers.report.Metric;
import java.util.List;
import org.junit.jupiter.api.Test;

class PageTableTest {
    private static final Results RESULTS = new Results(
            "abc",
            "2 cores",
            List.of(
                    puts("ours", 1, 30_000),
                    puts("ours", 2, 10_049),
                    puts("ours", 3, 20_000),
                    puts("etcd", 1, 1_000),
                    puts("etcd", 2, 2_000),
                    puts("etcd", 3, 8_000)));

    private static Results.Value puts(String store, int round, double perSecond) {
        return new Results.Value("stores", store, round, List.of(store, "put@1"), "per_second", perSecond);
    }

    private static List<String> cells(Results results, Row row) {
        List<Column> columns =
                List.of(Column.of("A", "ours"), Column.of("B", "etcd"), Column.ratio("A:B", "ours", "etcd"));
        return new PageTable("name", "", columns, List.of(row))
                .of(results)
                .cells()
                .get(1);
    }

    @Test
    void a_cell_has_the_median_and_the_range_and_ratios_are_taken_within_each_round() {
        assertThat(cells(RESULTS, Row.of("puts", "stores", Metric.PER_SECOND, "put@1")))
                .containsExactly("puts", "20,000 (10,000–30,000)", "2,000 (1,000–8,000)", "5 (2.5–30)");
    }

    @Test
    void a_missing_value_is_an_error() {
        Results onlyOurs = new Results("abc", "2 cores", RESULTS.values().subList(0, 1));
        Row row = Row.of("puts", "stores", Metric.PER_SECOND);

        assertThatThrownBy(() -> cells(onlyOurs, row)).hasMessageContaining("no value for per_second of stores [etcd]");
    }

    @Test
    void labels_that_match_several_values_are_an_error() {
        Results twice = RESULTS.with(List.of(puts("ours", 2, 1)));

        assertThatThrownBy(() -> cells(twice, Row.of("puts", "stores", Metric.PER_SECOND)))
                .hasMessageContaining("round 2 has several values");
    }
}
