package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.workaround.CacheEviction;
import io.ratiskv.server.raft.workaround.RaftThreads;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if Ratis renames a thread that a guard finds by its name. */
class RatisThreadsIT {
    @TempDir
    Path root;

    @Test
    void every_thread_of_a_leader_and_of_a_follower_is_found() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 2)) {
            RaftThreads n1 = new RaftThreads(group.start("n1").division());
            RaftThreads n2 = new RaftThreads(group.start("n2").division());

            eventually().until(() -> {
                RatisMember leader = group.member(group.leader());
                return n1.lost() == null
                        && n2.lost() == null
                        && leader.log().status().leaderReady();
            });
        }
    }

    @Test
    void the_thread_of_an_election_is_found() throws Exception {
        try (ScriptedGroup group = new ScriptedGroup(root);
                ServerSocket silentVoter = new ServerSocket(group.port("n2"), 1, InetAddress.getLoopbackAddress())) {
            group.start();
            group.append(1, null, -1, entry(1, 0));

            assertThat(group.member().handOver().standInPlaceOf("n2")).isTrue();

            assertThat(new RaftThreads(group.division()).lost()).isNull();
            assertThat(group.division().getInfo().isCandidate())
                    .as("waits for %s", silentVoter)
                    .isTrue();
        }
    }

    @Test
    void the_thread_that_evicts_segments_is_found() throws Exception {
        try (ScriptedGroup group = new ScriptedGroup(root)) {
            group.start();
            Thread evicting = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread ->
                            thread.getName().startsWith(group.division().getMemberId() + "-cacheEviction"))
                    .findFirst()
                    .orElseThrow();

            CacheEviction.end(group.division());

            eventually().until(() -> !evicting.isAlive());
        }
    }
}
