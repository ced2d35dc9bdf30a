package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.History;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.OtherHistory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reports members of one cluster name that have different histories, also those that only a member has met, and a
 * restore that no operator has accepted.
 */
public final class HistoryFindings {
    private final Map<String, Set<String>> membersByHistory = new TreeMap<>();
    private boolean anyMetOther;

    private HistoryFindings() {}

    public static Optional<Finding> ofViews(List<MemberView> views) {
        HistoryFindings found = new HistoryFindings();
        for (MemberStatus status :
                views.stream().flatMap(view -> view.status().stream()).toList()) {
            found.add(status.memberId(), status.history().id(), status.otherHistories());
        }
        return found.finding();
    }

    /** Judges by the member that has applied the most, because another may not yet know of the acceptance. */
    public static Optional<Finding> unacceptedRestore(List<MemberView> views) {
        return views.stream()
                .flatMap(view -> view.status().stream())
                .max(Comparator.comparingLong(MemberStatus::appliedIndex))
                .flatMap(status -> unacceptedRestore(status.history().acceptance()));
    }

    /** A restore of release 0.8 may lack the pause. It is then only a note, because the cluster runs normally. */
    private static Optional<Finding> unacceptedRestore(History.Acceptance acceptance) {
        String advice = "check what 'kvctl restore report' lists, then run 'kvctl restore accept'";
        return switch (acceptance) {
            case ACCEPTED -> Optional.empty();
            case PENDING ->
                Optional.of(new Finding(Severity.NOTE, "", "the latest restore has not been accepted", advice));
            case PAUSED ->
                Optional.of(new Finding(
                        Severity.WARNING, "", "no messages are delivered until the restore is accepted", advice));
        };
    }

    static Optional<Finding> of(List<MemberReport> reports) {
        HistoryFindings found = new HistoryFindings();
        reports.forEach(report -> found.add(report.member(), report.historyId(), report.otherHistories()));
        return found.finding();
    }

    private void add(String member, String historyId, List<OtherHistory> others) {
        if (!historyId.isEmpty()) {
            add(member, "history " + historyId);
        }
        for (OtherHistory other : others) {
            anyMetOther = true;
            add(other.memberId(), other.historyId().isEmpty() ? "another history" : "history " + other.historyId());
        }
    }

    private void add(String member, String history) {
        membersByHistory.computeIfAbsent(history, any -> new TreeSet<>()).add(member);
    }

    private Optional<Finding> finding() {
        if (membersByHistory.size() < 2 && !anyMetOther) {
            return Optional.empty();
        }
        String sides = membersByHistory.entrySet().stream()
                .map(side -> side.getKey() + " on " + String.join(", ", side.getValue()))
                .collect(Collectors.joining("; "));
        return Optional.of(new Finding(
                Severity.CRITICAL,
                "",
                "two clusters have one name (" + sides + ")",
                "stop the members of the wrong one and keep their data directories; see 'Two clusters have one name' in"
                        + " docs/operate/corruption.md"));
    }
}
