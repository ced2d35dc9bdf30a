package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds problems of the cluster as a whole: leadership, remaining fault tolerance, versions, configurations and clocks.
 * Findings state only what was observed, since a member that timed out may be running and may be the leader.
 */
final class ClusterFindings {
    /** The first log format that limits the work of a log entry. */
    private static final int WORK_BUDGET_FORMAT = 9;

    static final double CLOCK_SKEW_SECONDS = 1;

    private static final String RECOVERY =
            "see 'No leader after a membership change' in docs/operate/disaster-recovery.md";

    private final List<MemberReport> reports;
    private final List<String> voters;
    private final List<Finding> findings = new ArrayList<>();

    private ClusterFindings(List<MemberReport> reports) {
        this.reports = reports;
        this.voters = reports.stream()
                .map(MemberReport::voters)
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    static List<Finding> of(List<MemberReport> reports) {
        ClusterFindings cluster = new ClusterFindings(reports);
        cluster.leader();
        cluster.majority();
        cluster.configuration();
        cluster.logFormat();
        cluster.clocks();
        return cluster.findings;
    }

    private long responding() {
        return reports.stream()
                .filter(report -> report.answers() && voters.contains(report.member()))
                .count();
    }

    /** The voters that run but know no configuration, as on an empty disk. Only a leader can readmit them. */
    private List<String> withoutData() {
        return reports.stream()
                .filter(report -> report.answers() && report.voters().isEmpty())
                .map(MemberReport::member)
                .filter(voters::contains)
                .toList();
    }

    private boolean mayOthersRun() {
        return reports.stream().anyMatch(report -> report.isLate() || report.refusesLogin());
    }

    private void leader() {
        // A member that refuses the login may be the leader, and has its own finding.
        if (reports.stream().anyMatch(report -> report.leads() || report.refusesLogin())) {
            return;
        }
        Optional<MemberReport> lateLeader = reports.stream()
                .filter(MemberReport::isLate)
                .filter(late ->
                        reports.stream().anyMatch(report -> report.leaderId().equals(late.member())))
                .findFirst();
        if (lateLeader.isPresent()) {
            found(
                    Severity.WARNING,
                    lateLeader.get().member(),
                    "is the leader according to the other members, but did not respond in time",
                    "if clients are slow too, check its CPU and disk; 'kvctl member move-leader' transfers"
                            + " leadership to another member");
        } else if (voters.isEmpty()) {
            found(
                    Severity.CRITICAL,
                    "",
                    "no member responds" + (mayOthersRun() ? ", but they may still be running" : ""),
                    "check that their processes are running and that kvctl can reach their client addresses");
        } else if (withoutData().size() * 2 >= voters.size()) {
            found(
                    Severity.CRITICAL,
                    "",
                    "there is no leader, and too few members can vote: no data on " + String.join(", ", withoutData()),
                    "if this persists, mount their original disks; if those are lost, keep the other members' disks"
                            + " and see 'One member survives' in docs/operate/disaster-recovery.md");
        } else if (responding() > voters.size() / 2) {
            found(
                    Severity.CRITICAL,
                    "",
                    "there is no leader: writes and linearizable reads are blocked",
                    "an election takes a few seconds; if this persists, check that the members can reach each"
                            + " other's Raft ports; if the members were being changed, " + RECOVERY);
        }
    }

    private void majority() {
        int majority = voters.size() / 2 + 1;
        long responding = responding();
        String few = "only " + responding + " of " + voters.size() + " members respond: ";
        if (responding > 0 && responding < majority) {
            found(
                    Severity.CRITICAL,
                    "",
                    few + (mayOthersRun() ? "if the others are down, " : "") + "writes are blocked until " + majority
                            + " are available",
                    "restart or reconnect the missing members; if they are lost for good, see"
                            + " docs/operate/disaster-recovery.md");
        } else if (voters.size() > 1 && responding == majority && responding < voters.size()) {
            found(
                    Severity.CRITICAL,
                    "",
                    few + (mayOthersRun() ? "if the others are down, " : "") + "one more failure stops the cluster",
                    "restart or reconnect the missing members before any maintenance, or replace those that are lost");
        }
        if (voters.size() == 2 || voters.size() == 4) {
            found(
                    Severity.WARNING,
                    "",
                    voters.size() + " members tolerate no more failures than " + (voters.size() - 1) + " would",
                    "use an odd number of members: three or five");
        }
    }

    private void configuration() {
        String versions = reports.stream()
                .map(MemberReport::version)
                .filter(version -> !version.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new))
                .stream()
                .collect(Collectors.joining(", "));
        if (versions.contains(", ")) {
            found(Severity.WARNING, "", "members run different versions: " + versions, "finish the upgrade");
        }
        List<MemberReport> configured =
                reports.stream().filter(report -> !report.voters().isEmpty()).toList();
        if (configured.stream().map(MemberReport::voters).distinct().count() <= 1) {
            return;
        }
        if (reports.stream().allMatch(report -> report.leaderId().isEmpty())) {
            found(
                    Severity.CRITICAL,
                    "",
                    configured.stream()
                            .map(report -> report.member() + " has " + report.voters())
                            .collect(Collectors.joining(
                                    ", ",
                                    "no leader is known, and a membership change has not reached all members: ",
                                    "")),
                    "start the members of all these lists; if that is impossible or does not help, " + RECOVERY);
        } else {
            found(
                    Severity.WARNING,
                    "",
                    "members report different membership configurations",
                    "wait for the membership change to finish; a member that keeps the old configuration has"
                            + " lost contact");
        }
    }

