package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.propose.LeaseExpirer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PulseTest {
    private final FakeLog log = new FakeLog();
    private final List<Long> alarms = new ArrayList<>();
    private boolean hasDeadline;
    private boolean lacksLeader;
    private final Pulse pulse = new Pulse(log::status, () -> hasDeadline, () -> lacksLeader, alarms::add, () -> 0);

    @Test
    void a_leader_beats_quickly_only_while_there_is_a_deadline() {
        lacksLeader = true;
        pulse.beat();
        assertThat(alarms).isEmpty();

        hasDeadline = true;
        pulse.beat();
        assertBeatsSoon();
    }

    @Test
    void a_follower_beats_quickly_only_while_it_lacks_a_leader() {
        log.become(FakeLog.follower(1));
        hasDeadline = true;
        pulse.beat();
        assertThat(alarms).isEmpty();

        lacksLeader = true;
        pulse.beat();
        assertBeatsSoon();
    }

    @Test
    void an_applied_entry_wakes_only_the_leader() {
        log.become(FakeLog.follower(1));
        pulse.applied();
        assertThat(alarms).isEmpty();

        log.become(FakeLog.leader(2));
        pulse.applied();
        assertBeatsSoon();
    }

    @Test
    void a_lost_connection_wakes_a_follower() {
        log.become(FakeLog.follower(1));
        pulse.connectionLost();
        assertBeatsSoon();
    }

    private void assertBeatsSoon() {
        assertThat(alarms).hasSize(1);
        assertThat(alarms.get(0)).isBetween(1L, LeaseExpirer.LOOK_EVERY.toNanos());
    }
}
