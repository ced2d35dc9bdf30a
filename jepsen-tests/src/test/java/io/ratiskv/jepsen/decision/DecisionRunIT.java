package io.ratiskv.jepsen.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.decision.DecisionRun.Outage;
import io.ratiskv.jepsen.decision.DecisionRun.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs transactions over two databases and the store while leaders are killed, and then without a majority. {@code
 * -Ddecisions.kills} and {@code -Ddecisions.outage-seconds} set the size.
 */
final class DecisionRunIT {
    @Test
    void all_participants_match_the_reported_outcome_despite_failovers() throws Exception {
        try (DecisionRun run = new DecisionRun(spec("decisions-short"), 8)) {
            assertThat(run.killLeaders(2, Duration.ofMinutes(2))).isEqualTo(2);
            assertAtomic(run.finish());
        }
    }

    @Test
    @Tag("soak")
    void all_participants_match_the_reported_outcome_despite_failovers_and_an_outage() throws Exception {
        try (DecisionRun run = new DecisionRun(spec("decisions"), 8)) {
            int kills = Integer.getInteger("decisions.kills", 10);
            assertThat(run.killLeaders(kills, Duration.ofSeconds(30).multipliedBy(kills)))
                    .isEqualTo(kills);
            Outage outage = run.loseMajority(Duration.ofSeconds(Long.getLong("decisions.outage-seconds", 40)));
            assertThat(outage.prepared()).isPositive();
            assertThat(outage.guessed()).isEmpty();
            assertAtomic(run.finish());
        }
    }

    private static ClusterSpec spec(String name) {
        return ClusterSpec.named(name).setting("storage.min-free-bytes", "0");
    }

    private static void assertAtomic(Outcome outcome) {
        assertThat(outcome.wrong()).isEmpty();
        assertThat(outcome.prepared()).isZero();
        assertThat(outcome.counts().done()).isPositive();
    }
}
