package io.ratiskv.jepsen.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.Checkout;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.TestSeed;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LivenessIT {
    /** Two members add a third, and then the leader is cut off. */
    private static final long SHORT_SEED = 130;

    @Test
    void every_client_is_served_while_the_leader_stays_cut_off() throws InterruptedException {
        LivenessPlan plan = LivenessPlan.of(SHORT_SEED);
        assertThat(plan.last().faults()).containsEntry(plan.last().leader(), MemberFault.CUT_FROM_MEMBERS);

        assertPasses(plan.lenient());
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void a_healthy_majority_serves_every_client(int run) throws InterruptedException {
        assertPasses(LivenessPlan.of(TestSeed.get() + run));
    }

    private static void assertPasses(LivenessPlan plan) throws InterruptedException {
        RequiredTools.require(LivenessRun.unavailable());
        assertThat(LivenessRun.run(plan, Optional.empty(), Checkout.jars(), System.out))
                .as("%s", plan)
                .isEmpty();
    }
}
