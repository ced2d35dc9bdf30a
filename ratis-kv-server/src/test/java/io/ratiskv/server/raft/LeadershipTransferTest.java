package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/**
 * Tests to which member a stopping leader transfers leadership. All writes wait during an attempt with an absent
 * member.
 */
class LeadershipTransferTest {
    private static final long SILENCE_MILLIS = 1_000;

    @Test
    void the_member_that_responded_last_is_tried_first_and_silent_members_are_skipped() {
        RoleInfoProto role = leading(Map.of("n1", 5_000L, "n2", 400L, "n3", 20L));

        assertThat(LeadershipTransfer.successors(role, SILENCE_MILLIS))
                .extracting(RaftPeerId::toString)
                .containsExactly("n3", "n2");
    }

    @Test
    void a_leader_without_recent_responses_has_no_successor_to_try() {
        assertThat(LeadershipTransfer.successors(leading(Map.of("n1", 5_000L, "n2", 9_000L)), SILENCE_MILLIS))
                .isEmpty();
    }

    private static RoleInfoProto leading(Map<String, Long> silentMillis) {
        LeaderInfoProto.Builder leader = LeaderInfoProto.newBuilder();
        silentMillis.forEach((id, millis) -> leader.addFollowerInfo(ServerRpcProto.newBuilder()
                .setId(RaftPeerProto.newBuilder().setId(RaftPeerId.valueOf(id).toByteString()))
                .setLastRpcElapsedTimeMs(millis)));
        return RoleInfoProto.newBuilder().setLeaderInfo(leader).build();
    }
}
