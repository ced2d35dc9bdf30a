package io.ratiskv.server.apply;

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
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.StoreCursor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/** A state that can crash, restart, and be replaced by a snapshot or a backup. */
final class StateReplica implements AutoCloseable {
    /** Writes every command in a step of its own. */
    static final StateLimits STEPWISE = new StateLimits(Requests.SMALL.store(), 1 << 20, 1 << 10, -1);

    private final Path parent = TempDirectories.create();
    private final StateLimits limits;
    private final Consumer<QueueTable> tuning;
    ReplicatedState state;
    private int directories;
    int answersLost;

    StateReplica(StateLimits limits, Consumer<QueueTable> tuning) {
        this.tuning = tuning;
        this.limits = limits;
        this.state = prepared(ReplicatedState.open(newDirectory(), limits));
    }

    List<Response> apply(CommandBatch entry) {
        answersLost = 0;
        return state.apply(1, nextIndex(), entry).stream().map(Requests::parse).toList();
    }

    /** See {@link Requests#applyAll}. */
    List<Response> applyAll(CommandBatch entry) {
        return Requests.applyAll(state, 1, nextIndex(), entry);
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

    void installSnapshotOf(StateReplica leader) {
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

    private ReplicatedState prepared(ReplicatedState state) {
        tuning.accept(state.tables().queues());
        return state;
    }

    @Override
    public void close() {
        state.close();
        TempDirectories.delete(parent);
    }

    /** Everything that clients and the leader can see. */
    List<Object> observe() {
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
        }
        for (long consumer = 1; consumer <= RandomWorkload.CONSUMERS; consumer++) {
            all.add(queues.take(TakeRequest.newBuilder().setConsumer(consumer).build()));
        }
        all.add(queues.topics(TopicListRequest.getDefaultInstance(), Caller.member("n1")));
        RandomWorkload.ROUTING_KEYS.forEach(key -> all.add(queues.routes().queuesOf("news", key)));
    }

    /** Of queues, leases, fences and users. The layout of sessions' rows depends on the steps. */
    List<String> rows() {
        List<String> rows = new ArrayList<>();
        try (StoreCursor cursor = state.store().cursorOverAll(Family.LEASES)) {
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
}
