package io.ratiskv.server.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The alerts and the dashboard that are shipped, as tests read them. */
final class Monitoring {
    private static final Path MONITORING = Path.of("..", "deploy", "monitoring");

    private Monitoring() {}

    static Set<String> expressions() throws IOException {
        Set<String> expressions = watched();
        expressions.addAll(shown());
        return expressions;
    }

    static Set<String> watched() throws IOException {
        Set<String> expressions = new TreeSet<>();
        rules().forEach(rule -> expressions.add(text(rule, "expr")));
        return expressions;
    }

    static Set<String> shown() throws IOException {
        Set<String> expressions = new TreeSet<>();
        for (Map<String, Object> panel : panels()) {
            if (panel.containsKey("targets")) {
                list(panel, "targets").forEach(target -> expressions.add(text(target, "expr")));
            }
        }
        return expressions;
    }

    static Set<String> metricsOf(Set<String> expressions) {
        Set<String> metrics = new TreeSet<>();
        expressions.forEach(expression -> metrics.addAll(new PromQl(expression).metrics));
        return metrics;
    }

    static List<Map<String, Object>> alerts() throws IOException {
        return rules().filter(rule -> rule.containsKey("alert")).toList();
    }

    /** Names of what rules record for others. */
    static Set<String> recorded() throws IOException {
        return rules().filter(rule -> rule.containsKey("record"))
                .map(rule -> text(rule, "record"))
                .collect(Collectors.toSet());
    }

    private static Stream<Map<String, Object>> rules() throws IOException {
        return list(ruleFile(), "groups").stream().flatMap(group -> list(group, "rules").stream());
    }

    /** What a plain Prometheus reads. */
    static Map<String, Object> ruleFile() throws IOException {
        // The file in deploy/monitoring is a symbolic link, which Git for Windows does not create.
        return map(read("../helm/ratis-kv/files/alerts.yaml"), "spec");
    }

    static List<Map<String, Object>> panels() throws IOException {
        return list(read("dashboard.json"), "panels");
    }

    private static Map<String, Object> read(String file) throws IOException {
        // JSON is YAML, too.
        return new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(MONITORING.resolve(file)));
    }

    @SuppressWarnings("unchecked") // A file that is not so fails the test.
    static Map<String, Object> map(Map<String, Object> in, String key) {
        return (Map<String, Object>) in.get(key);
    }

    @SuppressWarnings("unchecked") // A file that is not so fails the test.
    static List<Map<String, Object>> list(Map<String, Object> in, String key) {
        return (List<Map<String, Object>>) in.get(key);
    }

    static String text(Map<String, Object> in, String key) {
        return String.valueOf(in.get(key));
    }
}
