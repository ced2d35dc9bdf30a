package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.SmallDisk;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster runs out of space and recovers through client deletes or consumers alone. */
class SpaceIT {
    private static final Duration REFUSED_FOR = Duration.ofSeconds(4);
    private static final int VALUE_BYTES = 32 * 1024;
    private static final int WRITERS = 4;
    private static final int DISK_MIB = 128;
    private static final long MIB = 1 << 20;

    // SpacePolicyTest and WriteAdmissionTest of the server have its rules.
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("soak")
    void client_deletes_alone_recover_from_an_exceeded_storage_quota_without_data_loss(int members) {
        ClusterSpec spec = spec("space-quota").members(members).setting("storage.quota-bytes", "40MiB");
        fillAndRecover(spec);
    }

    @Test
    @Tag("soak")
    void full_disks_are_recovered_with_client_deletes_alone_and_no_member_dies() {
        List<SmallDisk> disks = new ArrayList<>();
        try {
            ClusterSpec spec = spec("space-disk")
                    .setting("storage.min-free-bytes", DISK_MIB / 4 + "MiB")
                    .setting("storage.critical-free-bytes", DISK_MIB / 8 + "MiB")
                    // Members require that seven write buffers and half of the critical bytes fit into the minimum.
                    .setting("storage.write-buffer-bytes", DISK_MIB / 48 + "MiB");
            for (int i = 1; i <= 3; i++) {
                disks.add(disk("space-" + i));
                spec.dataDirectory("n" + i, disks.get(i - 1).path().resolve("data"));
            }
            fillAndRecover(spec);
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }

    @Test
    @Tag("soak")
    void a_backlog_that_has_filled_the_disk_is_drained_by_a_new_consumer_that_stores_half_of_each_message() {
        try (SmallDisk disk = disk("space-backlog")) {
            ClusterSpec spec = spec("space-backlog")
                    .members(1)
                    .setting("storage.min-free-bytes", DISK_MIB / 4 + "MiB")
                    .setting("storage.critical-free-bytes", DISK_MIB / 8 + "MiB")
                    .setting("storage.write-buffer-bytes", DISK_MIB / 48 + "MiB");
            spec.dataDirectory("n1", disk.path().resolve("data"));
            try (LocalCluster cluster = LocalCluster.start(spec);
                    KvClient client = open(cluster);
                    KvClient hasty = Clients.builder(cluster.endpoints(), "sender")
                            .deadline(REFUSED_FOR)
                            .build()) {
                client.queues().define(QueueSpec.of("orders"));
                AsyncQueues sender = hasty.async().queues();
                try (Load fill = Load.concurrent(
                        WRITERS,
                        Load.UNLIMITED,
                        n -> sender.send(Message.to("orders").body(Bytes.of(Load.value(n, VALUE_BYTES)))))) {
                    await("sends to be rejected")
                            .atMost(TIMEOUT.multipliedBy(2))
                            .until(() -> fill.resultSoFar().failed(OutOfSpaceException.class) >= WRITERS);
                }

                ConsumeHandle consumer = client.queues()
                        .consume(
                                Consume.from("orders").workers(WRITERS),
                                (message, tx) -> tx.put(
                                        Bytes.of("half/" + message.id()),
                                        Bytes.of(Load.value(message.id(), VALUE_BYTES / 2))));
                try (consumer) {
                    await("the backlog to be drained")
                            .atMost(TIMEOUT.multipliedBy(2))
                            .until(() ->
                                    client.queues().details("orders").info().messages() == 0);
                }
                client.put("after", "1");
                cluster.requireAlive();
            }
        }
    }

    @Test
    @Tag("soak")
    void a_follower_whose_disk_runs_full_is_named_in_rejections_stays_alive_and_blocks_no_write_once_it_is_down()
            throws IOException {
        try (SmallDisk disk = disk("space-follower")) {
            ClusterSpec spec = spec("space-follower");
            spec.setting("n3", "storage.min-free-bytes", "48MiB");
            spec.setting("n3", "storage.critical-free-bytes", "24MiB");
            spec.dataDirectory("n3", disk.path().resolve("data"));
            try (LocalCluster cluster = LocalCluster.start(spec);
                    KvClient client = open(cluster)) {
                Member leader = cluster.awaitLeader(TIMEOUT);
                if (leader.id().equals("n3")) {
                    leader.kill();
                    cluster.awaitLeaderOtherThan(leader, TIMEOUT);
                    leader.start();
                    cluster.awaitServing(leader, TIMEOUT);
                }
                OptionalLong process = cluster.member("n3").process().pid();
                client.put("before", "1");
                Path filler = fillUpTo(disk, 20);
                await().untilAsserted(() -> assertThatThrownBy(
                                () -> client.withDeadline(Duration.ofSeconds(5)).put("refused", "1"))
                        .isInstanceOfSatisfying(OutOfSpaceException.class, e -> {
                            assertThat(e).hasMessageContaining("member n3");
                            assertThat(e.setting()).isEqualTo("storage.critical-free-bytes");
                        }));
                client.delete("before");
                assertThat(cluster.member("n3").process().pid()).isEqualTo(process);
                cluster.member("n3").kill();
                await().ignoreExceptions().until(() -> {
                    client.put("without it", "1");
                    return true;
                });
                Files.delete(filler);
                cluster.member("n3").start();
                cluster.awaitServing(cluster.member("n3"), TIMEOUT);
                client.put("after", "1");
                cluster.awaitSameState(TIMEOUT);
            }
        }
    }

    @Test
    @Tag("soak")
    void the_log_stays_bounded_while_a_member_is_down_and_the_member_catches_up_from_a_snapshot() {
        ClusterSpec spec = spec("space-log")
                .setting("snapshot.every-log-bytes", "8MiB")
                .setting("compaction.retain-revisions", "100");
        try (LocalCluster cluster = LocalCluster.start(spec);
                KvClient client = open(cluster)) {
            Member gone = cluster.follower();
            client.put("before", "1");
            gone.kill();
            Random random = new Random(1);
            long largest = 0;
            for (int i = 0; i < 100 * MIB / VALUE_BYTES; i++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                client.put(Put.of("key/" + i % 10, value));
                if (i % 50 == 0) {
                    largest = Math.max(largest, largestLog(cluster, gone));
                }
            }
            // 100 MiB went through it. Two segments, what a snapshot waits for, and what is allocated ahead.
            assertThat(largest).isBetween(4 * MIB, 40 * MIB);
            gone.start();
            cluster.awaitServing(gone, TIMEOUT);
            cluster.awaitSameState(TIMEOUT);
            // Ratis keeps a checksum beside each file that it received.
            assertThat(Directories.files(gone.dataDirectory().resolve("raft")))
                    .as("filled from a snapshot")
                    .anyMatch(file -> file.getFileName().toString().endsWith(".md5")
                            && file.toString().contains("/sm/"));
        }
    }

    /** Writes until the cluster rejects writes, deletes most keys, and expects writes to succeed again. */
    private static void fillAndRecover(ClusterSpec spec) {
        try (LocalCluster cluster = LocalCluster.start(spec);
                KvClient client = open(cluster)) {
            Set<Long> stored = fillUntilRejected(client);
            assertThat(cluster.awaitLeader(TIMEOUT).status().orElseThrow().getAlarmsCount())
                    .isPositive();
            cluster.requireAlive();
            assertStored(client, stored);

            List<Long> deleted =
                    stored.stream().filter(number -> number % 8 != 0).toList();
            Load.concurrent(
                            WRITERS,
                            deleted.size(),
                            n -> client.async().delete(Load.key("fill/", deleted.get((int) n))))
                    .await()
                    .requireNoFailure();
            deleted.forEach(stored::remove);
            await("the alarms to clear")
                    .until(() -> cluster.members().stream()
                            .allMatch(member -> member.status()
                                    .filter(status -> status.getAlarmsCount() == 0)
                                    .isPresent()));
            // The client retries until the cluster accepts the write.
            client.put("after", "1");

            AsyncKv prompt = client.async().withDeadline(REFUSED_FOR);
            Load.concurrent(1, 50, n -> prompt.put(Put.of(Load.key("after/", n), Load.value(n, VALUE_BYTES))))
                    .await()
                    .requireNoFailure();
            cluster.requireAlive();
            assertStored(client, stored);
            cluster.awaitSameState(TIMEOUT);
        }
    }

    /** Returns the numbers of the acknowledged keys. Other failures, such as those of an election, are tolerated. */
    private static Set<Long> fillUntilRejected(KvClient client) {
        Set<Long> stored = new ConcurrentSkipListSet<>();
        AsyncKv writer = client.async().withDeadline(REFUSED_FOR);
        try (Load fill = Load.concurrent(
                WRITERS,
                Load.UNLIMITED,
                n -> writer.put(Put.of(Load.key("fill/", n), Load.value(n, VALUE_BYTES)))
                        .thenRun(() -> stored.add(n)))) {
            await("writes to be rejected")
                    .atMost(TIMEOUT.multipliedBy(2))
                    .until(() -> fill.resultSoFar().failed(OutOfSpaceException.class) >= WRITERS);
            assertThat(requireNonNull(fill.stop().failures().get(OutOfSpaceException.class))
                            .last())
                    .isInstanceOfSatisfying(
                            OutOfSpaceException.class,
                            e -> assertThat(e.retryAfter()).isPositive());
        }
        return stored;
    }

    private static void assertStored(KvClient client, Set<Long> numbers) {
        assertThat(numbers).isNotEmpty();
        assertThat(numbers.parallelStream()
                        .filter(n -> client.get(Load.key("fill/", n))
                                .filter(entry -> Arrays.equals(entry.value().toArray(), Load.value(n, VALUE_BYTES)))
                                .isEmpty()))
                .as("acknowledged keys that are missing or damaged")
                .isEmpty();
    }

    /** Returns members whose limits writers reach within a minute, and which release space quickly. */
    private static ClusterSpec spec(String name) {
        return ClusterSpec.named(name)
                .setting("storage.write-buffer-bytes", "8MiB")
                .setting("storage.block-cache-bytes", "8MiB")
                .setting("storage.newest-bytes", "4MiB")
                .setting("raft.log-segment-bytes", "8MiB")
                .setting("raft.log-preserved-entries", "16")
                .setting("snapshot.every-log-bytes", "16MiB")
                .setting("compaction.pressed-retain-time", "1s")
                .setting("storage.quota-bytes", "0")
                .setting("storage.min-free-bytes", "0")
                .longElectionTimeouts();
    }

    /** Elections on a busy machine are no matter here. */
    private static KvClient open(LocalCluster cluster) {
        return Clients.builder(cluster.endpoints(), "space")
                .deadline(TIMEOUT)
                .attemptTimeout(Duration.ofSeconds(5))
                .build();
    }

    private static SmallDisk disk(String name) {
        Optional<SmallDisk> disk =
                SmallDisk.mount(Path.of("target/jepsen-disks", name).toAbsolutePath(), DISK_MIB);
        RequiredTools.require(disk.isPresent(), "this user may not mount a small disk");
        return disk.orElseThrow();
    }

    /** Writes a file that leaves so many MiB. */
    private static Path fillUpTo(SmallDisk disk, int leftMebibytes) throws IOException {
        Path filler = disk.path().resolve("filler");
        long free = Files.getFileStore(disk.path()).getUsableSpace();
        Files.write(filler, new byte[(int) Math.max(0, free - leftMebibytes * MIB)]);
        return filler;
    }

    private static long largestLog(LocalCluster cluster, Member gone) {
        return cluster.members().stream()
                .filter(member -> member != gone)
                .mapToLong(member -> logBytes(member.dataDirectory()))
                .max()
                .orElse(0);
    }

    private static long logBytes(Path data) {
        try {
            return Directories.files(data.resolve("raft")).stream()
                    .filter(file -> file.getFileName().toString().startsWith("log_"))
                    .mapToLong(SpaceIT::size)
                    .sum();
        } catch (UncheckedIOException segmentsGoMeanwhile) {
            return 0;
        }
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (NoSuchFileException gone) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
