package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.MemberDifference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports what the members have found by comparing themselves, and the members that they could not compare. */
public final class ComparisonFindings {
    /** Matches the alert RatisKvMemberNotCompared. */
    private static final Duration HASH_AGE_MAX = Duration.ofHours(1);

    /** Matches the alert RatisKvRowsNotCompared. */
    private static final Duration ROWS_AGE_MAX = Duration.ofDays(7);

    private static final String MANUAL = "see 'Members differ' in docs/operate/corruption.md";

    private ComparisonFindings() {}

    static List<Finding> of(List<MemberReport> reports) {
        List<Finding> findings = new ArrayList<>();
        reports.stream()
                .flatMap(report -> report.differences().stream())
                .distinct()
                .forEach(difference -> findings.add(of(difference)));
        overdue(reports, "ratiskv_compare_hash_age_seconds", HASH_AGE_MAX)
                .forEach(
                        (member, age) -> findings.add(
                                new Finding(
                                        Severity.WARNING,
                                        member,
                                        "its state hash has not been compared with that of another member for "
                                                + age.toMinutes() + " minutes",
                                        "check that it keeps up with the log, and that the leader reaches its client port and has compare.enabled")));
        overdue(reports, "ratiskv_compare_rows_age_seconds", ROWS_AGE_MAX)
                .forEach((member, age) -> findings.add(new Finding(
                        Severity.WARNING,
                        member,
                        "its stored rows have not been compared completely for " + age.toDays() + " days",
                        "check its log for read errors, and that it has compare.enabled;"
                                + " for a large store, raise compare.rows-bytes-per-second")));
        return findings;
    }

    /** Names the members that differ, or the whole cluster if no majority agrees. */
    public static Finding of(MemberDifference difference) {
        String outvoted = String.join(", ", difference.outvoted());
        return new Finding(
                Severity.CRITICAL,
                outvoted,
                difference.description(),
                outvoted.isEmpty()
                        ? "start any member that is down, so that it can decide; otherwise stop writing and keep all"
                                + " data directories; " + MANUAL
                        : "stop " + outvoted + ", keep the data directory, and continue as for a lost disk; " + MANUAL);
    }

    /** Takes the least age that any member reports, because a member that is cut off knows of no later comparison. */
    private static Map<String, Duration> overdue(List<MemberReport> reports, String metric, Duration ageMax) {
        Map<String, Double> seconds = new TreeMap<>();
        for (MetricsText metrics :
                reports.stream().flatMap(report -> report.metrics().stream()).toList()) {
            for (String member : metrics.labels(metric, "peer")) {
                metrics.value(metric, "peer", member).ifPresent(age -> seconds.merge(member, age, Math::min));
            }
        }
        Map<String, Duration> overdue = new TreeMap<>();
        seconds.forEach((member, age) -> {
            if (age > ageMax.toSeconds()) {
                overdue.put(member, Duration.ofSeconds(age.longValue()));
            }
        });
        return overdue;
    }
}
