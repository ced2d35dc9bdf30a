package io.ratiskv.server.raft.workaround;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Withholds each entry from a follower that is being removed until a majority of the new configuration has it on disk.
 * Ratis 3.3.1 cannot elect that follower, which with the longest log would also refuse its vote to all others.
 *
 * <p>Test: {@code InterruptedChangeIT}. Can go when Ratis elects members of the old half of a joint configuration.
 *
 * <p>Thread: any.
 */
public final class OutgoingFollower {
    private static final long RETRY_MILLIS = 5;

    private final RaftServer.Division leader;
    private final RaftPeerId follower;
    private volatile boolean withholds;

    public OutgoingFollower(RaftServer.Division leader, RaftPeerId follower) {
        this.leader = leader;
        this.follower = follower;
    }

    /** The leading part of the entries that may be sent now. */
    public List<LogEntryProto> sendable(List<LogEntryProto> entries) {
        RaftConfiguration now = leader.getRaftConf();
        boolean outgoing = !now.getPreviousPeers().isEmpty() && Standing.of(follower, now) == Standing.OUTGOING;
        long last = outgoing ? storedByNewMajority(now) : Long.MAX_VALUE;
        int count = 0;
        for (LogEntryProto entry : entries) {
            // Ratis appends a configuration just before it adopts it.
            if (entry.getIndex() > last
                    || (entry.hasConfigurationEntry() && entry.getIndex() > now.getLogEntryIndex())) {
                break;
            }
            count++;
        }
        withholds = count < entries.size();
        return entries.subList(0, count);
    }

    /** The shortest wait of the appender, which would otherwise spin while entries are withheld. */
    public long waitMillisMin() {
        return withholds ? RETRY_MILLIS : 0;
    }

    private long storedByNewMajority(RaftConfiguration now) {
        // Ratis lists both in the order of its appenders.
        List<ServerRpcProto> followers =
                leader.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long[] matches = leader.getInfo().getFollowerMatchIndices();
        if (matches == null || matches.length != followers.size()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        Map<RaftPeerId, Long> stored = new HashMap<>();
        stored.put(leader.getId(), leader.getRaftLog().getFlushIndex());
        for (int i = 0; i < matches.length; i++) {
            stored.put(RaftPeerId.valueOf(followers.get(i).getId().getId()), matches[i]);
        }
        long[] ascending = now.getCurrentPeers().stream()
                .mapToLong(peer -> stored.getOrDefault(peer.getId(), RaftLog.INVALID_LOG_INDEX))
                .sorted()
                .toArray();
        return ascending[(ascending.length - 1) / 2];
    }
}
