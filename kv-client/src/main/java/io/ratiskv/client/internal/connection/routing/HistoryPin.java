package io.ratiskv.client.internal.connection.routing;

import static io.ratiskv.client.internal.support.ClientLog.LOG;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.WrongClusterException;
import io.ratiskv.client.internal.connection.routing.Remote.Source;
import io.ratiskv.client.internal.connection.transport.AddressRace;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.protocol.Topology;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which history the client works with, and admits only the connections to that one. Members that name no
 * history are admitted too.
 *
 * <p>A member of another history causes a <i>survey</i>: the client asks all its endpoints, for a bounded time, while
 * the requests for that member wait. It stays if its own history responds, unless that has no leader and was restored
 * into the other. Otherwise it moves to the only other history that has a leader, but never back across a restore. A
 * new client surveys its configured endpoints in the same way.
 *
 * <p>The revisions of a history never decrease. Once a linearizable response shows that they have, the client refuses
 * every member of that history. Otherwise its own writes would soon hide the loss, by repeating the lost revisions.
 *
 * <p>Thread: network, except where noted.
 */
public final class HistoryPin {
    /** The longest survey. A history that is silent for this long counts as unreachable. */
    private static final Duration SURVEY_MAX = Duration.ofSeconds(2);

    /** How long a new client waits for an endpoint that has accepted the connection, as a paused process also does. */
    private static final Duration FIRST_GREETING_MAX = Duration.ofMillis(500);

    private static final Duration SURVEY_CHECK = Duration.ofMillis(20);

    /** A member that has sent data this recently need not be asked whether it still runs. */
    private static final Duration RECENT = Duration.ofMillis(100);

    private static final int LOGGED_MAX = 64;

    /** @param asked the connections whose responses it awaits */
    private record Survey(long startNanos, List<Connection> asked) {}

    private final Remotes remotes;
    private final Admissions admissions;
    private final Dialer dialer;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> logged = new HashSet<>();
    private String pinned = "";
    private List<String> ancestors = List.of();
    private volatile long changes;
    /** The value of {@link #changes} after the last move that was not to a restore of the previous history. */
    private volatile long rebuilt;

    private @Nullable Survey survey;
    private @Nullable String conflict;
    private boolean checkPending;

    /** The newest revision in a response of the pinned history. */
    private long newestRevision;

    /** Describes the revisions that the pinned history has lost; null if it has lost none. */
    private @Nullable String loss;

    HistoryPin(Remotes remotes, Admissions admissions, Dialer dialer) {
        this.remotes = remotes;
        this.admissions = admissions;
        this.dialer = dialer;
    }

    /** Returns how often the client has moved to another history. Thread: any. */
    public long changes() {
        return changes;
    }

    /**
     * Returns whether revisions from the time of that many {@link #changes} can name other writes now. That is not so
     * after a restore, which continues above all earlier revisions and reports them as compacted. Thread: any.
     */
    public boolean repeatsRevisionsOf(long earlierChanges) {
        return earlierChanges < rebuilt;
    }

    /** Adds a listener that runs after each move, before any request reaches the new history. Thread: any. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Returns the revision that the response to a linearizable request must reach, if that is first sent now. */
    public long newestRevision() {
        return newestRevision;
    }

    /**
     * Records the revision of a response, and returns false if it is lower than expected. A cluster that names no
     * history may have been rebuilt, so its responses are not checked.
     *
     * @param revision 0 if the response has none
     */
    public boolean accepts(Connection from, long revision, long expected) {
        if (revision > newestRevision && isOwn(from)) {
            newestRevision = revision;
        }
        return revision >= expected || revision == 0 || !isOwn(from);
    }

    /** Stops using the history whose response was not {@linkplain #accepts accepted}, and returns the failure. */
    public KvException refuseFromNowOn(long revision, Outcome outcome) {
        String message = "the cluster has lost writes: it responded at revision " + revision + " after this client had"
                + " seen revision " + newestRevision + " of the same history, " + pinned + ". Its members may have been"
                + " started from old copies of their disks, so revisions and fencing tokens repeat, and this client no"
                + " longer uses it. Restore the cluster from a backup, which begins a new history, or restart its"
                + " clients to accept the loss";
        loss = message;
        LOG.log(Level.ERROR, message);
        admissions.leaveHistory("the cluster has lost writes");
        return new ServerFaultException(
                outcome == Outcome.APPLIED ? "the write was applied, but " + message : message, outcome, null);
    }

