package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.apply.ReplicatedState;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedStoreIT {
    @TempDir
    Path root;

    @Test
    void a_member_that_stopped_before_it_decided_about_damage_rebuilds_its_store_at_the_next_start() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 1)) {
            RatisMember member = group.start("n1");
            group.put("before", 1);
            long revision = member.state().get().revision();
            group.stop("n1");
            Files.writeString(group.directoryOf("n1").resolve("store").resolve("DAMAGED"), "found by a write");

            member = group.start("n1");
            group.put("after", 1);

            ReplicatedState state = member.state().get();
            assertThat(state.damage().found()).isEmpty();
            assertThat(state.revision()).isEqualTo(revision + 1);
            assertThat(group.faults).isEmpty();
        }
    }
}
