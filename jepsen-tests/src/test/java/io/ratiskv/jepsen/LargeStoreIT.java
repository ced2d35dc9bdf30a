package io.ratiskv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.RestoreProcess;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.workload.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Takes a store of {@code -Dlarge.mib} MiB through a restart, a new member under writes and a backup, and prints the
 * table of docs/reference/sizing.md. At most two copies of the store exist at a time, and none is left afterwards.
 */
@Tag("soak")
@EnabledOnOs(OS.LINUX) // Bytes are read from /proc.
class LargeStoreIT {
    private static final long MIB = 1 << 20;
    private static final long STORE_BYTES = Long.getLong("large.mib", 512) * MIB;
    private static final int VALUE_BYTES = Integer.getInteger("large.value-bytes", 32 * 1024);
    private static final long KEYS = STORE_BYTES / VALUE_BYTES;
    private static final int WRITES_PER_SECOND = Integer.getInteger("large.writes-per-second", 200);
    private static final int SMALL_BYTES = 256;
    private static final int IN_FLIGHT = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** For the logs, the snapshots' older tables and storage.min-free-bytes. */
    private static final long SPARE_BYTES = 3L << 30;

    /** What a start reads regardless of the store's size: classes, native code and the end of the log. */
    private static final long START_BYTES = 128 * MIB;

    /** More than raft.log-preserved-entries, so that the log which is kept at the restart has no large entries. */
    private static final int SMALL_ENTRIES = 600;

    /** Values are slices of this, which is much larger than the blocks that the store compresses. */
    private final byte[] noise = Load.value(1, VALUE_BYTES + (8 << 20));

    private final List<String> table = new ArrayList<>(List.of("| step | time | result |", "|---|---:|---|"));
    private long storeBytes;

    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void a_large_store_restarts_without_being_read_fills_a_new_member_and_is_backed_up() throws IOException {
        ClusterSpec spec = ClusterSpec.named("large-store")
                // Other tests keep their members' data in memory.
                .root(Path.of(System.getProperty("large.directory", "target/jepsen-runs"))
                        .toAbsolutePath())
                .members(2)
                .founders(1)
                .setting("storage.quota-bytes", Long.toString(Math.max(8L << 30, STORE_BYTES / 2 * 3)))
                .setting("backup.bytes-per-second", "4GiB")
                .productionJvm("1g");
        try (LocalCluster cluster = LocalCluster.prepare(spec)) {
            Member first = cluster.member("n1");
            Member second = cluster.member("n2");
            Path backup = cluster.directory().resolve("large.backup");
            assertThat(Files.getFileStore(cluster.directory()).getUsableSpace())
                    .as("free bytes in %s", cluster.directory())
                    .isGreaterThan(2 * STORE_BYTES + SPARE_BYTES);
            try {
                first.start();
                cluster.awaitServing(first, TIMEOUT);
                try (KvClient client = Clients.builder(first.endpoint(), "large-store")
                        .deadline(TIMEOUT)
                        .attemptTimeout(Duration.ofSeconds(20))
                        .build()) {
                    load(client, first);
                    long read = restart(cluster, client, first);
                    fill(cluster, client, first, second);
                    save(client, backup);
                    first.killAndWipe();
                    verify(backup, cluster.directory().resolve("unpacked"));
                    assertThat(read).as("bytes read by the restart").isLessThan(START_BYTES + storeBytes / 20);
                }
            } finally {
                table.forEach(System.out::println);
                Files.write(cluster.directory().resolve("large-store.md"), table);
                cluster.members().forEach(Member::killAndWipe);
                Files.deleteIfExists(backup);
                Files.deleteIfExists(backup.resolveSibling("large.backup.part"));
            }
        }
    }

    private void load(KvClient client, Member member) throws IOException {
        long begun = System.nanoTime();
        // In parts, each of which is awaited with a limit.
        long partKeys = 128 * MIB / VALUE_BYTES;
        for (long done = 0; done < KEYS; done += partKeys) {
            long from = done;
            Load.concurrent(IN_FLIGHT, Math.min(partKeys, KEYS - from), n -> put(client, "key/", from + n, VALUE_BYTES))
                    .await()
                    .requireNoFailure();
        }
        Load.concurrent(1, SMALL_ENTRIES, n -> put(client, "small/", n, SMALL_BYTES))
                .await()
                .requireNoFailure();
        member.takeSnapshot(TIMEOUT);
        storeBytes = client.admin().status(member.endpoint()).space().usedBytes();
        row("load", begun, "%,d keys of %,d bytes; store %,d MiB", KEYS, VALUE_BYTES, storeBytes / MIB);
    }

