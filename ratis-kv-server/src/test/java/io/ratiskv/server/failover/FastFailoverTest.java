package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.FakeLeadership;
import io.ratiskv.server.peer.MemberConnections.MemberUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FastFailoverTest {
    private static final LogPosition BEHIND = new LogPosition(3, 9);
    private static final LogPosition LAST = new LogPosition(3, 10);
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final Group group = new Group();
    private final FakeLeadership leadership = new FakeLeadership(following("n1"), "n2", "n1", "n2", "n3");
    private final List<String> stoodFor = new ArrayList<>();
    private final FastFailover failover = failover(leadership);
    private long nanos;
    private int preVotes;
    private long appendsUntilNanos = -1;
    private long leaderHeardNanos = -FastFailover.SILENCE_MIN.toNanos();

    FastFailoverTest() {
        leadership.endsWith(LAST);
        group.ends.put("n1", LAST);
        group.ends.put("n3", LAST);
    }

    @Test
    void a_refused_connection_to_the_leader_starts_an_election_immediately() {
        group.refuse("n1");
        failover.check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void a_connection_to_the_leader_is_made_ahead_of_its_loss_and_then_left_alone() {
        assertThat(failover.check()).isTrue();
        assertThat(group.connected).containsExactly("n1");
        assertThat(failover.check()).isFalse();
        assertThat(group.asked).containsExactly("n1");
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void a_failed_query_is_retried_at_the_next_check() {
        group.refuse("n1");
        group.broken = true;
        failover.check();
        assertThat(stoodFor).isEmpty();

        group.broken = false;
        failover.check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void silence_starts_a_pre_vote_within_the_longest_timeout_and_at_another_time_on_each_follower() {
        assertThat(millisUntilPreVote(failover)).isEqualTo(1_750);
        assertThat(millisUntilPreVote(failover(new FakeLeadership(following("n1"), "n3", "n1", "n2", "n3"))))
                .isEqualTo(2_000);
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void followers_keep_their_different_timeouts_after_a_long_sync() {
        appendsUntilNanos = Duration.ofSeconds(4).toNanos();
        assertThat(millisUntilPreVote(failover)).isEqualTo(4_750);
    }

    @Test
    void a_pause_of_this_process_does_not_count_as_silence_of_the_leader() {
        failover.check();
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(millisUntilPreVote(failover)).isEqualTo(1_750);
    }

    @Test
    void a_member_starts_no_election_beside_one_that_another_member_has_begun() {
        group.refuse("n1");
        group.term = 4;
        failover.check();
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void silence_is_left_to_the_election_timeout() {
        group.failing.put("n1", false);
        failover.check();
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void a_member_starts_no_election_if_another_member_has_a_longer_log() {
        group.refuse("n1");
        leadership.endsWith(BEHIND);
        failover.check();
        assertThat(stoodFor).isEmpty();

        group.ends.put("n3", BEHIND);
        leadership.endsWith(LAST);
        failover.check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void a_member_defers_to_a_log_with_a_later_term_even_if_that_log_is_shorter() {
        group.refuse("n1");
        group.ends.put("n3", new LogPosition(4, 2));
        failover.check();
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void among_members_with_equal_logs_a_higher_id_starts_no_election() {
        FakeLeadership other = new FakeLeadership(following("n1"), "n3", "n1", "n2", "n3");
        other.endsWith(LAST);
        group.ends.put("n2", LAST);
        group.refuse("n1");
        failover(other).check();
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void a_member_that_reaches_no_majority_starts_no_election() {
        group.refuse("n1");
        group.refuse("n3");
        failover.check();
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void an_unreachable_minority_does_not_prevent_the_election() {
        FakeLeadership five = new FakeLeadership(following("n1"), "n2", "n1", "n2", "n3", "n4", "n5");
        five.endsWith(LAST);
        group.ends.put("n4", LAST);
        group.refuse("n1");
        group.failing.put("n5", false);
        failover(five).check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void a_leader_that_the_majority_still_reaches_is_not_deposed() {
        group.refuse("n1");
        group.reachingLeader.add("n3");
        failover.check();
        assertThat(stoodFor).isEmpty();

        group.reachingLeader.clear();
        failover.check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void a_leader_that_keeps_sending_is_not_deposed_even_between_two_heartbeats() {
        group.refuse("n1");
        leaderHeardNanos = nanos;
        failover.check();

        nanos += ELECTION_TIMEOUT.toNanos() / 2;
        leaderHeardNanos = nanos;
        nanos += ELECTION_TIMEOUT.toNanos() / 2 - 1;
        failover.check();
        assertThat(stoodFor).isEmpty();
    }

    @Test
    void a_message_that_was_in_flight_when_the_leader_crashed_does_not_prevent_the_election() {
        group.refuse("n1");
        leaderHeardNanos = nanos;
        failover.check();

        nanos += ELECTION_TIMEOUT.toNanos() / 10;
        leaderHeardNanos = nanos;
        nanos += FastFailover.SILENCE_MIN.toNanos();
        failover.check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void an_earlier_refusal_is_forgotten_once_the_leader_has_accepted_a_connection() {
        group.refuse("n1");
        leaderHeardNanos = nanos;
        failover.check();
        group.failing.clear();
        failover.check();
        failover.check();

        nanos += ELECTION_TIMEOUT.toNanos() * 60;
        leaderHeardNanos = nanos - FastFailover.SILENCE_MIN.toNanos();
        group.connected.clear();
        group.refuse("n1");
        failover.check();
        assertThat(stoodFor).containsExactly("n1");
    }

    @Test
    void a_member_starts_at_most_one_election_per_election_timeout() {
        group.refuse("n1");
        failover.check();
        nanos += ELECTION_TIMEOUT.toNanos() - 1;
        failover.check();
        assertThat(stoodFor).hasSize(1);

        nanos++;
        failover.check();
        assertThat(stoodFor).hasSize(2);
    }

    @Test
    void leaders_and_candidates_check_no_other_member() {
        group.refuse("n1");
        leadership.become(new LogStatus(Role.LEADER, 3, true, "n2", "host-n2:7100", 10, 10));
        failover.check();
        leadership.become(new LogStatus(Role.CANDIDATE, 3, false, null, null, 10, 10));
        failover.check();
        assertThat(group.asked).isEmpty();
    }

    private int millisUntilPreVote(FastFailover member) {
        preVotes = 0;
        int millis = 0;
        for (member.check(); preVotes == 0 && millis < 10_000; member.check()) {
            millis += 10;
            nanos += Duration.ofMillis(10).toNanos();
        }
        return millis;
    }

    private FastFailover failover(FakeLeadership member) {
        FastFailover.Raft raft = new FastFailover.Raft() {
            @Override
            public Duration leaderSilence() {
                return Duration.ofNanos(nanos - leaderHeardNanos);
            }

            @Override
            public boolean isAppending() {
                return nanos <= appendsUntilNanos;
            }

            @Override
            public void expireElectionTimer() {
                preVotes++;
            }

            @Override
            public boolean standInPlaceOf(String leaderId) {
                return stoodFor.add(leaderId);
            }
        };
        return new FastFailover(
                member,
                group,
                raft,
                Runnable::run,
                new FastFailover.Timeouts(ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2)),
                () -> nanos);
    }

    private static LogStatus following(String leader) {
        return new LogStatus(Role.FOLLOWER, 3, false, leader, "host-" + leader + ":7100", 10, 10);
    }

    private static final class Group implements FastFailover.Others {
        private final Map<String, LogPosition> ends = new HashMap<>();
        private final Map<String, Boolean> failing = new HashMap<>();
        private final Set<String> connected = new HashSet<>();
        private final Set<String> reachingLeader = new HashSet<>();
        private final List<String> asked = new ArrayList<>();
        private boolean broken;
        private long term = 3;

        void refuse(String member) {
            failing.put(member, true);
        }

        @Override
        public boolean connected(Peer peer) {
            return connected.contains(peer.memberId());
        }

        @Override
        public CompletableFuture<FailoverState> stateOf(Peer peer) {
            if (broken) {
                throw new InternalError("on purpose");
            }
            asked.add(peer.memberId());
            Boolean refused = failing.get(peer.memberId());
            if (refused != null) {
                return CompletableFuture.failedFuture(new MemberUnavailableException(peer, "is gone", refused));
            }
            connected.add(peer.memberId());
            return CompletableFuture.completedFuture(
                    new FailoverState(term, ends.get(peer.memberId()), reachingLeader.contains(peer.memberId())));
        }
    }
}
