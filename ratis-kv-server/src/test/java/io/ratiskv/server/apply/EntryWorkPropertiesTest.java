package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.queue.SmallHeads;
import io.ratiskv.server.work.EntryWork;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * No entry makes a member do more than a bounded amount of work. The test counts twice: the rows and bytes that are
 * charged, and the bytes that the applying thread allocates. Every row that is looked at, kept or written allocates, so
 * the second count reveals work that the first one omits.
 */
class EntryWorkPropertiesTest {
    private static final int SCALE = 192;

    /** A command and the two methods of validating it; the commands before it, and each kind of expiry. */
    private static final long WORK_MAX = (3 * EntryWork.BUDGET + 8 * EntryWork.SHARE) / SCALE;

    /** Most of these bytes are garbage at once. */
    private static final int ALLOCATED_PER_WORK = 12;

    private static final int ALLOCATED_PER_REQUEST_BYTE = 200;

    /** For buffers that grow, and classes that load. */
    private static final long ALLOCATED_BESIDES = 2 << 20;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Property(tries = 1, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    void the_work_of_every_entry_is_charged_and_bounded(@ForAll long seed) {
        assertThat(excesses(seed, LogFormat.VERSION, 4)).isEmpty();
    }

    @Property(tries = 20, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("soak")
    void that_holds_for_other_states_and_entries(@ForAll long seed) {
        assertThat(excesses(seed, LogFormat.VERSION, 6)).isEmpty();
    }

    @Property(tries = 1, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void the_same_entries_exceed_the_bound_in_format_8(@ForAll long seed) {
        assertThat(excesses(seed, 8, 1)).isNotEmpty();
    }

    @Property(tries = 1, seed = "2", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void members_agree_on_the_work_whatever_they_have_in_memory_or_write_in_steps(@ForAll long seed) {
        HeavyCommands commands = new HeavyCommands(seed);
        Random random = new Random(seed);
        try (StateReplica running = new StateReplica(Requests.SMALL, EntryWorkPropertiesTest::scaleDown);
                StateReplica other = new StateReplica(StateReplica.STEPWISE, queues -> {
                    scaleDown(queues);
                    SmallHeads.set(queues, 8);
                })) {
            build(commands, running);
            other.installSnapshotOf(running);
            int interrupted = 0;
            int deferred = 0;
            for (CommandBatch entry : entries(commands, random, LogFormat.VERSION, 2)) {
                List<Response> expected = running.apply(entry);
                int executed = (int) expected.stream()
                        .filter(answer -> answer.getBodyCase() != Response.BodyCase.BODY_NOT_SET)
                        .count();
                deferred += expected.size() - executed;
                int lost = 0;
                if (executed > 0 && expected.size() > 1 && random.nextInt(3) == 0) {
                    lost = 1 + random.nextInt(Math.min(executed, expected.size() - 1));
                    other.crashWithin(entry, lost);
                    interrupted++;
                }
                List<Response> answers = other.apply(entry);

                assertThat(answers.subList(lost, answers.size())).isEqualTo(expected.subList(lost, answers.size()));
                assertThat(other.state.summary()).isEqualTo(running.state.summary());
                assertThat(work(other).ofCommands()).isEqualTo(work(running).ofCommands());
                if (lost == 0) {
                    assertThat(work(other).total()).isEqualTo(work(running).total());
                }
                var _ = other.state.scrub(1_000);
            }
            assertThat(List.of(interrupted, deferred)).allMatch(count -> count > 5);
        }
    }

    /** Describes the kinds of commands whose entries did too much. */
    private static Set<String> excesses(long seed, int format, int rounds) {
        HeavyCommands commands = new HeavyCommands(seed);
        Set<String> excesses = new TreeSet<>();
        try (StateReplica replica = new StateReplica(Requests.SMALL, EntryWorkPropertiesTest::scaleDown)) {
            build(commands, replica);
            for (CommandBatch entry : entries(commands, new Random(seed), format, rounds)) {
                long index = replica.state.applied().index() + 1;
                replica.state.store().flush(); // Or this entry would pay for writing the rows of earlier ones.
                long before = THREADS.getCurrentThreadAllocatedBytes();
                replica.state.apply(1, index, entry);
                long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
                long work = work(replica).total();
                long explained = ALLOCATED_PER_WORK * Math.min(work, WORK_MAX)
                        + (long) ALLOCATED_PER_REQUEST_BYTE * Math.min(entry.getSerializedSize(), 40_000)
                        + 8L * entry.getSerializedSize()
                        + ALLOCATED_BESIDES;
                if (work > WORK_MAX || allocated > explained) {
                    excesses.add("%s: charged %,d, allocated %,d, request %,d"
                            .formatted(entry.getHistoryId(), work, allocated, entry.getSerializedSize()));
                }
            }
        }
        return excesses;
    }

    private static void build(HeavyCommands commands, StateReplica replica) {
        CommandBatch entry =
                Requests.entry(0, commands.state()).toBuilder().setFormat(8).build();
        assertThat(replica.apply(entry)).filteredOn(Response::hasError).isEmpty();
        commands.beginAt(replica.state.revision());
    }

    /** In each round, one entry for each kind of command. Keys, leases and messages expire during the last one. */
    private static List<CommandBatch> entries(HeavyCommands commands, Random random, int format, int rounds) {
        List<CommandBatch> entries = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            List<Enum<?>> kinds = HeavyCommands.kinds();
            Collections.shuffle(kinds, random);
            for (int i = 0; i < kinds.size(); i++) {
                Enum<?> kind = kinds.get(i);
                List<Command> some = Stream.generate(() -> commands.next(kind))
                        .limit(2 + random.nextInt(15))
                        .toList();
                entries.add(Requests.entry(round == rounds && i > kinds.size() / 2 ? 2_000 : 0, some).toBuilder()
                        .setFormat(format)
                        .setRound(1 + entries.size() - (random.nextInt(16) == 0 ? 1 : 0))
                        // Only the first one is stored, so the others can name the entry in a failure.
                        .setHistoryId(kind.getDeclaringClass().getSimpleName() + "." + kind.name())
                        .build());
            }
        }
        return entries;
    }

    private static EntryWork work(StateReplica replica) {
        return replica.state.tables().work();
    }

    private static void scaleDown(QueueTable queues) {
        queues.work().scaleDown(SCALE);
    }
}