    /**
     * Returns an exception while the client cannot choose between several histories that have leaders, or its own has
     * lost writes.
     */
    @Nullable
    KvException conflict() {
        if (conflict != null) {
            return new WrongClusterException(conflict);
        }
        return loss == null ? null : new ServerFaultException(loss, Outcome.NOT_APPLIED, null);
    }

    /** Reports that a connection that was not in use has closed. That starts no survey, which would only reopen it. */
    void unusedClosed() {
        if (survey != null || others().isEmpty()) {
            review();
        }
    }

    /** Reports that a member has sent its topology, or that a connection in use has closed. */
    void review() {
        boolean decided = decide();
        remotes.welcomedConnections().forEach(connection -> apply(connection, decided));
    }

    /** Returns false while a survey is in progress. */
    private boolean decide() {
        List<Connection> others = others();
        if (!others.isEmpty() && own().stream().noneMatch(HistoryPin::hasLeader)) {
            Survey running = survey == null ? startSurvey() : survey;
            survey = running;
            if (running.asked().stream().anyMatch(connection -> isAwaited(connection, running))) {
                checkLater();
                return false;
            }
            choose(others);
        } else {
            conflict = null;
        }
        survey = null;
        return true;
    }

    private Survey startSurvey() {
        long now = dialer.nanoTime();
        if (!pinned.isEmpty()) {
            remotes.discover();
        }
        List<Connection> asked = remotes.all().stream()
                .filter(remote -> !pinned.isEmpty() || remote.source == Source.SETTINGS)
                .map(Remote::connect)
                .toList();
        // A host that crashes closes no connections.
        asked.stream().filter(this::isOwn).forEach(connection -> connection.overdue(dialer.nanoTime() + 1));
        return new Survey(now, asked);
    }

    private boolean isAwaited(Connection connection, Survey running) {
        if (connection.isClosed() || (connection.wasWelcomed() && !(isOwn(connection) && connection.isSuspect()))) {
            return false;
        }
        Duration limit = !pinned.isEmpty()
                ? SURVEY_MAX
                : switch (connection.progress()) {
                    case NONE -> AddressRace.HEAD_START;
                    case ACCEPTED -> FIRST_GREETING_MAX;
                    case ANSWERED -> SURVEY_MAX;
                };
        return dialer.nanoTime() - running.startNanos() < limit.toNanos();
    }

    private void checkLater() {
        if (!checkPending) {
            checkPending = true;
            dialer.after(SURVEY_CHECK, () -> {
                checkPending = false;
                if (survey != null) {
                    review();
                }
            });
        }
    }

    private void choose(List<Connection> others) {
        boolean ownResponds = !own().isEmpty();
        List<Connection> eligible = others.stream()
                .filter(other -> hasLeader(other) && !ancestors.contains(idOf(other)))
                .filter(other -> !ownResponds || descends(other, pinned))
                .toList();
        boolean haveLeaders = !eligible.isEmpty();
        if (!haveLeaders && pinned.isEmpty()) {
            // Local reads need no leader.
            eligible = others.stream()
                    .filter(one -> others.stream().noneMatch(other -> descends(other, idOf(one))))
                    .toList();
        }
        long histories = eligible.stream().map(HistoryPin::idOf).distinct().count();
        conflict = histories > 1 && haveLeaders ? describeConflict(eligible) : null;
        if (histories == 1) {
            pin(eligible.get(0));
        }
    }

    private static String describeConflict(List<Connection> leading) {
        return leading.stream()
                .map(connection -> connection.endpoint() + " has history " + idOf(connection))
                .collect(Collectors.joining(
                        ", ",
                        "two clusters have one name, and each has a leader: ",
                        ". Stop the members of the wrong one, or remove them from the endpoints"));
    }

