package io.ratiskv.server.raft.workaround;

import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** The place of a member in a configuration, which Ratis' public interface does not tell. */
public enum Standing {
    /** Its admission is committed: a leader ends a joint configuration only after it has committed it. */
    ADMITTED,
    /** Only in the new half of a joint configuration. */
    INCOMING,
    /** Only in the old half of a joint configuration. */
    OUTGOING,
    OUTSIDE;

    /** The standing of this member in its newest configuration. */
    public static Standing of(RaftServer.Division division) {
        return of(division.getId(), division.getRaftConf());
    }

    static Standing of(RaftPeerId member, RaftConfiguration configuration) {
        Collection<RaftPeer> previous = configuration.getPreviousPeers();
        if (contains(configuration.getCurrentPeers(), member)) {
            return previous.isEmpty() || contains(previous, member) ? ADMITTED : INCOMING;
        }
        return contains(previous, member) ? OUTGOING : OUTSIDE;
    }

    /** Whether Ratis accepts such a member as a candidate. */
    boolean isElectable() {
        return this == ADMITTED || this == INCOMING;
    }

    private static boolean contains(Collection<RaftPeer> peers, RaftPeerId member) {
        return peers.stream().anyMatch(peer -> peer.getId().equals(member));
    }
}
