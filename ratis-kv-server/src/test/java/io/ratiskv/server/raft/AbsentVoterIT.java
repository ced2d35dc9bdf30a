package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower is down while the others write a fifth of the store, which fills several segments, and take snapshots. */
class AbsentVoterIT {
    private LocalGroup group;
    private String leader;
    private String other;
    private String absent;
    private long lastEntryOfAbsent;

    @BeforeEach
    void write_without_a_follower(@TempDir Path root) throws Exception {
        group = new LocalGroup(root, 3);
        group.toleratePauses();
        group.retainLog();
        List<String> all = List.of("n1", "n2", "n3");
        for (String id : all) {
            group.start(id);
        }
        group.putIncompressible("before ", 64);
        group.awaitAllApplied();
        leader = group.leader();
        List<String> followers = all.stream().filter(id -> !id.equals(leader)).toList();
        other = followers.get(0);
        absent = followers.get(1);
        lastEntryOfAbsent = group.member(absent).log().status().appliedIndex();
        await().until(() -> group.member(other).knownCommits().getOrDefault(absent, -1L) >= lastEntryOfAbsent);
        group.stop(absent);
        group.putIncompressible("missed ", 16);
        group.awaitAllApplied();
        for (String id : List.of(leader, other)) {
            group.member(id).snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(logStart(id)).isPositive().isLessThanOrEqualTo(lastEntryOfAbsent);
        }
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @Test
    void a_returning_voter_catches_up_from_the_log_of_a_new_leader_which_then_purges_it() throws Exception {
        group.stop(leader);
        group.start(absent);
        // Saves the wait for the long election timeout.
        group.member(other).handOver().standInPlaceOf(leader);

        group.awaitAllApplied();

        assertThat(group.member(absent).snapshots().last().index()).isZero();
        await().until(() -> logStart(other) > lastEntryOfAbsent + 1);
    }

    @Test
    void low_disk_space_purges_the_retained_log_without_waiting_for_the_next_snapshot() throws Exception {
        group.member(leader).snapshots().diskIsShort(true);

        await().until(() -> logStart(leader) > lastEntryOfAbsent + 1);
        assertThat(logStart(other)).isLessThanOrEqualTo(lastEntryOfAbsent);
    }

    private long logStart(String id) {
        return group.member(id).division().getRaftLog().getStartIndex();
    }
}