    private void pin(Connection chosen) {
        String before = pinned;
        pinned = idOf(chosen);
        newestRevision = 0;
        loss = null;
        ancestors = List.copyOf(topologyOf(chosen).getFormerHistoryIdsList());
        if (before.isEmpty()) {
            return;
        }
        boolean restored = ancestors.contains(before);
        LOG.log(
                Level.WARNING,
                "The cluster was {0}: this client moves from history {1} to history {2} at {3}. Its leases are lost,"
                        + " and its watches and caches start again",
                restored ? "restored" : "replaced by another of its name",
                before,
                pinned,
                chosen.endpoint());
        long now = changes + 1;
        if (!restored) {
            rebuilt = now;
        }
        changes = now;
        listeners.forEach(Runnable::run);
        admissions.leaveHistory("history " + before + " has ended");
    }

    private void apply(Connection connection, boolean decided) {
        String id = idOf(connection);
        if (connection.isClosed()) {
            return;
        }
        if (id.isEmpty() && !pinned.isEmpty() && isStarting(connection)) {
            // It would execute a request in whichever history it turns out to have.
            admissions.refuse(connection, "the member is starting", null);
        } else if (loss != null && (id.isEmpty() || id.equals(pinned))) {
            admissions.refuse(connection, "the cluster has lost writes", conflict());
        } else if (id.isEmpty() || id.equals(pinned)) {
            admissions.admit(connection);
        } else if (connection.isAdmitted()) {
            connection.close("the member has turned out to have history " + id, null);
        } else if (decided) {
            refuse(connection, id);
        }
    }

    private void refuse(Connection connection, String id) {
        String other = "belongs to another cluster of the same name, with history " + id;
        if (conflict != null) {
            admissions.refuse(connection, other, conflict());
        } else if (!pinned.isEmpty() && (hasLeader(connection) || isOwnConnected())) {
            String reason = other + "; this client works with history " + pinned
                    + (ancestors.contains(id) ? ", which was restored from that one" : "");
            if (logged.size() < LOGGED_MAX && logged.add(id)) {
                LOG.log(Level.WARNING, "{0} {1}. The client does not use that endpoint", connection.endpoint(), reason);
            }
            admissions.refuse(connection, reason, new WrongClusterException(connection.endpoint() + " " + reason));
        } else {
            admissions.refuse(connection, "has history " + id + ", and no leader", null);
        }
    }

    private boolean isOwnConnected() {
        return remotes.welcomedConnections().stream().anyMatch(this::isOwn);
    }

    /** Returns the connections on which the pinned history is known to respond. */
    private List<Connection> own() {
        return remotes.welcomedConnections().stream()
                .filter(connection -> isOwn(connection) && !connection.isSuspect())
                .filter(connection -> survey != null || connection.silentNanos() < RECENT.toNanos())
                .toList();
    }

    private List<Connection> others() {
        return remotes.welcomedConnections().stream()
                .filter(connection -> !idOf(connection).isEmpty() && !isOwn(connection))
                .toList();
    }

    private boolean isOwn(Connection connection) {
        return !pinned.isEmpty() && idOf(connection).equals(pinned);
    }

    private static boolean isStarting(Connection connection) {
        Topology topology = connection.topology();
        return topology != null && !topology.getHasLeader() && topology.getMembersCount() == 0;
    }

    static boolean hasLeader(Connection connection) {
        return topologyOf(connection).getHasLeader();
    }

    /** Returns whether a member has the history of another, or one that was restored from it. */
    static boolean continues(Connection connection, Connection other) {
        return idOf(connection).equals(idOf(other)) || descends(connection, idOf(other));
    }

    private static boolean descends(Connection connection, String ancestor) {
        return topologyOf(connection).getFormerHistoryIdsList().contains(ancestor);
    }

    private static String idOf(Connection connection) {
        return topologyOf(connection).getHistoryId();
    }

    static Topology topologyOf(Connection connection) {
        Topology topology = connection.topology();
        return topology == null ? Topology.getDefaultInstance() : topology;
    }
}
