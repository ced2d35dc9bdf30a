package io.ratiskv.jepsen.peers.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A table of a report, together with the samples that it was computed from.
 *
 * @param title what was measured, and how
 * @param cells the heading and the rows, as they are printed
 * @param labelColumns the number of leading columns that hold labels rather than numbers
 * @param notes the sentences below the table
 */
public record Table(
        String title, List<List<String>> cells, int labelColumns, List<String> notes, List<Sample> samples) {
    /** The placeholder for a cell without a value. */
    public static final String MISSING = "–";

    /** A sample is unreliable if other programs used more than this percentage of the machine's CPU time. */
    public static final double OTHER_CPU_MAX = 10;

    /** The same for {@link Metric#STOLEN_CPU}. */
    static final double STOLEN_CPU_MAX = 20;

    public Table {
        cells = List.copyOf(cells);
        notes = List.copyOf(notes);
        samples = List.copyOf(samples);
    }

    /** Returns a table with a row for each sample and a column for each label and metric that occurs in one of them. */
    public static Table of(String title, List<Sample> samples, List<String> notes) {
        List<String> labels = samples.stream()
                .flatMap(sample -> sample.labels().keySet().stream())
                .distinct()
                .toList();
        List<Metric> metrics = samples.stream()
                .flatMap(sample -> sample.values().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        List<List<String>> cells = new ArrayList<>();
        cells.add(Stream.concat(labels.stream(), metrics.stream().map(Metric::label))
                .toList());
        for (Sample sample : samples) {
            List<String> row = new ArrayList<>();
            labels.forEach(label -> row.add(sample.label(label)));
            metrics.forEach(metric -> row.add(sample.has(metric) ? Metric.format(sample.value(metric)) : MISSING));
            cells.add(row);
        }
        return new Table(title, cells, labels.size(), notes, samples);
    }

    /** Returns the same cells, as a summary of other samples. */
    public Table computedFrom(List<Sample> rounds) {
        return new Table(title, cells, labelColumns, notes, rounds);
    }

    String text() {
        int[] widths = IntStream.range(0, cells.get(0).size())
                .map(column -> cells.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElseThrow())
                .toArray();
        StringBuilder out = new StringBuilder(title).append('\n');
        for (List<String> row : cells) {
            List<String> padded = new ArrayList<>();
            for (int i = 0; i < widths.length; i++) {
                String padding = " ".repeat(widths[i] - row.get(i).length());
                padded.add(i < labelColumns ? row.get(i) + padding : padding + row.get(i));
            }
            out.append(String.join("  ", padded).stripTrailing()).append('\n');
        }
        footer().forEach(line -> out.append(line).append('\n'));
        return out.toString();
    }

    String markdown() {
        return title + "\n\n" + markdownCells()
                + footer().stream().map(line -> "\n" + line + "\n").collect(Collectors.joining());
    }

    /** Returns the heading and the rows, without the title and the notes. */
    public String markdownCells() {
        List<String> lines = new ArrayList<>();
        cells.forEach(row -> lines.add("| " + String.join(" | ", row) + " |"));
        lines.add(
                1,
                "|" + "---|".repeat(labelColumns) + "---:|".repeat(cells.get(0).size() - labelColumns));
        return String.join("\n", lines) + "\n";
    }

    /** Returns the notes, a warning about unreliable samples, and the errors. */
    private List<String> footer() {
        List<String> lines = new ArrayList<>(notes);
        List<Sample> unreliable = samples.stream().filter(Sample::isDisturbed).toList();
        if (!unreliable.isEmpty()) {
            lines.add(String.format(
                    Locale.ROOT,
                    "WARNING: other programs used more than %.0f %% of the CPU time, or the hypervisor withheld more"
                            + " than %.0f %%, during %d of %d measurements, first during %s. These results are unreliable.",
                    OTHER_CPU_MAX,
                    STOLEN_CPU_MAX,
                    unreliable.size(),
                    samples.size(),
                    unreliable.get(0).name()));
        }
        samples.forEach(
                sample -> sample.error().ifPresent(error -> lines.add("ERROR " + sample.name() + ": " + error)));
        return lines;
    }
}
