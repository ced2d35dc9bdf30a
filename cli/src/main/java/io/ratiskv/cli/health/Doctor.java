package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;

/** Diagnoses members from what was found out about them. Asks nobody. */
public final class Doctor {
    static final double FSYNC_SECONDS = 0.05;
    static final double LOG_WRITE_SECONDS = 1;
    static final double OPEN_FILES = 10_000;
    static final double FREE_SHARE = 0.1;
    static final double QUOTA_SHARE = 0.85;
    static final double LAG_ENTRIES = 1_000;
    /** As the alert RatisKvSnapshotTooOld has it. */
    static final double UNSNAPSHOTTED_ENTRIES = 2_000_000;

    private final List<Exam> exams;
    private final List<Finding> findings = new ArrayList<>();

    private Doctor(List<Exam> exams) {
        this.exams = exams;
    }

    /** What is wrong, worst first; empty if nothing is. */
    public static List<Finding> diagnose(List<Exam> exams) {
        Doctor doctor = new Doctor(exams);
        doctor.findings.addAll(ClusterFindings.of(exams));
        exams.forEach(doctor::member);
        doctor.findings.sort(Comparator.comparing(Finding::severity));
        return doctor.findings;
    }

    private void member(Exam exam) {
        Optional<Finding> refused = CertificateFindings.ofRefused(exam);
        if (refused.isPresent()) {
            findings.add(refused.get());
            return;
        }
        if (exam.isLate()) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    "has not answered in time at " + exam.endpoint(),
                    "it may be busy, stopped or cut off: look at its CPU, and ask again with a longer --timeout");
            return;
        }
        if (!exam.answers()) {
            found(
                    Severity.CRITICAL,
                    exam.member(),
                    "does not answer at " + exam.endpoint() + ": " + exam.problem(),
                    "is its process running? the last lines of its log say why it ended; start it again");
            return;
        }
        exam.alarms()
                .forEach(alarm -> found(
                        Severity.CRITICAL,
                        exam.member(),
                        alarm,
                        "docs/operations.md says what to do; alarms end by themselves"));
        exam.unready()
                .forEach(check -> found(
                        Severity.WARNING,
                        exam.member(),
                        "is not ready: " + check,
                        "docs/runbook-alerts.md says what to do"));
        if (exam.metrics().isEmpty()) {
            if (!exam.http().isEmpty()) {
                found(
                        Severity.NOTE,
                        exam.member(),
                        "reports no metrics at " + exam.http() + ": disk and clock were not looked at",
                        "if its http.listen is another address, name that with --http; if it is busy, ask again");
            }
            return;
        }
        disk(exam, exam.metrics().get());
        rest(exam, exam.metrics().get());
        findings.addAll(CertificateFindings.of(exam.member(), exam.metrics().get()));
    }

    private void disk(Exam exam, MetricsText metrics) {
        double free = metrics.value("ratiskv_storage_free_disk_bytes").orElse(Double.NaN);
        double total = metrics.value("ratiskv_storage_total_disk_bytes").orElse(Double.NaN);
        double required = metrics.value("ratiskv_storage_required_disk_bytes").orElse(Double.NaN);
        String left = mebibytes(free) + " of " + mebibytes(total) + " are free";
        if (free < required) {
            found(
                    Severity.CRITICAL,
                    exam.member(),
                    "its disk is full: " + left + ", less than " + mebibytes(required) + "; "
                            + (exam.leads()
                                    ? "writes that grow the data are refused"
                                    : "if it led, writes that grow the data would be refused"),
                    "delete keys, which works and gives space back by itself, free some space or grow the volume; do"
                            + " not delete files of its data directory");
        } else if (free < 2 * required || free / total < FREE_SHARE) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    "its disk is nearly full: " + left,
                    "compact history ('kvctl compact', compaction.*), delete what is not needed, or grow the volume");
        }
        quota(exam, metrics);
        double hanging =
                metrics.value("ratiskv_raft_unfinished_log_write_seconds").orElse(0);
        if (hanging > LOG_WRITE_SECONDS) {
            found(
                    Severity.CRITICAL,
                    exam.member(),
                    String.format(Locale.ROOT, "its disk has not finished a write of the log for %.0f s", hanging),
                    "look at the disk, not at the network: the kernel's log, the storage behind the volume; if it does"
                            + " not come back, end this member, and replace its disk");
        }
        OptionalDouble sync = metrics.value("ratis_log_sync_seconds", "quantile", "0.99");
        if (sync.isPresent() && sync.getAsDouble() > FSYNC_SECONDS) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    String.format(
                            Locale.ROOT,
                            "its disk is slow: one fsync in 100 takes %.0f ms or more%s",
                            sync.getAsDouble() * 1000,
                            Predictions.ofDisk(metrics)),
                    "move its data directory to a faster disk of its own; every write waits for a majority's");
        }
        if (metrics.value("ratiskv_storage_stalled_state").orElse(0) > 0) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    "its store holds up writes until compaction has caught up",
                    "a faster disk, or less load; see storage.write-buffer-bytes");
        }
    }

    private void quota(Exam exam, MetricsText metrics) {
        double quota = metrics.value("ratiskv_storage_quota_bytes").orElse(0);
        double used = metrics.value("ratiskv_storage_used_bytes").orElse(0);
        // A quota that is reached is an alarm already.
        if (quota > 0 && used >= QUOTA_SHARE * quota && used < quota) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    "its database takes " + mebibytes(used) + " of the " + mebibytes(quota) + " of storage.quota-bytes",
                    "delete what is not needed, or raise storage.quota-bytes on every member; at the quota, writes that"
                            + " grow the data are refused");
        }
    }

    private void rest(Exam exam, MetricsText metrics) {
        double lag = metrics.value("ratiskv_raft_apply_lag_entries").orElse(0);
        if (lag > LAG_ENTRIES) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    String.format(Locale.ROOT, "is %.0f entries behind", lag),
                    "after a start this goes down by itself; else look at its CPU and disk");
        }
        double failed = metrics.value("ratiskv_raft_failed_snapshots_total").orElse(0);
        if (failed > 0) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    String.format(Locale.ROOT, "%.0f snapshots could not be taken since its start", failed),
                    "its log says why; until one succeeds the log of entries grows");
        }
        double toReplay = metrics.value("ratiskv_raft_unsnapshotted_entries").orElse(0);
        if (toReplay > UNSNAPSHOTTED_ENTRIES) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    String.format(Locale.ROOT, "its snapshot is old: a restart would replay %.0f entries", toReplay),
                    "'kvctl snapshot take " + exam.member() + "' takes one now; see snapshot.every-entries");
        }
        double files = metrics.value("process_files_max_files").orElse(Double.MAX_VALUE);
        if (files < OPEN_FILES) {
            found(
                    Severity.WARNING,
                    exam.member(),
                    String.format(
                            Locale.ROOT, "may open only %.0f files: too few for many clients and a large store", files),
                    "raise the limit of its process (ulimit -n, LimitNOFILE) to 65536");
        }
        double refused = metrics.value("ratiskv_transport_refused_requests_total", "code", "OVERLOADED")
                .orElse(0);
        if (refused > 0) {
            found(
                    Severity.NOTE,
                    exam.member(),
                    String.format(
                            Locale.ROOT,
                            "has refused %.0f requests as overloaded since its start%s",
                            refused,
                            exam.leads() ? Predictions.ofMachines(exams) : ""),
                    "clients try again by themselves; ask again: while it goes on the number grows");
        }
    }

    private void found(Severity severity, String member, String what, String advice) {
        findings.add(new Finding(severity, member, what, advice));
    }

    private static String mebibytes(double bytes) {
        return String.format(Locale.ROOT, "%.0f MiB", bytes / (1024 * 1024));
    }
}
