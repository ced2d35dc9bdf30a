package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.as;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.mvcc.ReadView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member finds after a crash or a restart, and what a checkpoint holds. */
class RecoveredStateTest {
    @TempDir
    Path parent;

    @Test
    void after_a_crash_the_log_is_replayed_from_what_was_flushed() throws IOException {
        List<CommandBatch> log = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Command first = i == 0 ? Requests.open("A", 1) : as(1, 1, 2L * i, 1, put("a" + i % 7, "v" + i));
            log.add(entry(1_000L * i, List.of(first, put("b" + i % 5, "w" + i))));
        }
        try (ReplicatedState state = open("db")) {
            for (int i = 0; i < log.size(); i++) {
                state.apply(1, i, log.get(i));
                if (i == 41) {
                    state.flush();
                }
            }
            try (ReplicatedState crashed = ReplicatedState.open(copy("db", "crashed"), Requests.SMALL)) {
                assertThat(crashed.applied().index()).isEqualTo(41);
                for (int i = 0; i < log.size(); i++) {
                    if (!crashed.isApplied(i)) {
                        crashed.apply(1, i, log.get(i));
                    }
                }
                assertThat(crashed.summary()).isEqualTo(state.summary());
            }
        }
    }

    @Test
    void a_large_entry_that_was_written_in_part_is_finished_when_it_is_applied_again() throws IOException {
        List<Command> commands = new ArrayList<>();
        commands.add(Requests.open("A", 1));
        for (int i = 1; i <= 9; i++) {
            commands.add(as(1, 1, i, 0, put("k", "v" + i)));
        }
        StateLimits stepwise = new StateLimits(Requests.SMALL.store(), 1 << 20, 1 << 10, 1);
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("db"), stepwise);
                ReplicatedState partial = open("partial");
                ReplicatedState whole = open("whole")) {
            whole.apply(1, 0, entry(5_000, commands));
            state.apply(1, 0, entry(5_000, commands));
            assertThat(state.summary()).isEqualTo(whole.summary());
            // As a crash between two steps leaves it: the first six commands, without the entry's position.
            partial.close();
            Path path = parent.resolve("partial");
            PartialEntries.leave(path, entry(5_000, commands), 6);
            try (ReplicatedState again = ReplicatedState.open(path, Requests.SMALL)) {
                assertThat(again.isApplied(0)).isFalse();
                assertThat(again.revision()).isEqualTo(6);
                List<byte[]> answers = again.apply(1, 0, entry(5_000, commands));
                assertThat(answers).hasSize(10);
                assertThat(parse(answers.get(5)).getError().getCode()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
                assertThat(parse(answers.get(6)).getPut().getRevision()).isEqualTo(7);
                assertThat(again.summary()).isEqualTo(whole.summary());
            }
        }
    }

    @Test
    void replaying_a_partly_written_entry_does_not_expire_additional_sessions() {
        List<Command> opens = new ArrayList<>();
        for (int i = 0; i < 3 * SessionTable.EXPIRED_PER_ENTRY_MAX; i++) {
            opens.add(Requests.open("client" + i, 1));
        }
        CommandBatch first = entry(0, opens);
        CommandBatch second =
                entry(SessionTable.RETENTION_MILLIS_DEFAULT, List.of(put("a", "1"), put("a", "2"), put("a", "3")));
        try (ReplicatedState whole = open("whole");
                ReplicatedState partial = open("partial")) {
            whole.apply(1, 0, first);
            whole.apply(1, 1, second);
            partial.apply(1, 0, first);
            partial.close();
            PartialEntries.leave(parent.resolve("partial"), second, 2);
            try (ReplicatedState again = open("partial")) {
                again.apply(1, 1, second);
                assertThat(again.summary()).isEqualTo(whole.summary());
                assertThat(again.figures().sessions()).isEqualTo(2 * SessionTable.EXPIRED_PER_ENTRY_MAX);
            }
        }
    }

    @Test
    void a_checkpoint_holds_all_that_was_applied_and_nothing_later() {
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, entry(put("a", "1")));
            state.flush();
            state.apply(1, 1, entry(put("a", "2")));
            StateSummary then = state.summary();
            assertThat(state.checkpoint(parent.resolve("copy")).position()).isEqualTo(new LogPosition(1, 1));
            state.apply(1, 2, entry(put("a", "3")));
            try (ReplicatedState copy = open("copy")) {
                assertThat(copy.summary()).isEqualTo(then);
                assertThat(value(copy, "a")).isEqualTo("2");
                copy.apply(1, 2, entry(put("a", "3")));
                assertThat(copy.summary()).isEqualTo(state.summary());
            }
            assertThat(value(state, "a")).isEqualTo("3");
        }
    }

    @Test
    void checkpoints_and_flushes_under_load_are_each_a_prefix_of_the_log() throws Exception {
        try (ReplicatedState state = open("db")) {
            AtomicBoolean stop = new AtomicBoolean();
            CompletableFuture<List<LogPosition>> copies = CompletableFuture.supplyAsync(() -> {
                List<LogPosition> held = new ArrayList<>();
                for (int i = 0; i < 5; i++) {
                    state.flush();
                    held.add(state.checkpoint(parent.resolve("copy" + i)).position());
                }
                stop.set(true);
                return held;
            });
            List<Long> hashes = new ArrayList<>();
            for (int i = 0; !stop.get() || i < 10; i++) {
                state.apply(1, i, entry(put("k" + i % 50, "v" + i), put("last", "" + i)));
                hashes.add(state.stateHash());
            }
            List<LogPosition> held = copies.get();
            for (int i = 0; i < held.size(); i++) {
                try (ReplicatedState copy = open("copy" + i)) {
                    long index = held.get(i).index();
                    assertThat(copy.applied()).isEqualTo(held.get(i));
                    if (index >= 0) {
                        assertThat(copy.stateHash()).isEqualTo(hashes.get((int) index));
                        assertThat(value(copy, "last")).isEqualTo("" + index);
                    }
                }
            }
        }
    }

    @Test
    void large_stored_responses_survive_a_restart_and_are_deleted_when_confirmed() {
        Command large = Command.newBuilder()
                .setPut(Requests.putRequest("big", "x".repeat(3_000)).toBuilder()
                        .setPrevKv(true))
                .build();
        List<Response> first = new ArrayList<>();
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, entry(Requests.open("A", 1)));
            for (int i = 1; i <= 20; i++) {
                first.add(parse(state.apply(1, i, entry(as(1, 1, i, 1, large))).get(0)));
            }
            assertThat(state.figures().retainedBytes()).isGreaterThan(19 * 3_000);
            // The session, and a chunk for each response that alone exceeds the session's row: all but the first.
            assertThat(StoreRows.sessionRows(state, parent.resolve("db"))).isEqualTo(20);
        }
        try (ReplicatedState state = open("db")) {
            for (int i = 1; i <= 20; i++) {
                assertThat(parse(state.resolve(ResolveRequest.newBuilder()
                                        .setSessionId(1)
                                        .setSequence(i)
                                        .build())
                                .orElseThrow()
                                .getAnswer()
                                .toByteArray()))
                        .isEqualTo(first.get(i - 1));
            }
            state.apply(1, 21, entry(as(1, 1, 21, 21, put("a", "1"))));
            assertThat(state.figures().retainedBytes()).isLessThan(400);
        }
        try (ReplicatedState state = open("db")) {
            assertThat(state.figures().retainedBytes()).isLessThan(400);
            assertThat(state.figures().sessions()).isEqualTo(1);
            assertThat(StoreRows.sessionRows(state, parent.resolve("db"))).isEqualTo(1);
        }
    }

    @Test
    void confirmed_responses_of_out_of_order_writes_do_not_reappear_after_a_restart() {
        int writes = 200;
        int confirmed = 197;
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, entry(Requests.open("A", 1)));
            for (int i = 0; i < writes; i += 2) {
                state.apply(1, 1 + i, entry(as(1, 1, i + 2, 1, put("k", "v")), as(1, 1, i + 1, 1, put("k", "v"))));
            }
            state.apply(1, writes + 1, entry(as(1, 1, writes + 1, confirmed + 1, put("k", "v"))));
        }
        try (ReplicatedState state = open("db")) {
            Response again = parse(
                    state.apply(1, writes + 2, entry(Requests.open("A", 1))).get(0));
            assertThat(again.getOpenSession().getUnconfirmedList())
                    .isEqualTo(LongStream.rangeClosed(confirmed + 1, writes + 1)
                            .boxed()
                            .toList());
        }
    }

    private ReplicatedState open(String name) {
        return ReplicatedState.open(parent.resolve(name), Requests.SMALL);
    }

    private Path copy(String from, String name) throws IOException {
        Path to = Files.createDirectory(parent.resolve(name));
        try (Stream<Path> files = Files.list(parent.resolve(from))) {
            for (Path file : files.filter(f -> !f.endsWith("LOCK")).toList()) {
                Files.copy(file, to.resolve(file.getFileName().toString()));
            }
        }
        return to;
    }

    private static String value(ReplicatedState state, String key) {
        try (ReadView view = state.readAt(0)) {
            var kv = view.get(ByteString.copyFromUtf8(key).toByteArray());
            return kv == null ? "" : new String(kv.value(), StandardCharsets.UTF_8);
        }
    }
}
