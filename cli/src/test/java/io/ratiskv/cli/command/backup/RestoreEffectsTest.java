package io.ratiskv.cli.command.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.JobStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class RestoreEffectsTest {
    private static Optional<String> doubt(State state, String problem) {
        return doubt(state, problem, Remedy.NONE);
    }

    private static Optional<String> doubt(State state, String problem, Remedy remedy) {
        JobStatus job = new JobStatus(
                "events",
                Job.Type.OUTBOX,
                state,
                problem,
                0,
                0,
                Duration.ZERO,
                0,
                0,
                OptionalLong.empty(),
                Instant.EPOCH,
                List.of(),
                Optional.empty(),
                remedy,
                List.of());
        return RestoreEffects.doubt(job);
    }

    @Test
    void an_outbox_is_unchecked_unless_its_relay_is_known_to_have_looked_for_a_loss() {
        assertThat(doubt(State.STARTING, "")).contains("its relay is starting");
        assertThat(doubt(State.BLOCKED, "database: denied")).contains("its relay is blocked (database: denied)");

        assertThat(doubt(State.RUNNING, "")).isEmpty();
        assertThat(doubt(State.BLOCKED, "paused", Remedy.ACCEPT_RESTORE)).isEmpty();
    }
}
