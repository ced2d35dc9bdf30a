package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import org.junit.jupiter.api.Test;

class StalledLeaderTest {
    private Role role = Role.LEADER;
    private long committed = 6;
    private long applied = 5;
    private int attempts;
    private final StalledLeader leader = new StalledLeader(
            () -> new LogStatus(role, 1, false, "n1", null, committed, applied),
            () -> {
                attempts++;
                return false;
            },
            Runnable::run);

    @Test
    void a_leader_that_does_not_apply_resigns_and_retries_after_a_pause() {
        check(ApplyProgress.STALLED_CHECKS);
        assertThat(attempts).isZero();
        check(1 + StalledLeader.PAUSE_CHECKS);
        assertThat(attempts).isOne();
        check(1);
        assertThat(attempts).isEqualTo(2);
    }

    @Test
    void a_leader_that_is_idle_or_applies_slowly_keeps_its_leadership() {
        committed = applied;
        check(10 * ApplyProgress.STALLED_CHECKS);
        committed = 100;
        for (int i = 0; i < 10; i++) {
            applied++;
            check(ApplyProgress.STALLED_CHECKS);
        }
        assertThat(attempts).isZero();
    }

    @Test
    void a_stalled_follower_resigns_as_soon_as_it_is_elected() {
        role = Role.FOLLOWER;
        check(2 * ApplyProgress.STALLED_CHECKS);
        assertThat(attempts).isZero();
        role = Role.LEADER;
        check(1);
        assertThat(attempts).isOne();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            leader.check();
        }
    }
}
