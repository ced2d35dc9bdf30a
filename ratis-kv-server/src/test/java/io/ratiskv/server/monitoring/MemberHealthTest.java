package io.ratiskv.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.config.HttpConfig;
import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.http.Check;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberHealthTest {
    private final FakeFacts facts = new FakeFacts();
    private final MemberHealth health = new MemberHealth(facts, new HttpConfig.Readiness(10, true));

    @Test
    void a_follower_that_knows_its_leader_and_keeps_up_is_alive_and_ready() {
        assertThat(failed(health.liveness())).isEmpty();
        assertThat(failed(health.readiness())).isEmpty();
    }

    @Test
    void users_get_the_name_of_the_leader_and_not_its_raft_id() {
        facts.log = stalled(Role.FOLLOWER, "n2~be24a0c7d1f3", 5, 5);
        assertThat(health.readiness())
                .filteredOn(check -> check.name().equals("leader"))
                .extracting(Check::detail)
                .containsExactly("n2 leads term 1");
    }

    @Test
    void a_member_cut_off_from_all_others_is_live_and_not_ready() {
        facts.log = stalled(Role.CANDIDATE, null, 5, 5);
        for (int i = 0; i < 10 * MemberHealth.STUCK_CHECKS; i++) {
            health.check();
        }
        assertThat(failed(health.liveness())).isEmpty();
        assertThat(failed(health.readiness())).containsExactly("leader");
    }

    @Test
    void a_member_that_catches_up_is_live_and_not_ready() {
        facts.knownCommit = 1_000_000;
        for (int i = 0; i < 10 * MemberHealth.STUCK_CHECKS; i++) {
            facts.log = stalled(Role.FOLLOWER, "n2", 100 + i, 50 + i);
            health.check();
        }
        assertThat(failed(health.liveness())).isEmpty();
        assertThat(failed(health.readiness())).containsExactly("apply-lag");
    }

    @Test
    void a_member_that_lags_behind_the_commit_index_known_from_others_is_not_ready() {
        facts.log = stalled(Role.FOLLOWER, "n2", 5, 5);
        facts.knownCommit = 15;
        assertThat(failed(health.readiness())).isEmpty();
        facts.knownCommit = 16;
        assertThat(failed(health.readiness())).containsExactly("apply-lag");
    }

    @Test
    void liveness_fails_while_committed_entries_stay_unapplied_for_many_checks() {
        facts.log = stalled(Role.FOLLOWER, "n2", 6, 5);
        health.check();
        for (int i = 1; i < MemberHealth.STUCK_CHECKS; i++) {
            health.check();
        }
        assertThat(failed(health.liveness())).isEmpty();
        health.check();
        assertThat(failed(health.liveness())).containsExactly("applying");
        facts.log = stalled(Role.FOLLOWER, "n2", 6, 6);
        health.check();
        assertThat(failed(health.liveness())).isEmpty();
    }

    @Test
    void a_leader_that_does_not_apply_one_committed_entry_is_not_ready_until_it_does() {
        facts.log = stalled(Role.LEADER, "n1", 6, 5);
        for (int i = 0; i < ApplyProgress.STALLED_CHECKS; i++) {
            health.check();
        }
        assertThat(failed(health.readiness())).isEmpty();
        health.check();
        assertThat(failed(health.readiness())).containsExactly("apply-progress");
        assertThat(failed(health.liveness())).isEmpty();
        facts.log = stalled(Role.LEADER, "n1", 7, 6);
        health.check();
        assertThat(failed(health.readiness())).isEmpty();
    }

    @Test
    void liveness_counts_checks_so_that_a_suspended_machine_does_not_fail_it_on_resume() {
        facts.log = stalled(Role.FOLLOWER, "n2", 6, 5);
        health.check();
        // Hours have passed on every clock, but no check has run.
        health.check();
        assertThat(failed(health.liveness())).isEmpty();
    }

    @Test
    void a_member_that_installs_a_snapshot_stays_live_but_is_not_ready() {
        facts.log = stalled(Role.FOLLOWER, "n2", 600, 5);
        facts.state = false;
        for (int i = 0; i < 10 * MemberHealth.STUCK_CHECKS; i++) {
            health.check();
        }
        assertThat(failed(health.liveness())).isEmpty();
        assertThat(failed(health.readiness())).containsExactly("store", "apply-lag");
    }

    @Test
    void a_member_is_not_ready_before_it_has_caught_up_unless_the_operator_has_chosen_its_lag() {
        facts.caughtUp = false;

        assertThat(failed(health.readiness())).containsExactly("caught-up");
        assertThat(failed(health.liveness())).isEmpty();
        List<Check> chosen = new MemberHealth(facts, new HttpConfig.Readiness(10, false)).readiness();
        assertThat(failed(chosen)).isEmpty();
        assertThat(chosen.toString()).contains("not required, because http.ready-max-lag is set");
    }

    @Test
    void a_stopped_raft_group_fails_liveness() {
        facts.stopped = true;
        assertThat(failed(health.liveness())).containsExactly("raft-group");
    }

    @Test
    void a_member_outside_the_raft_configuration_is_live_and_not_ready() {
        facts.member = false;
        assertThat(failed(health.liveness())).isEmpty();
        assertThat(failed(health.readiness())).containsExactly("configuration");
    }

    @Test
    void a_member_that_is_short_of_space_stays_ready_and_reports_the_alarm() {
        facts.alarms = List.of("nearly full");
        assertThat(failed(health.readiness())).isEmpty();
        assertThat(health.readiness()).anyMatch(check -> check.detail().contains("nearly full"));
    }

    @Test
    void a_stalled_log_write_fails_readiness_but_not_liveness() {
        facts.unfinishedLogWrite = MemberHealth.LOG_WRITE_MAX.minusSeconds(5);
        assertThat(failed(health.readiness())).isEmpty();
        assertThat(health.readiness())
                .anyMatch(check -> check.detail().equals("has not finished a write of the log for 5 s"));
        facts.unfinishedLogWrite = MemberHealth.LOG_WRITE_MAX;
        assertThat(failed(health.liveness())).isEmpty();
        assertThat(failed(health.readiness())).containsExactly("log-disk");
    }

    private static List<String> failed(List<Check> checks) {
        return checks.stream().filter(check -> !check.passed()).map(Check::name).toList();
    }

    private static LogStatus stalled(Role role, String leader, long commit, long applied) {
        return new LogStatus(role, 1, false, leader, null, commit, applied);
    }

    private static final class FakeFacts implements MemberHealth.Facts {
        private LogStatus log = stalled(Role.FOLLOWER, "n2", 5, 5);
        private long knownCommit = 5;
        private boolean stopped;
        private boolean caughtUp = true;
        private boolean member = true;
        private boolean state = true;
        private List<String> alarms = List.of();
        private Duration unfinishedLogWrite = Duration.ZERO;

        @Override
        public Duration unfinishedLogWrite() {
            return unfinishedLogWrite;
        }

        @Override
        public LogStatus log() {
            return log;
        }

        @Override
        public long knownCommitIndex() {
            return knownCommit;
        }

        @Override
        public boolean hasCaughtUp() {
            return caughtUp;
        }

        @Override
        public boolean stopped() {
            return stopped;
        }

        @Override
        public boolean inConfiguration() {
            return member;
        }

        @Override
        public boolean hasState() {
            return state;
        }

        @Override
        public List<String> alarms() {
            return alarms;
        }
    }
}
