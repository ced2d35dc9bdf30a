package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.queue.SmallBudgets;
import io.ratiskv.server.queue.SmallHeads;
import java.util.List;
import java.util.Random;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * A member that keeps nearly all messages on disk, and often restarts, is indistinguishable from one that keeps them all
 * in memory and never does.
 */
class BacklogPropertiesTest {
    private static final List<Integer> HEADS = List.of(0, 1, 2, 7);
    private static final long WEEK_MILLIS = 7 * 24 * 3_600_000L;

    @Property(tries = 1, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void responses_and_hashes_do_not_depend_on_which_messages_are_on_disk(@ForAll long seed) {
        HEADS.forEach(head -> compare(seed + head, head, 500));
    }

    @Tag("soak")
    @Property(tries = 1, seed = "2", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    void responses_and_hashes_do_not_depend_on_which_messages_are_on_disk_in_long_runs(@ForAll long seed) {
        HEADS.forEach(head -> compare(seed + head, head, 1_500));
    }

    private static void compare(long seed, int head, int entries) {
        Random events = new Random(seed * 0x9E3779B97F4A7C15L);
        RandomWorkload workload = new RandomWorkload(seed, 2 + events.nextInt(8));
        int budget = events.nextBoolean() ? 1 : 1_000;
        boolean isStepwise = events.nextBoolean();
        int entriesOfFormat4 = events.nextBoolean() ? 0 : entries / 4;
        int restoreAt = events.nextInt(2 * entries);
        int reloadOneIn = events.nextBoolean() ? 3 : 50;
        int coldMax = 0;
        try (StateReplica oracle = new StateReplica(Requests.SMALL, queues -> {
                    SmallBudgets.set(queues, budget);
                    SmallHeads.unlimited(queues);
                });
                StateReplica tested = new StateReplica(isStepwise ? StateReplica.STEPWISE : Requests.SMALL, queues -> {
                    SmallBudgets.set(queues, budget);
                    SmallHeads.set(queues, head);
                })) {
            for (int i = 0; i < entries; i++) {
                String step = "seed " + seed + ", head " + head + ", entry " + i;
                CommandBatch entry = workload.next(i < entriesOfFormat4 ? 4 : LogFormat.VERSION, oracle.state);
                if (isStepwise && events.nextInt(2 * reloadOneIn) == 0) {
                    tested.crashWithin(entry, 1 + events.nextInt(4));
                }
                apply(entry, oracle, tested, step);
                if (i == restoreAt) {
                    oracle.restoreFromBackup();
                    tested.restoreFromBackup();
                } else if (events.nextInt(500) == 0) {
                    tested.installSnapshotOf(events.nextBoolean() ? oracle : tested);
                } else if (events.nextInt(reloadOneIn) == 0) {
                    tested.reload();
                }
                // Not always, because queries fill the cache.
                if (events.nextBoolean()) {
                    assertThat(tested.observe()).as(step).isEqualTo(oracle.observe());
                }
                // A restore raises the store's format.
                if (i == entriesOfFormat4 - 1 && i < restoreAt) {
                    assertThat(tested.rows()).as("rows of format 4, %s", step).isEqualTo(oracle.rows());
                }
                coldMax = Math.max(coldMax, SmallHeads.coldMessages(queuesOf(tested)));
            }
            assertThat(coldMax).as("cold messages, seed %d", seed).isPositive();
            compareRows(oracle, tested, "seed " + seed + ", head " + head);
        }
    }

    /** Shows the fields that no query returns, and rows that were left behind. */
    private static void compareRows(StateReplica oracle, StateReplica tested, String run) {
        CommandBatch.Builder empty = CommandBatch.newBuilder().setFormat(LogFormat.VERSION);
        SmallHeads.warmAll(queuesOf(tested));
        apply(empty.build(), oracle, tested, run);
        assertThat(withoutIds(tested.rows())).as(run).isEqualTo(withoutIds(oracle.rows()));
        apply(empty.setLogTimeMs(WEEK_MILLIS).build(), oracle, tested, run);
        assertThat(tested.rows()).as(run).isEqualTo(oracle.rows());
    }

    /** The rows of message ids begin with '9' or 'D'. */
    private static List<String> withoutIds(List<String> rows) {
        return rows.stream()
                .filter(row -> !row.startsWith("39") && !row.startsWith("44"))
                .toList();
    }

    private static void apply(CommandBatch entry, StateReplica oracle, StateReplica tested, String step) {
        int lost = tested.answersLost;
        List<Response> expected = oracle.apply(entry);
        List<Response> answers = tested.apply(entry);
        assertThat(answers.subList(lost, answers.size())).as(step).isEqualTo(expected.subList(lost, expected.size()));
        assertThat(tested.state.stateHash()).as("hash, %s", step).isEqualTo(oracle.state.stateHash());
    }

    private static QueueTable queuesOf(StateReplica replica) {
        return replica.state.tables().queues();
    }
}
