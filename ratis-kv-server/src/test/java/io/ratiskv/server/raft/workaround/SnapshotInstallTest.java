package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotInstallTest {
    private final SnapshotInstall install = new SnapshotInstall();

    @Test
    void a_snapshot_in_progress_covers_entries_only_up_to_the_index_at_which_it_began() {
        install.begins(130);
        assertThat(install.holds(129)).isTrue();
        assertThat(install.holds(130)).isTrue();
        assertThat(install.holds(131)).isFalse();
    }

    @Test
    void without_a_snapshot_in_progress_every_entry_is_to_be_applied() {
        assertThat(install.holds(0)).isFalse();
        install.begins(130);
        install.ends();
        assertThat(install.holds(129)).isFalse();
    }
}
