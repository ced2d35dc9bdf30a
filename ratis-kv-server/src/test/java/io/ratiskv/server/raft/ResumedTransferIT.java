package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.raft.disk.KeptTablesResponse;
import io.ratiskv.server.raft.disk.SnapshotManifest;
import io.ratiskv.server.raft.workaround.ResumedTransfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower with entry 0 is sent a snapshot up to entry 6, in one chunk for each file. The first file is a table. */
class ResumedTransferIT {
    private static final TermIndex LOG_END = TermIndex.valueOf(1, 0);
    private static final TermIndex SNAPSHOT = TermIndex.valueOf(2, 6);

    private ScriptedGroup group;
    private List<InstallSnapshotRequestProto> complete;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        group = new ScriptedGroup(root);
        group.start();
        group.append(1, null, -1, ScriptedGroup.entry(1, 0));
        List<InstallSnapshotRequestProto> chunks =
                new ArrayList<>(group.snapshot(2, SNAPSHOT, group.configuration(1, 1, "n1", "n2", "n3")));
        chunks.sort(Comparator.comparing(chunk -> !nameOf(chunk).endsWith(".sst")));
        complete = transfer("complete", chunks);
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @Test
    void a_table_is_sent_once_although_the_follower_restarts_after_each_step() throws Exception {
        send(complete.subList(0, 1));
        group.restart();

        List<InstallSnapshotRequestProto> outdated = resumed();
        group.restart();
        assertThatThrownBy(() -> send(outdated)).hasMessageContaining("cannot be continued");

        List<InstallSnapshotRequestProto> interrupted = resumed();
        send(interrupted.subList(0, interrupted.size() - 1));
        group.restart();
        assertUnchanged();

        send(resumed());
        group.awaitApplied(SNAPSHOT.getIndex());
        assertThat(group.storage().resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void a_kept_table_that_disappears_during_the_transfer_prevents_the_installation() throws Exception {
        send(complete.subList(0, 1));
        List<InstallSnapshotRequestProto> chunks = resumed();
        send(chunks.subList(0, 1));
        try (Stream<Path> files = Files.walk(group.storage().resolve("tmp"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow());
        }

        assertThatThrownBy(() -> send(chunks.subList(1, chunks.size()))).hasMessageContaining(".sst is missing");

        assertUnchanged();
    }

    @Test
    void a_table_that_the_leader_read_wrongly_prevents_the_installation_and_is_not_kept() throws Exception {
        byte[] damaged = file(complete.get(0)).getData().toByteArray();
        damaged[20] ^= 1;
        InstallSnapshotRequestProto.Builder first = complete.get(0).toBuilder();
        first.getSnapshotChunkBuilder()
                .getFileChunksBuilder(0)
                .setData(ByteString.copyFrom(damaged))
                .setFileDigest(
                        ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(damaged)));
        send(List.of(first.build()));

        assertThatThrownBy(() -> send(complete.subList(1, complete.size())))
                .hasMessageContaining("does not match its checksum");

        assertUnchanged();
        assertThat(kept(ask())).doesNotContain(nameOf(complete.get(0)));
    }

    @Test
    void ratis_alone_rejects_a_transfer_that_omits_tables() throws Exception {
        send(complete.subList(0, 1));

        for (InstallSnapshotRequestProto chunk : resumed()) {
            assertThatThrownBy(() -> group.division().getRaftServer().installSnapshot(chunk))
                    .hasMessageContaining("chunk index");
        }

        assertUnchanged();
    }

    @Test
    void an_interrupted_transfer_is_deleted_once_the_log_has_made_it_unnecessary() throws Exception {
        send(complete.subList(0, 1));
        assertThat(group.member().receivedBytes()).isPositive();

        TermIndex previous = LOG_END;
        for (long index = 1; index <= SNAPSHOT.getIndex(); index++) {
            group.append(2, previous, index, ScriptedGroup.entry(2, index));
            previous = TermIndex.valueOf(2, index);
        }

        eventually().until(() -> group.member().receivedBytes() == 0);
    }

    private void assertUnchanged() {
        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isEqualTo(LOG_END);
        assertThat(group.member().snapshots().last().index()).isZero();
    }

    /** The chunks that a leader sends after it has asked for the follower's tables. */
    private List<InstallSnapshotRequestProto> resumed() throws IOException {
        KeptTablesResponse response = ask();
        List<String> kept = kept(response);
        assertThat(kept).contains(nameOf(complete.get(0)));
        List<InstallSnapshotRequestProto> lacking =
                complete.stream().filter(chunk -> !kept.contains(nameOf(chunk))).toList();
        return transfer(response.getTransferId(), lacking).stream()
                .map(ResumedTransfer::mark)
                .toList();
    }

    private static List<InstallSnapshotRequestProto> transfer(String id, List<InstallSnapshotRequestProto> files) {
        List<InstallSnapshotRequestProto> chunks = new ArrayList<>();
        for (InstallSnapshotRequestProto file : files) {
            InstallSnapshotRequestProto.Builder chunk = file.toBuilder();
            chunk.getSnapshotChunkBuilder().setRequestId(id).setRequestIndex(chunks.size());
            chunks.add(chunk.build());
        }
        return chunks;
    }

    private SnapshotManifest manifest() throws IOException {
        ByteString checksummed = file(complete.get(complete.size() - 1)).getData();
        return SnapshotManifest.parseFrom(checksummed.substring(Integer.BYTES).toByteArray());
    }

    private KeptTablesResponse ask() {
        KvStateMachine machine = (KvStateMachine) group.division().getStateMachine();
        return eventually()
                .until(() -> machine.keptTables().find(manifest()).get(), response -> !response.getPending());
    }

    private List<String> kept(KeptTablesResponse response) throws IOException {
        SnapshotManifest manifest = manifest();
        return BitSet.valueOf(response.getKept().toByteArray()).stream()
                .mapToObj(i -> manifest.getFiles(i).getName())
                .toList();
    }

    private static String nameOf(InstallSnapshotRequestProto chunk) {
        return Path.of(file(chunk).getFilename()).getFileName().toString();
    }

    private void send(List<InstallSnapshotRequestProto> chunks) throws IOException {
        for (InstallSnapshotRequestProto chunk : chunks) {
            InstallSnapshotReplyProto reply = group.n1().installSnapshot(chunk);
            assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
            assertThat(reply.getRequestIndex())
                    .isEqualTo(chunk.getSnapshotChunk().getRequestIndex());
        }
    }

    private static FileChunkProto file(InstallSnapshotRequestProto chunk) {
        return chunk.getSnapshotChunk().getFileChunks(0);
    }
}
