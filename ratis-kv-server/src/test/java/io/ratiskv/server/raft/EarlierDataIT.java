package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.raft.disk.CommitMark;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.WrittenDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The earlier incarnation of a member had committed entry 1 of term 1. */
class EarlierDataIT {
    private ScriptedGroup group;
    private Path data;
    private EarlierData earlier;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        group = new ScriptedGroup(root);
        group.start();
        DataDirectory directory = group.directory();
        data = directory.earlier();
        CommitMark.write(
                Files.createDirectories(data.resolve(directory.root().relativize(directory.raftGroup()))),
                TermIndex.valueOf(1, 1));
        earlier = new EarlierData(directory, group.member());
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
    }

    @Test
    void the_data_is_deleted_only_after_this_member_has_applied_its_last_entry() throws Exception {
        earlier.review();
        assertThat(data).exists();

        applyEntryOfTerm(1);

        assertThat(data).doesNotExist();
    }

    @Test
    void the_data_is_kept_if_the_cluster_has_another_entry() throws Exception {
        applyEntryOfTerm(2);

        assertThat(data).exists();
    }

    @Test
    void contradicting_data_is_reported_also_after_a_restart_and_a_rename_until_it_is_gone() throws Exception {
        assertThat(earlier.contradicting()).isEmpty();
        applyEntryOfTerm(2);
        assertThat(earlier.contradicting()).containsExactly(data);

        Path renamed = Files.move(data, data.resolveSibling("earlier.1"));
        EarlierData restarted = new EarlierData(group.directory(), group.member());
        assertThat(restarted.contradicting()).containsExactly(renamed);

        Files.move(renamed, data.resolveSibling("saved"));
        restarted.review();
        assertThat(restarted.contradicting()).isEmpty();
    }

    @Test
    void the_data_is_kept_if_the_term_of_the_entry_is_no_longer_known() throws Exception {
        for (InstallSnapshotRequestProto chunk :
                group.snapshot(2, TermIndex.valueOf(2, 5), group.configuration(1, 0, "n1", "n2", "n3"))) {
            group.n1().installSnapshot(chunk);
        }
        group.awaitApplied(5);
        earlier.review();

        assertThat(data).exists();
    }

    @Test
    void the_data_is_kept_if_another_leader_of_the_same_term_wrote_it(@TempDir Path other) throws Exception {
        giveEarlierLog(other, 1);
        applyEntryOfTerm(1);

        assertThat(data).exists();
    }

    @Test
    void the_data_is_deleted_if_the_cluster_has_the_same_commands(@TempDir Path other) throws Exception {
        giveEarlierLog(other, 0);
        applyEntryOfTerm(1);

        assertThat(data).doesNotExist();
    }

    private void giveEarlierLog(Path root, long logTime) throws IOException {
        CommandBatch batch = CommandBatch.newBuilder()
                .setFormat(LogFormat.VERSION)
                .setLogTimeMs(logTime)
                .build();
        Path segment = new WrittenDisk(root).segment(1, 0, 1, true, index -> batch);
        DataDirectory directory = group.directory();
        Files.move(
                segment.getParent(),
                data.resolve(directory.root().relativize(directory.raftGroup())).resolve("current"));
    }

    private void applyEntryOfTerm(long term) throws Exception {
        group.append(term, null, 1, entry(1, 0), entry(term, 1));
        group.append(term, TermIndex.valueOf(term, 1), 1);
        group.awaitApplied(1);
        earlier.review();
    }
}
