package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.protocol.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;

/** Diagnoses a cluster from the collected status and metrics of its members. Performs no I/O. */
public final class Doctor {
    static final double FSYNC_SECONDS = 0.05;
    static final double LOG_WRITE_SECONDS = 1;
    static final double OPEN_FILES = 10_000;
    static final double FREE_SHARE = 0.1;
    static final double QUOTA_SHARE = 0.85;
    static final double LAG_ENTRIES = 1_000;
    /** Matches the alert RatisKvSnapshotTooOld. */
    static final double UNSNAPSHOTTED_ENTRIES = 2_000_000;

    private final List<MemberReport> reports;
    private final List<Finding> findings = new ArrayList<>();

    private Doctor(List<MemberReport> reports) {
        this.reports = reports;
    }

    /** Returns the findings, most severe first. */
    public static List<Finding> diagnose(List<MemberReport> reports) {
        Doctor doctor = new Doctor(reports);
        HistoryFindings.of(reports).ifPresent(doctor.findings::add);
        doctor.findings.addAll(ClusterFindings.of(reports));
        doctor.findings.addAll(ComparisonFindings.of(reports));
        List<MetricsText> metrics =
                reports.stream().flatMap(report -> report.metrics().stream()).toList();
        doctor.findings.addAll(TopicFindings.of(metrics));
        doctor.findings.addAll(LimitFindings.of(metrics));
        reports.forEach(doctor::member);
        doctor.findings.sort(Comparator.comparing(Finding::severity));
        return doctor.findings;
    }

    private void member(MemberReport report) {
        Optional<Finding> refused = CertificateFindings.ofRefused(report);
        if (refused.isPresent()) {
            findings.add(refused.get());
            return;
        }
        if (report.refusesLogin()) {
            found(
                    Severity.CRITICAL,
                    report.member(),
                    "is running at " + report.endpoint() + ", but the login failed: " + report.problem(),
                    MemberView.loginAdvice(report.detail()));
            return;
        }
        if (report.isLate()) {
            found(
                    Severity.WARNING,
                    report.member(),
                    "did not respond in time at " + report.endpoint(),
                    "it may be busy, stopped or partitioned: check its CPU, and retry with a longer --timeout");
            return;
        }
        if (!report.answers()) {
            boolean isNoMember = report.member().equals("?") && reports.stream().anyMatch(MemberReport::leads);
            found(
                    Severity.CRITICAL,
                    report.member(),
                    "does not respond at " + report.endpoint() + ": " + report.problem(),
                    isNoMember
                            ? "no member advertises this address; if it is outdated, remove it from your endpoints"
                            : "check that its process is running; if not, read the end of its log for the cause and"
                                    + " restart it");
            return;
        }
        report.alarms()
                .forEach(alarm -> found(
                        Severity.CRITICAL,
                        report.member(),
                        alarm,
                        "see docs/operate/operations.md; an alarm clears automatically once its cause is gone"));
        report.unready()
                .forEach(check ->
                        found(Severity.WARNING, report.member(), "is not ready: " + check, "see docs/alerts.md"));
        if (report.metrics().isEmpty()) {
            if (!report.http().isEmpty()) {
                found(
                        Severity.NOTE,
                        report.member(),
                        "serves no metrics at " + report.http() + ": its disk and clock were not checked,"
                                + " nor certificates, limits, deleted messages and withheld queues",
                        otherAddress(report.http())
                                + "if roles are enforced, this requires 'observe'; if the member is busy, retry");
            }
            return;
        }
        Optional<String> source = report.otherSource();
        if (source.isPresent()) {
            found(
                    Severity.NOTE,
                    report.member(),
                    "its metrics were not examined: " + report.http() + " serves those of " + source.get()
                            + ", so other findings can be wrong",
                    "specify each member's own address with --http, ordered by member name");
        }
        disk(report, report.metrics().get());
        rest(report, report.metrics().get());
        findings.addAll(CertificateFindings.of(report.member(), report.metrics().get()));
    }

    private static String otherAddress(String location) {
        if (location.contains("https://")) {
            return "if http.tls-listen is set to another address, specify it with --http https://HOST:PORT; ";
        }
        return location.contains("http://") ? "if http.listen is set to another address, specify it with --http; " : "";
    }

