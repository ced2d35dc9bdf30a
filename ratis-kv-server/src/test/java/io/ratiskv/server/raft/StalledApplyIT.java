package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, over real Ratis, that a leader can resign while its apply thread is blocked. */
class StalledApplyIT {

    @TempDir
    Path root;

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private volatile String blocked = "";

    @Test
    void a_blocked_leader_resigns_also_before_it_is_ready_and_completes_the_majority_as_a_follower() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            for (String id : List.of("n1", "n2")) {
                group.give(id, blockable(id));
                group.start(id);
            }
            try {
                blocked = group.leader();
                RatisMember stalled = group.member(blocked);
                RatisMember healthy = group.member(blocked.equals("n1") ? "n2" : "n1");
                var _ = group.propose("blocks", 1);
                await().until(() -> stalled.log().status().commitIndex()
                        > stalled.log().status().appliedIndex());
                assertThat(stalled.handOver().to(id -> false))
                        .as("without a successor")
                        .isFalse();
                resignUntilReady(stalled, healthy);

                // Elected again, it cannot apply the first entry of its term.
                await().until(() -> {
                    healthy.handOver().toAnother();
                    return stalled.log().status().isLeader();
                });
                assertThat(stalled.log().status().leaderReady()).isFalse();
                resignUntilReady(stalled, healthy);

                group.put("with the vote of the blocked member", 1);
                assertThat(group.faults).isEmpty();
            } finally {
                released.complete(null);
            }
        }
    }

    @Test
    void the_only_member_keeps_its_leadership() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 1)) {
            RatisMember only = group.start("n1");
            group.leader();

            assertThat(only.handOver().toAnother()).isFalse();
            assertThat(only.log().status().leaderReady()).isTrue();
        }
    }

    private static void resignUntilReady(RatisMember stalled, RatisMember healthy) {
        await().until(() -> {
            stalled.handOver().toAnother();
            return healthy.log().status().leaderReady();
        });
    }

    private RaftParts blockable(String id) {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                if (id.equals(blocked)) {
                    released.join();
                }
                return state.apply(term, index, batch);
            }
        };
    }
}
