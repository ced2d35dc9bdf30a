package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the requests of {@link ScriptedGroup}'s leader with those that a real one sends to a returning member. */
class ScriptedGroupIT {
    private static final String APPEND_RECEIVED = "RaftServerImpl.appendEntries";
    private static final String CHUNK_RECEIVED = "RaftServerImpl.installSnapshot";

    private final List<AppendEntriesRequestProto> appends = new CopyOnWriteArrayList<>();
    private final List<InstallSnapshotRequestProto> chunks = new CopyOnWriteArrayList<>();

    @AfterEach
    void stopRecording() {
        CodeInjectionForTesting.remove(APPEND_RECEIVED);
        CodeInjectionForTesting.remove(CHUNK_RECEIVED);
    }

    @Test
    void the_scripted_leader_sets_the_same_fields_as_a_real_one_and_lowers_its_commit_index_alike(@TempDir Path root)
            throws Exception {
        long commit = recordReturnOfMember(root);
        ScriptedGroup scripted = new ScriptedGroup(root);

        List<AppendEntriesRequestProto> imitations = new ArrayList<>();
        for (AppendEntriesRequestProto real : appends) {
            AppendEntriesRequestProto imitation = scripted.appendRequest(
                    real.getLeaderTerm(),
                    real.hasPreviousLog() ? TermIndex.valueOf(real.getPreviousLog()) : null,
                    commit,
                    real.getEntriesList().stream()
                            .map(entry -> ScriptedGroup.entry(entry.getTerm(), entry.getIndex()))
                            .toArray(LogEntryProto[]::new));
            imitations.add(imitation);
            if (real.getEntriesCount() > 0) {
                assertThat(imitation.getLeaderCommit()).isEqualTo(real.getLeaderCommit());
            }
        }

        assertThat(appends).anyMatch(real -> real.getEntriesCount() > 0 && real.getLeaderCommit() < commit);
        assertThat(fieldsOf(imitations)).isEqualTo(fieldsOf(appends));
        TermIndex last = TermIndex.valueOf(chunks.get(0).getSnapshotChunk().getTermIndex());
        LogEntryProto configuration = scripted.configuration(last.getTerm(), 0, "n1", "n2", "n3");
        assertThat(fieldsOf(scripted.snapshot(last.getTerm(), last, configuration)))
                .isEqualTo(fieldsOf(chunks));
    }

    /** Records the snapshot and the entries that n3 has missed, and returns the leader's commit index. */
    private long recordReturnOfMember(Path root) throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            RatisMember leader = group.start("n1");
            group.start("n2");
            group.start("n3");
            group.awaitAllApplied();
            group.stop("n3");
            group.putIncompressible("in the snapshot", 12);
            group.purgeLogWithout("n3");
            group.putIncompressible("in the log", 3);
            // The guards change a heartbeat's leaderCommit, and pass on requests of their own without commitInfos.
            CodeInjectionForTesting.put(APPEND_RECEIVED, (member, sender, arguments) -> {
                AppendEntriesRequestProto request = (AppendEntriesRequestProto) arguments[1];
                return member.toString().equals("n3") && request.getCommitInfosCount() > 0 && appends.add(request);
            });
            CodeInjectionForTesting.put(
                    CHUNK_RECEIVED,
                    (member, sender, arguments) -> chunks.add((InstallSnapshotRequestProto) arguments[0]));
            RatisMember returned = group.start("n3");
            eventually().until(returned::hasCaughtUp);
            return leader.log().status().commitIndex();
        }
    }

    /** Returns the paths of the fields that any of the messages sets. Only a file of several chunks has offsets. */
    private static Set<String> fieldsOf(List<? extends Message> messages) {
        Set<String> paths = new TreeSet<>();
        messages.forEach(message -> addFields("", message, paths));
        paths.removeIf(path -> path.endsWith(".offset") || path.endsWith(".chunkIndex"));
        return paths;
    }

    private static void addFields(String path, Object value, Set<String> paths) {
        if (value instanceof Message message) {
            message.getAllFields().forEach((field, inner) -> addFields(path + "." + field.getName(), inner, paths));
        } else if (value instanceof List<?> repeated) {
            repeated.forEach(element -> addFields(path, element, paths));
        } else {
            paths.add(path);
        }
    }
}
