package io.ratiskv.cli.command.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StepwiseDeleteTest {
    private final ByteArrayOutputStream notes = new ByteArrayOutputStream();
    private final Console console = TestConsole.of(Path.of(""), new ByteArrayOutputStream(), notes);
    private final MemoryKv db = new MemoryKv();

    @BeforeEach
    void a_hundred_keys_and_one_beside() {
        for (int i = 0; i < 100; i++) {
            db.put("job/" + i, "x");
        }
        db.put("other", "x");
    }

    @Test
    void a_range_within_the_limit_is_deleted_without_a_notice() {
        assertThat(new StepwiseDelete(db, List::of, console)
                        .run(Delete.prefix("job/"))
                        .deleted())
                .isEqualTo(100);
        assertThat(notes.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void a_range_over_the_limit_is_deleted_in_steps_with_a_notice() {
        db.store().deletesAtMost(7);
        assertThat(new StepwiseDelete(db, List::of, console)
                        .run(Delete.prefix("job/"))
                        .deleted())
                .isEqualTo(100);
        assertThat(db.get("job/0")).isEmpty();
        assertThat(db.get("other")).isPresent();
        assertThat(notes.toString(StandardCharsets.UTF_8)).contains("in steps");
    }

    @Test
    void a_range_that_would_delay_other_writes_is_deleted_in_steps_whose_revisions_are_named() {
        long before = fillBeyondOneStep();

        DeleteResult result = new StepwiseDelete(db, List::of, console).run(Delete.prefix("many/"));

        assertThat(result.deleted()).isEqualTo(StepwiseDelete.STEP + 1);
        assertThat(result.revision()).isEqualTo(before + 2);
        assertThat(notes.toString(StandardCharsets.UTF_8))
                .contains("--revisions " + (before + 1) + ".." + (before + 2));
    }

    @Test
    void a_range_with_a_protected_part_is_not_split_while_the_members_accept_it() {
        long before = fillBeyondOneStep();
        List<ProtectedRange> protectedRanges = List.of(new ProtectedRange(KeyRange.prefix("many/9"), 0));

        DeleteResult result = new StepwiseDelete(db, () -> protectedRanges, console).run(Delete.prefix("many/"));

        assertThat(result.revision()).isEqualTo(before + 1);
    }

    private long fillBeyondOneStep() {
        Op[] puts = IntStream.rangeClosed(0, StepwiseDelete.STEP)
                .mapToObj(i -> Put.of("many/" + i, "x"))
                .toArray(Op[]::new);
        return db.txn(Txn.of(puts)).revision();
    }

    @Test
    void the_step_size_grows_again_after_large_values() {
        int dense = 8;
        int many = 3_000;
        AtomicInteger steps = new AtomicInteger();
        MemoryKv large = new MemoryKv() {
            @Override
            public synchronized DeleteResult delete(Delete delete) {
                boolean touchesDense =
                        get("a/0").isPresent() || get("a/" + (dense - 1)).isPresent();
                store().deletesAtMost(touchesDense ? 1 : many / 2);
                steps.incrementAndGet();
                return super.delete(delete);
            }
        };
        for (int i = 0; i < dense; i++) {
            large.put("a/" + i, "x");
        }
        for (int i = 0; i < many; i++) {
            large.put("b/" + i, "x");
        }
        assertThat(new StepwiseDelete(large, List::of, console)
                        .run(Delete.of(KeyRange.all()))
                        .deleted())
                .isEqualTo(dense + many);
        assertThat(steps).hasValueLessThan(100);
    }

    @Test
    void a_failure_after_some_steps_reports_how_many_keys_were_deleted() {
        AtomicInteger steps = new AtomicInteger();
        MemoryKv failing = new MemoryKv() {
            @Override
            public synchronized DeleteResult delete(Delete delete) {
                DeleteResult result = super.delete(delete);
                if (steps.incrementAndGet() == 3) {
                    throw new UnavailableException("no leader", List.of(), null);
                }
                return result;
            }
        };
        for (int i = 0; i < 100; i++) {
            failing.put("job/" + i, "x");
        }
        failing.store().deletesAtMost(7);
        assertThatThrownBy(() -> new StepwiseDelete(failing, List::of, console).run(Delete.prefix("job/")))
                .isInstanceOf(PartlyDoneException.class)
                .hasMessageMatching("[1-9][0-9]* keys were deleted before this failed: no leader");
    }

    @Test
    void a_delete_that_returns_previous_values_is_not_split_into_steps() {
        db.store().deletesAtMost(7);
        Delete delete = Delete.prefix("job/").returningPrevious();
        assertThatThrownBy(() -> new StepwiseDelete(db, List::of, console).run(delete))
                .isInstanceOf(TooLargeException.class);
        assertThat(db.get("job/0")).isPresent();
    }
}
