package io.ratiskv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Wipes followers repeatedly while clients write at full speed and snapshots are taken more often than one can be
 * transferred.
 */
@Tag("soak")
class RefillUnderLoadIT {
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("refill.seconds", 180));
    private static final int KEYS = Integer.getInteger("refill.keys", 50_000);
    private static final int VALUE_BYTES = 4_096;
    private static final int IN_FLIGHT = 128;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** After this many overwrites of each key, snapshots and compaction have reached their steady state. */
    private static final int WARM_UP_WRITES_PER_KEY = 3;

    /**
     * The maximum ratio between the peak disk usage of two members. While a member is refilled, an additional snapshot
     * is retained whose tables have since been replaced, and a log of up to twice that size.
     */
    private static final int DISK_USAGE_RATIO_MAX = 2;

    private final Map<String, Long> peakBytes = new ConcurrentHashMap<>();

    @Test
    void every_wiped_follower_catches_up_no_write_fails_and_disk_usage_stays_bounded() {
        ClusterSpec spec = ClusterSpec.named("refill")
                .setting("snapshot.every-log-bytes", "64MiB")
                .setting("compaction.retain-revisions", Integer.toString(KEYS / 10))
                .productionJvm("768m");
        try (LocalCluster cluster = LocalCluster.start(spec);
                // Long timeouts: a retry would add load without adding writes.
                KvClient client = Clients.builder(cluster.endpoints(), "writer")
                        .deadline(Duration.ofMinutes(4))
                        .attemptTimeout(Duration.ofSeconds(20))
                        .build()) {
            Load.concurrent(IN_FLIGHT, KEYS, n -> put(client, n, n)).await().requireNoFailure();
            Random random = new Random(TestSeed.get());
            try (Load writes = Load.concurrent(IN_FLIGHT, Load.UNLIMITED, n -> put(client, random.nextInt(KEYS), n));
                    Load sampler =
                            Load.sequential(1, n -> CompletableFuture.runAsync(() -> sampleDiskUsage(cluster)))) {
                await("the steady state")
                        .atMost(TIMEOUT)
                        .until(() -> writes.resultSoFar().requireNoFailure().succeeded()
                                >= (long) WARM_UP_WRITES_PER_KEY * KEYS);
                long end = System.nanoTime() + DURATION.toNanos();
                while (System.nanoTime() - end < 0) {
                    Member follower = cluster.follower();
                    follower.killAndWipe();
                    follower.start();
                    cluster.awaitServing(follower, TIMEOUT);
                }
                System.out.println("puts: " + writes.stop().requireNoFailure());
                sampler.stop().requireNoFailure();
            }
            cluster.awaitSameState(TIMEOUT);
        }
        assertThat(Collections.max(peakBytes.values()))
                .as("the highest of the peak disk usages %s", peakBytes)
                .isLessThanOrEqualTo(DISK_USAGE_RATIO_MAX * Collections.min(peakBytes.values()));
    }

    private static CompletableFuture<?> put(KvClient client, long key, long number) {
        return client.async().put(Put.of(Load.key("key/", key), Load.value(number, VALUE_BYTES)));
    }

    private void sampleDiskUsage(LocalCluster cluster) {
        cluster.members().forEach(member -> peakBytes.merge(member.id(), bytesIn(member.dataDirectory()), Math::max));
    }

    /** Counts the hard links of a snapshot's tables once, and ignores files that are deleted during the walk. */
    private static long bytesIn(Path directory) {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(attributes.fileKey(), attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException deleted) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
