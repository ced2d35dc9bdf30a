package io.ratiskv.jepsen.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.saga.SagaRun.Outcome;
import io.ratiskv.jepsen.saga.SagaRun.Plan;
import io.ratiskv.testing.TestSeed;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs sagas of two versions while their processes are killed and redeployed. {@code -Dsagas.count} sets the size. */
final class SagaRunIT {
    @Test
    void a_step_that_is_interrupted_by_a_kill_takes_effect_once() throws Exception {
        run(new Plan(20, 0, Duration.ofMinutes(5), TestSeed.get()), 1);
    }

    @Test
    @Tag("soak")
    void each_step_takes_effect_once_by_a_process_that_knows_its_version() throws Exception {
        run(new Plan(Integer.getInteger("sagas.count", 500), 5, Duration.ofSeconds(4), TestSeed.get()), 3);
    }

    private static void run(Plan plan, int members) throws Exception {
        Outcome outcome =
                SagaRun.run(plan, ClusterSpec.named("sagas").members(members).setting("storage.min-free-bytes", "0"));

        assertThat(outcome.wrong()).isEmpty();
        assertThat(outcome.unfinished()).isZero();
        assertThat(outcome.stuck()).isEqualTo(plan.ill());
    }
}
