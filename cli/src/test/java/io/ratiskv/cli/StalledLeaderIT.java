package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.testing.EmbeddedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests whole members and a client while one thread of the leader hangs. */
final class StalledLeaderIT {
    private final AtomicBoolean hangsNext = new AtomicBoolean();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @Test
    void a_write_succeeds_although_the_propose_thread_of_the_leader_hangs(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(directory, 3)) {
            cluster.members().forEach(member -> member.parts(new HangingProposal()));
            try (KvClient db = KvClient.builder()
                    .endpoints(cluster.start().endpoints().split(",", -1))
                    .deadline(TIMEOUT)
                    .build()) {
                long before = db.put("key", "before").revision();
                hangsNext.set(true);

                assertThat(db.put("key", "after").revision()).isEqualTo(before + 1);
                assertThat(hangsNext).isFalse();
            } finally {
                released.complete(null);
            }
        }
    }

    private final class HangingProposal implements ServerParts {
        @Override
        public ReplicatedLog log(RatisMember member) {
            return new ReplicatedLog() {
                @Override
                public CompletableFuture<List<byte[]>> propose(CommandBatch batch) {
                    if (hangsNext.getAndSet(false)) {
                        released.join();
                    }
                    return member.log().propose(batch);
                }

                @Override
                public LogStatus status() {
                    return member.log().status();
                }
            };
        }
    }
}
