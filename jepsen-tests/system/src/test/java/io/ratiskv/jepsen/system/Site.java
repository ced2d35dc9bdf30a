package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.system.Application.Violation;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One installation of the whole system: a cluster, the application, a client of the gateway, and their monitoring. */
final class Site implements Judge.Subject, AutoCloseable {
    private final SecuredCluster cluster;
    private final Application application;
    private final Prometheus prometheus;
    private final GatewayClient web;
    private final Journal journal;
    private final Judge judge;
    private final ScheduledExecutorService webLoad = Executors.newSingleThreadScheduledExecutor();
    private volatile Instant webSuccess = Instant.EPOCH;
    private volatile String webFailure = "no request has ended";

    Site(Release release, Application.Factory applications, Path directory, Journal journal) {
        this.journal = journal;
        this.cluster = new SecuredCluster(release, directory, journal);
        this.application = applications.create(cluster, directory.resolve("application"), journal);
        this.prometheus = new Prometheus(directory.resolve("prometheus"), cluster.deployed(SecuredCluster.MONITOR));
        this.web = new GatewayClient(cluster.gateway(), SecuredCluster.WEB, cluster.deployed(SecuredCluster.WEB));
        this.judge = new Judge(this, Await.LIMIT, journal);
    }

    void start(int members) {
        cluster.install(members);
        application.start();
        var _ = webLoad.scheduleWithFixedDelay(this::callGateway, 0, 2, TimeUnit.SECONDS);
    }

    private void callGateway() {
        Instant start = Instant.now();
        web.write().ifPresentOrElse(failure -> webFailure = failure, () -> webSuccess = start);
    }

    /** Returns the procedures that can be applied in any order. */
    List<Procedure> procedures() {
        return Stream.of(
                        new MemberProcedures(cluster).all(),
                        new CredentialProcedures(this).all(),
                        new StoreProcedures(this).all(),
                        application.migrations(),
                        application.deployments())
                .flatMap(List::stream)
                .toList();
    }

    SecuredCluster cluster() {
        return cluster;
    }

    Application application() {
        return application;
    }

    GatewayClient web() {
        return web;
    }

    Journal journal() {
        return journal;
    }

    Judge judge() {
        return judge;
    }

    /** Returns whether a Prometheus expression holds for any series. */
    boolean measures(String expression) {
        return !monitoring().query(expression).isEmpty();
    }

    /** Returns whether the archiver reports that it has stored every write before this time. */
    boolean isArchived(Instant time) {
        return measures("ratiskv_archive_complete_timestamp_seconds{cluster='" + cluster.id() + "'} > "
                + time.toEpochMilli() / 1000.0);
    }

    @Override
    public List<Violation> violations(Instant time) {
        List<Violation> violations = new ArrayList<>(application.violations(time));
        if (!webSuccess.isAfter(time)) {
            violations.add(new Violation("the gateway serves its clients", webFailure));
        }
        if (!isArchived(time)) {
            violations.add(new Violation("the archive is complete", "see " + cluster.directory() + "/archiver"));
        }
        // Without this, the absence of alerts would mean nothing.
        Set<String> scraped = monitoring().scrapedSince(time);
        jobs().forEach((job, urls) -> urls.stream()
                .filter(url -> !scraped.contains(Prometheus.instance(url)))
                .forEach(url -> violations.add(new Violation("every process serves its metrics", job + " " + url))));
        return violations;
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(application.red());
        warnings.addAll(doctor());
        for (JsonNode alert : monitoring().alerts()) {
            JsonNode labels = alert.path("labels");
            if (!isSilenced(labels)) {
                warnings.add("alert " + labels.path("alertname").asString() + ": "
                        + alert.path("annotations").path("summary").asString());
            }
        }
        return warnings;
    }

    /** After a restore, the former cluster's archive has stopped on purpose, and jobs report the known loss. */
    private boolean isSilenced(JsonNode labels) {
        return !labels.path("cluster").asString(cluster.id()).equals(cluster.id())
                || (cluster.isRestored() && labels.path("alertname").asString().equals("RatisKvSyncRewind"));
    }

    private List<String> doctor() {
        Kvctl.Result result = cluster.kvctl().attempt("doctor", "-o", "json");
        if (result.code() > 1 || result.out().isBlank()) {
            return List.of("doctor: exit code " + result.code() + ": " + result.err());
        }
        return JsonMapper.shared()
                .readTree(result.out())
                .path("findings")
                .valueStream()
                .filter(finding -> !finding.path("severity").asString().equals("note"))
                .map(finding -> "doctor: " + finding.path("member").asString() + ": "
                        + finding.path("what").asString() + ": "
                        + finding.path("do").asString())
                .toList();
    }

    @Override
    public boolean remedy(String message) {
        return new MemberProcedures(cluster).remedy(message) || application.remedy(message);
    }

    /** Returns Prometheus, with the current processes as its targets and the rules of the current release. */
    private Prometheus monitoring() {
        prometheus.configure(cluster.release(), jobs());
        return prometheus;
    }

    private Map<String, List<String>> jobs() {
        Map<String, List<String>> jobs = new TreeMap<>();
        jobs.put("members", cluster.members().stream().map(Member::metrics).toList());
        jobs.put("gateway", List.of(cluster.gateway() + "/metrics"));
        jobs.put("archiver", List.of(cluster.archiverMetrics()));
        application.metrics().forEach((name, url) -> jobs.put(name, List.of(url)));
        return jobs;
    }

    @Override
    public void close() {
        webLoad.shutdownNow();
        try (web;
                prometheus;
                cluster;
                application) {
            journal.note("close the site in " + cluster.directory());
        }
    }
}
