package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ends a membership change whose new member is still catching up. Ratis 3.3.1 does that only after the member has been
 * silent for the staging timeout, or when the leader steps down.
 *
 * <p>Test: {@code StagingIT}. Can go when Ratis can cancel a change.
 *
 * <p>Thread: any; waits for the division's lock.
 */
public final class StagingEnd {
    private StagingEnd() {}

    /**
     * Fails the change, unless its configuration entry has been appended. Ratis appends that entry under the same lock.
     */
    public static void fail(LogAppender toNewMember) throws IOException {
        synchronized (toNewMember.getServer()) {
            if (toNewMember.isRunning()) {
                RatisInternals.failStaging(toNewMember.getLeaderState());
            }
        }
    }

    /**
     * Resumes replication to the voters that a failed change has left without an appender. Ratis takes a voter whose
     * appender it has once replaced for a new member, and stops sending to it as well.
     *
     * @param earlier the appenders that ran during the change
     */
    public static void resumeVoters(RaftServer.Division division, Collection<? extends LogAppender> earlier) {
        synchronized (division) {
            List<RaftPeerId> served =
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                            .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                            .toList();
            for (LogAppender appender : earlier) {
                if (division.getInfo().isLeader() && !served.contains(appender.getFollowerId())) {
                    appender.getLeaderState().restart(appender); // Ratis starts none for a member outside the group.
                }
            }
        }
    }
}
