package io.ratiskv.jepsen.peers.report;

import io.ratiskv.cli.text.JsonValue;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The results of one run of {@code bin/peers}, which can be printed as plain text, Markdown or JSON.
 *
 * @param command the command line that repeats the run
 * @param machine a description of the hardware, the operating system and the JDK
 */
public record Report(String command, Instant started, String machine, List<Table> tables) {
    public Report {
        tables = List.copyOf(tables);
    }

    public boolean hasErrors() {
        return tables.stream()
                .flatMap(table -> table.samples().stream())
                .anyMatch(sample -> sample.error().isPresent());
    }

    public String text() {
        return "command: " + command + "\nstarted: " + started + "\nmachine: " + machine + "\n\n"
                + tables.stream().map(Table::text).collect(Collectors.joining("\n"));
    }

    public String markdown() {
        return "- command: `" + command + "`\n- started: " + started + "\n- machine: " + machine + "\n\n"
                + tables.stream().map(Table::markdown).collect(Collectors.joining("\n"));
    }

    /** Returns every sample at full precision. */
    public String json() {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        fields.put("command", new JsonValue.Text(command));
        fields.put("started", new JsonValue.Text(started.toString()));
        fields.put("machine", new JsonValue.Text(machine));
        fields.put("tables", array(tables, Report::json));
        return new JsonValue.Document(fields).compact() + "\n";
    }

    private static JsonValue json(Table table) {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        fields.put("title", new JsonValue.Text(table.title()));
        fields.put("notes", array(table.notes(), JsonValue.Text::new));
        fields.put("samples", array(table.samples(), Report::json));
        return new JsonValue.Document(fields);
    }

    private static JsonValue json(Sample sample) {
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        sample.labels().forEach((name, value) -> fields.put(name, new JsonValue.Text(value)));
        sample.values().forEach((metric, value) -> fields.put(metric.key(), number(value)));
        sample.error().ifPresent(error -> fields.put("error", new JsonValue.Text(error)));
        return new JsonValue.Document(fields);
    }

    private static <T> JsonValue array(List<T> elements, Function<T, JsonValue> toJson) {
        return new JsonValue.Array(elements.stream().map(toJson).toList());
    }

    private static JsonValue number(double value) {
        return Double.isFinite(value)
                ? new JsonValue.Numeral(
                        BigDecimal.valueOf(value).stripTrailingZeros().toPlainString())
                : new JsonValue.Word("null");
    }
}