    private void disk(MemberReport report, MetricsText metrics) {
        double free = metrics.value("ratiskv_storage_free_disk_bytes").orElse(Double.NaN);
        double total = metrics.value("ratiskv_storage_total_disk_bytes").orElse(Double.NaN);
        double required = metrics.value("ratiskv_storage_required_disk_bytes").orElse(Double.NaN);
        String left = mebibytes(free) + " of " + mebibytes(total) + " are free";
        if (free < required) {
            double critical =
                    metrics.value("ratiskv_storage_critical_disk_bytes").orElse(Double.NaN);
            String remedy = free < critical
                    ? "free space on its disk or enlarge the volume, because deletes are throttled or rejected; if the"
                            + " other members are a majority, you can also stop or remove this one"
                    : "delete keys or consume messages (both still work and free space automatically), free other"
                            + " space, or enlarge the volume";
            found(
                    Severity.CRITICAL,
                    report.member(),
                    "its disk is full: " + left + ", less than " + mebibytes(required) + "; "
                            + (report.leads()
                                    ? "writes that add data are rejected"
                                    : "as leader, it would reject writes that add data"),
                    remedy + "; do not delete files in its data directory");
        } else if (free < 2 * required || free / total < FREE_SHARE) {
            found(
                    Severity.WARNING,
                    report.member(),
                    "its disk is nearly full: " + left
                            + (free < 2 * required
                                    ? ", and it counts as full below " + mebibytes(required)
                                            + " (storage.min-free-bytes)"
                                    : ""),
                    "compact the history ('kvctl compact', compaction.*), delete unneeded keys, or enlarge"
                            + " the volume");
        }
        quota(report, metrics);
        double hanging =
                metrics.value("ratiskv_raft_unfinished_log_write_seconds").orElse(0);
        if (hanging > LOG_WRITE_SECONDS) {
            found(
                    Severity.CRITICAL,
                    report.member(),
                    String.format(Locale.ROOT, "a write to its log has been pending for %.0f s", hanging),
                    "check the disk rather than the network: the kernel log and the storage behind the"
                            + " volume; if it does not recover, stop this member and replace its disk");
        }
        OptionalDouble sync = metrics.value("ratis_log_sync_seconds", "quantile", "0.99");
        if (sync.isPresent() && sync.getAsDouble() > FSYNC_SECONDS) {
            found(
                    Severity.WARNING,
                    report.member(),
                    String.format(
                            Locale.ROOT,
                            "its disk is slow: the 99th percentile of fsync is %.0f ms%s",
                            sync.getAsDouble() * 1000,
                            Predictions.ofDisk(metrics)),
                    "move its data directory to a faster, dedicated disk; every write waits for the disks of"
                            + " a majority");
        }
        if (metrics.value("ratiskv_storage_stalled_state").orElse(0) > 0) {
            found(
                    Severity.WARNING,
                    report.member(),
                    "its store is stalling writes until compaction catches up",
                    "use a faster disk or reduce the load; see storage.write-buffer-bytes");
        }
    }

    private void quota(MemberReport report, MetricsText metrics) {
        double quota = metrics.value("ratiskv_storage_quota_bytes").orElse(0);
        double used = metrics.value("ratiskv_storage_used_bytes").orElse(0);
        // A reached quota is already reported as an alarm.
        if (quota > 0 && used >= QUOTA_SHARE * quota && used < quota) {
            found(
                    Severity.WARNING,
                    report.member(),
                    "its database uses " + mebibytes(used) + " of the " + mebibytes(quota)
                            + " allowed by storage.quota-bytes",
                    "delete unneeded keys, or raise storage.quota-bytes on every member; at the quota, writes"
                            + " that add data are rejected");
        }
    }

    private void rest(MemberReport report, MetricsText metrics) {
        double lag = metrics.value("ratiskv_raft_apply_lag_entries").orElse(0);
        if (lag > LAG_ENTRIES) {
            found(
                    Severity.WARNING,
                    report.member(),
                    String.format(Locale.ROOT, "is %.0f entries behind", lag),
                    "after a restart it catches up automatically; otherwise check its CPU and disk");
        }
        double failed = metrics.value("ratiskv_raft_failed_snapshots_total").orElse(0);
        if (failed > 0) {
            found(
                    Severity.WARNING,
                    report.member(),
                    String.format(Locale.ROOT, "%.0f snapshots have failed since it started", failed),
                    "see its log for the cause; the Raft log grows until a snapshot succeeds");
        }
        double toReplay = metrics.value("ratiskv_raft_unsnapshotted_entries").orElse(0);
        if (toReplay > UNSNAPSHOTTED_ENTRIES) {
            found(
                    Severity.WARNING,
                    report.member(),
                    String.format(Locale.ROOT, "its snapshot is old: a restart would replay %.0f entries", toReplay),
                    "'kvctl snapshot take " + report.member() + "' takes one now; see snapshot.every-entries");
        }
        double files = metrics.value("process_files_max_files").orElse(Double.MAX_VALUE);
        if (files < OPEN_FILES) {
            found(
                    Severity.WARNING,
                    report.member(),
                    String.format(
                            Locale.ROOT, "can open only %.0f files: too few for many clients and a large store", files),
                    "raise the open file limit of its process (ulimit -n, LimitNOFILE) to 65536");
        }
        double missing = metrics.value("ratiskv_member_missing_memory_bytes").orElse(0);
        if (missing > 0) {
            long memory = (long) metrics.value("ratiskv_member_memory_bytes").orElse(0);
            // A warning would change the exit code for limits that earlier releases recommended.
            found(Severity.NOTE, report.member(), MemoryPlan.warning(memory, (long) missing), MemoryPlan.remedy((long)
                    missing));
        }
        double refused = metrics.value("ratiskv_transport_refused_requests_total", "code", "OVERLOADED")
                .orElse(0);
        if (refused > 0) {
            found(
                    Severity.NOTE,
                    report.member(),
                    String.format(
                            Locale.ROOT,
                            "has rejected %.0f requests because of overload since it started%s",
                            refused,
                            report.leads() ? Predictions.ofMachines(reports) : ""),
                    "clients retry automatically; run doctor again: if the number grows, the member is still"
                            + " overloaded");
        }
    }

    private void found(Severity severity, String member, String what, String advice) {
        findings.add(new Finding(severity, member, what, advice));
    }

    private static String mebibytes(double bytes) {
        return String.format(Locale.ROOT, "%.0f MiB", bytes / (1024 * 1024));
    }
}
