package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Put;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MemberHeap;
import io.ratiskv.jepsen.fault.FileDamage;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fills a follower over a throttled link while a client writes, and counts the bytes on that link. */
@Tag("soak")
class InterruptedFillIT {
    private static final long MIB = 1 << 20;
    private static final long STORE_BYTES = Long.getLong("fill.mib", 64) * MIB;
    private static final long MESSAGE_BYTES_MAX = 4 * MIB;
    private static final int VALUE_BYTES = 32 * 1024;
    private static final long LINK_BYTES_PER_SECOND = 6 * MIB;
    private static final long SLOW_LINK_BYTES_PER_SECOND = 400 * 1024;
    private static final int WRITES_PER_SECOND = 10;

    private final Scenario scenario = new Scenario();
    private LocalCluster cluster;
    private KvClient client;
    private Member filled;
    private TcpProxy link;
    private Load writes;

    private void start(ClusterSpec spec) {
        // The tests read messages that the logging configuration on their class path omits.
        cluster = LocalCluster.start(
                spec.jvm("-Dlogback.configurationFile=logback.xml").setting("raft.log-segment-bytes", "8MiB"));
        client = scenario.client(cluster);
        filled = cluster.follower();
    }

    /** Afterwards, the follower is down and needs a snapshot, and a client writes. */
    private void startWithoutFollower(String name) throws IOException {
        start(Scenario.spec(name).setting("raft.log-preserved-entries", "0"));
        filled.kill();
        load("key/", STORE_BYTES);
        snapshotAndThrottle();
        writes = Load.sequential(
                WRITES_PER_SECOND, n -> client.async().put(Put.of(Load.key("written/", n), Load.value(n, 100))));
    }

    private void load(String prefix, long bytes) {
        Load.concurrent(
                        16,
                        bytes / VALUE_BYTES,
                        n -> client.async().put(Put.of(Load.key(prefix, n), Load.value(n, VALUE_BYTES))))
                .await()
                .requireNoFailure();
    }

    private void snapshotAndThrottle() throws IOException {
        for (Member member : others()) {
            member.takeSnapshot(TIMEOUT);
        }
        int behindLink = FreePorts.free();
        filled.set("raft.listen", "127.0.0.1:" + behindLink);
        link = TcpProxy.between(filled.raftPort(), behindLink).throttled(LINK_BYTES_PER_SECOND);
    }

    @AfterEach
    void stop() {
        try (LocalCluster closedCluster = cluster;
                TcpProxy closedLink = link;
                scenario;
                Load closedWrites = writes) {
            System.out.println("bytes on the link: " + (link == null ? 0 : link.bytes()));
        }
    }

    @Test
    void a_returning_follower_is_sent_only_what_it_missed() throws IOException {
        start(Scenario.spec("returning").setting("raft.log-preserved-entries", "1"));
        load("key/", STORE_BYTES);
        cluster.awaitSameState(TIMEOUT);
        filled.kill();
        long missed = STORE_BYTES / 4;
        load("missed/", missed);
        snapshotAndThrottle();

        filled.start();
        cluster.awaitServing(filled, TIMEOUT);
        cluster.awaitSameState(TIMEOUT);

        // The leader reopens its connection to a member that has returned and is still silent. If the first response
        // arrives just then, it cancels a stream that works, and sends the message in flight again.
        boolean cancelled = filled.process()
                .log()
                .lines()
                .anyMatch(line -> line.contains("APPEND_ENTRIES onError") && line.contains("CANCELLED"));
        assertThat(link.bytes()).isBetween(missed, missed * 12 / 10 + (cancelled ? MESSAGE_BYTES_MAX : 0));
    }

    @Test
    void a_snapshot_transfer_resumes_after_kills_at_each_step_with_little_resent_and_no_damaged_table()
            throws IOException {
        startWithoutFollower("killed-fill");
        filled.start();
        awaitStep("a third of the tables", () -> link.bytes() > STORE_BYTES / 3);
        filled.kill();
        FileDamage.flipBit(
                receivedTables().stream().min(Comparator.naturalOrder()).orElseThrow());
        cluster.awaitLeader(TIMEOUT).takeSnapshot(TIMEOUT);

        filled.start();
        awaitStep("the search for kept tables", () -> filled.process().log().contains("differs from the leader's"));
        filled.kill();

        filled.start();
        awaitStep("two thirds of the tables", () -> link.bytes() > 2 * STORE_BYTES / 3);
        filled.kill();

        filled.start();
        awaitStep(
                "the manifest",
                () -> !FileDamage.find(filled.dataDirectory(), "MANIFEST.ratiskv")
                        .isEmpty());
        filled.kill();

        filled.start();
        assertCatchesUp();
        // Each of the three interruptions may cost a tenth of the store.
        assertThat(link.bytes()).isLessThan(STORE_BYTES * 13 / 10);
    }

