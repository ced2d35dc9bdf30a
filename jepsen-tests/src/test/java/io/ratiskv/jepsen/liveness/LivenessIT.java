package io.ratiskv.jepsen.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.fault.CpuLimit;
import io.ratiskv.testing.Checkout;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.TestSeed;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Needs an otherwise idle machine, because members and clients have their default timeouts. CI runs it alone. */
class LivenessIT {
    /** Two members add a third, and then the leader is cut off. */
    private static final long SHORT_SEED = 130;

    @Test
    void no_call_fails_and_no_lock_is_lost_while_the_leader_stays_cut_off() throws InterruptedException {
        LivenessPlan plan = LivenessPlan.of(SHORT_SEED);
        assertThat(plan.last().faults()).containsEntry(plan.last().leader(), MemberFault.CUT_FROM_MEMBERS);

        assertThat(plan.strict()).isTrue();
        assertPasses(plan);
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_healthy_majority_serves_every_client(int run) throws InterruptedException {
        assertPasses(LivenessPlan.of(TestSeed.get() + run));
    }

    /** CI injects the excluded fault, with the same rules. */
    @Tag("soak")
    @ParameterizedTest
    @EnumSource(names = "CUT_FROM_MEMBERS", mode = EnumSource.Mode.EXCLUDE)
    void the_cluster_survives_each_other_fault_of_its_leader(MemberFault fault) throws InterruptedException {
        assertPasses(LivenessPlan.of(fault, true));
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource
    void a_fault_of_all_members_causes_no_election(SharedFault fault) throws InterruptedException {
        RequiredTools.require(CpuLimit.unavailable());
        assertPasses(LivenessPlan.of(fault, false));
    }

    @Tag("soak")
    @ParameterizedTest
    @EnumSource(names = "PAUSE", mode = EnumSource.Mode.EXCLUDE)
    void a_slow_zone_fails_no_call(SharedFault fault) throws InterruptedException {
        RequiredTools.require(CpuLimit.unavailable());
        assertPasses(LivenessPlan.of(fault, true));
    }

    @Tag("soak")
    @Test
    void the_survivors_of_a_lost_zone_need_at_most_two_elections() throws InterruptedException {
        assertPasses(LivenessPlan.ofZone(MemberFault.ISOLATED));
    }

    private static void assertPasses(LivenessPlan plan) throws InterruptedException {
        RequiredTools.require(LivenessRun.unavailable());
        assertThat(LivenessRun.run(plan, Optional.empty(), Checkout.jars(), System.out))
                .as("%s", plan)
                .isEmpty();
    }
}
