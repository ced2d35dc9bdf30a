package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.FutureRevisionException;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.RangeCursor;
import io.ratiskv.server.mvcc.RangeQuery;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.storage.StoreClosedException;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.UnknownFormatException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What entries do to the state of a member, and what those see who read it meanwhile. */
class ReplicatedStateTest {
    @TempDir
    Path parent;

    @Test
    void an_empty_store_is_at_revision_1_and_nothing_is_applied() {
        try (ReplicatedState state = open("db")) {
            assertThat(state.summary()).isEqualTo(new StateSummary(LogPosition.BEFORE_FIRST, 1, 0, 0, 0));
            assertThat(state.isApplied(0)).isFalse();
            assertThatThrownBy(() -> state.readAt(2)).isInstanceOf(FutureRevisionException.class);
        }
    }

    @Test
    void an_entry_that_is_applied_already_is_refused() {
        try (ReplicatedState state = open("db")) {
            state.apply(3, 7, entry(put("a", "1")));
            assertThat(state.applied()).isEqualTo(new LogPosition(3, 7));
            assertThat(state.isApplied(7)).isTrue();
            assertThat(state.isApplied(8)).isFalse();
            assertThatThrownBy(() -> state.apply(3, 7, entry(put("a", "2"))))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> state.applyNothing(3, 6)).isInstanceOf(IllegalArgumentException.class);
            assertThat(state.revision()).isEqualTo(2);
        }
    }

    @Test
    void an_unknown_entry_format_is_named_and_changes_nothing() {
        try (ReplicatedState state = open("db")) {
            CommandBatch later = entry(put("a", "1")).toBuilder().setFormat(99).build();
            assertThatThrownBy(() -> state.apply(1, 5, later))
                    .isInstanceOf(UnknownFormatException.class)
                    .hasMessageContaining("entry 5")
                    .hasMessageContaining("format 99");
            assertThat(state.applied()).isEqualTo(LogPosition.BEFORE_FIRST);
        }
    }

    @Test
    void a_store_takes_the_highest_format_of_its_entries_and_an_older_build_refuses_to_open_it() {
        StateLimits older = Requests.SMALL.reading(new LogFormats(2, 2, command -> 2));
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, inFormat(2, put("a", "1")));
            assertThat(state.format()).isEqualTo(2);
        }
        try (ReplicatedState state = ReplicatedState.open(parent.resolve("db"), older)) {
            assertThat(state.format())
                    .as("nothing new was used: both builds have it")
                    .isEqualTo(2);
        }
        try (ReplicatedState state = open("db")) {
            state.apply(1, 1, inFormat(3, put("a", "2")));
            state.apply(1, 2, inFormat(2, put("a", "3")));
            assertThat(state.format()).isEqualTo(3);
        }
        assertThatThrownBy(() -> ReplicatedState.open(parent.resolve("db"), older))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("has format 3, but this build reads format 2 only");
    }

    @Test
    void the_initial_format_follows_the_build_of_the_leader_only_until_the_first_write() {
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, inFormat(2));
            assertThat(state.beganWith()).isEqualTo(2);
            state.apply(1, 1, inFormat(2).toBuilder().setWriterReads(3).build());
            assertThat(state.beganWith()).isEqualTo(3);
            state.apply(1, 2, inFormat(2, put("a", "1")));
            state.apply(1, 3, inFormat(2).toBuilder().setWriterReads(4).build());
        }
        try (ReplicatedState state = open("db")) {
            assertThat(state.beganWith())
                    .as("a newer build came when there was something already: it may be taken back")
                    .isEqualTo(3);
        }
    }

    @Test
    void opening_a_session_fixes_the_initial_format_of_the_state() {
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, inFormat(2, Requests.open("A", 1)));
            state.apply(
                    1,
                    1,
                    inFormat(2, put("a", "1")).toBuilder().setWriterReads(3).build());
            assertThat(state.beganWith()).isEqualTo(2);
        }
    }

    private static CommandBatch inFormat(int format, Command... commands) {
        return entry(commands).toBuilder().setFormat(format).build();
    }

    @Test
    void applying_a_no_op_entry_advances_only_the_log_position() {
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, entry(put("a", "1")));
            long hash = state.stateHash();
            state.applyNothing(2, 1);
            assertThat(state.summary()).isEqualTo(new StateSummary(new LogPosition(2, 1), 2, 0, 0, hash));
        }
        try (ReplicatedState state = open("db")) {
            assertThat(state.applied()).isEqualTo(new LogPosition(2, 1));
        }
    }

    @Test
    void a_view_never_changes_while_others_write_scrub_and_flush() throws Exception {
        try (ReplicatedState state = open("db")) {
            AtomicBoolean stop = new AtomicBoolean();
            // Every entry gives all keys the same value, so any mixture of two entries would show.
            CompletableFuture<Integer> reader = CompletableFuture.supplyAsync(() -> {
                int reads = 0;
                while (!stop.get()) {
                    reads += EqualValues.check(state);
                }
                return reads;
            });
            for (int i = 0; i < 400; i++) {
                List<Command> commands = new ArrayList<>();
                commands.add(EqualValues.putAll("v" + i));
                if (i % 10 == 9) {
                    commands.add(Command.newBuilder()
                            .setCompact(CompactRequest.newBuilder().setRevision(state.revision()))
                            .build());
                }
                state.apply(1, i, entry(0, commands));
                state.scrub(50);
                if (i % 50 == 0) {
                    state.flush();
                }
            }
            stop.set(true);
            assertThat(reader.get()).isPositive();
        }
    }

    @Test
    void a_view_that_compaction_has_passed_is_refused_but_a_cursor_continues() {
        try (ReplicatedState state = open("db")) {
            state.apply(1, 0, entry(put("a", "1"), put("b", "1")));
            RangeQuery all = RangeQuery.all(KeyInterval.of(new byte[] {1}, new byte[1]));
            try (ReadView view = state.readAt(0);
                    RangeCursor begun = view.range(all);
                    RangeCursor late = view.range(all)) {
                assertThat(begun.next(1).keyVersions()).hasSize(1);
                Command delete = Command.newBuilder()
                        .setDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(Requests.bytes("a"))
                                .setRangeEnd(Requests.bytes("z")))
                        .build();
                Command compact = Command.newBuilder()
                        .setCompact(CompactRequest.newBuilder().setRevision(4))
                        .build();
                state.apply(1, 1, entry(delete, compact));
                assertThat(state.scrub(100)).isFalse();
                assertThat(begun.next(1).keyVersions()).hasSize(1);
                assertThatThrownBy(() -> late.next(1)).isInstanceOf(CompactedException.class);
                assertThatThrownBy(() -> view.get(new byte[] {'a'})).isInstanceOf(CompactedException.class);
            }
        }
    }

    @Test
    void closing_the_state_fails_concurrent_readers_with_store_closed_exception() throws Exception {
        ReplicatedState state = open("db");
        state.apply(1, 0, entry(EqualValues.putAll("v")));
        List<CompletableFuture<Boolean>> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            readers.add(CompletableFuture.supplyAsync(() -> {
                try {
                    while (true) {
                        EqualValues.check(state);
                    }
                } catch (StoreClosedException e) {
                    return true;
                }
            }));
        }
        ReadView held = state.readAt(0);
        assertThat(held.get(EqualValues.KEY)).isNotNull();
        state.close();
        for (CompletableFuture<Boolean> reader : readers) {
            assertThat(reader.get()).isTrue();
        }
        assertThatThrownBy(() -> held.get(EqualValues.KEY)).isInstanceOf(StoreClosedException.class);
        assertThatThrownBy(() -> state.apply(1, 1, entry(put("a", "1")))).isInstanceOf(StoreClosedException.class);
        state.close();
    }

    @Test
    void the_hash_distinguishes_states_that_differ_only_in_an_answer_or_a_value() {
        try (ReplicatedState one = open("one");
                ReplicatedState other = open("other")) {
            one.apply(1, 0, entry(put("a", "1")));
            other.apply(1, 0, entry(put("a", "2")));
            assertThat(one.stateHash()).isNotEqualTo(other.stateHash());
        }
    }

    private ReplicatedState open(String name) {
        return ReplicatedState.open(parent.resolve(name), Requests.SMALL);
    }
}
