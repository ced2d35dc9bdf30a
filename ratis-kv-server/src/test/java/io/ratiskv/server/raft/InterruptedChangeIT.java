package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.membership.GroupMember;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes between one member and two, in which every majority needs both. */
class InterruptedChangeIT {
    @TempDir
    Path root;

    @Test
    void a_member_receives_its_removal_only_after_the_remaining_member_has_stored_it_and_then_leaves()
            throws Exception {
        HangingDisk disk = new HangingDisk();
        try (LocalGroup group = new LocalGroup(root, 1)) {
            group.give("n1", disk);
            List<GroupMember> both = growToTwo(group);
            RatisMember n1 = group.member("n1");
            RatisMember n2 = group.member("n2");
            disk.hang();
            try {
                n1.group().change(both, both.subList(0, 1));
                eventually().until(() -> n1.group().configuration().changing());

                eventually().during(Duration.ofMillis(700)).until(n2::admitted);
            } finally {
                disk.goOn();
            }

            eventually().until(() -> !group.faults.isEmpty());
            assertThat(group.faults).allMatch(fault -> fault.startsWith("n2: This member was removed"));
            group.put("alone", 1);
        }
    }

    @Test
    void a_member_that_has_founded_its_cluster_alone_waits_for_votes_once_it_needs_them() throws Exception {
        Method timeout = Class.forName("org.apache.ratis.server.impl.RaftServerImpl")
                .getDeclaredMethod("getRandomElectionTimeout");
        timeout.setAccessible(true);
        try (LocalGroup group = new LocalGroup(root, 1)) {
            growToTwo(group);
            group.stop("n2");
            group.stop("n1");

            // A refused connection would end Ratis' first election, and with it the short timeout.
            try (ServerSocket silent = new ServerSocket(group.raftPort("n2"), 1, InetAddress.getLoopbackAddress())) {
                TimeDuration wait =
                        (TimeDuration) timeout.invoke(group.start("n1").division());

                assertThat(wait.toLong(TimeUnit.MILLISECONDS))
                        .as("the wait for %s", silent)
                        .isGreaterThanOrEqualTo(LocalGroup.ELECTION_TIMEOUT.toMillis());
            }
        }
    }

    private static List<GroupMember> growToTwo(LocalGroup group) throws Exception {
        RatisMember n1 = group.start("n1");
        group.put("before", 1);
        List<GroupMember> both = List.of(n1.group().configuration().members().get(0), group.startOutside("n2"));
        assertThat(n1.group().change(both.subList(0, 1), both)).succeedsWithin(TIMEOUT);
        group.awaitAllApplied();
        return both;
    }
}
