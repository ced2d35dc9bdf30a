package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongFunction;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log has ten entries in each term: 0 to 9 in term 1, 10 to 19 in term 2, and so on. */
class TermHistoryTest {
    @Test
    void each_snapshot_continues_the_history_of_the_previous_one_without_its_log() {
        TermHistory first = stored(TermHistory.NONE.upTo(entry(14), TermHistoryTest::entry), 14);
        TermHistory second = stored(first.upTo(entry(30), index -> index > 14 ? entry(index) : null), 30);

        for (long index = 0; index <= 30; index++) {
            assertThat(second.nearest(index)).isEqualTo(entry(index));
        }
        assertThat(second.nearest(99)).isEqualTo(entry(30));
    }

    @Test
    void a_snapshot_of_an_earlier_release_knows_only_its_last_entry() {
        TermHistory history = stored(TermHistory.NONE, 14).upTo(entry(25), TermHistoryTest::entry);

        assertThat(history.nearest(3)).isEqualTo(entry(14));
        assertThat(history.nearest(19)).isEqualTo(entry(19));
    }

    @Test
    void nothing_is_claimed_about_entries_before_a_gap_in_the_log() {
        TermHistory history = stored(TermHistory.NONE, 4).upTo(entry(35), index -> index > 22 ? entry(index) : null);

        assertThat(history.nearest(15)).isEqualTo(entry(23));
    }

    @Test
    void a_snapshot_that_replaces_one_at_the_same_index_keeps_the_history() {
        TermHistory history = TermHistory.NONE.upTo(entry(14), TermHistoryTest::entry);

        assertThat(history.upTo(entry(14), index -> null).toMessages()).isEqualTo(history.toMessages());
    }

    @Test
    void only_the_newest_terms_are_kept() {
        TermHistory history = TermHistory.NONE.upTo(entry(10L * TermHistory.TERMS_MAX), TermHistoryTest::entry);

        assertThat(history.toMessages()).hasSize(TermHistory.TERMS_MAX);
        assertThat(history.nearest(0)).isEqualTo(entry(10));
    }

    @Test
    void a_term_that_begins_at_another_index_is_a_conflict_for_both_sides(@TempDir Path root) throws IOException {
        TermHistory early = onDisk(root.resolve("early"), 5, 19);
        TermHistory late = onDisk(root.resolve("late"), 10, 19);

        assertThat(early.conflictWith(late)).isEqualTo(TermIndex.valueOf(2, 5));
        assertThat(late.conflictWith(early)).isEqualTo(TermIndex.valueOf(1, 5));
    }

    @Test
    void histories_that_know_different_parts_of_one_log_do_not_conflict(@TempDir Path root) throws IOException {
        TermHistory whole = onDisk(root, 10, 19);
        Path log = DataDirectory.groupDirectory(root, "old").resolve("current");
        TermHistory afterUpgrade = stored(TermHistory.NONE, 14)
                .upTo(entry(19), TermHistoryTest::entry)
                .sampledFrom(log);

        assertThat(afterUpgrade.toMessages()).allMatch(TermStart::hasSample);
        assertThat(whole.conflictWith(afterUpgrade)).isNull();
        assertThat(whole.conflictWith(onDisk(root.resolve("short"), 10, 7))).isNull();
        assertThat(whole.conflictWith(TermHistory.NONE)).isNull();
    }

    @Test
    void a_damaged_entry_leaves_its_term_without_a_sample(@TempDir Path root) throws IOException {
        onDisk(root, 10, 19);
        Path log = DataDirectory.groupDirectory(root, "old").resolve("current");
        Files.write(log.resolve("log_0-9"), new byte[100]);

        assertThat(TermHistory.NONE
                        .upTo(entry(19), TermHistoryTest::entry)
                        .sampledFrom(log)
                        .toMessages())
                .extracting(TermStart::hasSample)
                .containsExactly(false, true);
    }

    private static TermHistory onDisk(Path root, long startOfTerm2, long committed) throws IOException {
        WrittenDisk disk = new WrittenDisk(root);
        LongFunction<CommandBatch> commands =
                index -> CommandBatch.newBuilder().setLogTimeMs(index).build();
        disk.segment(1, 0, startOfTerm2 - 1, false, commands);
        disk.segment(2, startOfTerm2, 19, true, commands);
        return StoredHistory.read(DataDirectory.groupDirectory(root, "old"), committed);
    }

    private static TermHistory stored(TermHistory history, long index) {
        return TermHistory.of(SnapshotManifest.newBuilder()
                .setTerm(entry(index).getTerm())
                .setIndex(index)
                .addAllTerms(history.toMessages())
                .build());
    }

    private static TermIndex entry(long index) {
        return TermIndex.valueOf(index / 10 + 1, index);
    }
}
