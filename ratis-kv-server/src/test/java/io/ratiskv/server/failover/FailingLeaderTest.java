package io.ratiskv.server.failover;

import static io.ratiskv.server.failover.FailingLeader.FAILED_CHECKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.LeaderLag;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.FakeLeadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class FailingLeaderTest {
    private static final int STALLED_CHECKS = FailingLeader.STALL_GRACE_CHECKS + 3;
    private static final int CHECKS_PER_MINUTE = 120;
    private static final Map<String, Long> RESPONSIVE = Map.of("n2", 0L, "n3", 0L);
    private static final Map<String, Long> SILENT = Map.of("n2", 9_000L, "n3", 9_000L, "newcomer", 0L);

    private Role role = Role.LEADER;
    private long applied = 5;
    private long nanos;
    private boolean slowDisk;
    private Duration storeTime = Duration.ZERO;
    private int stepDowns;
    private Set<String> withSpace = Set.of();
    private Set<Object> work = Set.of();
    private Optional<String> refusal = Optional.empty();
    private Runnable onEntryRequest = () -> {};
    private Map<String, Long> silences = RESPONSIVE;
    private Set<String> unreachable = Set.of();
    private Set<String> withoutLeader = Set.of();
    private Executor executor = Runnable::run;
    private final List<Set<String>> resignations = new ArrayList<>();
    private final Map<String, Long> reported = new HashMap<>(Map.of("n2", 5L, "n3", 5L));
    private final FakeLeadership leadership = new FakeLeadership(status(), "n1", "n1", "n2", "n3");
    private final FollowerReports reports = new FollowerReports(
            peer -> respond(peer, reported.get(peer.memberId())),
            peer -> respond(peer, new FailoverState(1, LogPosition.EMPTY, !withoutLeader.contains(peer.memberId()))));
    private final FailingLeader leader = new FailingLeader(
            leadership, new FakeRaft(), reports, task -> executor.execute(task), Duration.ofSeconds(2), () -> nanos);

    @Test
    void a_leader_that_does_not_apply_resigns_to_a_follower_that_does() {
        reported.put("n3", 6L);
        check(3);
        assertThat(resignations).isEmpty();
        check(1);
        assertThat(resignations).containsExactly(Set.of("n3"));
    }

    @Test
    void a_wait_for_the_leaders_disk_counts_only_if_a_failover_would_be_shorter() {
        slowDisk = true;
        storeTime = Duration.ofMillis(800);
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();

        storeTime = Duration.ofMillis(500);
        check(1);
        assertThat(resignations).hasSize(1);
    }

    @Test
    void on_slow_disks_a_hung_leader_resigns_after_the_time_of_a_failover() {
        storeTime = Duration.ofSeconds(1);
        work = Set.of("hung read");
        reported.put("n3", 6L);
        check(2 * LeaderLag.FAILOVER_SYNCS);
        assertThat(resignations).isEmpty();

        check(1);
        assertThat(resignations).containsExactly(Set.of("n3"));
    }

    @Test
    void a_leader_gets_more_time_for_an_entry_that_took_its_followers_long_too() {
        check(5);
        reported.put("n3", 6L);
        check(5 + 3);
        assertThat(resignations).isEmpty();
        check(1);
        assertThat(resignations).containsExactly(Set.of("n3"));
    }

    @Test
    void a_leader_that_works_off_a_backlog_resigns_to_a_follower_without_one() {
        reported.put("n2", 1_000L);
        for (int i = 0; i <= FAILED_CHECKS; i++) {
            applied++;
            check(1);
        }
        assertThat(resignations).containsExactly(Set.of("n2"));
        assertThat(reports.keepsUp("n2")).isTrue();
        assertThat(reports.keepsUp("n3")).isFalse();
    }

    @Test
    void a_leader_stays_if_all_members_stall_or_it_is_only_slightly_behind() {
        check(CHECKS_PER_MINUTE);
        for (int i = 0; i < CHECKS_PER_MINUTE; i++) {
            reported.put("n2", ++applied + 2);
            check(1);
        }
        assertThat(resignations).isEmpty();
    }

    @Test
    void a_leader_resigns_if_a_majority_cannot_reach_its_client_port() {
        withoutLeader = Set.of("n2");
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
        withoutLeader = Set.of("n2", "n3");
        check(1 + FAILED_CHECKS);
        assertThat(resignations).containsExactly(Set.of("n2", "n3"));
    }

    @Test
    void a_leader_resigns_if_it_cannot_reach_the_client_ports_of_a_running_majority() {
        unreachable = Set.of("n2", "n3");
        silences = Map.of("n2", 0L, "n3", 9_000L);
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
        silences = RESPONSIVE;
        check(FAILED_CHECKS);
        assertThat(resignations).hasSize(1);
    }

    @Test
    void attempts_back_off_to_one_a_minute_until_the_fault_has_ended() {
        slowDisk = true;
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).hasSize(5);
        check(3 * CHECKS_PER_MINUTE);
        assertThat(resignations).hasSize(8);
        slowDisk = false;
        check(2 * CHECKS_PER_MINUTE);
        slowDisk = true;
        check(5);
        assertThat(resignations).hasSize(10);
    }

    @Test
    void the_backoff_for_one_reason_does_not_delay_another() {
        unreachable = Set.of("n2", "n3");
        check(CHECKS_PER_MINUTE);
        resignations.clear();
        slowDisk = true;
        check(1);
        assertThat(resignations).hasSize(1);
    }

    @Test
    void a_leader_of_four_resigns_if_it_reaches_the_client_port_of_only_one_follower() {
        leadership.become(new Voters("n1", FakeLeadership.peers("n1", "n2", "n3", "n4"), List.of()));
        silences = Map.of("n2", 0L, "n3", 0L, "n4", 0L);
        reported.put("n4", applied);
        unreachable = Set.of("n2", "n3");
        check(1 + FAILED_CHECKS);
        assertThat(resignations).hasSize(1);
    }

    @Test
    void lagging_followers_are_not_asked_whether_they_reach_the_leader() {
        applied = 100;
        withoutLeader = Set.of("n2", "n3");
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
    }

    @Test
    void no_attempt_is_queued_behind_another() {
        List<Runnable> queued = new ArrayList<>();
        executor = queued::add;
        slowDisk = true;
        check(CHECKS_PER_MINUTE);
        assertThat(queued).hasSize(1);
    }

    @Test
    void a_leader_steps_down_if_only_a_new_member_responds_in_two_consecutive_checks() {
        silences = SILENT;
        check(4);
        assertThat(stepDowns).as("in the first election timeout").isZero();
        silences = RESPONSIVE;
        check(1);
        silences = SILENT;
        check(1);
        assertThat(stepDowns).isZero();
        check(1);
        assertThat(stepDowns).isOne();
    }

    @Test
    void a_leader_resigns_if_one_piece_of_its_work_makes_no_progress() {
        for (int i = 0; i < STALLED_CHECKS; i++) {
            assertThat(resignations).isEmpty();
            work = Set.of("hung read", i);
            check(1);
        }
        assertThat(resignations).containsExactly(Set.of("n2", "n3"));
    }

    @Test
    void an_overloaded_leader_stays_while_it_makes_any_progress() {
        for (int i = 0; i < 10; i++) {
            work = Set.of(i);
            check(STALLED_CHECKS - 1);
        }
        assertThat(resignations).isEmpty();
    }

    @Test
    void a_leader_that_rejects_every_write_stays_if_it_can_commit_an_empty_entry() {
        work = Set.of(applied);
        onEntryRequest = () -> work = Set.of(++applied);
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
    }

    @Test
    void a_leader_whose_entries_are_refused_resigns_with_backoff_even_to_a_single_follower() {
        refusal = Optional.of("LeaderSteppingDownException");
        silences = Map.of("n2", 0L, "n3", 9_000L);
        check(STALLED_CHECKS - 1);
        assertThat(resignations).isEmpty();
        check(1);
        assertThat(resignations).containsExactly(Set.of("n2"));
        check(CHECKS_PER_MINUTE - STALLED_CHECKS);
        assertThat(resignations).hasSize(5);
    }

    @Test
    void a_leader_stays_if_a_refusal_ends_although_no_client_writes_again() {
        refusal = Optional.of("LeaderSteppingDownException");
        check(3);
        onEntryRequest = () -> refusal = Optional.empty();
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
    }

    @Test
    void the_only_member_stays_and_raises_an_alarm_while_its_entries_are_refused() {
        leadership.become(new Voters("n1", FakeLeadership.peers("n1"), List.of()));
        silences = Map.of();
        refusal = Optional.of("ResourceUnavailableException");
        check(19);
        assertThat(leader.alarm()).isEmpty();
        check(1);
        assertThat(leader.alarm().orElseThrow()).contains("no write for 10 s (ResourceUnavailableException)");
        assertThat(resignations).isEmpty();
        assertThat(stepDowns).isZero();

        refusal = Optional.empty();
        check(1);
        assertThat(leader.alarm()).isEmpty();
    }

    @Test
    void stalled_writes_raise_the_alarm_while_this_member_leads_but_a_hung_read_does_not() {
        work = Set.of("hung read");
        check(CHECKS_PER_MINUTE);
        assertThat(leader.alarm()).isEmpty();
        work = Set.of(status().commitIndex());
        check(20);
        assertThat(leader.alarm()).isPresent();
        role = Role.FOLLOWER;
        check(1);
        assertThat(leader.alarm()).isEmpty();
    }

    @Test
    void a_stalled_leader_stays_while_all_followers_have_a_backlog() {
        applied = 100;
        work = Set.of(applied);
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
        reported.put("n2", 99L);
        check(2);
        assertThat(resignations).hasSize(1);
    }

    @Test
    void a_stalled_leader_stays_if_the_others_are_no_majority() {
        work = Set.of("hung read");
        silences = Map.of("n2", 0L, "n3", 9_000L);
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
    }

    @Test
    void a_leader_with_a_full_disk_resigns_only_if_a_majority_has_space() {
        withSpace = Set.of("n2");
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
        withSpace = Set.of("n2", "n3");
        check(1);
        assertThat(resignations).containsExactly(withSpace);
    }

    @Test
    void a_follower_does_nothing() {
        role = Role.FOLLOWER;
        silences = Map.of();
        reported.put("n2", 6L);
        check(CHECKS_PER_MINUTE);
        assertThat(resignations).isEmpty();
        assertThat(stepDowns).isZero();
    }

    private <T> CompletableFuture<T> respond(Peer peer, T response) {
        return unreachable.contains(peer.memberId())
                ? CompletableFuture.failedFuture(new IllegalStateException("timeout"))
                : CompletableFuture.completedFuture(response);
    }

    private LogStatus status() {
        return new LogStatus(role, 1, false, "n1", null, 1_000, applied);
    }

    private void check(int times) {
        leadership.become(status());
        for (int i = 0; i < times; i++) {
            leader.check();
            nanos += Duration.ofMillis(500).toNanos();
        }
    }

    private final class FakeRaft implements FailingLeader.Raft {
        @Override
        public Duration diskDelay() {
            return Duration.ofSeconds(slowDisk ? 4 : 0);
        }

        @Override
        public Duration storeTime() {
            return storeTime;
        }

        @Override
        public Set<Object> ownWork() {
            return work;
        }

        @Override
        public Optional<String> refusal() {
            return refusal;
        }

        @Override
        public void requestEntry() {
            onEntryRequest.run();
        }

        @Override
        public Set<String> membersWithSpace() {
            return withSpace;
        }

        @Override
        public Map<String, Long> silences() {
            return silences;
        }

        @Override
        public boolean resign(Set<String> successors) {
            resignations.add(successors);
            return false;
        }

        @Override
        public void stepDown() {
            stepDowns++;
        }
    }
}
