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
 * What is wrong with the cluster as a whole: who leads, how many may still be lost, versions, configurations, clocks.
 * Claims no more than was seen: a member that did not answer in time may run, and lead.
 */
final class ClusterFindings {
    static final double CLOCK_SKEW_SECONDS = 1;

    /** The first log format that bounds the work of applying one entry. */
    private static final int BOUNDED_APPLY_FORMAT = 5;

    private final List<Exam> exams;
    private final List<String> voters;
    private final List<Finding> findings = new ArrayList<>();

    private ClusterFindings(List<Exam> exams) {
        this.exams = exams;
        this.voters = exams.stream()
                .map(Exam::voters)
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    static List<Finding> of(List<Exam> exams) {
        ClusterFindings cluster = new ClusterFindings(exams);
        cluster.leader();
        cluster.majority();
        cluster.configuration();
        cluster.logFormat();
        cluster.clocks();
        return cluster.findings;
    }

    private long answering() {
        return exams.stream()
                .filter(exam -> exam.answers() && voters.contains(exam.member()))
                .count();
    }

    private boolean isAnyLate() {
        return exams.stream().anyMatch(Exam::isLate);
    }

    private void leader() {
        if (exams.stream().anyMatch(Exam::leads)) {
            return;
        }
        Optional<Exam> lateLeader = exams.stream()
                .filter(Exam::isLate)
                .filter(late -> exams.stream().anyMatch(exam -> exam.leaderId().equals(late.member())))
                .findFirst();
        if (lateLeader.isPresent()) {
            found(
                    Severity.WARNING,
                    lateLeader.get().member(),
                    "leads, as far as the others know, and has not answered in time",
                    "if clients wait, too, look at its CPU and its disk; 'kvctl member move-leader' has another one"
                            + " lead");
        } else if (voters.isEmpty()) {
            found(
                    Severity.CRITICAL,
                    "",
                    "no member answers" + (isAnyLate() ? ", which does not mean that none runs" : ""),
                    "see whether their processes run, and whether kvctl reaches their clients' addresses from here");
        } else if (answering() > voters.size() / 2) {
            found(
                    Severity.CRITICAL,
                    "",
                    "nobody leads: writes and linearizable reads wait",
                    "an election takes seconds; if it goes on, look whether the members reach each other's Raft ports");
        }
    }

    private void majority() {
        int majority = voters.size() / 2 + 1;
        long answering = answering();
        String few = "only " + answering + " of " + voters.size() + " members answer: ";
        if (answering > 0 && answering < majority) {
            found(
                    Severity.CRITICAL,
                    "",
                    few + (isAnyLate() ? "if the others do not run, " : "") + "nothing is written until " + majority
                            + " do",
                    "bring the missing ones back");
        } else if (voters.size() > 1 && answering == majority && answering < voters.size()) {
            found(
                    Severity.CRITICAL,
                    "",
                    few + (isAnyLate() ? "if the others do not run, " : "") + "the loss of one more stops the cluster",
                    "bring the missing ones back before any maintenance");
        }
        if (voters.size() == 2 || voters.size() == 4) {
            found(
                    Severity.WARNING,
                    "",
                    voters.size() + " members survive no more losses than " + (voters.size() - 1) + " would",
                    "use an odd number: three or five");
        }
    }

    private void configuration() {
        String versions = exams.stream()
                .map(Exam::version)
                .filter(version -> !version.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new))
                .stream()
                .collect(Collectors.joining(", "));
        if (versions.contains(", ")) {
            found(Severity.WARNING, "", "members run different versions: " + versions, "finish the upgrade");
        }
        if (exams.stream()
                        .map(Exam::voters)
                        .filter(known -> !known.isEmpty())
                        .distinct()
                        .count()
                > 1) {
            found(
                    Severity.WARNING,
                    "",
                    "members know different configurations",
                    "wait until a change of members is through; a member that keeps an old one has lost contact");
        }
    }

    /** Advises the newer format only when every voter is known to read it. */
    private void logFormat() {
        int used = 0;
        int supported = Integer.MAX_VALUE;
        for (String voter : voters) {
            used = Math.max(used, reported(voter, "ratiskv_raft_used_log_format"));
            supported = Math.min(supported, reported(voter, "ratiskv_raft_supported_log_format"));
        }
        if (used > 0 && used < supported) {
            found(
                    Severity.WARNING,
                    "",
                    "the cluster uses log format " + used + ", and every member reads format " + supported
                            + (used < BOUNDED_APPLY_FORMAT
                                    ? ": until it is raised, one large request can hold up all writes for seconds, a"
                                            + " cycle of dead-letter queues can block a group permanently, and messages"
                                            + " that only wait can become dead letters; with security on, a topic binding"
                                            + " outlives its user's permission, only administrators can lift a"
                                            + " protection, and users cannot change their own passwords"
                                    : ""),
                    "when the upgrade is final, set raft.log-format=" + supported
                            + " on every member and restart one at a"
                            + " time; the previous version cannot be started afterwards");
        }
    }

    /** 0 if the member has not reported the metric. */
    private int reported(String member, String metric) {
        return exams.stream()
                .filter(exam -> exam.member().equals(member))
                .flatMap(exam -> exam.metrics().stream())
                .mapToInt(metrics -> (int) metrics.value(metric).orElse(0))
                .max()
                .orElse(0);
    }

    private void clocks() {
        List<Exam> reporting = exams.stream()
                .filter(exam -> !Double.isNaN(exam.clockAheadSeconds()))
                .sorted(Comparator.comparingDouble(Exam::clockAheadSeconds))
                .toList();
        if (reporting.size() < 2) {
            return;
        }
        Exam behind = reporting.get(0);
        Exam ahead = reporting.get(reporting.size() - 1);
        double apart = ahead.clockAheadSeconds() - behind.clockAheadSeconds();
        double error = ahead.clockErrorSeconds() + behind.clockErrorSeconds();
        if (apart - error > CLOCK_SKEW_SECONDS) {
            found(
                    Severity.WARNING,
                    ahead.member(),
                    String.format(Locale.ROOT, "its clock is %.1f s ahead of that of %s", apart, behind.member()),
                    "run NTP on both; no promise rests on clocks, but logs and certificates do");
        }
    }

    private void found(Severity severity, String member, String what, String advice) {
        findings.add(new Finding(severity, member, what, advice));
    }
}
