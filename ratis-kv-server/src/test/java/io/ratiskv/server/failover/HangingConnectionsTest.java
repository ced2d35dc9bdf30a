package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.FakeLeadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/**
 * n1 leads n2 and n3. Each test sets how long a follower has not responded to Raft, and the age of its peer connection.
 */
class HangingConnectionsTest {
    private final Map<String, Long> silences = new HashMap<>(Map.of("n2", 100L, "n3", 100L));
    private final Map<String, Long> commits = new HashMap<>(Map.of("n1", 61L, "n2", 61L, "n3", 61L));
    private final Map<String, Duration> connected = new HashMap<>();
    private final List<String> reconnected = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<Runnable> queued = new ArrayList<>();
    private Executor executor = Runnable::run;
    private long nowNanos;
    private final FakeLeadership leadership = new FakeLeadership(
            new LogStatus(Role.LEADER, 2, true, "n1", "host-n1:7100", 61, 61), "n1", "n1", "n2", "n3");
    private final HangingConnections hanging = new HangingConnections(
            leadership,
            () -> silences,
            () -> commits,
            new HangingConnections.Others() {
                @Override
                public OptionalLong connectedNanos(Peer peer) {
                    Duration since = connected.get(peer.memberId());
                    return since == null ? OptionalLong.empty() : OptionalLong.of(since.toNanos());
                }

                @Override
                public void keep(Peer peer) {
                    kept.add(peer.memberId());
                }
            },
            reconnected::add,
            task -> executor.execute(task),
            () -> nowNanos);

    @Test
    void a_returned_member_that_does_not_respond_to_raft_is_reconnected() {
        silences.put("n2", 9_000L);
        connected.put("n2", Duration.ofSeconds(1));
        connected.put("n3", Duration.ofHours(1));
        hanging.check();
        assertThat(reconnected).containsExactly("n2");
    }

    @Test
    void a_member_that_has_only_just_returned_is_not_reconnected_yet() {
        silences.put("n2", 9_000L);
        connected.put("n2", HangingConnections.SETTLED.minusNanos(1));
        hanging.check();
        assertThat(reconnected).isEmpty();
    }

    @Test
    void a_silent_member_with_a_long_standing_connection_is_not_reconnected() {
        silences.put("n2", 9_000L);
        connected.put("n2", Duration.ofHours(1));
        hanging.check();
        assertThat(reconnected).as("it may be taking a snapshot in").isEmpty();
    }

    @Test
    void an_unreachable_member_is_not_reconnected() {
        silences.put("n2", 9_000L);
        hanging.check();
        assertThat(reconnected).isEmpty();
    }

    @Test
    void a_short_silence_of_a_returned_member_causes_no_reconnect() {
        silences.put("n2", HangingConnections.SILENCE.toMillis() - 1);
        connected.put("n2", HangingConnections.SETTLED);
        hanging.check();
        assertThat(reconnected).isEmpty();

        silences.put("n2", HangingConnections.SILENCE.toMillis());
        hanging.check();
        assertThat(reconnected).containsExactly("n2");
    }

    @Test
    void a_reconnect_is_repeated_only_after_the_retry_interval() {
        silences.put("n2", 9_000L);
        connected.put("n2", Duration.ofSeconds(1));
        hanging.check();
        hanging.check();
        assertThat(reconnected).hasSize(1);
        nowNanos += HangingConnections.AGAIN_AFTER.toNanos();
        hanging.check();
        assertThat(reconnected).hasSize(2);
    }

    @Test
    void without_a_leader_reachable_members_are_reconnected_since_votes_may_hang() {
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        silences.clear();
        connected.put("n2", Duration.ofSeconds(1));
        hanging.check();
        assertThat(reconnected).as("an election takes its time").isEmpty();
        nowNanos += HangingConnections.SILENCE.toNanos();
        hanging.check();
        assertThat(reconnected).as("n3 is away").containsExactly("n2");
    }

    @Test
    void an_election_that_takes_long_keeps_its_connections_while_terms_grow() {
        connected.put("n2", Duration.ofSeconds(1));
        silences.clear();
        for (int term = 3; term < 9; term++) {
            leadership.become(new LogStatus(Role.CANDIDATE, term, false, null, null, 61, 61));
            hanging.check();
            nowNanos += HangingConnections.SILENCE.toNanos() - 1;
            hanging.check();
        }
        assertThat(reconnected).isEmpty();
        nowNanos += 1;
        hanging.check();
        assertThat(reconnected).containsExactly("n2");
    }

    @Test
    void without_a_leader_a_long_connected_member_is_reconnected_after_the_silence_timeout() {
        nowNanos += Duration.ofHours(2).toNanos();
        hanging.check();
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        silences.clear();
        connected.put("n2", Duration.ofHours(1));
        later(HangingConnections.SILENCE.minusNanos(1));
        hanging.check();
        assertThat(reconnected).as("an election takes its time").isEmpty();
        later(Duration.ofNanos(1));
        hanging.check();
        assertThat(reconnected).as("n3 is away").containsExactly("n2");
        later(HangingConnections.AGAIN_AFTER.minusNanos(1));
        hanging.check();
        assertThat(reconnected).as("it is only just made").hasSize(1);
        later(Duration.ofNanos(1));
        hanging.check();
        assertThat(reconnected).hasSize(2);
    }

