package io.ratiskv.release.memory;

import static io.ratiskv.release.memory.Container.MIB;
import static io.ratiskv.release.memory.MemoryLimitIT.key;
import static io.ratiskv.release.memory.MemoryLimitIT.throughGateway;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.release.ImageFiles;
import io.ratiskv.testing.TestSeed;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Values of all sizes, deletes, scans, connections, compactions and snapshots come and go for half an hour, or
 * {@code -Dchurn.minutes}. The heaps are resident from the start, so all growth is native memory.
 */
@Tag("soak")
class MemoryChurnIT {
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int PERIODS = 6;
    private static final int KEYS = 20_000;

    /** From the middle third to the last. A steady leak of 1.6 MiB a minute exceeds it. */
    private static final long GROWTH_MEBIBYTES_MAX = 16;

    @TempDir
    Path directory;

    private final Random random = new Random(TestSeed.get());
    private final byte[] noise = new byte[1 << 20];

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void native_memory_levels_off() throws Exception {
        random.nextBytes(noise);
        ImageFiles image = ImageFiles.layOut(directory);
        long limit = MemoryPlan.USUAL.memoryBytes();
        Map<String, String> settings = Map.of("RATISKV_COMPACTION_RETAIN_TIME", "1m");
        // Counted, because a slow machine would otherwise still be filling its caches in the middle third.
        long rounds =
                Duration.ofMinutes(Integer.getInteger("churn.minutes", 30)).dividedBy(ROUND) / PERIODS;
        try (Pod leader = new Pod(image, directory, limit, null, settings);
                Pod follower = new Pod(image, directory, limit, leader, settings);
                KvClient client = leader.client()) {
            leader.start(residentHeap(limit));
            follower.start(residentHeap(limit));
            leader.awaitReady();
            leader.add(follower);
            List<Container> containers =
                    List.of(leader.member, follower.member, leader.startGateway(residentHeap(Pod.GATEWAY_BYTES)));
            long[][] means = new long[containers.size()][PERIODS];
            for (int i = 0; i < PERIODS; i++) {
                for (long done = 0; done < rounds; done++) {
                    long next = System.nanoTime() + ROUND.toNanos();
                    round(leader, client);
                    TimeUnit.NANOSECONDS.sleep(next - System.nanoTime()); // Limits the rate of writes to the disk.
                }
                for (int c = 0; c < containers.size(); c++) {
                    Container container = containers.get(c);
                    container.assertWithinLimit();
                    means[c][i] = ((long) container.takeSamples().getAverage() - container.limitBytes / 2) / MIB;
                    assertThat(means[c][i])
                            .as("native memory beside a resident heap")
                            .isPositive();
                }
                System.out.println("native MiB of leader, follower and gateway: " + Arrays.deepToString(means));
            }

            assertThat(leader.metric("ratiskv_raft_taken_snapshots_total")).isPositive();
            for (long[] mean : means) {
                assertThat((mean[4] + mean[5] - mean[2] - mean[3]) / 2)
                        .as("growth of %s", Arrays.toString(mean))
                        .isLessThan(GROWTH_MEBIBYTES_MAX);
            }
        }
    }

    private static String residentHeap(long limitBytes) {
        return "-XX:+AlwaysPreTouch -Xms" + limitBytes / 2;
    }

    /** Writes about 7 MiB. */
    private void round(Pod leader, KvClient client) throws Exception {
        Callers.run(400, 32, i -> switch (i % 8) {
            case 0, 1, 2 -> client.async().put(anyKey(), anyValue());
            case 3 -> client.async().delete(anyKey());
            default -> client.async().get(anyKey());
        });
        client.range(Range.prefix(key("key/", 100 + random.nextInt(100))));
        try (Callers callers = new Callers()) {
            for (int i = 0; i < 10; i++) {
                callers.greet(leader.port);
                callers.connect(leader.gatewayPort)
                        .getOutputStream()
                        .write(Callers.post("/v3/kv/range", Callers.etcdBody("gateway/" + i, new byte[0])));
            }
        }
        List<Integer> statuses = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            for (byte[] value : List.of(anyValue(), new byte[0])) {
                String method = value.length == 0 ? "range" : "put";
                statuses.add(Pod.HTTP
                        .send(
                                throughGateway(leader, method, "gateway/" + i, value)
                                        .build(),
                                HttpResponse.BodyHandlers.discarding())
                        .statusCode());
            }
        }
        assertThat(statuses).containsOnly(200);
    }

    private byte[] anyKey() {
        return key("key/", random.nextInt(KEYS));
    }

    /** Every order of magnitude up to a mebibyte is equally likely. */
    private byte[] anyValue() {
        int length = 1 + random.nextInt(1 << random.nextInt(21));
        int from = random.nextInt(noise.length - length + 1);
        return Arrays.copyOfRange(noise, from, from + length);
    }
}
