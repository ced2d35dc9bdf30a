package io.ratiskv.server.metrics;

import static io.ratiskv.server.metrics.Monitoring.list;
import static io.ratiskv.server.metrics.Monitoring.map;
import static io.ratiskv.server.metrics.Monitoring.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The dashboard and the alerts that are shipped use metrics that exist. */
class MonitoringTest {
    private static final Path ALERTS = Path.of("..", "docs", "alerts.md");
    /** What Prometheus itself puts there. */
    private static final Set<String> SCRAPED = Set.of("up");

    /** Reported by kube-state-metrics. The dashboard works without it. */
    private static final Set<String> OF_KUBERNETES =
            Set.of("kube_statefulset_status_replicas", "kube_statefulset_status_replicas_updated");

    /** Reported by the processes that run sync jobs, not by members; SyncMetricNamesTest of cli checks these names. */
    private static final String SYNC_PREFIX = "ratis_kv_sync_";

    /** Reported by archivers, standbys, links and backup jobs; the manual lists these names. */
    private static final Pattern OF_COMMANDS = Pattern.compile("ratiskv_(archive|standby|link|backup)_[a-z_]+");

    private static final Set<String> TARGET_LABELS = Set.of("job", "instance", "le", "quantile", "area");

    @Test
    void every_alert_has_a_duration_a_severity_a_summary_and_a_runbook_entry() throws IOException {
        String page = Files.readString(ALERTS);
        assertThat(Monitoring.alerts()).hasSizeGreaterThan(12).allSatisfy(alert -> {
            String name = text(alert, "alert");
            assertThat(name).startsWith("RatisKv");
            assertThat(text(alert, "for")).as(name).matches("[0-9]+[smh]");
            assertThat(text(map(alert, "labels"), "severity")).as(name).isIn("critical", "warning", "info");
            assertThat(text(map(alert, "annotations"), "summary"))
                    .as(name)
                    .hasSizeGreaterThan(20)
                    .endsWith(".");
            String anchor = name.toLowerCase(Locale.ROOT);
            assertThat(text(map(alert, "annotations"), "runbook_url")).isEqualTo("docs/alerts.md#" + anchor);
            assertThat(page).contains("<a id=\"" + anchor + "\"></a>" + name + " |");
        });
    }

    /** Whether it does so is tried by {@link AlertRulesIT}, where there is a promtool. */
    @Test
    void every_alert_appears_in_an_incident_scenario() throws IOException {
        String incidents = Files.readString(AlertRulesIT.INCIDENTS.resolve("incidents.yaml"))
                + Files.readString(AlertRulesIT.INCIDENTS.resolve("days.yaml"));
        assertThat(Monitoring.alerts())
                .allSatisfy(alert -> assertThat(incidents).contains("{alertname=\"" + text(alert, "alert") + "\"}"));
    }

    @Test
    void every_expression_names_metrics_that_a_member_reports() throws IOException {
        Set<String> metrics = reported(Monitoring.recorded());
        OF_COMMANDS
                .matcher(Files.readString(ALERTS.resolveSibling("reference/process-metrics.md")))
                .results()
                .forEach(found -> metrics.add(found.group()));
        metrics.addAll(OF_KUBERNETES);
        Set<String> labels = labels();
        labels.addAll(List.of("cluster", "link", "source", "target", "namespace", "statefulset"));
        Set<String> wrong = new TreeSet<>();
        for (String expression : Monitoring.expressions()) {
            PromQl query = new PromQl(expression);
            wrong.addAll(query.problems);
            query.metrics.stream()
                    .filter(name -> !metrics.contains(name) && !name.startsWith(SYNC_PREFIX))
                    .forEach(name -> wrong.add("no metric " + name + ": " + expression));
            query.labels.stream()
                    .filter(name -> !labels.contains(name))
                    .filter(name -> !(name.equals("name") && expression.contains(SYNC_PREFIX)))
                    .forEach(name -> wrong.add("no label " + name + ": " + expression));
        }
        assertThat(Monitoring.expressions()).hasSizeGreaterThan(50);
        assertThat(wrong).isEmpty();
    }

    @Test
    void every_metric_that_an_alert_uses_is_on_the_dashboard() throws IOException {
        Set<String> shown = Monitoring.metricsOf(Monitoring.shown());
        assertThat(shown).hasSizeGreaterThan(40);
        Set<String> watched = Monitoring.metricsOf(Monitoring.watched());
        watched.removeAll(Monitoring.recorded());
        watched.removeAll(OF_KUBERNETES);
        assertThat(watched).hasSizeGreaterThan(15).isSubsetOf(shown);
    }

    @Test
    void the_promql_parser_extracts_metrics_and_labels_and_detects_an_unclosed_parenthesis() {
        assertThat(new PromQl("rate(a_total[5m]) and on (job) (b").problems).isNotEmpty();
        PromQl query = new PromQl("histogram_quantile(0.99, sum by (job, le) (rate(a_bucket{kind=\"x y\"}[5m]))) > b");
        assertThat(query.metrics).containsExactly("a_bucket", "b");
        assertThat(query.labels).containsExactly("job", "kind", "le");
        assertThat(query.problems).isEmpty();
    }

    @Test
    void every_dashboard_panel_has_a_title_a_position_a_unique_id_and_a_query() throws IOException {
        Set<Object> ids = new TreeSet<>();
        assertThat(Monitoring.panels()).hasSizeGreaterThan(40).allSatisfy(panel -> {
            assertThat(text(panel, "title")).isNotBlank();
            assertThat(map(panel, "gridPos")).containsKeys("h", "w", "x", "y");
            assertThat(ids.add(panel.get("id"))).isTrue();
            if (!text(panel, "type").equals("row")) {
                assertThat(list(panel, "targets")).isNotEmpty();
            }
        });
    }

    private static Set<String> reported(Set<String> recorded) {
        try (ServerMetrics metrics = new ServerMetrics("c", "m", "v")) {
            Set<String> names = new TreeSet<>(SCRAPED);
            names.addAll(recorded);
            for (Metric metric : metrics.declared()) {
                boolean parts = metric.kind() == Metric.Kind.HISTOGRAM;
                names.addAll(
                        parts
                                ? List.of(metric.name() + "_bucket", metric.name() + "_sum", metric.name() + "_count")
                                : List.of(metric.name()));
            }
            metrics.scrape()
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.replaceAll("[ {].*", ""))
                    .forEach(names::add);
            // Only there once there was one.
            names.add("jvm_gc_pause_seconds_sum");
            return names;
        }
    }

    private static Set<String> labels() {
        try (ServerMetrics metrics = new ServerMetrics("c", "m", "v")) {
            Set<String> labels = metrics.declared().stream()
                    .flatMap(metric -> metric.labels().stream())
                    .collect(Collectors.toSet());
            labels.addAll(TARGET_LABELS);
            return labels;
        }
    }
}
