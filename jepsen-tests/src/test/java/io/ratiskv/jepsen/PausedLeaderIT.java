package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.wire.Frames;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pauses a leader while the others elect a new one and accept writes, and then reads from it. Half of the reads are
 * already waiting in its sockets when it resumes, so it handles them before any message from the new leader.
 */
class PausedLeaderIT {
    private static final int ROUNDS = 3;

    /** The sabotaged leader returns a stale value in about every second round. */
    private static final int SABOTAGED_ROUNDS_MAX = 18;

    private static final int READS_WAITING = 50;

    @Test
    void a_resumed_leader_never_serves_a_stale_read() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(spec("paused-leader"));
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            int answered = 0;
            for (int round = 1; round <= ROUNDS; round++) {
                Reads reads = pauseAndRead(cluster, client, round);
                assertThat(reads.stale).as("stale reads in round %d", round).isZero();
                answered += reads.fresh;
            }
            assertThat(answered).as("reads that received a response").isPositive();
        }
    }

    // The kill matrix has the same sabotage.
    @Tag("soak")
    @Test
    void stale_reads_are_detected_when_the_read_barrier_is_replaced_by_the_read_of_ratis() throws IOException {
        RequiredTools.require(
                ServerCommand.exists(ServerCommand.SABOTAGED_MAIN),
                "no server that can be sabotaged on the class path");
        try (LocalCluster cluster =
                        LocalCluster.prepare(spec("paused-leader-ratis-read").sabotage("ratis-read"));
                Scenario scenario = new Scenario()) {
            // Not LocalCluster.start: without our barrier only the leader serves linearizable reads.
            cluster.members().forEach(Member::start);
            KvClient client = scenario.client(cluster);
            int stale = 0;
            for (int round = 1; round <= SABOTAGED_ROUNDS_MAX && stale == 0; round++) {
                stale += pauseAndRead(cluster, client, round).stale;
            }
            assertThat(stale).as("stale reads").isPositive();
        }
    }

    private static ClusterSpec spec(String name) {
        return Scenario.spec(name)
                .setting("raft.election-timeout-min", "500ms")
                .setting("raft.election-timeout-max", "1s");
    }

    private record Reads(int fresh, int refused, int stale) {
        Reads plus(Response answer, String expected) {
            if (!answer.hasRange()) {
                return new Reads(fresh, refused + 1, stale);
            }
            boolean found = answer.getRange().getKvsCount() == 1
                    && answer.getRange().getKvs(0).getValue().toStringUtf8().equals(expected);
            return new Reads(fresh + (found ? 1 : 0), refused, stale + (found ? 0 : 1));
        }
    }

    private static Reads pauseAndRead(LocalCluster cluster, KvClient client, int round) throws IOException {
        client.put("x", "old " + round);
        Member old = cluster.awaitLeader(TIMEOUT);
        Reads reads = new Reads(0, 0, 0);
        try (WireConnection connection = old.connect(TIMEOUT)) {
            // One read that the leader has confirmed. Ratis' own read then relies on that confirmation indefinitely.
            assertThat(connection.get("x", Consistency.LINEARIZABLE).hasRange()).isTrue();
            old.process().pause();
            Member next = cluster.awaitLeaderOtherThan(old, TIMEOUT);
            assertThat(next).isNotSameAs(old);
            client.put("x", "new " + round);
            for (int i = 0; i < READS_WAITING; i++) {
                connection.sendRaw(Frames.frame(read(1_000 + i)));
            }
            old.process().resume();
            for (int i = 0; i < READS_WAITING; i++) {
                reads = reads.plus(connection.receive(), "new " + round);
            }
            for (int i = 0; i < READS_WAITING; i++) {
                reads = reads.plus(connection.get("x", Consistency.LINEARIZABLE), "new " + round);
            }
        } finally {
            if (old.process().isPaused()) {
                old.process().resume();
            }
        }
        Poll.until(
                old.id() + " to know that it was deposed",
                TIMEOUT,
                () -> old.status().filter(status -> status.getRole() != StatusResponse.Role.LEADER));
        return reads;
    }

    private static Request read(long id) {
        return Request.newBuilder()
                .setRequestId(id)
                .setDeadlineMs(5_000)
                .setRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("x")))
                .build();
    }
}
