package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.server.apply.ComparableRows.Digest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.SmallHeads;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** The digests of rows are equal wherever members may differ, and differ wherever they may not. */
class ComparableRowsTest {
    private static final int ENTRIES = Integer.getInteger("comparable.entries", 300);
    private static final long ALL = Long.MAX_VALUE;

    @Property(tries = 1, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void digests_do_not_depend_on_tiers_steps_restarts_or_the_progress_of_compaction(@ForAll long seed)
            throws InterruptedException {
        Random events = new Random(seed * 0x9E3779B97F4A7C15L);
        RandomWorkload workload = new RandomWorkload(seed, 2 + events.nextInt(8));
        int head = events.nextInt(3);
        int entriesOfFormat4 = events.nextBoolean() ? 0 : ENTRIES / 4;
        int restoreAt = events.nextInt(2 * ENTRIES);
        try (StateReplica plain = new StateReplica(Requests.SMALL, SmallHeads::unlimited);
                StateReplica busy = new StateReplica(StateReplica.STEPWISE, queues -> SmallHeads.set(queues, head))) {
            for (int i = 0; i < ENTRIES; i++) {
                CommandBatch.Builder entry =
                        workload.next(i < entriesOfFormat4 ? 4 : LogFormat.VERSION, plain.state).toBuilder();
                if (events.nextInt(20) == 0) {
                    entry.addCommands(compact(Math.max(1, plain.state.revision() - events.nextInt(10))));
                }
                if (events.nextInt(6) == 0) {
                    busy.crashWithin(entry.build(), 1 + events.nextInt(4));
                }
                plain.apply(entry.build());
                busy.apply(entry.build());
                busy.state.scrub(1 + events.nextInt(20));
                if (i == restoreAt) {
                    plain.restoreFromBackup();
                    busy.restoreFromBackup();
                }
                long sliceBytes = events.nextInt(10) == 0 ? 1L + events.nextInt(500) : ALL;
                assertThat(digests(busy, sliceBytes)).as("entry %d", i).isEqualTo(digests(plain, sliceBytes));
            }
        }
    }

    @Example
    void a_recreated_key_is_equal_whether_or_not_its_tombstone_had_been_deleted() throws InterruptedException {
        Command delete = Command.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(Requests.bytes("k")))
                .build();
        for (int format : List.of(LogFormat.OLDEST, LogFormat.VERSION)) {
            try (StateReplica quick = replica();
                    StateReplica slow = replica()) {
                for (Command command : List.of(put("k", "1"), delete, compact(3), put("k", "2"))) {
                    quick.reload();
                    quick.state.scrub(100);
                    quick.reload();
                    CommandBatch entry =
                            entry(command).toBuilder().setFormat(format).build();
                    quick.apply(entry);
                    slow.apply(entry);
                    assertThat(digests(quick, ALL)).isEqualTo(digests(slow, ALL));
                }
            }
        }
    }

    @Example
    void long_backlogs_of_several_queues_are_equal_in_either_tier() throws InterruptedException {
        List<Command> commands = new ArrayList<>();
        RandomWorkload.QUEUES.forEach(queue -> commands.add(QueueRequests.define(QueueRequests.spec(queue))));
        for (int i = 0; i < 2_500; i++) {
            commands.add(QueueRequests.commit(QueueRequests.send(
                    QueueRequests.to(RandomWorkload.QUEUES.get(i * i % 7 % 3)).setMessageId("id " + i))));
        }
        CommandBatch entry =
                entry(0, commands).toBuilder().setFormat(LogFormat.VERSION).build();
        try (StateReplica warm = new StateReplica(Requests.SMALL, SmallHeads::unlimited);
                StateReplica cold = new StateReplica(Requests.SMALL, queues -> SmallHeads.set(queues, 100))) {
            warm.apply(entry);
            cold.apply(entry);

            assertThat(SmallHeads.coldMessages(cold.state.tables().queues())).isGreaterThan(2_000);
            assertThat(digests(cold, ALL)).isEqualTo(digests(warm, ALL));
            assertThat(digests(cold, 30_000)).isEqualTo(digests(warm, 30_000));
        }
    }

    @Example
    void stored_responses_are_equal_whichever_are_in_chunks() throws InterruptedException {
        try (StateReplica whole = replica();
                StateReplica stepwise = new StateReplica(StateReplica.STEPWISE, queues -> {})) {
            List<Command> commands = new ArrayList<>(List.of(Requests.open("client", 1)));
            for (int sequence = 1; sequence <= 200; sequence++) {
                commands.add(Requests.as(1, 1, sequence, Math.max(1, sequence - 150), put("k", "v")));
            }
            whole.apply(entry(0, commands));
            stepwise.apply(entry(0, commands));

            assertThat(rows(stepwise, Family.SESSIONS))
                    .hasSizeGreaterThan(rows(whole, Family.SESSIONS).size());
            assertThat(digests(stepwise, ALL)).isEqualTo(digests(whole, ALL));
        }
    }

