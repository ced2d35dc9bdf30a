package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.health.HistoryFindings;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.session.Session;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Builds the notes below the member table: unresponsive members, alarms, and whether writes are blocked. The notes
 * state only what was observed, since a member that timed out may be healthy.
 */
final class ClusterNotes {
    private final List<MemberView> views;
    private final boolean local;

    private ClusterNotes(List<MemberView> views, boolean local) {
        this.views = views;
        this.local = local;
    }

    /**
     * Returns the notes in display order, or an empty list if the cluster is healthy.
     *
     * @param local whether this is the cluster that {@code kvctl up} created on this machine
     */
    static List<String> of(List<MemberView> views, boolean local) {
        return new ClusterNotes(views, local).all();
    }

    /** A member that cannot check a token yet makes the client retry, so only the timeout's message has the cause. */
    static void explainTimeouts(Session session, List<MemberView> views) {
        if (session.access().tokenFile().isPresent()) {
            views.stream().filter(MemberView::isLate).map(MemberView::problem).forEach(session.console()::note);
        }
    }

    /** Returns the note if the members have, or know of, more than one history. */
    static Optional<String> twoClusters(List<MemberView> views) {
        return HistoryFindings.ofViews(views).map(finding -> finding.what() + ": " + finding.advice());
    }

    private List<String> all() {
        List<String> notes = new ArrayList<>();
        for (MemberView view : views) {
            if (view.refusesLogin()) {
                notes.add(view.endpoint() + " is running, but the login failed: " + view.problem());
            } else if (view.isLate()) {
                notes.add(view.endpoint()
                        + " did not respond in time: it may be busy, stopped or partitioned; try a longer --timeout");
            } else if (view.status().isEmpty()) {
                notes.add(view.endpoint() + " does not respond: " + view.problem());
            }
        }
        views.forEach(view -> view.status()
                .ifPresent(status -> status.alarms().forEach(alarm -> notes.add(view.id() + ": " + alarm))));
        twoClusters(views).ifPresent(notes::add);
        HistoryFindings.unacceptedRestore(views).ifPresent(open -> notes.add(open.what() + ": " + open.advice()));
        MemberView.differences(views).forEach(known -> notes.add(known.description() + "; run 'kvctl doctor'"));
        Optional<MemberView> refusing =
                views.stream().filter(MemberView::refusesLogin).findFirst();
        if (refusing.isPresent()) {
            notes.add(MemberView.loginAdvice(refusing.get().detail()));
        } else if (views.stream().allMatch(view -> view.status().isEmpty())) {
            notes.add(noResponse());
        } else if (MemberView.leader(views).isEmpty()) {
            notes.add(noLeader());
        }
        return notes;
    }

    private String noResponse() {
        if (views.stream().anyMatch(MemberView::isLate)) {
            return "no member responded in time, but they may still be running";
        }
        return local
                ? "no member is running; start them with 'kvctl up'"
                : "no member is reachable; check that they are running and that these are their client" + " addresses";
    }

    private String noLeader() {
        MemberStatus newest = views.stream()
                .flatMap(view -> view.status().stream())
                .max(Comparator.comparingLong(MemberStatus::term))
                .orElseThrow();
        Optional<MemberView> silentLeader = views.stream()
                .filter(view -> view.status().isEmpty() && view.id().equals(newest.leaderId()))
                .findFirst();
        if (silentLeader.isPresent() && silentLeader.get().isLate()) {
            return newest.leaderId() + " is the leader according to the other members, but did not respond in time";
        }
        List<String> voters = newest.members().stream().map(Member::id).toList();
        long responding = views.stream()
                .filter(view -> view.status().isPresent() && voters.contains(view.id()))
                .count();
        int majority = voters.size() / 2 + 1;
        if (responding < majority && views.stream().anyMatch(MemberView::isLate)) {
            return responding + " of " + voters.size()
                    + " members respond and know of no leader; the other members may have one";
        }
        return responding < majority
                ? "no leader is known, and " + responding + " of " + voters.size()
                        + " members respond: writes and linearizable reads are blocked until " + majority
                        + " members can reach each other"
                : "no leader is known: writes and linearizable reads are blocked until one is elected; if"
                        + " that takes more than a few seconds, check that the members can reach each other's Raft"
                        + " addresses";
    }
}