    @Test
    void a_member_that_returns_after_an_attempt_is_reconnected_immediately() {
        nowNanos += Duration.ofHours(2).toNanos();
        hanging.check();
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        silences.clear();
        connected.put("n2", Duration.ofHours(1));
        later(HangingConnections.SILENCE);
        hanging.check();
        assertThat(reconnected).as("gone, and nobody has noticed yet").hasSize(1);
        nowNanos += 1;
        connected.put("n2", Duration.ZERO);
        later(HangingConnections.SETTLED);
        hanging.check();
        assertThat(reconnected).hasSize(2);
        hanging.check();
        assertThat(reconnected).hasSize(2);
    }

    @Test
    void a_follower_reconnects_once_to_a_returned_member_before_it_needs_the_connection() {
        leadership.become(new LogStatus(Role.FOLLOWER, 2, false, "n3", "host-n3:7100", 61, 61));
        silences.clear();
        connected.put("n2", Duration.ZERO);
        connected.put("n3", Duration.ofHours(1));
        later(HangingConnections.SETTLED.minusNanos(1));
        hanging.check();
        assertThat(reconnected).as("it is only just back").isEmpty();
        later(Duration.ofNanos(2));
        connected.put("n2", HangingConnections.SETTLED);
        hanging.check();
        hanging.check();
        assertThat(reconnected).containsExactly("n2");
        later(Duration.ofHours(1));
        hanging.check();
        assertThat(reconnected).hasSize(1);
        connected.put("n2", HangingConnections.SETTLED);
        hanging.check();
        assertThat(reconnected).as("it is back again").hasSize(2);
    }

    @Test
    void without_a_leader_connections_renewed_since_the_peers_returned_get_a_longer_timeout() {
        leadership.become(new LogStatus(Role.FOLLOWER, 2, false, "n3", "host-n3:7100", 61, 61));
        silences.clear();
        later(Duration.ofSeconds(1));
        connected.put("n2", HangingConnections.SETTLED.minusNanos(1));
        connected.put("n3", HangingConnections.SETTLED.minusNanos(1));
        later(Duration.ofNanos(1));
        hanging.check();
        assertThat(reconnected).containsExactly("n2", "n3");
        later(Duration.ofMinutes(1));
        hanging.check();
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        later(HangingConnections.STALLED.minusNanos(1));
        hanging.check();
        assertThat(reconnected).as("the disk may be slow").hasSize(2);
        later(Duration.ofNanos(1));
        hanging.check();
        assertThat(reconnected).hasSize(4);
    }

    /** The members' other connections break and come back again and again on such a machine. */
    @Test
    void the_interval_between_reconnects_grows_while_no_leader_is_elected() {
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        silences.clear();
        Duration longest = Duration.ZERO;
        long last = nowNanos;
        for (int i = 0; i < 120; i++) {
            connected.put("n2", HangingConnections.SETTLED.multipliedBy(i % 3));
            later(Duration.ofMillis(500));
            int before = reconnected.size();
            hanging.check();
            if (reconnected.size() > before) {
                longest = Duration.ofNanos(Math.max(longest.toNanos(), nowNanos - last));
                last = nowNanos;
            }
        }
        assertThat(longest).isGreaterThan(Duration.ofSeconds(15));
        assertThat(reconnected).hasSizeBetween(3, 7);
    }

    @Test
    void a_queued_reconnect_is_skipped_if_the_candidate_has_become_leader() {
        executor = queued::add;
        nowNanos += Duration.ofHours(2).toNanos();
        hanging.check();
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        silences.clear();
        connected.put("n2", Duration.ofHours(1));
        connected.put("n3", Duration.ofHours(1));
        later(HangingConnections.SILENCE);
        hanging.check();
        queued.remove(0).run();
        assertThat(reconnected).containsExactly("n2");
        leadership.become(new LogStatus(Role.LEADER, 3, true, "n1", "host-n1:7100", 61, 61));
        queued.remove(0).run();
        assertThat(reconnected).as("n1 leads").hasSize(1);
        leadership.become(new LogStatus(Role.CANDIDATE, 3, false, null, null, 61, 61));
        hanging.check();
        later(HangingConnections.SILENCE);
        hanging.check();
        assertThat(queued).as("n3's was not done, and is not taken for done").hasSize(1);
    }

    @Test
    void a_queued_reconnect_is_skipped_if_the_follower_has_become_leader() {
        executor = queued::add;
        leadership.become(new LogStatus(Role.FOLLOWER, 2, false, "n3", "host-n3:7100", 61, 61));
        silences.clear();
        later(Duration.ofSeconds(2));
        connected.put("n2", HangingConnections.SETTLED);
        hanging.check();
        silences.put("n2", 0L);
        queued.remove(0).run();
        assertThat(reconnected).isEmpty();
    }

