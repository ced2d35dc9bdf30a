package io.ratiskv.jepsen.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.saga.SagaRun.Outcome;
import io.ratiskv.jepsen.saga.SagaRun.Plan;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs sagas of two versions while their processes are killed and redeployed. {@code -Dsagas.count} sets the size. */
@Tag("soak")
final class SagaRunIT {
    @Test
    void each_step_takes_effect_once_by_a_process_that_knows_its_version() throws Exception {
        ClusterSpec spec = ClusterSpec.named("sagas").setting("storage.min-free-bytes", "0");
        Outcome outcome =
                SagaRun.run(new Plan(Integer.getInteger("sagas.count", 500), 5, Duration.ofSeconds(4), 1), spec);
        assertThat(outcome.wrong()).isEmpty();
        assertThat(outcome.unfinished()).isZero();
        assertThat(outcome.stuck()).isEqualTo(5);
    }
}