    /** Advises the newer format only when every voter is known to read it. */
    private void logFormat() {
        int used = 0;
        int supported = Integer.MAX_VALUE;
        int newest = 0;
        for (String voter : voters) {
            used = Math.max(used, reported(voter, "ratiskv_raft_used_log_format"));
            int read = reported(voter, "ratiskv_raft_supported_log_format");
            supported = Math.min(supported, read);
            newest = Math.max(newest, read);
        }
        String risk = used < WORK_BUDGET_FORMAT && newest >= WORK_BUDGET_FORMAT
                ? "; until format " + WORK_BUDGET_FORMAT
                        + " is active, one large request can exhaust the memory of all members"
                : "";
        if (used > 0 && used < supported) {
            found(
                    Severity.WARNING,
                    "",
                    "the cluster uses log format " + used + ", and every member reads format " + supported + risk,
                    "when the upgrade is final, set raft.log-format=" + supported
                            + " on every member and restart one at a"
                            + " time; the previous version cannot be started afterwards, and its kvctl cannot verify"
                            + " backups or run a standby");
        } else if (used > 0 && !risk.isEmpty()) {
            found(
                    Severity.WARNING,
                    "",
                    "the cluster uses log format " + used + risk,
                    "upgrade and start every member, and then run 'kvctl doctor' again for the next step");
        }
    }

    /** Returns the metric, or 0 if the member has not reported it. */
    private int reported(String member, String metric) {
        return reports.stream()
                .filter(report -> report.member().equals(member))
                .flatMap(report -> report.metrics().stream())
                .mapToInt(metrics -> (int) metrics.value(metric).orElse(0))
                .max()
                .orElse(0);
    }

    private void clocks() {
        List<MemberReport> reporting = reports.stream()
                .filter(report -> !Double.isNaN(report.clockAheadSeconds()))
                .sorted(Comparator.comparingDouble(MemberReport::clockAheadSeconds))
                .toList();
        if (reporting.size() < 2) {
            return;
        }
        MemberReport behind = reporting.get(0);
        MemberReport ahead = reporting.get(reporting.size() - 1);
        double apart = ahead.clockAheadSeconds() - behind.clockAheadSeconds();
        double error = ahead.clockErrorSeconds() + behind.clockErrorSeconds();
        if (apart - error > CLOCK_SKEW_SECONDS) {
            found(
                    Severity.WARNING,
                    ahead.member(),
                    String.format(Locale.ROOT, "its clock is %.1f s ahead of the clock of %s", apart, behind.member()),
                    "run NTP on both; consistency does not depend on clocks, but log timestamps and"
                            + " certificates do");
        }
    }

    private void found(Severity severity, String member, String what, String advice) {
        findings.add(new Finding(severity, member, what, advice));
    }
}
