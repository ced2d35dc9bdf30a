package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.consensus.MemberId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, over real Ratis, that an empty member catches up while snapshots are taken faster than one can be sent. */
class FillUnderWritesIT {
    /** The name under which Ratis lets a test see what a member is sent: {@code RaftServerImpl.INSTALL_SNAPSHOT}. */
    private static final String RECEIVED = "RaftServerImpl.installSnapshot";

    @TempDir
    Path root;

    private final CountDownLatch arriving = new CountDownLatch(1);
    private final CountDownLatch goesOn = new CountDownLatch(1);
    private final List<Path> receivedTables = new CopyOnWriteArrayList<>();

    @AfterEach
    void let_go() {
        CodeInjectionForTesting.remove(RECEIVED);
    }

    @Test
    void a_follower_catches_up_from_the_first_snapshot_sent_although_newer_ones_are_taken() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            group.start("n1");
            group.start("n2");
            writeAndTakeSnapshots(group, 3);
            holdTransfers();
            RatisMember late = group.start("n3");
            assertThat(arriving.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            long begunWith = group.member(group.leader()).snapshots().last().index();

            writeAndTakeSnapshots(group, 3);
            goesOn.countDown();

            RatisMember leader = group.member(group.leader());
            await().until(() ->
                    late.log().status().appliedIndex() >= leader.log().status().commitIndex());
            assertThat(late.snapshots().last().index()).isEqualTo(begunWith);
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void a_new_leader_restarts_the_transfer_and_nothing_is_left_of_the_interrupted_one() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.toleratePauses();
            group.start("n1");
            group.start("n2");
            writeAndTakeSnapshots(group, 3);
            String first = group.leader();
            String second = first.equals("n1") ? "n2" : "n1";
            group.member(second).snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            holdTransfers();
            RatisMember late = group.start("n3");
            assertThat(arriving.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            group.member(first)
                    .group()
                    .transferLeadership(MemberId.parse(second), TIMEOUT)
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            goesOn.countDown();

            await().until(() -> late.log().status().appliedIndex()
                    >= group.member(second).log().status().commitIndex());
            assertThat(late.receivedBytes()).isZero();
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void if_the_log_is_dropped_during_a_transfer_the_next_round_carries_only_new_tables() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            group.start("n1");
            group.start("n2");
            writeAndTakeSnapshots(group, 1);
            RatisMember leader = group.member(group.leader());
            holdTransfers();
            RatisMember late = group.start("n3");
            assertThat(arriving.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            long firstRound = leader.snapshots().last().index();

            leader.snapshots().diskIsShort(true);
            writeAndTakeSnapshots(group, 1);
            goesOn.countDown();

            group.awaitAllApplied();
            assertThat(late.snapshots().last().index()).isGreaterThan(firstRound);
            assertThat(receivedTables).isNotEmpty().doesNotHaveDuplicates();
            assertThat(group.faults).isEmpty();
        }
    }

    private void holdTransfers() {
        CodeInjectionForTesting.put(RECEIVED, (member, leader, received) -> {
            SnapshotChunkProto piece = ((InstallSnapshotRequestProto) received[0]).getSnapshotChunk();
            FileChunkProto file = piece.getFileChunks(0);
            if (file.getFilename().endsWith(".sst") && file.getDone()) {
                receivedTables.add(Path.of(file.getFilename()).getFileName());
            }
            // The first piece is written, so that there is something to leave.
            if (piece.getRequestIndex() > 0) {
                arriving.countDown();
                awaitGoingOn();
            }
            return true;
        });
    }

    private void awaitGoingOn() {
        try {
            goesOn.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Each snapshot lets go of more than one segment of the log. */
    private static void writeAndTakeSnapshots(LocalGroup group, int count) throws Exception {
        RatisMember leader = group.member(group.leader());
        for (int i = 0; i < count; i++) {
            for (int k = 0; k < 8; k++) {
                group.put("key " + k, LocalGroup.ENTRY_BYTES_MAX * 3 / 4);
            }
            leader.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
