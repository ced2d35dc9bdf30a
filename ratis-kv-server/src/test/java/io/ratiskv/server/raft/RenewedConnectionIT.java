package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three members, and the disk of the one that follows stands still. */
class RenewedConnectionIT {

    @TempDir
    Path root;

    @Test
    void entries_that_come_again_over_a_new_connection_are_not_acknowledged_before_they_are_on_disk() throws Exception {
        ExitUtils.disableSystemExit();
        List<Integer> ports = FreePorts.free(3);
        List<GroupMember> group = List.of(
                OneMember.at("n1", ports.get(0)), OneMember.at("n2", ports.get(1)), OneMember.at("n3", ports.get(2)));
        // Never started: the two others are a majority only together.
        List<HangingDisk> disks = List.of(new HangingDisk(), new HangingDisk());
        try (OneMember n1 = new OneMember(root.resolve("n1"), group.get(0), group, disks.get(0));
                OneMember n2 = new OneMember(root.resolve("n2"), group.get(1), group, disks.get(1))) {
            await().until(() -> n1.leads() || n2.leads());
            OneMember leader = n1.leads() ? n1 : n2;
            OneMember follower = n1.leads() ? n2 : n1;
            HangingDisk disk = disks.get(n1.leads() ? 1 : 0);
            leader.put("before", 1).get();

            disk.hang();
            CompletableFuture<?> write = leader.put("written", 1);
            await("the follower to have it").until(disk::isWaitedFor);
            CompletableFuture<Void> renewal;
            try (ReceivedEntries received = new ReceivedEntries()) {
                renewal = CompletableFuture.runAsync(
                        () -> leader.ratis.reconnect(follower.address.id().raftId()));
                await("it to come again").until(() -> received.direct.get() + received.overGrpc.get() > 0);
            }
            await("nothing, while the entry is not on disk")
                    .during(Duration.ofMillis(500))
                    .until(() -> !write.isDone());

            disk.goOn();
            await().until(write::isDone);
            assertThat(write).isCompleted();
            renewal.join();
        }
    }
}
