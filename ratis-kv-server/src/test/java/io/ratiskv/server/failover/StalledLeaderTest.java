package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.FakeLeadership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class StalledLeaderTest {
    private Role role = Role.LEADER;
    private long committed = 6;
    private long applied = 5;
    private int attempts;
    private Set<String> successors = Set.of();
    private final Map<String, Long> reported = new HashMap<>(Map.of("n2", 6L, "n3", 6L));
    private final FakeLeadership leadership = new FakeLeadership(status(), "n1", "n1", "n2", "n3");
    private Executor executor = Runnable::run;
    private final StalledLeader leader = new StalledLeader(
            leadership,
            peer -> reported.containsKey(peer.memberId())
                    ? CompletableFuture.completedFuture(reported.get(peer.memberId()))
                    : CompletableFuture.failedFuture(new IllegalStateException("down")),
            memberIds -> {
                attempts++;
                successors = memberIds;
                return false;
            },
            task -> executor.execute(task));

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

    @Test
    void a_leader_resigns_only_to_a_follower_that_has_applied_more() {
        reported.put("n2", applied);
        reported.remove("n3");
        check(10 * ApplyProgress.STALLED_CHECKS);
        assertThat(attempts).isZero();

        reported.put("n3", applied + 1);
        check(1 + StalledLeader.PAUSE_CHECKS);
        assertThat(successors).containsExactly("n3");
    }

    @Test
    void a_queued_transfer_is_dropped_if_the_stall_has_ended() {
        List<Runnable> queued = new ArrayList<>();
        executor = queued::add;
        check(1 + ApplyProgress.STALLED_CHECKS);
        applied++;
        check(1);

        assertThat(queued).hasSize(1);
        queued.get(0).run();
        assertThat(attempts).isZero();
    }

    private LogStatus status() {
        return new LogStatus(role, 1, false, "n1", null, committed, applied);
    }

    private void check(int times) {
        leadership.become(status());
        for (int i = 0; i < times; i++) {
            leader.check();
        }
    }
}
