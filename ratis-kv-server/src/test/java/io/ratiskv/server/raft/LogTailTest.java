package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.workaround.CatchUpRetention;
import org.junit.jupiter.api.Test;

class LogTailTest {
    private final CatchUpRetention retention = new CatchUpRetention(
            new SnapshotArchive("test", 2), new CatchUpRetention.Bounds(1_000_000, 1_000_000), index -> 0);
    private final LogTail tail = new LogTail(100, retention, new AbsentVoters(0, index -> 0));

    @Test
    void a_fixed_number_of_entries_stays_behind_a_snapshot() {
        assertThat(tail.replaced(1_000, 1_010)).isEqualTo(910);
        assertThat(tail.replaced(2_000, 2_500)).isEqualTo(2_000);
    }

    @Test
    void while_space_is_short_everything_that_a_snapshot_holds_goes() {
        tail.spaceIsShort(true);
        assertThat(tail.replaced(1_000, 1_010)).isEqualTo(1_000);
    }

    @Test
    void what_ratis_has_yet_to_read_stays_whatever_a_snapshot_holds() {
        tail.spaceIsShort(true);
        assertThat(tail.replaced(1_000, 999)).isEqualTo(999);
    }

    @Test
    void a_young_log_loses_nothing() {
        assertThat(tail.replaced(50, 50)).isNegative();
    }
}
