package io.ratiskv.server.raft;

import io.ratiskv.server.raft.disk.MemberAddresses;
import java.time.Duration;
import java.util.List;

/** Member n1 of the group "test", alone: what tests over real Ratis start it with. */
final class GroupOfOne {
    private GroupOfOne() {}

    static List<MemberAddresses> members(int port) {
        return List.of(new MemberAddresses("n1", "127.0.0.1:" + port, "127.0.0.1:1"));
    }

    /** It is the only voter, so its elections can be quick. */
    static RaftMemberConfig config(int port) {
        return config("n1", members(port), port, Duration.ofMillis(150));
    }

    /** The same settings for one of several members. */
    static RaftMemberConfig config(String id, List<MemberAddresses> members, int port, Duration electionTimeout) {
        return new RaftMemberConfig(
                "test",
                id,
                members,
                new RaftMemberConfig.Bind("127.0.0.1", port),
                new RaftMemberConfig.Timeouts(
                        electionTimeout, electionTimeout.multipliedBy(2), Duration.ofSeconds(5), Duration.ofMinutes(1)),
                new RaftMemberConfig.Snapshots(1_000_000, 1L << 40, 2),
                new RaftMemberConfig.Log(8L << 20, 0, 4L << 20),
                true);
    }
}