    /** Returns the bytes that the new process has read, including those of its background tasks. */
    private long restart(LocalCluster cluster, KvClient client, Member member) throws IOException {
        member.process().terminate();
        assertThat(member.process().awaitExit(TIMEOUT)).hasValue(0);
        long begun = System.nanoTime();
        member.start();
        cluster.awaitServing(member, TIMEOUT);
        row("restart", begun, "read %,d MiB", counter(member, "rchar") / MIB);
        put(client, "small/", 0, SMALL_BYTES).join();
        begun = System.nanoTime();
        member.takeSnapshot(TIMEOUT);
        long read = counter(member, "rchar");
        row(
                "first snapshot",
                begun,
                "read %,d MiB since the start, %.3f of the store; writes paused for %d ms",
                read / MIB,
                (double) read / storeBytes,
                client.admin().status(member.endpoint()).snapshotPause().toMillis());
        return read;
    }

    private void fill(LocalCluster cluster, KvClient client, Member leader, Member added) throws IOException {
        added.start();
        await("the new member's process")
                .atMost(TIMEOUT)
                .until(() -> added.greeting().isPresent());
        long begun = System.nanoTime();
        try (Load writes = Load.atRate(WRITES_PER_SECOND, Load.UNLIMITED, n -> put(client, "small/", n, SMALL_BYTES))) {
            client.admin().change(MembershipIT.adding(added));
            cluster.awaitServing(added, TIMEOUT);
            // Everything that the member is sent, it writes to its disk.
            long received = counter(added, "wchar");
            Load.Result result = writes.stop().requireNoFailure();
            row(
                    "new member",
                    begun,
                    "sent at most %,d MiB, %.2f of the store; %,d writes meanwhile, the slowest %,d ms",
                    received / MIB,
                    (double) received / storeBytes,
                    result.succeeded(),
                    TimeUnit.NANOSECONDS.toMillis(result.latencyNanos().getMaxValue()));
        }
        begun = System.nanoTime();
        cluster.awaitSameState(TIMEOUT);
        row(
                "compare",
                begun,
                "equal state hashes; the leader has %,d MiB resident",
                leader.process().residentBytes().orElseThrow() / MIB);
        client.admin().change(MembershipChange.remove(added.id()));
        added.killAndWipe();
    }

    private void save(KvClient client, Path backup) throws IOException {
        long begun = System.nanoTime();
        client.admin().backup(backup, progress -> {});
        row("backup", begun, "%,d MiB, without a rate limit", Files.size(backup) / MIB);
    }

    private void verify(Path backup, Path work) {
        long begun = System.nanoTime();
        assertThat(RestoreProcess.verify(backup, work).exitCode()).isZero();
        row("verify the backup", begun, "unpacked, and every row read");
    }

    private CompletableFuture<?> put(KvClient client, String prefix, long number, int bytes) {
        int from = (int) (number * bytes % (noise.length - VALUE_BYTES));
        // Keys of equal length are loaded in order, which needs the least compaction.
        String key = prefix + (1_000_000_000_000L + number);
        return client.async().put(Put.of(key, Arrays.copyOfRange(noise, from, from + bytes)));
    }

    private static long counter(Member member, String name) throws IOException {
        try (Stream<String> lines =
                Files.lines(Path.of("/proc/" + member.process().pid().orElseThrow() + "/io"))) {
            return lines.filter(line -> line.startsWith(name + ": "))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 2)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    private void row(String step, long begunNanos, String format, Object... values) {
        String line = String.format(
                Locale.ROOT,
                "| %s | %.1f s | %s |",
                step,
                (System.nanoTime() - begunNanos) / 1e9,
                String.format(Locale.ROOT, format, values));
        table.add(line);
        System.out.println("finished: " + line);
    }
}
