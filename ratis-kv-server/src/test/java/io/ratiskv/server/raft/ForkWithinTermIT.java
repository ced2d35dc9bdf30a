package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.disk.WrittenDisk;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member returns to a real leader of a later term, which has no reason to send any of its entries again. */
class ForkWithinTermIT {
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 2"})
    void only_the_member_whose_last_commands_differ_stops(boolean grpcAlone, int laterElections, @TempDir Path root)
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
            // Each election appends an entry without commands, which is the same on both sides of the fork.
            for (int election = 0; election < laterElections; election++) {
                String leader = group.leader();
                long before = group.member(leader).logEnd();
                group.stop(leader);
                group.start(leader);
                eventually().until(() -> group.member("n1").log().status().appliedIndex() > before);
                group.awaitAllApplied();
            }
            RatisMember original = group.member("n1");
            long end = original.logEnd();
            File log = original.division().getRaftStorage().getStorageDir().getCurrentDir();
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
            assertThat(forked.logEnd()).isEqualTo(end);
            group.stop("n1");
            group.faults.clear();
        }
    }
}
