package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.sync.Position;
import io.ratiskv.sync.PositionNotReachedException;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.set.copy.CopyState;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.OwnTables;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the copy of a set includes a position. It holds a connection only while it reads the {@link CopyState}.
 */
public final class PositionWait {
    private static final long POLL_MIN_MILLIS = 2;
    private static final long POLL_MAX_MILLIS = 100;

    /** The pause is this fraction of the time waited so far. */
    private static final int POLL_DIVISOR = 10;

    /** One process may be blocked while another one works, which then clears the problem. */
    private static final Duration PROBLEM_GRACE = Duration.ofSeconds(1);

    /** The last query begins when the timeout ends. */
    private static final Duration QUERY_GRACE = Duration.ofSeconds(5);

    private PositionWait() {}

    public static Duration withGrace(Duration timeout) {
        return Duration.ofNanos(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)))
                .plus(QUERY_GRACE);
    }

    public static void await(FollowSetSettings follow, Position position, Duration timeout)
            throws SQLException, InterruptedException {
        if (!position.set().equals(follow.source())) {
            throw new PositionNotReachedException(
                    PositionNotReachedException.Reason.OTHER_SOURCE,
                    "position " + position + " belongs to the set " + position.set() + ", but follower " + follow.name()
                            + " copies the set " + follow.source());
        }
        Database database = new Database(follow.pool());
        long start = System.nanoTime();
        long untroubled = start;
        Poll poll = new Poll(follow);
        while (true) {
            Optional<CopyState.Row> found = database.autoCommit(poll);
            String source = found.map(CopyState.Row::source).orElse("");
            if (source.equals(position.source()) && found.orElseThrow().number() >= position.number()) {
                return;
            }
            if (!source.isEmpty() && !source.equals(position.source())) {
                throw new PositionNotReachedException(
                        PositionNotReachedException.Reason.OTHER_SOURCE,
                        "position " + position + " comes from another cluster or database than the copy of follower "
                                + follow.name() + ", whose source is " + source);
            }
            long now = System.nanoTime();
            String problem = found.map(CopyState.Row::problem).orElse("");
            untroubled = problem.isEmpty() ? now : untroubled;
            Duration left = timeout.minusNanos(now - start);
            boolean isOver = left.isNegative() || left.isZero();
            if (!problem.isEmpty() && (isOver || now - untroubled >= PROBLEM_GRACE.toNanos())) {
                throw new PositionNotReachedException(
                        PositionNotReachedException.Reason.BLOCKED,
                        "the copy cannot reach position " + position + ", because " + problem);
            }
            if (isOver) {
                throw new PositionNotReachedException(
                        PositionNotReachedException.Reason.TIMED_OUT,
                        "the copy has not reached position " + position + " within " + timeout.toMillis() + " ms: "
                                + explain(follow, found));
            }
            long waited = TimeUnit.NANOSECONDS.toMillis(now - start);
            long pause = Math.max(POLL_MIN_MILLIS, Math.min(POLL_MAX_MILLIS, waited / POLL_DIVISOR));
            TimeUnit.MILLISECONDS.sleep(Math.min(pause, left.toMillis() + 1));
        }
    }

    /** Reads the follower's row. Only the first run resolves the name of its table. */
    private static final class Poll implements Database.Work<Optional<CopyState.Row>> {
        private final FollowSetSettings follow;
        private @Nullable CopyState resolved;

        Poll(FollowSetSettings follow) {
            this.follow = follow;
        }

        @Override
        public Optional<CopyState.Row> run(Session session) throws SQLException {
            CopyState state = resolved != null ? resolved : CopyState.of(session, follow);
            resolved = state;
            try {
                return state.find(session);
            } catch (SQLException e) {
                // The follower may be about to create its table.
                if (Dialect.isSetupError(e) && !OwnTables.exists(session, state.table())) {
                    return Optional.empty();
                }
                throw e;
            }
        }
    }

    private static String explain(FollowSetSettings follow, Optional<CopyState.Row> found) {
        if (found.isEmpty()) {
            return "follower " + follow.name() + " has never run in this database";
        }
        CopyState.Row row = found.get();
        if (row.source().isEmpty()) {
            return "follower " + follow.name() + " has not finished its first load";
        }
        return "follower " + follow.name() + " last moved it "
                + row.sinceMoved().toMillis() + " ms ago"
                + (row.sinceMoved().compareTo(SetCaptureWorker.HEARTBEAT.multipliedBy(2)) > 0
                        ? ". The follower or capture " + follow.source() + " is stopped, cannot reach a server, or"
                                + " works on a repair or a large transaction; see 'kvctl sync status'"
                        : "");
    }
}
