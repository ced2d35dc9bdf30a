package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.SmallBudgets;
import java.util.List;
import java.util.Random;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Everything in memory is a function of the stored rows: a state that is reloaded often stays equal to one that keeps
 * running.
 */
class ReloadPropertiesTest {
    private static final int ENTRIES = Integer.getInteger("reload.entries", 600);

    /** Of messages handed out or taken back per entry. */
    private static final int BUDGET = 1;

    @Property(tries = 1, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void a_reloaded_state_equals_a_running_one_in_the_newest_format(@ForAll long seed) {
        compare(seed, 0);
    }

    @Property(tries = 1, seed = "2", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void a_reloaded_state_equals_a_running_one_in_format_4_and_after_the_format_is_raised(@ForAll long seed) {
        compare(seed, ENTRIES * 3 / 4);
    }

    private static void compare(long seed, int entriesOfFormat4) {
        RandomWorkload workload = new RandomWorkload(seed);
        Random events = new Random(seed + 1);
        int restoreAt = events.nextInt(2 * ENTRIES);
        try (StateReplica running = new StateReplica(Requests.SMALL, queues -> SmallBudgets.set(queues, BUDGET));
                StateReplica reloaded =
                        new StateReplica(StateReplica.STEPWISE, queues -> SmallBudgets.set(queues, BUDGET))) {
            for (int i = 0; i < ENTRIES; i++) {
                CommandBatch entry = workload.next(i < entriesOfFormat4 ? 4 : LogFormat.VERSION, running.state);
                if (events.nextInt(6) == 0) {
                    reloaded.crashWithin(entry, 1 + events.nextInt(4));
                }
                int lost = reloaded.answersLost;
                List<Response> expected = running.apply(entry);
                List<Response> answers = reloaded.apply(entry);
                assertThat(answers.subList(lost, answers.size()))
                        .as("answers of entry %d", i)
                        .isEqualTo(expected.subList(lost, expected.size()));

                if (i == restoreAt) {
                    running.restoreFromBackup();
                    reloaded.restoreFromBackup();
                } else if (events.nextInt(300) == 0) {
                    reloaded.installSnapshotOf(running);
                } else if (events.nextInt(3) == 0) {
                    reloaded.reload();
                }
                assertThat(reloaded.observe()).as("state after entry %d", i).isEqualTo(running.observe());
                // Some fields of a message, such as its crashes, show in its row only.
                assertThat(reloaded.rows()).as("rows after entry %d", i).isEqualTo(running.rows());
            }
            assertThat(running.state.tables().queues().view().lastToken())
                    .as("deliveries")
                    .isGreaterThan(20);
        }
    }
}
