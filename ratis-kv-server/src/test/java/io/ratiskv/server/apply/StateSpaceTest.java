package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.mvcc.KeyRewriter;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateSpaceTest {
    private static final int STATES = 200;
    private static final int KEYS = 500;
    private static final int VALUE_LENGTH = 10_000;

    @TempDir
    Path directory;

    private long index;

    @Test
    void the_size_of_compacted_history_is_reported_and_reclaimed_by_a_rewrite() {
        Random random = new Random(1);
        try (ReplicatedState state = ReplicatedState.open(directory, Requests.SMALL)) {
            for (int i = 0; i < STATES; i++) {
                StringBuilder value = new StringBuilder();
                random.ints(VALUE_LENGTH, 'a', 'z').forEach(c -> value.append((char) c));
                apply(state, Requests.put("key", value.toString()));
            }
            state.flush();
            assertThat(state.space().history().bytes(0, state.compactRevision()))
                    .isLessThan(VALUE_LENGTH);

            apply(
                    state,
                    Command.newBuilder()
                            .setCompact(CompactRequest.newBuilder().setRevision(state.revision()))
                            .build());
            assertThat(state.space().history().bytes(0, state.compactRevision()))
                    .isGreaterThan(STATES * VALUE_LENGTH / 4);

            while (state.scrub(STATES)) {
                // Until all is freed.
            }
            // The size is not asserted here, because this flush may start a compaction in the background.
            state.flush();
            assertThat(state.space().rewriteHistory()).isTrue();
            assertThat(state.space().history().bytes(0, state.compactRevision()))
                    .isLessThan(VALUE_LENGTH);
        }
    }

    @Test
    void only_the_tables_around_replaced_rows_are_rewritten() {
        try (ReplicatedState state = loaded()) {
            long before = state.space().size().tableBytes();
            put(state, 0);
            put(state, KEYS - 1);
            state.flush();

            KeyRewriter.Progress progress = state.space().rewriteKeys(Long.MAX_VALUE);

            assertThat(progress.passEnded()).isTrue();
            assertThat(progress.passRevision()).isEqualTo(state.revision());
            assertThat(progress.bytes()).isPositive().isLessThan(before / 4);
            assertThat(state.space().rewriteKeys(Long.MAX_VALUE).bytes()).isZero();
        }
    }

    @Test
    void a_large_change_is_reclaimed_in_bounded_rounds_even_if_its_history_is_already_deleted() {
        try (ReplicatedState state = loaded()) {
            long before = state.space().size().tableBytes();
            shrinkAllAndCompact(state);
            long budget = before / 4;

            KeyRewriter.Progress progress = state.space().rewriteKeys(budget);
            assertThat(progress.passDone()).isStrictlyBetween(0.0, 1.0);
            assertThat(progress.bytes()).isLessThan(before / 2);
            for (int round = 0; round < 10 && !progress.passEnded(); round++) {
                progress = state.space().rewriteKeys(budget);
            }

            assertThat(progress.passEnded()).isTrue();
            state.space().rewriteHistory();
            assertThat(state.space().size().tableBytes()).isLessThan(before / 10);
        }
    }

    @Test
    void rows_that_were_replaced_before_a_restart_are_reclaimed() {
        long before;
        try (ReplicatedState state = loaded()) {
            before = state.space().size().tableBytes();
            shrinkAllAndCompact(state);
        }
        try (ReplicatedState state = ReplicatedState.open(directory, Requests.SMALL)) {
            state.space().rewriteKeys(Long.MAX_VALUE);
            state.space().rewriteHistory();
            assertThat(state.space().size().tableBytes()).isLessThan(before / 10);
        }
    }

    /** About twenty tables, after the sweep that each process makes once. */
    private ReplicatedState loaded() {
        ReplicatedState state = ReplicatedState.open(directory, Requests.SMALL);
        for (int i = 0; i < KEYS; i++) {
            put(state, i);
        }
        state.flush();
        state.space().rewriteKeys(Long.MAX_VALUE);
        return state;
    }

    private void put(ReplicatedState state, int key) {
        StringBuilder value = new StringBuilder();
        new Random(index).ints(VALUE_LENGTH, '!', '~').forEach(c -> value.append((char) c));
        apply(state, Requests.put("key/" + (1_000 + key), value.toString()));
    }

    private void shrinkAllAndCompact(ReplicatedState state) {
        for (int i = 0; i < KEYS; i++) {
            apply(state, Requests.put("key/" + (1_000 + i), "small"));
        }
        apply(
                state,
                Command.newBuilder()
                        .setCompact(CompactRequest.newBuilder().setRevision(state.revision()))
                        .build());
        while (state.scrub(KEYS)) {
            // Until all is freed.
        }
        state.flush();
    }

    private void apply(ReplicatedState state, Command command) {
        state.apply(
                1,
                ++index,
                CommandBatch.newBuilder()
                        .setFormat(LogFormat.VERSION)
                        .addCommands(command)
                        .build());
    }
}
