package io.ratiskv.server.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaStoreTest {
    private static final StateLimits LIMITS = StateLimits.defaults();

    @TempDir
    Path directory;

    private ReplicatedState member;
    private ReplicaStore replica;

    @BeforeEach
    void load_a_base_of_one_key() throws Exception {
        member = ReplicatedState.open(directory.resolve("member"), LIMITS);
        member.apply(1, 0, puts("base"));
        member.checkpoint(directory.resolve("base"));
        replica = new ReplicaStore(directory.resolve("replica"), LIMITS);
        replica.beginBase(UnpackedBackup.FORMAT, 0);
        try (Stream<Path> files = Files.list(directory.resolve("base"))) {
            for (Path file : files.toList()) {
                replica.addToFile(file.getFileName().toString(), Files.readAllBytes(file));
            }
        }
        replica.endBase(0, member.revision(), member.stateHash());
    }

    @AfterEach
    void close() {
        replica.close();
        member.close();
    }

    @Test
    void a_replay_that_differs_from_the_cluster_is_refused() throws Exception {
        member.apply(1, 1, puts("a"));
        replica.apply(1, 1, puts("a").toByteArray(), Long.MAX_VALUE);
        replica.verify(1, member.revision(), member.stateHash());

        member.apply(1, 2, puts("b"));
        replica.apply(1, 2, puts("other").toByteArray(), Long.MAX_VALUE);

        assertThatThrownBy(() -> replica.verify(2, member.revision(), member.stateHash()))
                .hasMessageContaining("does not lead to the cluster's state");
    }

    @Test
    void a_skipped_entry_is_refused() {
        assertThatThrownBy(() -> replica.apply(1, 2, puts("a").toByteArray(), Long.MAX_VALUE))
                .hasMessageContaining("entry 2 does not follow entry 0");
    }

    @Test
    void a_limit_ends_the_replay_within_an_entry_and_leaves_the_store_able_to_continue() throws Exception {
        long limit = member.revision() + 2;
        replica.apply(1, 1, puts("a", "b", "c").toByteArray(), limit);
        replica.apply(1, 2, puts("d").toByteArray(), limit);

        assertThat(replica.isAtLimit()).isTrue();
        assertThat(replica.checkpoint(directory.resolve("restored")).state().revision())
                .isEqualTo(limit);

        replica.close();
        replica = new ReplicaStore(directory.resolve("replica"), LIMITS);
        member.apply(1, 1, puts("a", "b", "c"));
        replica.apply(1, 1, puts("a", "b", "c").toByteArray(), Long.MAX_VALUE);
        replica.verify(1, member.revision(), member.stateHash());
    }

    private static CommandBatch puts(String... keys) {
        CommandBatch.Builder batch = CommandBatch.newBuilder().setFormat(LogFormat.VERSION);
        for (String key : keys) {
            batch.addCommands(
                    Command.newBuilder().setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))));
        }
        return batch.build();
    }
}
