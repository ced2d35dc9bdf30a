package io.ratiskv.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.KnownCommit;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.MembershipParts;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DiskFinding;
import io.ratiskv.server.raft.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member n1 restarts with an empty log. */
class DiskReviewTest implements AddressProbe {
    private static final String ONE = "n1=n1:1/n1:2";
    private static final String THREE = ONE + ",n2=n2:1/n2:2,n3=n3:1/n3:2";

    @TempDir
    Path root;

    private final Map<String, IdentifyResponse> running = new HashMap<>();
    private DataDirectory directory;
    private MemberId original;

    @BeforeEach
    void open() throws IOException {
        directory = DataDirectory.open(root, "shop", "n1");
        directory.begin(List.of());
        original = directory.memberId();
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    @Test
    void a_consistent_disk_is_used_although_no_other_member_runs() throws Exception {
        review(THREE);

        assertThat(directory.memberId()).isEqualTo(original);
    }

    @Test
    void a_starting_member_that_has_joined_earlier_is_not_reported_as_empty() throws Exception {
        Files.createDirectories(directory.raftGroup().resolve("sm/snapshot.1_7"));

        assertThat(new GroupJoin(config(THREE), directory, this, MembershipParts.STANDARD, 3)
                        .identity()
                        .getPhase())
                .isEqualTo(IdentifyResponse.Phase.MEMBER);
    }

    @Test
    void a_member_that_is_yielding_is_not_reported_as_empty() throws Exception {
        GroupJoin join = new GroupJoin(config(THREE), directory, this, MembershipParts.STANDARD, 3);

        directory.leave();

        assertThat(join.identity().getPhase()).isEqualTo(IdentifyResponse.Phase.MEMBER);
    }

    @Test
    void a_store_ahead_of_its_log_is_set_aside_if_a_majority_runs_and_the_member_forms_no_cluster() throws Exception {
        applyToStore();
        runs("n2", -1);
        runs("n3", -1);

        review(THREE);

        assertThat(directory.memberId()).isNotEqualTo(original);
        assertThat(root.resolve("earlier/store")).exists();
        assertThat(root.resolve("earlier/member.properties")).content().contains(original.incarnation());
        assertThat(new GroupJoin(config(THREE), directory, this, MembershipParts.STANDARD, 3)
                        .identity()
                        .getPhase())
                .isEqualTo(IdentifyResponse.Phase.JOINING);
    }

    @Test
    void without_a_running_majority_the_member_stops_and_its_data_stays_in_place() {
        applyToStore();
        runs("n2", -1);

        assertThatThrownBy(() -> review(THREE))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("its store has applied entry 0", "No majority", "kvctl snapshot salvage");

        assertThat(directory.memberId()).isEqualTo(original);
        assertThat(directory.store()).exists();
    }

    @Test
    void the_only_member_keeps_its_store_when_its_whole_log_is_gone() throws IOException {
        applyToStore();
        directory.close();
        DurableFiles.deleteTree(directory.raft());
        directory = DataDirectory.open(root, "shop", "n1");

        assertThatThrownBy(() -> review(ONE))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll("are gone", "kvctl snapshot salvage");

        assertThat(directory.store()).exists();
    }

    @Test
    void a_disk_that_another_member_reported_as_stale_stays_stale_after_that_member_restarts() throws Exception {
        runs("n2", 7);
        assertThatThrownBy(() -> review(THREE)).hasMessageContaining("n2 knows it to have had entry 7");

        runs("n2", -1);
        runs("n3", -1);
        review(THREE);

        assertThat(directory.memberId()).isNotEqualTo(original);
    }

    @Test
    void a_contradicted_disk_is_neither_used_nor_set_aside() throws IOException {
        DiskFinding.CONTRADICTED.record(directory.raftGroup(), "the evidence");
        runs("n2", 7);
        runs("n3", 7);

        assertThatThrownBy(() -> review(THREE))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("the evidence");

        assertThat(directory.memberId()).isEqualTo(original);
    }

    private void applyToStore() {
        try (ReplicatedState state = ReplicatedState.open(directory.store(), StateLimits.defaults())) {
            state.applyNothing(1, 0);
            state.flush();
        }
    }

    private void review(String peers) throws IOException, InterruptedException {
        new DiskReview(config(peers), directory, this, Duration.ZERO).beforeRaft();
    }

    private ServerConfig config(String peers) {
        return ServerConfig.parse(
                new String[] {
                    "--cluster.id=shop", "--member.id=n1", "--member.data-directory=" + root, "--cluster.peers=" + peers
                },
                Map.of());
    }

    private void runs(String name, long commitOfN1) {
        IdentifyResponse.Builder response = IdentifyResponse.newBuilder()
                .setPhase(IdentifyResponse.Phase.MEMBER)
                .setMember(Member.newBuilder().setId(name))
                .addKnown(KnownCommit.newBuilder().setRaftId(original.raftId()).setCommitIndex(commitOfN1));
        List.of("n1", "n2", "n3")
                .forEach(id -> response.addMembers(Member.newBuilder().setId(id)));
        running.put(name + ":2", response.build());
    }

    @Override
    public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
        return running.containsKey(clientAddress)
                ? CompletableFuture.completedFuture(running.get(clientAddress))
                : CompletableFuture.failedFuture(new NotAnswered("refused", null));
    }

    @Override
    public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
        throw new UnsupportedOperationException();
    }
}
