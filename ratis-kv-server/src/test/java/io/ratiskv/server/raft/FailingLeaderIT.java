package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.membership.GroupMember;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, over real Ratis, the ways in which a leader gives way. */
class FailingLeaderIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path root;

    @Test
    void a_leader_that_cannot_read_an_entry_for_a_follower_stops_once_the_others_are_a_majority() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            for (String id : IDS) {
                group.start(id);
            }
            group.putIncompressible("fill", 30);
            group.awaitAllApplied();
            GroupMember added = group.startOutside("n4");
            String leader = group.leader();
            String intact = leader.equals("n1") ? "n2" : "n1";
            try (Stream<Path> files = Files.walk(group.directoryOf(leader))) {
                Path segment = files.filter(
                                file -> file.getFileName().toString().startsWith("log_0-"))
                        .findFirst()
                        .orElseThrow();
                byte[] bytes = Files.readAllBytes(segment);
                bytes[bytes.length / 2] ^= 1;
                Files.write(segment, bytes);
            }

            group.stop(intact);
            beginAdding(group.member(leader), added);
            await().during(Duration.ofSeconds(4)).atMost(LocalGroup.TIMEOUT).until(group.faults::isEmpty);
            group.start(intact);

            await().atMost(LocalGroup.TIMEOUT).until(() -> !group.faults.isEmpty());
            assertThat(group.faults.get(0)).startsWith(leader + ": The Raft log cannot be read");
        }
    }

    @Test
    void while_a_member_is_being_added_a_leader_can_resign_to_the_preferred_member_or_step_down() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            for (String id : IDS) {
                group.start(id);
            }
            GroupMember absent = group.startOutside("n4");
            group.stop("n4");
            String first = group.leader();
            group.awaitAllApplied();
            RatisMember leader = group.member(first);
            String preferred = first.equals("n3") ? "n2" : "n3";
            leader.handOver().prefers(preferred::equals);
            beginAdding(leader, absent);

            assertThat(leader.handOver().resignToAnother(Duration.ofSeconds(3))).isTrue();
            await().atMost(LocalGroup.TIMEOUT).until(group::leader, preferred::equals);

            RatisMember successor = group.member(preferred);
            long term = successor.log().status().term();
            beginAdding(successor, absent);
            successor.handOver().stepDown();
            await().atMost(LocalGroup.TIMEOUT)
                    .until(successor.log()::status, status -> !status.isLeader() || status.term() > term);
            assertThat(group.faults).isEmpty();
        }
    }

    private static void beginAdding(RatisMember leader, GroupMember added) {
        List<GroupMember> members = leader.group().configuration().members();
        var unused = leader.group()
                .change(
                        members,
                        Stream.concat(members.stream(), Stream.of(added)).toList());
        await().atMost(LocalGroup.TIMEOUT)
                .until(() -> leader.silences().containsKey(added.id().raftId()));
    }
}