    @Test
    void a_queued_reconnect_is_skipped_if_the_follower_has_responded() {
        executor = queued::add;
        silences.put("n2", 9_000L);
        connected.put("n2", Duration.ofSeconds(1));
        hanging.check();
        silences.put("n2", 0L);
        queued.remove(0).run();
        assertThat(reconnected).isEmpty();
    }

    @Test
    void a_reconnect_that_is_still_queued_is_not_queued_again() {
        executor = queued::add;
        silences.put("n2", 9_000L);
        connected.put("n2", Duration.ofSeconds(1));
        hanging.check();
        nowNanos += HangingConnections.AGAIN_AFTER.toNanos();
        hanging.check();
        assertThat(queued).hasSize(1);
        queued.remove(0).run();
        nowNanos += HangingConnections.AGAIN_AFTER.toNanos();
        hanging.check();
        assertThat(queued).hasSize(1);
    }

    @Test
    void a_leader_opens_monitoring_connections_only_while_it_is_not_ready() {
        hanging.check();
        assertThat(kept).isEmpty();
        leadership.become(new LogStatus(Role.LEADER, 3, false, "n1", "host-n1:7100", 61, 61));
        hanging.check();
        assertThat(kept).containsExactly("n2", "n3");
    }

    @Test
    void followers_keep_connections_to_all_other_members_to_know_which_are_reachable() {
        leadership.become(new LogStatus(Role.FOLLOWER, 2, false, "n3", "host-n3:7100", 61, 61));
        silences.clear();
        hanging.check();
        assertThat(kept).containsExactly("n2", "n3");
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        hanging.check();
        assertThat(kept).containsExactly("n2", "n3", "n2", "n3");
    }

    @Test
    void the_time_without_a_leader_is_measured_from_when_a_leader_was_last_seen() {
        nowNanos += Duration.ofHours(1).toNanos();
        hanging.check();
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        silences.clear();
        connected.put("n2", Duration.ofSeconds(1));
        nowNanos += HangingConnections.SILENCE.toNanos() - 1;
        hanging.check();
        assertThat(reconnected).isEmpty();
    }

    @Test
    void a_returned_member_that_responds_but_does_not_catch_up_is_reconnected_once() {
        commits.put("n2", 60L);
        hanging.check();
        later(HangingConnections.STALLED);
        connected.put("n2", HangingConnections.STALLED);
        hanging.check();
        assertThat(reconnected).as("that connection is not younger than Raft's").isEmpty();
        connected.put("n2", Duration.ofMillis(500));
        later(Duration.ofMinutes(1));
        connected.put("n2", HangingConnections.SILENCE.minusNanos(1));
        hanging.check();
        assertThat(reconnected).as("it is only just back").isEmpty();
        later(Duration.ofNanos(1));
        hanging.check();
        assertThat(reconnected).containsExactly("n2");
        later(Duration.ofMinutes(1));
        hanging.check();
        assertThat(reconnected).as("it may be taking a snapshot in").hasSize(1);
        connected.put("n2", HangingConnections.SILENCE);
        hanging.check();
        assertThat(reconnected).as("it is back again").hasSize(2);
    }

    @Test
    void a_follower_that_does_not_catch_up_is_reconnected_only_after_the_stall_timeout() {
        commits.put("n2", 60L);
        hanging.check();
        later(Duration.ofMillis(1));
        connected.put("n2", Duration.ZERO);
        later(HangingConnections.STALLED.minusMillis(1).minusNanos(1));
        hanging.check();
        assertThat(reconnected).isEmpty();
        later(Duration.ofNanos(1));
        hanging.check();
        assertThat(reconnected).containsExactly("n2");
    }

    @Test
    void time_without_a_leader_does_not_count_toward_the_stall_timeout() {
        commits.put("n2", 60L);
        hanging.check();
        later(Duration.ofSeconds(1));
        leadership.become(new LogStatus(Role.CANDIDATE, 2, false, null, null, 61, 61));
        hanging.check();
        leadership.become(new LogStatus(Role.LEADER, 3, true, "n1", "host-n1:7100", 61, 61));
        later(Duration.ofSeconds(1));
        connected.put("n2", HangingConnections.SILENCE);
        nowNanos += Duration.ofSeconds(10).toNanos();
        hanging.check();
        assertThat(reconnected).isEmpty();
    }

    @Test
    void a_follower_that_makes_progress_is_not_reconnected() {
        for (long at = 20; at < 60; at++) {
            commits.put("n2", at);
            connected.put("n2", HangingConnections.SILENCE);
            later(HangingConnections.STALLED.minusNanos(1));
            hanging.check();
        }
        assertThat(reconnected).isEmpty();
    }

    @Test
    void an_up_to_date_follower_is_not_reconnected_however_long_the_cluster_is_idle() {
        hanging.check();
        later(Duration.ofHours(1));
        connected.put("n2", Duration.ofSeconds(1));
        hanging.check();
        assertThat(reconnected).isEmpty();
    }

    private void later(Duration time) {
        nowNanos += time.toNanos();
        connected.replaceAll((id, since) -> since.plus(time));
    }
}