    @Test
    void a_new_leader_completes_a_snapshot_transfer_although_its_table_names_match_those_already_received()
            throws IOException {
        startWithoutFollower("fill-new-leader");
        Member first = cluster.awaitLeader(TIMEOUT);
        Member second = others().stream()
                .filter(member -> !member.equals(first))
                .findFirst()
                .orElseThrow();
        filled.start();
        awaitStep("a third of the tables", () -> link.bytes() > STORE_BYTES / 3);
        filled.kill();
        Path transfer = receivedTables().get(0).getParent();
        for (Path table : FileDamage.find(raftOf(second), ".*\\.sst")) {
            Files.write(transfer.resolve(table.getFileName()), new byte[(int) Files.size(table)]);
        }
        client.admin().change(MembershipChange.moveLeader(second.id()));

        filled.start();
        long before = link.bytes();
        awaitStep("tables of the second leader", () -> link.bytes() > before + STORE_BYTES / 3);
        assertThat(filled.process().log()).contains("differs from the leader's");
        client.admin().change(MembershipChange.moveLeader(first.id()));

        assertCatchesUp();
    }

    /** At this rate, a table of 16 MiB takes longer than Ratis waits for the response to a chunk. */
    @Test
    void a_snapshot_transfer_over_a_slow_link_does_not_start_again() throws IOException {
        start(Scenario.spec("slow-fill")
                .setting("raft.log-preserved-entries", "0")
                .setting("storage.write-buffer-bytes", "64MiB"));
        filled.kill();
        long stored = 20 * MIB;
        load("key/", stored);
        snapshotAndThrottle();
        link.throttled(SLOW_LINK_BYTES_PER_SECOND);
        long sentMax = stored * 12 / 10;

        filled.start();
        await("the snapshot to be installed")
                .failFast("the leader sends tables again", () -> link.bytes() > sentMax)
                .until(() -> filled.status()
                        .filter(status -> status.getSnapshotIndex() > 0)
                        .isPresent());

        cluster.awaitSameState(TIMEOUT);
        assertThat(link.bytes()).isBetween(stored, sentMax);
    }

    @Test
    void the_leader_does_not_keep_the_chunks_of_a_snapshot_that_it_has_sent() throws IOException {
        startWithoutFollower("fast-fill");
        link.throttled(STORE_BYTES);
        Member leader = cluster.awaitLeader(TIMEOUT);
        long before = MemberHeap.afterCollection(leader.process());

        filled.start();
        awaitStep("most of the tables", () -> link.bytes() > STORE_BYTES * 9 / 10);

        assertThat(MemberHeap.afterCollection(leader.process()) - before)
                .as("the growth of the leader's heap")
                .isLessThan(16 * MIB);
        assertCatchesUp();
    }

    private void assertCatchesUp() {
        cluster.awaitServing(filled, TIMEOUT);
        writes.stop().requireNoFailure();
        cluster.awaitSameState(TIMEOUT);
        cluster.requireAlive();
        assertThat(receivedTables()).isEmpty();
    }

    /** Files of a running member may disappear while they are listed. */
    private static void awaitStep(String step, Callable<Boolean> reached) {
        await(step)
                .pollInterval(Duration.ofMillis(20))
                .ignoreException(UncheckedIOException.class)
                .until(reached);
    }

    private List<Path> receivedTables() {
        return FileDamage.find(raftOf(filled), ".*\\.sst").stream()
                .filter(table -> raftOf(filled).relativize(table).getName(1).endsWith("tmp"))
                .toList();
    }

    private static Path raftOf(Member member) {
        return member.dataDirectory().resolve("raft");
    }

    private List<Member> others() {
        return cluster.members().stream()
                .filter(member -> !member.equals(filled))
                .toList();
    }
}
