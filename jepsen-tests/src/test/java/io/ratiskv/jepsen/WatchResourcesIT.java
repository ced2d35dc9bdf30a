package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MemberHeap;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.load.NumberedEvents;
import io.ratiskv.jepsen.wire.Frames;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.WatchRequest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watchers that stall or reconnect must not leak memory or threads, or cost any watcher an event. */
@Tag("soak")
class WatchResourcesIT {
    private static final int STALLED_WATCHERS = Integer.getInteger("watch.stalled", 1_000);
    private static final int PUTS_PER_PHASE = Integer.getInteger("watch.puts", 6_000);
    private static final int DISCONNECTS = Integer.getInteger("watch.disconnects", 2_500);
    private static final int DISCONNECTED_READERS = 4;
    private static final int WATCHES = 10;
    private static final int PUTS_PER_SECOND = 200;
    private static final int PHASE_PUTS_PER_SECOND = 400;
    private static final int VALUE_BYTES = 1_500;

    /** With {@link #VALUE_BYTES} each, more than the cache of recent changes and a log segment hold. */
    private static final int FILLING_PUTS = 12_000;

    private static final String PREFIX = "watched/";

    /** A watcher's flow-control window plus the state of its connection. */
    private static final long HEAP_PER_WATCHER_MAX = 128 * 1024;

    private final List<NumberedEvents> watchers = new ArrayList<>();

    @Test
    void watchers_that_never_read_use_bounded_heap_and_the_others_miss_no_event() throws IOException {
        List<WireConnection> stalled = new ArrayList<>();
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("stalled-watchers").productionJvm("512m"));
                KvClient writer = Clients.open(cluster.endpoints(), "writer");
                KvClient reader = Clients.open(cluster.member("n1").endpoint(), "reader")) {
            Member member = cluster.member("n1");
            openWatches(reader);
            awaitWatches(cluster, WATCHES);
            writePhase(writer, 0, "without stalled watchers");
            long heapBefore = MemberHeap.afterCollection(member.process());

            byte[] watch = Frames.frame(Request.newBuilder()
                    .setRequestId(7)
                    .setWatch(WatchRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(PREFIX))
                            .setRangeEnd(ByteString.copyFromUtf8("watched0")))
                    .build());
            for (int i = 0; i < STALLED_WATCHERS; i++) {
                stalled.add(member.connect(TIMEOUT));
                stalled.get(i).sendRaw(watch);
            }
            awaitWatches(cluster, WATCHES + STALLED_WATCHERS);
            writePhase(writer, 1, "while their windows fill");
            writePhase(writer, 2, "with " + STALLED_WATCHERS + " stalled watchers");

            assertThat(MemberHeap.afterCollection(member.process()) - heapBefore)
                    .as("the growth of the member's heap")
                    .isLessThanOrEqualTo(STALLED_WATCHERS * HEAP_PER_WATCHER_MAX);
        } finally {
            for (WireConnection connection : stalled) {
                connection.close();
            }
        }
    }

    /**
     * The members' bounded buffers must be full at the first measurement, and frequent snapshots limit what Ratis keeps
     * for each log entry.
     */
    @Test
    void clients_that_are_disconnected_repeatedly_miss_no_event_and_nothing_leaks() {
        ClusterSpec spec = ClusterSpec.named("watch-disconnects")
                .proxied(1)
                .productionJvm("512m")
                .setting("raft.log-segment-bytes", "8MiB")
                .setting("snapshot.every-entries", "5000");
        try (LocalCluster cluster = LocalCluster.start(spec);
                KvClient writer = Clients.open(cluster.endpoints(), "writer");
                Scenario scenario = new Scenario();
                Load puts = Load.sequential(PUTS_PER_SECOND, n -> put(writer, n, VALUE_BYTES))) {
            scenario.clients(cluster, DISCONNECTED_READERS).forEach(this::openWatches);
            fillBuffers(writer);
            disconnect(cluster, puts, DISCONNECTS / 5);
            List<Usage> before = usage(cluster);
            disconnect(cluster, puts, DISCONNECTS - DISCONNECTS / 5);
            List<Usage> after = usage(cluster);

            awaitEvents(puts.stop().requireNoFailure().succeeded());
            for (int i = 0; i < before.size(); i++) {
                after.get(i).assertCloseTo(before.get(i));
            }
        }
    }

    private record Usage(String process, long threads, long heapBytes) {
        void assertCloseTo(Usage earlier) {
            assertThat(threads).as("the threads of %s", process).isLessThanOrEqualTo(earlier.threads + 12);
            assertThat(heapBytes)
                    .as("the heap of %s", process)
                    .isLessThanOrEqualTo((long) (earlier.heapBytes * 1.3) + (16 << 20));
        }
    }

    private static List<Usage> usage(LocalCluster cluster) {
        System.gc();
        List<Usage> all = new ArrayList<>();
        all.add(new Usage(
                "the client",
                ManagementFactory.getThreadMXBean().getThreadCount(),
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()));
        for (Member member : cluster.members()) {
            all.add(new Usage(
                    member.id(), MemberHeap.threads(member.process()), MemberHeap.afterCollection(member.process())));
        }
        return all;
    }

    private static void fillBuffers(KvClient writer) {
        Load.concurrent(100, FILLING_PUTS, n -> writer.async().put("unwatched", "x".repeat(VALUE_BYTES)))
                .await()
                .requireNoFailure();
    }

    private void disconnect(LocalCluster cluster, Load puts, int times) {
        Random random = new Random(times);
        for (int i = 0; i < times; i++) {
            // The second put from now is the first that is certain to be sent after the previous disconnect.
            awaitEvents(puts.resultSoFar().requireNoFailure().succeeded() + 2);
            // Varies the point in the traffic at which the connections break.
            LockSupport.parkNanos(random.nextInt(4_000_000));
            cluster.members().forEach(member -> member.proxy().cutAll());
        }
    }

    private void openWatches(KvClient client) {
        for (int i = 0; i < WATCHES; i++) {
            NumberedEvents watcher = new NumberedEvents();
            watchers.add(watcher);
            client.watch(Watch.prefix(PREFIX).from(1), watcher);
        }
    }

    /** A client spreads its watches over the members that it has discovered. */
    private static void awaitWatches(LocalCluster cluster, int count) {
        Poll.until(
                count + " watches",
                TIMEOUT,
                () -> Optional.of(cluster.members().stream()
                                .flatMap(member -> member.status().stream())
                                .mapToLong(status -> status.getWatches())
                                .sum())
                        .filter(open -> open >= count));
    }

    private void writePhase(KvClient writer, long phase, String description) {
        long first = phase * PUTS_PER_PHASE;
        Load.atRate(PHASE_PUTS_PER_SECOND, PUTS_PER_PHASE, n -> put(writer, first + n, 1_024))
                .await()
                .requireNoFailure();
        awaitEvents(first + PUTS_PER_PHASE);
        Histogram delays = new Histogram(3);
        watchers.forEach(watcher -> delays.add(watcher.takeDelays()));
        System.out.println("from put to event, " + description + ": " + Load.describe(delays));
    }

    private static CompletableFuture<?> put(KvClient writer, long number, int bytes) {
        return writer.async().put(PREFIX + "0", NumberedEvents.value(number, bytes));
    }

    private void awaitEvents(long count) {
        watchers.forEach(watcher -> watcher.awaitCount(count, TIMEOUT));
    }
}
