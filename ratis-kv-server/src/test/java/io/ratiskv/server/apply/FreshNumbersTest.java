package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.CompactedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ids and revisions of new and restored clusters. */
class FreshNumbersTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final long YEAR = 365L * 24 * 3_600_000;

    @TempDir
    Path parent;

    private int stores;

    private record Numbers(long revision, long lease, long message, long session) {}

    @Test
    @Tag("extended")
    void any_sequence_of_restores_a_second_apart_issues_higher_numbers_than_all_before() {
        Random random = new Random(1);
        List<Path> states = new ArrayList<>(List.of(newDirectory()));
        Numbers highest = issue(states.get(0), NOW);
        for (int restore = 1; restore <= 8; restore++) {
            Path restored = restore(states.get(random.nextInt(states.size())));
            if (restore % 3 == 0) {
                restored = restore(restored); // A cluster that was given up before its first entry.
            }
            Numbers issued = issue(restored, NOW + restore * 1_000L);

            assertAbove(issued, highest);
            assertThat(issued.revision()).isLessThan(1L << 53);
            highest = issued;
            states.add(restored);
        }
    }

    @Test
    void a_state_without_a_queue_gets_new_message_ids_also_after_a_restart() {
        Path original = newDirectory();
        try (ReplicatedState state = open(original)) {
            apply(state, NOW, put("a", "1"));
        }
        Path restored = restore(original);
        Numbers lost = issue(original, NOW + 1_000);
        try (ReplicatedState state = open(restored)) {
            apply(state, NOW + 2_000, put("a", "2"));
        }

        assertAbove(issue(restored, NOW + 3_000), lost);
    }

    @Test
    void a_new_cluster_has_its_own_ids_but_starts_at_the_first_revision() {
        Numbers first = issue(newDirectory(), NOW);
        Numbers second = issue(newDirectory(), NOW + 1_000);

        assertThat(second.lease()).isGreaterThan(first.lease());
        assertThat(second.message()).isGreaterThan(first.message());
        assertThat(second.revision()).isEqualTo(2);
    }

    @Test
    void message_ids_continue_without_a_second_jump_when_the_store_is_reopened_later() {
        Path store = newDirectory();
        Numbers first = issue(store, NOW);

        assertThat(issue(store, NOW + YEAR).message()).isEqualTo(first.message() + 1);
    }

    @Test
    void an_entry_of_format_5_assigns_the_ids_of_that_format() {
        try (ReplicatedState state = open(newDirectory())) {
            List<byte[]> answers = state.apply(
                    1,
                    1,
                    entry(QueueRequests.grant(0, 1_000)).toBuilder()
                            .setFormat(LogFormat.FRESH_NUMBERS - 1)
                            .setWallTimeMs(NOW)
                            .build());

            assertThat(parse(answers.get(0)).getLeaseGrant().getId()).isEqualTo(LeaseTable.GIVEN_IDS_FROM);
        }
    }

    @Test
    void a_restore_issues_higher_numbers_than_the_lost_history_even_if_the_clock_is_behind() {
        Path original = newDirectory();
        issue(original, NOW);
        Path ahead = restore(original);
        issue(ahead, NOW + YEAR);
        Path restored = restore(ahead);
        Numbers lost = issue(ahead, NOW + YEAR + 1_000);

        assertAbove(issue(restored, NOW + 2_000), lost);
    }

    @Test
    void a_restored_state_asks_for_an_entry_and_then_treats_the_revisions_of_a_sibling_as_compacted() {
        Path original = newDirectory();
        try (ReplicatedState state = open(original)) {
            apply(state, NOW, put("a", "1"));
        }
        long sibling = issue(restore(original), NOW + 1_000).revision();
        try (ReplicatedState state = open(restore(original))) {
            assertThat(state.nextLeaseDeadlineMillis()).isZero();
            assertThat(state.firstServedRevision()).isGreaterThan(state.revision());

            apply(state, NOW + 2_000);

            assertThat(state.nextLeaseDeadlineMillis()).isEqualTo(LeaseTable.NEVER);
            assertThat(state.firstServedRevision()).isLessThanOrEqualTo(state.revision());
            assertThatThrownBy(() -> state.readAt(sibling)).isInstanceOf(CompactedException.class);
        }
    }

    private static void assertAbove(Numbers later, Numbers earlier) {
        assertThat(later.revision()).as("revision").isGreaterThan(earlier.revision());
        assertThat(later.lease()).as("lease id").isGreaterThan(earlier.lease());
        assertThat(later.message()).as("message id").isGreaterThan(earlier.message());
        assertThat(later.session()).as("session id").isGreaterThan(earlier.session());
    }

    private static Numbers issue(Path store, long wallMillis) {
        try (ReplicatedState state = open(store)) {
            List<Response> answers = apply(
                    state,
                    wallMillis,
                    put("a", "1"),
                    QueueRequests.grant(0, 60_000),
                    QueueRequests.define(QueueRequests.spec("q")),
                    QueueRequests.commit(QueueRequests.send(QueueRequests.to("q"))),
                    Requests.open("client at " + wallMillis, 1));
            return new Numbers(
                    answers.get(0).getPut().getRevision(),
                    answers.get(1).getLeaseGrant().getId(),
                    answers.get(3).getCommit().getMessageIds(0),
                    answers.get(4).getOpenSession().getSessionId());
        }
    }

    private static List<Response> apply(ReplicatedState state, long wallMillis, Command... commands) {
        List<byte[]> answers = state.apply(
                1,
                state.applied().index() + 1,
                entry(commands).toBuilder().setWallTimeMs(wallMillis).build());
        state.flush();
        return answers.stream().map(Requests::parse).toList();
    }

    private Path restore(Path store) {
        Path backup = newDirectory();
        try (ReplicatedState state = open(store)) {
            state.checkpoint(backup);
        }
        Path restored = newDirectory();
        RestoredStateInit.make(backup, restored, Requests.SMALL, 1_000_000_000);
        return restored;
    }

    private Path newDirectory() {
        return parent.resolve("store" + stores++);
    }

    private static ReplicatedState open(Path store) {
        return ReplicatedState.open(store, Requests.SMALL);
    }
}
