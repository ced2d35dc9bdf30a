package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.raft.TransferGate.Verdict;
import io.ratiskv.server.raft.disk.SnapshotArchive.Stored;
import io.ratiskv.server.raft.disk.SnapshotManifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.junit.jupiter.api.Test;

class TransferGateTest {
    private final List<CompletableFuture<Boolean>> results = new ArrayList<>();
    private final TransferGate gate = new TransferGate(snapshot -> {
        results.add(new CompletableFuture<>());
        return results.get(results.size() - 1);
    });

    @Test
    void a_verification_is_requested_once_and_counts_only_for_its_own_snapshot() {
        Stored older = snapshot(100);
        Stored newer = snapshot(200);
        assertThat(gate.await(older, 0)).isEqualTo(Verdict.PENDING);
        assertThat(gate.await(newer, 0)).isEqualTo(Verdict.PENDING);
        assertThat(results).hasSize(1);

        results.get(0).complete(true);
        assertThat(gate.await(newer, 0)).isEqualTo(Verdict.PENDING);
        assertThat(gate.await(newer, 0)).isEqualTo(Verdict.PENDING);

        results.get(1).complete(true);
        assertThat(gate.await(newer, 0)).isEqualTo(Verdict.INTACT);
    }

    private static Stored snapshot(long index) {
        return new Stored(
                Path.of("snapshot.1_" + index),
                SnapshotManifest.getDefaultInstance(),
                new FileListSnapshotInfo(List.of(), 1, index));
    }
}
