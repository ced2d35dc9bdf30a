package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Table;
import java.math.BigDecimal;
import java.math.MathContext;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The layout of a published table. A cell shows the value that has the labels of its row and of its column, as the
 * median of the rounds and their range.
 *
 * @param name identifies the table in a page
 * @param corner the heading of the first column
 */
record PageTable(String name, String corner, List<Column> columns, List<Row> rows) {
    /** @param divisor the label of the value that this one is divided by, within each round */
    record Column(String title, String label, Optional<String> divisor) {
        static Column of(String title, String label) {
            return new Column(title, label, Optional.empty());
        }

        static Column ratio(String title, String label, String divisor) {
            return new Column(title, label, Optional.of(divisor));
        }
    }

    /** @param absent the labels of the columns that this row does not apply to */
    record Row(String title, String benchmark, Metric metric, List<String> labels, List<String> absent) {
        static Row of(String title, String benchmark, Metric metric, String... labels) {
            return new Row(title, benchmark, metric, List.of(labels), List.of());
        }

        Row without(String... columns) {
            return new Row(title, benchmark, metric, labels, List.of(columns));
        }
    }

    Table of(Results results) {
        List<List<String>> cells = new ArrayList<>();
        cells.add(line(corner, columns.stream().map(Column::title)));
        for (Row row : rows) {
            cells.add(line(row.title(), columns.stream().map(column -> cell(results, row, column))));
        }
        return new Table(name, cells, 1, List.of(), List.of());
    }

    private static List<String> line(String first, Stream<String> others) {
        return Stream.concat(Stream.of(first), others).toList();
    }

    private static String cell(Results results, Row row, Column column) {
        if (row.absent().contains(column.label())
                || column.divisor().filter(row.absent()::contains).isPresent()) {
            return Table.MISSING;
        }
        SortedMap<Integer, Double> values = byRound(results, row, column.label());
        if (column.divisor().isEmpty()) {
            return summary(values.values(), 3);
        }
        SortedMap<Integer, Double> divisors =
                byRound(results, row, column.divisor().get());
        values.replaceAll((round, value) -> value / divisors.getOrDefault(round, Double.NaN));
        return summary(values.values(), 2);
    }

    private static SortedMap<Integer, Double> byRound(Results results, Row row, String label) {
        return results.byRound(row.benchmark(), line(label, row.labels().stream()), row.metric());
    }

    private static String summary(Collection<Double> values, int digits) {
        List<String> sorted =
                values.stream().sorted().map(value -> rounded(value, digits)).toList();
        String median = sorted.get(sorted.size() / 2);
        String least = sorted.get(0);
        String most = sorted.get(sorted.size() - 1);
        return least.equals(most) ? median : median + " (" + least + "–" + most + ")";
    }

    private static String rounded(double value, int digits) {
        return new DecimalFormat("#,##0.######", DecimalFormatSymbols.getInstance(Locale.ROOT))
                .format(new BigDecimal(value, new MathContext(digits)));
    }
}
