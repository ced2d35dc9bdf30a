package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    record Row(String title, String benchmark, Metric metric, List<String> labels) {
        static Row of(String title, String benchmark, Metric metric, String... labels) {
            return new Row(title, benchmark, metric, List.of(labels));
        }

        /** Returns the values of this row in the column that has this label. */
        Figure in(Results results, String label) {
            return results.figure(benchmark, line(label, labels.stream()), metric);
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
        Figure figure = row.in(results, column.label());
        return column.divisor()
                .map(divisor -> figure.dividedBy(row.in(results, divisor)).format(2))
                .orElseGet(() -> figure.format(3));
    }
}
