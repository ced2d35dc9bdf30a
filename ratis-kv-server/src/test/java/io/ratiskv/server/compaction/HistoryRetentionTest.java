package io.ratiskv.server.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.config.CompactionConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryRetentionTest {
    private static final Optional<Duration> UNSET = Optional.empty();

    @TempDir
    Path parent;

    @Test
    void a_new_cluster_retains_one_hour_of_history_by_default() {
        HistoryRetention retention = new HistoryRetention(new CompactionConfig(0, UNSET, Duration.ofSeconds(5)));
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("new"), StateLimits.defaults())) {
            for (int i = 0; i <= 90; i++) {
                state.apply(1, i, write(HistoryRetention.BOUNDED_SINCE_FORMAT, Duration.ofMinutes(i)));
            }

            assertThat(retention.outlived(state)).isEqualTo(state.revision() - 60);
        }
    }

    @Test
    void an_upgraded_cluster_keeps_all_history_unless_a_retention_limit_is_set() {
        assertThat(outlived(HistoryRetention.BOUNDED_SINCE_FORMAT - 1, 0, UNSET))
                .isZero();
        assertThat(outlived(HistoryRetention.BOUNDED_SINCE_FORMAT - 1, 0, Optional.of(Duration.ofHours(1))))
                .as("unless its operator sets a limit")
                .isPositive();
    }

    @Test
    void an_explicit_limit_or_no_limit_replaces_the_default() {
        assertThat(outlived(HistoryRetention.BOUNDED_SINCE_FORMAT, 0, Optional.of(Duration.ZERO)))
                .isZero();
        assertThat(outlived(HistoryRetention.BOUNDED_SINCE_FORMAT, 1_000_000, UNSET))
                .isZero();
    }

    @Test
    void space_pressure_compacts_as_far_as_needed_but_keeps_the_most_recent_history() {
        HistoryRetention retention = new HistoryRetention(new CompactionConfig(0, UNSET, Duration.ofSeconds(5)));
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("pressed"), StateLimits.defaults())) {
            for (int i = 0; i < 20; i++) {
                state.apply(1, i, write(LogFormat.VERSION, Duration.ofSeconds(i)));
            }

            assertThat(retention.underPressure(state, 0)).isZero();
            assertThat(retention.underPressure(state, 7)).isEqualTo(7);
            assertThat(retention.underPressure(state, Long.MAX_VALUE)).isEqualTo(state.revision() - 5);
        }
    }

    @Test
    void an_idle_cluster_keeps_the_changes_of_its_last_revision() {
        HistoryRetention retention = new HistoryRetention(new CompactionConfig(0, UNSET, Duration.ofSeconds(5)));
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("idle"), StateLimits.defaults())) {
            for (int i = 0; i < 5; i++) {
                state.apply(1, i, write(LogFormat.VERSION, Duration.ofMinutes(i)));
            }
            CommandBatch idle = write(LogFormat.VERSION, Duration.ofHours(3)).toBuilder()
                    .clearCommands()
                    .build();
            state.apply(1, 5, idle);

            assertThat(retention.outlived(state)).isEqualTo(state.revision() - 1);
        }
    }

    /** After two hours with a write every ten minutes. */
    private long outlived(int beganWith, int revisions, Optional<Duration> time) {
        HistoryRetention retention = new HistoryRetention(new CompactionConfig(revisions, time, Duration.ofSeconds(5)));
        try (ReplicatedState state = ReplicatedState.open(
                parent.resolve(beganWith + "-" + revisions + "-" + time.isPresent()), StateLimits.defaults())) {
            for (int i = 0; i <= 12; i++) {
                state.apply(1, i, write(beganWith, Duration.ofMinutes(10L * i)));
            }
            return retention.outlived(state);
        }
    }

    private static CommandBatch write(int build, Duration at) {
        PutRequest put =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
        return CommandBatch.newBuilder()
                .setFormat(LogFormat.OLDEST)
                .setWriterReads(build)
                .setLogTimeMs(at.toMillis())
                .addCommands(Command.newBuilder().setPut(put))
                .build();
    }
}
