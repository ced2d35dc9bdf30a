package io.ratiskv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.fault.DiskRecord;
import io.ratiskv.jepsen.fault.DiskRecord.Survival;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.server.raft.FilledMember;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates a power cut before and after each sync of a member, for every way in which it can catch up. */
@Tag("soak")
class EveryPowerCutIT {
    private static final int STARTS_AT_ONCE = 8;
    private static final Duration FILLING_TIMEOUT = Duration.ofMinutes(5);

    private final Path directory = ClusterSpec.runs().resolve("every-power-cut");

    @Test
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    void a_member_recovers_its_durable_state_after_a_power_cut_before_any_sync() throws Exception {
        RequiredTools.require(NativeCode.unavailable());
        ServerProcess.endLeftOver(directory);
        Directories.delete(directory);
        Path disk = Files.createDirectories(directory.resolve("disk"));
        DiskRecord record = new DiskRecord(directory, disk);
        fillMember(record, disk);

        ExitUtils.disableSystemExit();
        DiskRecord.History noted = record.noted();
        Map<String, Future<Optional<String>>> starts = new LinkedHashMap<>();
        Set<Integer> seen = new HashSet<>();
        // A start mostly waits.
        BlockingQueue<Integer> ports = new LinkedBlockingQueue<>(FreePorts.free(STARTS_AT_ONCE));
        ExecutorService pool = Executors.newFixedThreadPool(STARTS_AT_ONCE);
        try {
            for (long sync : noted.syncs()) {
                for (Survival survival : List.of(Survival.SYNCED, Survival.ALL)) {
                    String cut = "before the sync of " + noted.syncedAt(sync) + " at " + sync
                            + (survival == Survival.ALL ? ", with all names" : "");
                    Path left = directory.resolve("left-" + seen.size());
                    noted.build(sync, survival, left);
                    if (seen.add(digest(left))) {
                        starts.put(cut, pool.submit(() -> {
                            int port = ports.take();
                            try {
                                return FilledMember.brokenPromise(left, port);
                            } finally {
                                ports.add(port);
                                DurableFiles.deleteTree(left);
                            }
                        }));
                    } else {
                        DurableFiles.deleteTree(left);
                    }
                }
            }
            assertThat(starts).as("different disks").hasSizeGreaterThan(100);
            for (Map.Entry<String, Future<Optional<String>>> start : starts.entrySet()) {
                assertThat(start.getValue().get()).as(start.getKey()).isEmpty();
            }
        } finally {
            pool.shutdownNow();
        }
        Directories.delete(directory);
    }

    private void fillMember(DiskRecord record, Path disk) {
        ServerCommand command = new ServerCommand(
                FilledMember.class.getName(),
                List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"),
                List.of(disk.toString(), directory.resolve("others").toString()),
                ServerCommand.ownClassPath());
        Map<String, String> environment = new HashMap<>(record.variables());
        environment.put("LD_PRELOAD", DiskRecord.library().toString());
        try (ServerProcess member = new ServerProcess("the member", directory)) {
            member.start(command, environment);
            assertThat(member.awaitExit(FILLING_TIMEOUT))
                    .as(() -> "exit code of the member that is filled; its output:\n" + member.log())
                    .hasValue(0);
        }
    }

    /** Digests the files that determine a member's progress. Its live store is rebuilt from them. */
    private static int digest(Path disk) throws IOException {
        try (Stream<Path> tree = Files.walk(disk)) {
            int hash = 0;
            for (Path path : (Iterable<Path>) tree.sorted()::iterator) {
                if (!path.toString().contains("/data/store")) {
                    hash = 31 * hash + disk.relativize(path).hashCode();
                    hash = 31 * hash + (Files.isRegularFile(path) ? Arrays.hashCode(Files.readAllBytes(path)) : 0);
                }
            }
            return hash;
        }
    }
}
