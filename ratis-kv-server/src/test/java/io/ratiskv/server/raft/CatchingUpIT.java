package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.disk.LogSize;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member whose log is far ahead of what it has applied, as while it catches up. */
class CatchingUpIT {
    private static final int ENTRIES = 40;
    private static final int ENTRY_BYTES = 8 * 1024;

    @TempDir
    Path root;

    private final Semaphore applicable = new Semaphore(0);

    @Test
    void a_snapshot_purges_the_log_while_committed_entries_are_still_being_applied() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember self = OneMember.at("n1", FreePorts.free());
        try (OneMember member =
                new OneMember(root, self, List.of(self), new AppliesWhatItMay(), Duration.ofMillis(150))) {
            try {
                await().until(member::leads);
                long first = member.ratis.log().status().commitIndex() + 1;
                for (int i = 0; i < ENTRIES; i++) {
                    member.put("key" + i, ENTRY_BYTES);
                }
                await().until(() -> member.ratis.log().status().commitIndex() >= first + ENTRIES - 1);
                long logBytes = logBytes();
                applicable.release(ENTRIES / 2);
                await().until(() -> member.ratis.log().status().appliedIndex() >= first + ENTRIES / 2 - 1);

                long snapshot = member.ratis.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

                assertThat(snapshot).isEqualTo(first + ENTRIES / 2 - 1);
                await().until(() -> logBytes() < logBytes * 2 / 3);
                assertThat(member.ratis.log().status().appliedIndex()).isEqualTo(snapshot);
            } finally {
                // A member stops when it has applied everything.
                applicable.release(ENTRIES);
            }
        }
    }

    private long logBytes() throws IOException {
        try (Stream<Path> groups = Files.list(root.resolve("raft"))) {
            return new LogSize(groups.findFirst().orElseThrow().resolve("current")).from(0);
        }
    }

    private final class AppliesWhatItMay implements RaftParts {
        @Override
        public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
            applicable.acquireUninterruptibly();
            return RaftParts.super.apply(state, term, index, batch);
        }
    }
}
