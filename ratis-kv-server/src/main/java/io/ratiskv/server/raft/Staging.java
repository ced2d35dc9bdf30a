package io.ratiskv.server.raft;

import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.membership.Group.Stall;
import io.ratiskv.server.raft.workaround.StagingEnd;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the new members of one change catch up, and ends the change if it is cancelled or makes no progress.
 *
 * <p>It also makes Ratis 3.3.1 check its staging timeout, which Ratis does only when the new member responds or while
 * nothing is being committed. Under load, a change whose new member is silent would otherwise never end.
 *
 * <p>Thread: {@link #check} and {@link #failed} on one thread, where they may wait for the division's lock; the rest on
 * any.
 */
final class Staging {
    private static final Logger LOG = LoggerFactory.getLogger(Staging.class);

    private final RaftServer.Division division;
    private final List<RaftPeerId> newcomers;
    private final Duration stallMax;
    private final Map<RaftPeerId, KvLogAppender> appenders = new HashMap<>();
    private volatile @Nullable String reasonToEnd;
    private volatile @Nullable Stall stall;

    Staging(RaftServer.Division division, List<RaftPeer> newcomers) {
        this.division = division;
        this.newcomers = newcomers.stream().map(RaftPeer::getId).toList();
        this.stallMax = RatisSettings.stallMax(division.getRaftServer().getProperties());
    }

    void cancel(String why) {
        reasonToEnd = why;
    }

    Optional<Stall> stall() {
        return Optional.ofNullable(stall);
    }

    /** To be called periodically while the change is in progress. */
    void check() {
        // All are noted before any is checked, because ending the change can stop the appenders of voters too.
        for (KvLogAppender appender : ((KvStateMachine) division.getStateMachine()).appenders()) {
            if (appender.isRunning()) {
                appenders.put(appender.getFollowerId(), appender);
            }
        }
        for (RaftPeerId newcomer : newcomers) {
            KvLogAppender appender = appenders.get(newcomer);
            if (appender != null && appender.isRunning()) {
                check(appender);
            }
        }
    }

    private void check(KvLogAppender toNewcomer) {
        if (!toNewcomer.getLeaderState().isFollowerBootstrapping(toNewcomer.getFollower())) {
            // The entry has been appended. Further events would keep Ratis from checking its leadership.
            stall = null;
            return;
        }
        Stall now = toNewcomer.stall();
        stall = now;
        if (now.duration().compareTo(stallMax) >= 0) {
            cancel("it has made no progress for " + stallMax.toSeconds() + " s: " + now.cause());
        }
        try {
            if (reasonToEnd != null) {
                StagingEnd.fail(toNewcomer);
            } else {
                // For a new member, this only makes Ratis check whether it has caught up or has timed out.
                toNewcomer.getLeaderState().onFollowerSuccessAppendEntries(toNewcomer.getFollower());
            }
        } catch (IOException e) {
            LOG.warn("The membership change could not be ended.", e);
        }
    }

    /** Cleans up after the failure of the change, and returns its cause. */
    Throwable failed(Throwable failure) {
        if (!(Futures.cause(failure) instanceof ReconfigurationTimeoutException)) {
            return failure;
        }
        StagingEnd.resumeVoters(division, appenders.values());
        return new IOException(reasonToEnd != null ? reasonToEnd : KvLogAppender.SILENT, failure);
    }
}
