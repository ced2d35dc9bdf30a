package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.SmallBudgets;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.StoreCursor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Everything in memory is a function of the stored rows: a state that is reloaded often stays equal to one that keeps
 * running.
 */
class ReloadPropertiesTest {
    private static final int ENTRIES = Integer.getInteger("reload.entries", 600);

    /** Writes every command in a step of its own. */
    private static final StateLimits STEPWISE = new StateLimits(Requests.SMALL.store(), 1 << 20, 1 << 10, -1);

    /** Of messages handed out or taken back per entry. */
    private static final int BUDGET = 1;

    @Property(tries = 3, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    void a_reloaded_state_equals_a_running_one_in_the_newest_format(@ForAll long seed) {
        compare(seed, 0);
    }

    @Property(tries = 3, seed = "2", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    void a_reloaded_state_equals_a_running_one_in_format_4_and_after_the_format_is_raised(@ForAll long seed) {
        compare(seed, ENTRIES * 3 / 4);
    }

    private static void compare(long seed, int entriesOfFormat4) {
        RandomWorkload workload = new RandomWorkload(seed);
        Random events = new Random(seed + 1);
        int restoreAt = events.nextInt(2 * ENTRIES);
        try (Replica running = new Replica(Requests.SMALL);
                Replica reloaded = new Replica(STEPWISE)) {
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
                assertThat(observe(reloaded.state))
                        .as("state after entry %d", i)
                        .isEqualTo(observe(running.state));
                // Some fields of a message, such as its crashes, show in its row only.
                assertThat(rows(reloaded.state)).as("rows after entry %d", i).isEqualTo(rows(running.state));
            }
            assertThat(running.state.tables().queues().view().lastToken())
                    .as("deliveries")
                    .isGreaterThan(20);
        }
    }

    private static List<Object> observe(ReplicatedState state) {
        List<Object> all = new ArrayList<>();
        all.add(state.summary());
        all.add(List.of(state.nextLeaseDeadlineMillis(), state.nextCleanupMillis()));
        all.add(List.of(state.queuedMessages(), state.knownMessageIds()));
        all.add(List.of(state.figures().sessions(), state.figures().retainedBytes()));
        observeQueues(state.queues(), all);
        all.add(state.leases().list(LeaseListRequest.getDefaultInstance(), Caller.member("n1"), 0));
        all.add(state.leases().protectedRanges(Caller.member("n1")));
        for (long lease = 1; lease <= RandomWorkload.LEASES; lease++) {
            all.add(state.leases()
                    .timeToLive(
                            LeaseTimeToLiveRequest.newBuilder()
                                    .setId(lease)
                                    .setKeys(true)
                                    .build(),
                            0));
            all.add(state.tables().leases().ownerOf(lease));
        }
        Permissions permissions = state.access().permissions();
        all.add(state.quotas().visibleTo(Caller.member("n1")));
        for (long user = 2; user < 5; user++) {
            all.add(state.tables().queues().view().senders().of(List.of(user)));
            for (int verb = 1; verb <= 5; verb++) {
                all.add(permissions.allow(user, Grant.Verb.forNumber(verb), "c"));
            }
        }
        return all;
    }

    private static void observeQueues(QueueQueries queues, List<Object> all) {
        for (QueueStatus queue : queues.list(QueueListRequest.getDefaultInstance(), Caller.member("n1"), 0)
                .getQueuesList()) {
            String name = queue.getSpec().getName();
            // Counters begin at each start.
            all.add(queue.toBuilder().clearCounters().build());
            all.add(queues.status(QueueStatusRequest.newBuilder().setQueue(name).build(), 0)
                    .map(status -> status.toBuilder().clearStatus().build()));
            all.add(queues.peek(
                    PeekRequest.newBuilder()
                            .setQueue(name)
                            .setWithoutBodies(true)
                            .build(),
                    0));
            all.add(String.valueOf(queues.routes().settingsOf(name)));
            all.add(queues.routes().closedByDeadLetters(name));
        }
        for (long consumer = 1; consumer <= RandomWorkload.CONSUMERS; consumer++) {
            all.add(queues.take(TakeRequest.newBuilder().setConsumer(consumer).build()));
        }
        all.add(queues.topics(TopicListRequest.getDefaultInstance(), Caller.member("n1")));
        RandomWorkload.ROUTING_KEYS.forEach(key -> all.add(queues.routes().queuesOf("news", key)));
    }

    /** Of queues, leases, fences and users. The layout of sessions' rows depends on the steps. */
    private static List<String> rows(ReplicatedState state) {
        List<String> rows = new ArrayList<>();
        try (StoreCursor cursor = state.store().cursor(Family.LEASES)) {
            for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                rows.add(HexFormat.of().formatHex(cursor.key()) + " "
                        + HexFormat.of().formatHex(cursor.row()));
            }
        }
        return rows;
    }

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private static final class Replica implements AutoCloseable {
        private final Path parent = TempDirectories.create();
        private final StateLimits limits;
        private ReplicatedState state;
        private int directories;
        private int answersLost;

        Replica(StateLimits limits) {
            this.limits = limits;
            this.state = prepared(ReplicatedState.open(newDirectory(), limits));
        }

        List<Response> apply(CommandBatch entry) {
            answersLost = 0;
            return state.apply(1, nextIndex(), entry).stream()
                    .map(Requests::parse)
                    .toList();
        }

        /** Stops when so many of the entry's commands are written, and restarts. Needs {@link #STEPWISE}. */
        void crashWithin(CommandBatch entry, int commands) {
            if (commands >= entry.getCommandsCount()) {
                return;
            }
            long index = nextIndex();
            ReplicatedState crashing = state;
            int[] steps = {0};
            crashing.listenWith((summary, changes) -> {
                if (++steps[0] == commands) {
                    throw new Crash();
                }
            });
            assertThatThrownBy(() -> crashing.apply(1, index, entry)).isInstanceOf(Crash.class);
            state = prepared(Reloads.of(crashing, limits));
            answersLost = commands;
        }

        void reload() {
            state = prepared(Reloads.of(state, limits));
        }

        void installSnapshotOf(Replica leader) {
            Path snapshot = newDirectory();
            leader.state.checkpoint(snapshot);
            replaceBy(snapshot);
        }

        void restoreFromBackup() {
            Path backup = newDirectory();
            Path restored = newDirectory();
            state.checkpoint(backup);
            RestoredStateInit.make(backup, restored, limits, 1_000);
            replaceBy(restored);
        }

        private void replaceBy(Path directory) {
            state.close();
            state = prepared(ReplicatedState.open(directory, limits));
        }

        private long nextIndex() {
            return state.applied().index() + 1;
        }

        private Path newDirectory() {
            return parent.resolve("db" + directories++);
        }

        private static ReplicatedState prepared(ReplicatedState state) {
            SmallBudgets.set(state.tables().queues(), BUDGET);
            return state;
        }

        @Override
        public void close() {
            state.close();
            TempDirectories.delete(parent);
        }
    }
}
