package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.SmallDisk;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaves the leader less free space than its reserve while a second member is down. Needs permission to mount. */
@Tag("soak")
class ShortDiskIT {
    /** So large that the member reclaims no space before the disk shrinks. */
    private static final int DISK_MIB = 512;

    private static final int FREE_MIB = 12;

    /** Logged at 36 tables, where RocksDB's defaults block writes. They block flushes at 19. Each snapshot adds one. */
    private static final String WARNING = "its compaction is far behind";

    private static final int SNAPSHOTS_AFTER_WARNING = 4;
    private static final int SNAPSHOTS_MAX = 80;

    @Test
    void a_leader_without_space_for_compactions_renews_leases_and_takes_snapshots() throws IOException {
        Optional<SmallDisk> mounted =
                SmallDisk.mount(Path.of("target/jepsen-disks/short-disk").toAbsolutePath(), DISK_MIB);
        RequiredTools.require(mounted.isPresent(), "this user may not mount a small disk");
        try (SmallDisk disk = mounted.orElseThrow();
                LocalCluster cluster = LocalCluster.start(spec(disk));
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            Member member = cluster.member("n1");
            long lease = client.leases().grantOnce(Duration.ofHours(1));
            client.put("before", "1");
            // Messages share their tables with leases, so that merging a renewal needs more space than a small
            // compaction may use.
            client.queues().define(QueueSpec.of("mail"));
            byte[] body = new byte[500_000];
            new Random(1).nextBytes(body);
            client.queues().send(Message.to("mail").body(body));
            await("n1 to lead").ignoreExceptions().until(() -> {
                client.admin().change(MembershipChange.moveLeader("n1"));
                return cluster.awaitLeader(TIMEOUT).id().equals("n1");
            });
            cluster.member("n3").kill();
            // In one step. While a disk fills gradually, the member moves the message to the last level, and can then
            // merge the renewals with each other.
            long freeMib = Files.getFileStore(disk.path()).getUsableSpace() >> 20;
            disk.resize((int) (DISK_MIB - freeMib + FREE_MIB));
            await("the alarm")
                    .until(() -> member.status()
                            .filter(status -> status.getAlarmsCount() > 0)
                            .isPresent());

            // No fixed number will do, because the store counts its tables only every 100 ms.
            for (int i = 0, warned = 0; i < SNAPSHOTS_MAX && warned <= SNAPSHOTS_AFTER_WARNING; i++) {
                client.leases().keepAlive(lease);
                cluster.awaitServing(member, TIMEOUT);
                member.takeSnapshot(TIMEOUT);
                warned += member.process().log().contains(WARNING) ? 1 : 0;
            }
            assertThat(client.get("before")).isPresent();
            assertThat(member.process().log()).contains(WARNING);

            disk.resize(DISK_MIB);
            client.put("after", "1");
            cluster.member("n3").start();
            cluster.awaitSameState(TIMEOUT);
            cluster.requireAlive();
        }
    }

    private static ClusterSpec spec(SmallDisk disk) {
        return Scenario.spec("short-disk")
                .setting("n1", "storage.min-free-bytes", "64MiB")
                .setting("n1", "storage.critical-free-bytes", "32MiB")
                .dataDirectory("n1", disk.path().resolve("data"));
    }
}
