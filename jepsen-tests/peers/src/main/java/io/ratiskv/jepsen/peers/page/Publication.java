package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates the parts of the README and the manual that contain measured figures. Each part stands between the lines
 * {@code <!-- results: NAME -->} and {@code <!-- end -->}.
 */
final class Publication {
    /** These paths are relative to the root of the checkout. */
    static final Path RESULTS = Path.of("docs/reference/performance.tsv");

    static final List<Path> PAGES = List.of(
            Path.of("README.md"), Path.of("docs/reference/performance.md"), Path.of("docs/internals/planning.md"));

    /** Its groups are the first line, the name and the last line. */
    static final Pattern PART = Pattern.compile("(?ms)^(<!-- results: ([\\w-]+) -->\n).*?^(<!-- end -->)$");

    private static final int PERIOD_SECONDS = 60;

    private final Map<String, Supplier<String>> parts = new TreeMap<>();

    Publication(Results results) {
        parts.put("machine", () -> "Commit `" + results.commit().substring(0, 9) + "`: " + results.machine() + ".\n");
        parts.put("conditions", () -> conditions(results));
        parts.put("overview", () -> Overview.of(results).markdownCells());
        parts.put("plan", () -> new PlanAccuracy(results).table().markdownCells());
        parts.put(
                "plan-failover", () -> new PlanAccuracy(results).failoverTable().markdownCells());
        for (PageTable table : PageTables.all(PERIOD_SECONDS)) {
            parts.put(table.name(), () -> table.of(results).markdownCells());
        }
    }

    /** Summarizes the use of the CPUs over all windows. Those of the first minute do not record the compilers. */
    private static String conditions(Results results) {
        List<List<String>> cells = new ArrayList<>(List.of(List.of("Of all windows", "Median", "Maximum")));
        cells.add(condition(results, "Other programs, % of the machine", Metric.OTHER_CPU));
        cells.add(condition(results, "Withheld by the hypervisor, % of the machine", Metric.STOLEN_CPU));
        cells.add(condition(results, "JIT compilers after a warm-up, % of a core", Metric.COMPILER_CPU));
        return new Table("conditions", cells, 1, List.of(), List.of()).markdownCells();
    }

    private static List<String> condition(Results results, String title, Metric metric) {
        List<Double> sorted = results.values().stream()
                .filter(value -> value.metric().equals(metric.key()))
                .map(Results.Value::value)
                .sorted()
                .toList();
        return List.of(title, Figure.rounded(sorted.get(sorted.size() / 2), 2), Figure.rounded(sorted.getLast(), 2));
    }

    Set<String> names() {
        return Set.copyOf(parts.keySet());
    }

    /** Returns a page with new versions of its generated parts. Markdown needs an empty line around a table. */
    String regenerate(String page) {
        return PART.matcher(page)
                .replaceAll(part -> Matcher.quoteReplacement(
                        part.group(1) + "\n" + generate(part.group(2)) + "\n" + part.group(3)));
    }

    private String generate(String name) {
        Supplier<String> part = parts.get(name);
        if (part == null) {
            throw new IllegalArgumentException("a page asks for '" + name + "', which is none of " + parts.keySet());
        }
        return part.get();
    }
}
