package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.report.Metric;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The results file: the commit, the machine, and then a line for each value, with fields that are separated by tabs.
 * Immutable.
 */
record Results(String commit, String machine, List<Value> values) {
    private static final String COMMIT = "# commit: ";
    private static final String MACHINE = "# machine: ";
    private static final String HEADING = "benchmark\tstore\tround\tlabels\tmetric\tvalue";
    private static final String BETWEEN_LABELS = " | ";
    private static final MathContext DIGITS = new MathContext(5);

    /**
     * One measured value.
     *
     * @param store that of its {@link Step}
     * @param labels what was measured, such as {@code ours} and {@code put@1000}
     * @param metric a {@link Metric#key}
     */
    record Value(String benchmark, String store, int round, List<String> labels, String metric, double value) {
        private static Value parse(String line) {
            String[] fields = line.split("\t", -1);
            if (fields.length != 6) {
                throw new IllegalArgumentException("a line of the results does not have six fields: " + line);
            }
            return new Value(
                    fields[0],
                    fields[1],
                    Integer.parseInt(fields[2]),
                    List.of(fields[3].split(" \\| ", -1)),
                    fields[4],
                    Double.parseDouble(fields[5]));
        }

        private String line() {
            String number = new BigDecimal(value, DIGITS).stripTrailingZeros().toPlainString();
            return String.join(
                    "\t",
                    benchmark,
                    store,
                    Integer.toString(round),
                    String.join(BETWEEN_LABELS, labels),
                    metric,
                    number);
        }
    }

    Results {
        values = List.copyOf(values);
    }

    static Results read(Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        if (lines.size() < 3
                || !lines.get(0).startsWith(COMMIT)
                || !lines.get(1).startsWith(MACHINE)
                || !lines.get(2).equals(HEADING)) {
            throw new IllegalArgumentException(file + " does not begin like a results file");
        }
        return new Results(
                lines.get(0).substring(COMMIT.length()),
                lines.get(1).substring(MACHINE.length()),
                lines.stream().skip(3).map(Value::parse).toList());
    }

    /** Replaces the file atomically, so that an interruption leaves no part of a step. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>(List.of(COMMIT + commit, MACHINE + machine, HEADING));
        values.forEach(value -> lines.add(value.line()));
        Path next = Files.write(file.resolveSibling(file.getFileName() + ".new"), lines);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    Results with(List<Value> more) {
        return new Results(
                commit, machine, Stream.concat(values.stream(), more.stream()).toList());
    }

    /** The description of the machine begins with the number of its cores. */
    int cores() {
        return Integer.parseInt(machine.substring(0, machine.indexOf(' ')));
    }

    /** The description of the machine ends with the name and version of etcd. */
    String etcd() {
        return machine.substring(machine.lastIndexOf(", ") + 2);
    }

    boolean has(Step step) {
        return values.stream()
                .anyMatch(value -> value.benchmark().equals(step.benchmark())
                        && value.store().equals(step.store())
                        && value.round() == step.round());
    }

    /**
     * Returns, for each round, the value that has all these labels.
     *
     * @throws IllegalStateException if there is none, or if a round has several
     */
    Figure figure(String benchmark, Collection<String> labels, Metric metric) {
        String wanted = metric.key() + " of " + benchmark + " " + labels;
        Map<Integer, Double> found = new TreeMap<>();
        for (Value value : values) {
            if (value.benchmark().equals(benchmark)
                    && value.metric().equals(metric.key())
                    && value.labels().containsAll(labels)
                    && found.put(value.round(), value.value()) != null) {
                throw new IllegalStateException("round " + value.round() + " has several values for " + wanted);
            }
        }
        if (found.isEmpty()) {
            throw new IllegalStateException("the results have no value for " + wanted);
        }
        return new Figure(found);
    }
}
