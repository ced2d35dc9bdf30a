package io.ratiskv.cli.command.cluster;

import io.ratiskv.cli.command.common.ProgressLine;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.local.ClusterProcesses;
import io.ratiskv.cli.local.LocalClusterException;
import io.ratiskv.cli.local.LocalMember;
import io.ratiskv.cli.session.Session;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MemberStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Waits until a newly started cluster is ready: every member responds, there is a leader, and a linearizable read
 * succeeds.
 */
final class ReadinessCheck {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration ATTEMPT = Duration.ofSeconds(1);
    private static final Duration NOTE_EVERY = Duration.ofSeconds(3);

    private final Session session;
    private final ClusterProcesses cluster;

    ReadinessCheck(Session session, ClusterProcesses cluster) {
        this.session = session;
        this.cluster = cluster;
    }

    /**
     * Returns when the cluster is ready.
     *
     * @throws LocalClusterException if a member exits or the timeout expires; the message says what was missing
     */
    void await(Duration timeout) throws InterruptedException {
        List<String> endpoints = cluster.layout().endpoints();
        long started = System.nanoTime();
        long noted = started;
        try (KvClient db = session.connect(cluster, ATTEMPT)) {
            while (true) {
                requireAlive();
                Optional<String> missing = missing(db, endpoints);
                if (missing.isEmpty()) {
                    noteRemoved(db, endpoints);
                    return;
                }
                long now = System.nanoTime();
                if (now - started > timeout.toNanos()) {
                    throw new LocalClusterException("the cluster is not ready after " + timeout.toSeconds() + " s: "
                            + missing.get() + "; see the logs in "
                            + cluster.directory().path() + "/*/server.log, or try a longer --wait");
                }
                if (now - noted > NOTE_EVERY.toNanos()) {
                    String line = progress(Duration.ofNanos(now - started), missing.get());
                    session.console().note(ProgressLine.fit(session.console(), line));
                    noted = now;
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    /** A removed member is started nevertheless, because it must run in order to be added again. */
    private void noteRemoved(KvClient db, List<String> endpoints) {
        Optional<MemberStatus> leader =
                MemberView.leader(MemberView.ask(db, endpoints)).flatMap(MemberView::status);
        for (LocalMember member : cluster.members()) {
            String id = member.id();
            if (leader.isPresent()
                    && leader.get().members().stream()
                            .noneMatch(voter -> voter.id().equals(id))) {
                session.console()
                        .note("warning: " + id + " has been removed from the cluster, and only waits to be added"
                                + " again: run 'kvctl member add " + id + " --raft="
                                + member.place().raftAddress()
                                + " --client=" + member.place().endpoint() + "', or stop it with 'kvctl kill " + id
                                + "'");
            }
        }
    }

    /** Omits the details after a colon, which can fill a screen and matter only if the wait fails. */
    static String progress(Duration waited, String missing) {
        return "waiting (" + waited.toSeconds() + " s): " + missing.split(": ", 2)[0];
    }

    private void requireAlive() {
        List<LocalMember> ended = cluster.notRunning();
        if (ended.isEmpty()) {
            return;
        }
        LocalMember first = ended.stream()
                .filter(LocalMember::hasRefusedItsSettings)
                .findFirst()
                .orElse(ended.get(0));
        boolean refused = first.hasRefusedItsSettings();
        if (refused) {
            // The other members were started with the same invalid settings.
            cluster.stopStarted(DownCommand.GRACE);
        }
        List<String> ids = cluster.notRunning().stream().map(LocalMember::id).toList();
        List<String> running = cluster.members().stream()
                .map(LocalMember::id)
                .filter(id -> !ids.contains(id))
                .toList();
        throw new LocalClusterException("member " + first.id() + " has exited; its log " + first.log()
                + " ends with:\n  " + summary(first.lastLogLines(10)) + "\n"
                + (refused
                        ? "correct the setting and run 'kvctl up' again; see docs/reference/configuration.md for all settings"
                        : next(ids, running)));
    }

    /** A member that refuses to start ends its log with the cause and the remedy, which need no context. */
    private static String summary(List<String> log) {
        return String.join("\n  ", log).replaceFirst("(?s).* ERROR \\[main] \\S+ - (?=[^\n]*$)", "");
    }

    /**
     * Returns advice for when some members have exited. It mentions only those other members that are still running.
     */
    static String next(List<String> ended, List<String> running) {
        String again = "'kvctl up' starts " + (ended.size() == 1 ? "it" : String.join(", ", ended)) + " again";
        return running.isEmpty()
                ? "no member is running; " + again
                : String.join(", ", running) + " still " + (running.size() == 1 ? "runs" : "run") + "; " + again
                        + ", 'kvctl down' stops all";
    }

    /** Describes why the cluster is not ready, or returns empty if it is. */
    private static Optional<String> missing(KvClient db, List<String> endpoints) {
        List<MemberView> views = MemberView.ask(db, endpoints);
        for (MemberView view : views) {
            if (view.status().isEmpty()) {
                return Optional.of("no response from " + view.endpoint() + " yet");
            }
        }
        if (MemberView.leader(views).isEmpty()) {
            return Optional.of("no leader yet (" + roles(views) + ")");
        }
        try {
            db.get("_kvctl/ready");
            return Optional.empty();
        } catch (KvException notYet) {
            return Optional.of("reads are not served yet: " + notYet.getMessage());
        }
    }

    private static String roles(List<MemberView> views) {
        return String.join(
                ", ",
                views.stream()
                        .map(view -> view.id() + " "
                                + view.status()
                                        .map(MemberStatus::role)
                                        .map(Enum::name)
                                        .orElse("?"))
                        .map(text -> text.toLowerCase(Locale.ROOT))
                        .toList());
    }
}
