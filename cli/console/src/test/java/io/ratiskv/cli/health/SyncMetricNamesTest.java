package io.ratiskv.cli.health;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.sync.OutboxTable;
import io.ratiskv.sync.TableSync;
import io.ratiskv.telemetry.SyncMeters;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Checks that the alerts, the dashboard and the manual use the names under which Prometheus sees a job's metrics. */
final class SyncMetricNamesTest {
    private static final Pattern METRIC = Pattern.compile("ratis_kv_sync_[a-z_]+");

    @Test
    void alerts_dashboard_and_manual_name_the_metrics_that_a_job_reports() throws IOException {
        DataSource unavailable = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    throw new SQLException("the database is down", "08001");
                });
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        String scraped;
        try (TableSync sync = TableSync.of(new MemoryKv())) {
            SyncMeters.bind(registry, sync.run(OutboxTable.of("orders", unavailable)));
            scraped = registry.scrape();
        }

        assertThat(scraped).contains("ratis_kv_sync_waiting{name=\"orders\",type=\"outbox\"} 0");
        assertThat(namesIn("docs/reference/process-metrics.md")).isEqualTo(names(scraped));
        assertThat(namesIn("deploy/monitoring/dashboard.json")).isEqualTo(names(scraped));
        assertThat(namesIn("deploy/helm/ratis-kv/files/alerts.yaml"))
                .isNotEmpty()
                .isSubsetOf(names(scraped));
    }

    private static Set<String> namesIn(String file) throws IOException {
        return names(Files.readString(Path.of("..", "..", file)));
    }

    private static Set<String> names(String text) {
        return METRIC.matcher(text).results().map(MatchResult::group).collect(toSet());
    }
}