    @Example
    @Tag("extended")
    void the_loss_of_any_row_that_is_not_an_index_of_the_cold_tier_changes_a_digest() throws InterruptedException {
        RandomWorkload workload = new RandomWorkload(7, 5);
        try (StateReplica replica = new StateReplica(Requests.SMALL, queues -> SmallHeads.set(queues, 2))) {
            for (int i = 0; i < 120; i++) {
                CommandBatch entry = workload.next(LogFormat.VERSION, replica.state);
                replica.apply(entry.toBuilder()
                        .clearCommands()
                        .addAllCommands(entry.getCommandsList().stream()
                                .filter(command -> !command.hasCompact())
                                .toList())
                        .build());
            }
            List<Digest> intact = digests(replica, 2_000);
            Set<String> tried = new TreeSet<>();
            for (Family family : Family.values()) {
                for (Map.Entry<byte[], byte[]> row : rows(replica, family)) {
                    String kind = family + (family == Family.LEASES ? " " + (char) row.getKey()[0] : "");
                    if (family == Family.META || isColdIndex(family, row.getKey())) {
                        continue;
                    }
                    write(replica, batch -> batch.delete(family, row.getKey()));
                    assertThat(digests(replica, 2_000)).as(kind).isNotEqualTo(intact);
                    write(replica, batch -> batch.put(family, row.getKey(), row.getValue()));
                    tried.add(kind);
                }
            }
            assertThat(tried).contains("LATEST", "CHANGES", "LEASES 1", "LEASES 9", "LEASES B", "LEASES E", "LEASES F");
        }
    }

    private static boolean isColdIndex(Family family, byte[] key) {
        return family == Family.LEASES && ("0234578".indexOf(key[0]) >= 0 || (key[0] == '9' && key[1] != 'k'));
    }

    @Example
    void captured_rows_and_hash_marks_reflect_only_completely_applied_entries() throws InterruptedException {
        try (StateReplica replica = new StateReplica(StateReplica.STEPWISE, queues -> {});
                StateReplica stopped = replica()) {
            for (StateReplica each : List.of(replica, stopped)) {
                each.apply(entry(put("a", "0")));
            }
            List<ComparableRows> captured = new ArrayList<>();
            assertThat(replica.state.capture().at(1, captured::add)).isTrue();
            replica.apply(entry(put("a", "1"), put("b", "1")));
            stopped.apply(entry(put("a", "1"), put("b", "1")));

            List<Long> hashes = new ArrayList<>();
            replica.state.listenWith((now, changes) ->
                    hashes.add(replica.state.marks().newest().orElseThrow().stateHash()));
            replica.apply(entry(put("a", "2"), put("b", "2")));
            assertThat(hashes).containsExactly(stopped.state.stateHash(), replica.state.stateHash());
            assertThat(replica.state.marks().at(1).orElseThrow().hash()).isEqualTo(stopped.state.stateHash());
            assertThat(captured).hasSize(1);
            try (ComparableRows rows = captured.get(0)) {
                assertThat(digests(stopped, ALL)).containsExactly(rows.digest(ByteString.EMPTY, ALL, ALL));
            }

            replica.crashWithin(entry(put("a", "3"), put("b", "3")), 1);
            assertThat(replica.state.marks().at(2)).isEmpty();
            assertThat(replica.state.capture().at(2, captured::add)).isFalse();
        }
    }

    private static StateReplica replica() {
        return new StateReplica(Requests.SMALL, queues -> {});
    }

    private static Command compact(long revision) {
        return Command.newBuilder()
                .setCompact(CompactRequest.newBuilder().setRevision(revision))
                .build();
    }

    private static void write(StateReplica replica, Consumer<StoreBatch> change) {
        StoreBatch batch = replica.state.store().newBatch();
        change.accept(batch);
        replica.state.store().write(batch);
    }

    private static List<Map.Entry<byte[], byte[]>> rows(StateReplica replica, Family family) {
        List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
        RowRange.all(family).visit(replica.state.store(), new byte[0], (key, row) -> rows.add(Map.entry(key, row)));
        return rows;
    }

    private static List<Digest> digests(StateReplica replica, long sliceBytes) throws InterruptedException {
        List<ComparableRows> captured = new ArrayList<>();
        assertThat(replica.state.capture().at(replica.state.applied().index(), captured::add))
                .isTrue();
        List<Digest> digests = new ArrayList<>();
        try (ComparableRows rows = captured.get(0)) {
            for (ByteString from = ByteString.EMPTY; !from.equals(ComparableRows.END); ) {
                Digest digest = rows.digest(from, sliceBytes, ALL);
                digests.add(digest);
                from = digest.next();
            }
        }
        return digests;
    }
}
