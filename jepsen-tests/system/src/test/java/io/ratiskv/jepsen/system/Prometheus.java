package io.ratiskv.jepsen.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A Prometheus server with a release's alerting rules, set up as the manual's page on monitoring says. */
final class Prometheus implements AutoCloseable {
    private final ServerProcess process;
    private final Path certificates;
    private final String address = "127.0.0.1:" + FreePorts.free();
    private String loaded = "";

    /** @param certificates the directory of a user with the permission {@code observe} */
    Prometheus(Path directory, Path certificates) {
        this.process = new ServerProcess("prometheus", directory);
        this.certificates = certificates;
    }

    /**
     * Starts the server, or makes it reload its files if the rules or targets have changed.
     *
     * @param jobs the URLs of the metrics, by job
     */
    void configure(Release release, Map<String, List<String>> jobs) {
        String resource = release.alertRules();
        String rules = resource.substring(resource.indexOf("\nspec:\n") + "\nspec:\n".length());
        StringBuilder configuration = new StringBuilder("""
                global: {scrape_interval: %1$ds, scrape_timeout: %1$ds, evaluation_interval: 5s}
                rule_files: [rules.yaml]
                scrape_configs:
                """.formatted(Await.LIMIT.toSeconds() / 24));
        jobs.forEach((name, urls) -> configuration.append(job(name, urls)));
        if (loaded.equals(rules + configuration)) {
            return;
        }
        loaded = rules + configuration;
        TextFiles.write(process.directory().resolve("rules.yaml"), rules);
        TextFiles.write(process.directory().resolve("prometheus.yml"), configuration.toString());
        if (process.isAlive()) {
            process.hangUp();
            return;
        }
        process.start(List.of(
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=" + address));
        Await.until(
                "Prometheus to start; see " + process.logFile(),
                () -> Http.get("http://" + address + "/-/ready").isPresent());
    }

    private String job(String name, List<String> urls) {
        URI first = URI.create(urls.get(0));
        return """
                - job_name: %s
                  scheme: %s
                  metrics_path: %s
                  tls_config: {ca_file: %4$s/ca.crt, cert_file: %4$s/tls.crt, key_file: %4$s/tls.key}
                  static_configs: [{targets: [%5$s]}]
                """.formatted(
                        name,
                        first.getScheme(),
                        first.getPath(),
                        certificates,
                        urls.stream().map(url -> "'" + instance(url) + "'").collect(Collectors.joining(", ")));
    }

    static String instance(String url) {
        return URI.create(url).getAuthority();
    }

    /** Returns the instances whose latest scrape has succeeded after this time. */
    Set<String> scrapedSince(Instant time) {
        return query("timestamp(up) > " + time.toEpochMilli() / 1000.0 + " and up == 1").stream()
                .map(labels -> labels.path("instance").asString())
                .collect(Collectors.toSet());
    }

    /** Returns the labels of each series for which the expression holds. */
    List<JsonNode> query(String expression) {
        return api("query?query=" + URLEncoder.encode(expression, UTF_8))
                .path("result")
                .valueStream()
                .map(series -> series.path("metric"))
                .toList();
    }

    /** Returns the alerts whose condition holds, including those that have not held long enough to fire. */
    List<JsonNode> alerts() {
        return api("alerts").path("alerts").valueStream().toList();
    }

    private JsonNode api(String request) {
        String response = Http.get("http://" + address + "/api/v1/" + request)
                .orElseThrow(() -> new IllegalStateException(
                        "Prometheus has failed to answer " + request + "; see " + process.logFile()));
        return JsonMapper.shared().readTree(response).path("data");
    }

    @Override
    public void close() {
        process.close();
    }
}
