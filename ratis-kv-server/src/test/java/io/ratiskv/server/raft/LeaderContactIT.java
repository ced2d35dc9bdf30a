package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.workaround.LeaderContact;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a member that has started has caught up, in orders of messages that {@link CaughtUpIT} cannot set. */
class LeaderContactIT {
    private ScriptedGroup group;
    private LeaderContact contact;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        group = new ScriptedGroup(root);
        group.start();
        contact = group.member().leaderContact();
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
    }

    @Test
    void the_first_commit_index_is_the_goal_even_if_the_log_does_not_match_and_the_leader_moves_on() throws Exception {
        assertThat(contact.hasCaughtUp()).isFalse();
        group.append(1, TermIndex.valueOf(1, 2), 2);
        group.append(1, null, 1_000, entry(1, 0), entry(1, 1));
        group.awaitApplied(1);
        assertThat(contact.hasCaughtUp()).isFalse();

        group.append(1, TermIndex.valueOf(1, 1), 2_000, entry(1, 2));
        group.awaitApplied(2);
        assertThat(contact.hasCaughtUp()).isTrue();

        group.append(2, TermIndex.valueOf(2, 3_000), 3_000);
        assertThat(contact.hasCaughtUp()).isTrue();
    }

    @Test
    void a_member_knows_its_lag_before_its_log_matches_that_of_the_leader() throws Exception {
        group.append(2, TermIndex.valueOf(2, 3_000), 3_000);
        assertThat(group.member().knownCommitIndex()).isEqualTo(3_000);

        group.append(1, TermIndex.valueOf(1, 5), 5);
        assertThat(group.member().knownCommitIndex()).isEqualTo(3_000);
    }

    @Test
    void a_heartbeat_without_a_previous_entry_sets_the_goal() throws Exception {
        group.append(1, null, 1);
        group.append(1, null, 1, entry(1, 0));
        group.awaitApplied(0);
        assertThat(contact.hasCaughtUp()).isFalse();

        group.append(1, TermIndex.valueOf(1, 0), 1, entry(1, 1));
        group.awaitApplied(1);
        assertThat(contact.hasCaughtUp()).isTrue();
    }

    @Test
    void a_later_leader_replaces_the_goal_of_a_deposed_one() throws Exception {
        group.append(1, null, 0);
        group.append(2, null, 2, entry(1, 0), entry(2, 1));
        group.awaitApplied(1);
        assertThat(contact.hasCaughtUp()).isFalse();

        group.append(2, TermIndex.valueOf(2, 1), 1_000, entry(2, 2));
        group.awaitApplied(2);
        assertThat(contact.hasCaughtUp()).isTrue();
    }

    @Test
    void the_commit_index_of_a_new_leader_is_not_enough() throws Exception {
        group.append(2, null, 0, entry(1, 0), entry(1, 1));
        group.awaitApplied(0);
        assertThat(contact.hasCaughtUp()).isFalse();

        group.append(2, TermIndex.valueOf(1, 1), 2, entry(2, 2));
        group.awaitApplied(2);
        assertThat(contact.hasCaughtUp()).isTrue();
    }
}
