package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower of a real leader restarts, and has missed more entries than one request holds. */
class CaughtUpIT {
    private static final int MISSED_ENTRIES = 12;

    private final CompletableFuture<Void> goalApplicable = new CompletableFuture<>();
    private final CompletableFuture<Void> laterApplicable = new CompletableFuture<>();

    @ParameterizedTest
    @ValueSource(strings = {"direct connections", "gRPC", "a snapshot"})
    void a_member_has_caught_up_exactly_when_it_has_applied_what_was_committed_before_its_start(
            String path, @TempDir Path root) throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            if (path.equals("gRPC")) {
                group.useGrpcAlone();
            }
            RatisMember leader = group.start("n1");
            group.start("n2");
            group.start("n3");
            group.put("first", 1);
            group.awaitAllApplied();
            group.stop("n3");
            group.putIncompressible("missed", MISSED_ENTRIES);
            if (path.equals("a snapshot")) {
                group.purgeLogWithout("n3");
            }
            group.put("last", 1);
            long goal = leader.log().status().commitIndex();
            group.give("n3", pausingAt(goal));
            try {
                RatisMember restarted = group.start("n3");

                eventually().until(() -> restarted.log().status().appliedIndex() == goal - 1);
                assertThat(restarted.hasCaughtUp()).isFalse();

                group.put("later", 1);
                eventually().until(() -> restarted.log().status().commitIndex() > goal);
                goalApplicable.complete(null);
                eventually().until(restarted::hasCaughtUp);
                assertThat(restarted.log().status().appliedIndex()).isLessThanOrEqualTo(goal);
            } finally {
                goalApplicable.complete(null);
                laterApplicable.complete(null);
            }
            assertThat(group.faults).isEmpty();
        }
    }

    private RaftParts pausingAt(long goal) {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                if (index >= goal) {
                    (index == goal ? goalApplicable : laterApplicable).join();
                }
                return RaftParts.super.apply(state, term, index, batch);
            }
        };
    }
}
