package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.FakeLeadership;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LaggingMembersTest {
    private final Map<String, Long> applied = new HashMap<>(Map.of("n2", 61L, "n3", 61L));
    private final FakeLeadership leadership = new FakeLeadership(leading(true), "n1", "n1", "n2", "n3");
    private int nudges;
    private final LaggingMembers lagging = new LaggingMembers(
            leadership,
            peer -> applied.containsKey(peer.memberId())
                    ? CompletableFuture.completedFuture(applied.get(peer.memberId()))
                    : CompletableFuture.failedFuture(new IllegalStateException("down")),
            () -> nudges++);

    @Test
    void a_member_that_stays_empty_makes_the_idle_leader_append_an_entry() {
        applied.put("n2", -1L);
        lagging.check();
        assertThat(nudges).isZero();
        lagging.check();
        assertThat(nudges).isEqualTo(1);
        lagging.check();
        assertThat(nudges).as("again, until it moves").isEqualTo(2);
    }

    @Test
    void members_that_are_up_to_date_or_lack_only_the_last_commit_trigger_no_append() {
        applied.put("n2", 60L);
        lookThreeTimes();
        assertThat(nudges).isZero();
    }

    @Test
    void a_member_that_makes_progress_triggers_no_append() {
        for (long index = 0; index < 10; index++) {
            applied.put("n2", index);
            lagging.check();
        }
        assertThat(nudges).isZero();
    }

    @Test
    void a_member_that_is_down_triggers_no_append() {
        applied.remove("n2");
        lookThreeTimes();
        assertThat(nudges).isZero();
    }

    @Test
    void only_a_ready_leader_runs_the_check() {
        applied.put("n2", -1L);
        leadership.become(leading(false));
        lookThreeTimes();
        assertThat(nudges).isZero();
    }

    private void lookThreeTimes() {
        lagging.check();
        lagging.check();
        lagging.check();
    }

    private static LogStatus leading(boolean ready) {
        return new LogStatus(Role.LEADER, 2, ready, "n1", "host-n1:7100", 61, 61);
    }
}
