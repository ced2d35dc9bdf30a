package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MemberHeap;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.workload.Clients;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

/**
 * Measures the memory that the leader needs for each connection, watch, session and key, by creating many of them and
 * dividing the growth by their number. The heap is measured after a full garbage collection. It is resident from the
 * start, so any growth of resident memory is off-heap.
 */
@Command(name = "memory", header = "Measures the memory needed per connection, watch, session and key.")
public final class MemoryCommand extends ClusterBenchmark {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(1);

    /** Together these writes exceed a log segment. The newest segment is kept on the heap. */
    private static final int FILLER_WRITES = 16;

    private static final int FILLER_BYTES = 768 << 10;

    /** Creates many resources of one kind. */
    @FunctionalInterface
    private interface Resources {
        /** Returns when all of them exist. Closing the result releases those that can be released. */
        AutoCloseable open(int count) throws Exception;
    }

    private record Usage(long heap, long resident, long disk) {
        /** Measures a member after replacing its recent writes, so that they take the same memory every time. */
        static Usage of(Member member) throws IOException {
            try (KvClient client = Clients.open(member.endpoint(), "filler")) {
                for (int i = 0; i < FILLER_WRITES; i++) {
                    client.put(Put.of("filler", new byte[FILLER_BYTES]));
                }
            }
            member.takeSnapshot(SNAPSHOT_TIMEOUT);
            return new Usage(
                    MemberHeap.afterCollection(member.process()),
                    member.process().residentBytes().orElse(0),
                    member.status().orElseThrow().getStoreBytes());
        }
    }

    @Override
    protected List<Table> measure() throws Exception {
        ClusterSize size = defaultSize().members(fullOrQuick(3, 1)).keys(fullOrQuick(500_000, 2_000));
        try (BenchCluster bench =
                start("memory", size, spec -> spec.jvm("-Xms" + heap()).jvm("-XX:+AlwaysPreTouch"))) {
            bench.warmUp("put@64", "get@64");
            Member leader = bench.awaitLeader();
            ResourceOpener opener = new ResourceOpener(leader);
            List<Sample> samples = List.of(
                    costOf(leader, "idle connection", fullOrQuick(2_000, 50), opener::connections),
                    costOf(leader, "watch of a shared prefix", fullOrQuick(8_000, 50), opener::watchersOfOnePrefix),
                    costOf(leader, "watch of its own key", fullOrQuick(8_000, 50), opener::watchersOfOwnKeys),
                    costOf(leader, "session", fullOrQuick(20_000, 50), opener::sessions),
                    costOf(leader, "key", size.keys(), count -> {
                        bench.load();
                        return () -> {};
                    }));
            return List.of(Table.of(
                    "Memory of the leader per resource, after a full garbage collection.",
                    samples,
                    List.of("Keys have 16 bytes and values 256. They take at most storage.newest-bytes of the heap."
                            + " The page cache is not counted.")));
        }
    }

    private Sample costOf(Member member, String name, int count, Resources resources) throws Exception {
        Usage before = Usage.of(member);
        try (AutoCloseable opened = resources.open(count)) {
            Usage after = Usage.of(member);
            return logged(Sample.EMPTY
                    .labeled("resource", name)
                    .with(Metric.COUNT, count)
                    .with(Metric.HEAP_BYTES, (after.heap() - before.heap()) / (double) count)
                    .with(Metric.OFF_HEAP_BYTES, (after.resident() - before.resident()) / (double) count)
                    .with(Metric.DISK_BYTES, (after.disk() - before.disk()) / (double) count));
        }
    }
}
