package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.LogWrites;
import io.ratiskv.server.raft.workaround.RoleReset;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a disk that hangs while it stores a vote. Ratis first creates a new file, and a named pipe in its place blocks
 * writers until there is a reader.
 */
class HangingVoteIT {

    @TempDir
    Path root;

    @Test
    void a_vote_that_the_disk_does_not_store_is_an_unfinished_write() throws Exception {
        int port = FreePorts.free();
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member =
                        RatisSetup.alone(port).onFault((sentence, cause) -> {}).start(directory)) {
            LogWrites writes = member.logWrites(System::nanoTime);
            await().until(() -> member.log().status().leaderReady());
            assertThat(writes.unfinished()).isZero();

            Path pipe = member.division()
                    .getRaftStorage()
                    .getStorageDir()
                    .getCurrentDir()
                    .toPath()
                    .resolve("raft-meta.tmp");
            assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                    .isZero();
            CompletableFuture<Void> nextTerm = CompletableFuture.runAsync(() -> becomeFollowerInNextTerm(member));
            await().until(() -> writes.unfinished().toMillis() > 500);
            assertThat(nextTerm).isNotDone();

            assertThat(new ProcessBuilder("cat", pipe.toString())
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor())
                    .isZero();
            Files.deleteIfExists(pipe);
            await().until(() -> writes.unfinished().isZero());
        }
    }

    private static void becomeFollowerInNextTerm(RatisMember member) {
        try {
            new RoleReset(member.division()).becomeFollowerInNextTerm();
        } catch (IOException pipesCannotBeSynced) {
            // The next request writes the term again.
        }
    }
}
