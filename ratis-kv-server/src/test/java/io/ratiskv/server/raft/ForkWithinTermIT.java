package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.disk.WrittenDisk;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member returns to a real leader of a later term, which has no reason to send any of its entries again. */
class ForkWithinTermIT {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_the_member_whose_last_entry_has_other_commands_stops(boolean grpcAlone, @TempDir Path root)
            throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            if (grpcAlone) {
                group.useGrpcAlone();
            }
            List<String> all = List.of("n1", "n2", "n3");
            for (String id : all) {
                group.start(id);
            }
            group.put("key", 1);
            long written = group.member(group.leader()).logEnd();
            eventually().until(() -> group.member("n1").log().status().appliedIndex() >= written);
            group.awaitAllApplied();
            File log = group.member("n1")
                    .division()
                    .getRaftStorage()
                    .getStorageDir()
                    .getCurrentDir();
            group.stop("n1");
            group.stop("n2");
            group.stop("n3");
            WrittenDisk.replaceCommands(log.toPath(), written);
            group.start("n2");
            group.start("n3");
            group.put("later", 1);
            assertThat(group.faults).isEmpty();

            RatisMember forked = group.start("n1");

            eventually().until(() -> !group.faults.isEmpty());
            assertThat(group.faults).allMatch(fault -> fault.startsWith("n1: A leader contradicts"));
            assertThat(forked.logEnd()).isEqualTo(written);
            group.stop("n1");
            group.faults.clear();
        }
    }
}
