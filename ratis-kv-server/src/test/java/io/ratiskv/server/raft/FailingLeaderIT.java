package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.util.TimeDuration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, over real Ratis, the ways in which a leader gives way. */
class FailingLeaderIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    @TempDir
    Path root;

    @Test
    void a_leader_that_cannot_read_an_entry_for_a_follower_stops_once_the_others_are_a_majority() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            for (String id : IDS) {
                group.start(id);
            }
            group.putIncompressible("fill", 30);
            group.awaitAllApplied();
            GroupMember added = group.startOutside("n4");
            String leader = group.leader();
            String intact = leader.equals("n1") ? "n2" : "n1";
            Path segment = firstSegment(group.directoryOf(leader));
            byte[] bytes = Files.readAllBytes(segment);
            bytes[bytes.length / 2] ^= 1;
            Files.write(segment, bytes);
            assertThat(group.member(leader).starvedFollowers()).isEmpty();

            group.stop(intact);
            beginAdding(group.member(leader), added);
            await().during(Duration.ofSeconds(4)).until(group.faults::isEmpty);
            await().until(group.member(leader)::starvedFollowers, List.of("n4")::equals);
            group.start(intact);

            await().until(() -> !group.faults.isEmpty());
            assertThat(group.faults.get(0)).startsWith(leader + ": The Raft log cannot be read");
        }
    }

    @Test
    void while_a_member_is_being_added_a_leader_can_resign_to_the_preferred_member_or_step_down() throws Exception {
        // A leader hands over only to a follower that has responded within its own election timeout.
        RaftParts longElectionTimeouts = new RaftParts() {
            @Override
            public RaftProperties settings(RaftProperties safe) {
                long millis = LocalGroup.LONG_ELECTION_TIMEOUT.toMillis();
                RaftServerConfigKeys.Rpc.setTimeoutMin(safe, TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS));
                RaftServerConfigKeys.Rpc.setTimeoutMax(safe, TimeDuration.valueOf(2 * millis, TimeUnit.MILLISECONDS));
                return safe;
            }
        };
        try (LocalGroup group = new LocalGroup(root, 3)) {
            for (String id : IDS) {
                group.give(id, longElectionTimeouts);
                group.start(id);
            }
            GroupMember absent = group.startOutside("n4");
            group.stop("n4");
            String first = group.leader();
            group.awaitAllApplied();
            RatisMember leader = group.member(first);
            String preferred = first.equals("n3") ? "n2" : "n3";
            leader.handOver().prefers(preferred::equals);
            beginAdding(leader, absent);

            assertThat(leader.handOver().to(id -> true, TIMEOUT)).isTrue();
            await().until(group::leader, preferred::equals);

            RatisMember successor = group.member(preferred);
            long term = successor.log().status().term();
            beginAdding(successor, absent);
            successor.handOver().stepDown();
            await().until(successor.log()::status, status -> !status.isLeader() || status.term() > term);
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void ratis_leaves_the_decision_about_a_lost_majority_to_this_member() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 2)) {
            group.start("n1");
            group.start("n2");
            String first = group.leader();
            RatisMember leader = group.member(first);
            String other = first.equals("n1") ? "n2" : "n1";

            group.stop(other);

            // Only a leader reports silences. Ratis would step down within twice the longest election timeout.
            await().until(() -> leader.silences().getOrDefault(other, 0L) > 5 * LocalGroup.ELECTION_TIMEOUT.toMillis());
        }
    }

    @Test
    void a_hung_read_of_the_log_is_work_without_progress_and_does_not_prevent_a_resignation() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.toleratePauses();
            for (String id : IDS) {
                group.start(id);
            }
            group.putIncompressible("fill", 30);
            group.awaitAllApplied();
            GroupMember added = group.startOutside("n4");
            String first = group.leader();
            RatisMember leader = group.member(first);
            await().until(() -> leader.ownWork(false).isEmpty());
            // Opening a named pipe blocks until it has a writer.
            Path segment = firstSegment(group.directoryOf(first));
            Path original = Files.move(segment, root.resolve("segment"));
            Process mkfifo = new ProcessBuilder("mkfifo", segment.toString()).start();
            assertThat(mkfifo.onExit()).succeedsWithin(TIMEOUT).returns(0, Process::exitValue);
            try {
                beginAdding(leader, added);
                await().until(() -> {
                    Set<Object> before = leader.ownWork(false);
                    group.put("other work", 1);
                    return !before.isEmpty() && before.equals(leader.ownWork(false));
                });

                await().until(() -> {
                    leader.handOver().toAnother();
                    return !group.leader().equals(first);
                });
                group.put("at the successor", 1);
            } finally {
                try (RandomAccessFile ignored = new RandomAccessFile(segment.toFile(), "rw")) {
                    Files.move(original, segment, StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
    }

    @Test
    void writes_are_not_the_leaders_own_work_while_all_members_store_or_apply_an_entry() throws Exception {
        AtomicBoolean slow = new AtomicBoolean();
        CompletableFuture<Void> stored = new CompletableFuture<>();
        CompletableFuture<Void> applied = new CompletableFuture<>();
        RaftParts parts = new RaftParts() {
            @Override
            public void syncing(long index) {
                if (slow.get()) {
                    stored.join();
                }
            }

            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                applied.join();
                return state.apply(term, index, batch);
            }
        };
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            for (String id : IDS) {
                group.give(id, parts);
                group.start(id);
            }
            try {
                group.awaitAllApplied();
                RatisMember leader = group.member(group.leader());
                Long committed = leader.log().status().commitIndex();
                await().until(() -> leader.ownWork(true).contains(committed));

                slow.set(true);
                var _ = group.propose("slow", 1);
                await().pollDelay(Duration.ofMillis(300))
                        .until(() -> leader.ownWork(true).isEmpty());

                stored.complete(null);
                await().until(() -> leader.log().status().commitIndex() > committed);
                await().during(Duration.ofMillis(300))
                        .until(() -> leader.ownWork(true).isEmpty());
            } finally {
                stored.complete(null);
                applied.complete(null);
            }
        }
    }

    @Test
    void a_leader_whose_heartbeats_arrive_but_whose_entries_do_not_can_resign() throws Exception {
        EntryLoss loss = new EntryLoss();
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.toleratePauses();
            for (String id : IDS) {
                group.give(id, loss);
                group.start(id);
            }
            try {
                group.put("before", 1);
                group.awaitAllApplied();
                String first = group.leader();
                RatisMember leader = group.member(first);
                Long committed = leader.log().status().commitIndex();
                loss.sender = first;
                var _ = group.propose("lost", 1);
                await().during(LocalGroup.ELECTION_TIMEOUT)
                        .until(() -> leader.ownWork(false).contains(committed));

                await().until(() -> leader.handOver().toAnother());

                await().until(() -> !group.leader().equals(first));
                group.put("at the successor", 1);
            } finally {
                loss.ended.complete(null);
            }
        }
    }

    /** The follower that still gets entries may share the leader's narrow link. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_successor_is_one_of_the_majority_that_gets_no_entries_unless_requests_to_it_hang(boolean requestsHang)
            throws Exception {
        EntryLoss loss = new EntryLoss();
        loss.blocksElectionRequests = requestsHang;
        try (LocalGroup group = new LocalGroup(root, 5)) {
            group.toleratePauses();
            for (String id : List.of("n1", "n2", "n3", "n4", "n5")) {
                group.give(id, loss);
                group.start(id);
            }
            try {
                group.put("before", 1);
                group.awaitAllApplied();
                String first = group.leader();
                RatisMember leader = group.member(first);
                loss.spared = first.equals("n2") ? "n3" : "n2";
                loss.sender = first;
                var _ = group.propose("lost", 1);
                Duration silence =
                        Duration.ofMillis(leader.division().properties().minRpcTimeoutMs());
                await().until(() -> ((KvStateMachine) leader.division().getStateMachine())
                                .appenders().stream()
                                        .filter(to -> to.entriesSilence().compareTo(silence) > 0)
                                        .count()
                        == 3);

                await().until(() -> leader.handOver().toAnother());

                String successor = await().until(group::leader, id -> !id.equals(first));
                assertThat(successor.equals(loss.spared))
                        .as("the successor is %s", successor)
                        .isEqualTo(requestsHang);
            } finally {
                loss.ended.complete(null);
            }
        }
    }

    @Test
    void a_transfer_that_fails_at_once_leaves_the_leader_accepting_writes() throws Exception {
        try (LocalGroup group = startWithN1Leading()) {
            RatisMember leader = group.member("n1");

            withImmediateFailure(
                    group, () -> assertThat(leader.handOver().to("n3"::equals)).isFalse());

            group.put("after", 1);
            assertThat(group.leader()).isEqualTo("n1");
        }
    }

    /** Fails when Ratis has the fix of RATIS-2834, which makes {@code TransferEnd} unnecessary. */
    @Test
    void a_leader_whose_entries_ratis_refuses_reports_that_and_can_resign() throws Exception {
        try (LocalGroup group = startWithN1Leading()) {
            RatisMember leader = group.member("n1");
            RaftServer.Division division = leader.division();
            TransferLeadershipRequest unguarded = new TransferLeadershipRequest(
                    ClientId.randomId(),
                    division.getId(),
                    division.getGroup().getGroupId(),
                    1,
                    RaftPeerId.valueOf("n3"),
                    1_000);
            withImmediateFailure(group, () -> division.getRaftServer().transferLeadership(unguarded));
            assertThat(leader.refusal()).isEmpty();

            assertThat(group.propose("refused", 1)).failsWithin(TIMEOUT);
            assertThat(leader.refusal()).contains("LeaderSteppingDownException");

            await().until(() -> leader.handOver().to("n2"::equals));
            await().until(group::leader, "n2"::equals);
            group.put("at the successor", 1);
            await().until(() -> leader.refusal().isEmpty());
        }
    }

    @Test
    void entries_that_are_refused_during_a_transfer_are_no_fault_of_the_leader() throws Exception {
        try (LocalGroup group = startWithN1Leading()) {
            RatisMember leader = group.member("n1");
            group.stop("n3");
            group.put("which n3 lacks", 1);
            FutureTask<Boolean> transfer =
                    new FutureTask<>(() -> leader.handOver().to("n3"::equals, TIMEOUT));
            Thread thread = Thread.ofPlatform().start(transfer);
            try {
                await().until(() -> group.propose("refused", 1)
                        .handle((_, failure) -> failure != null)
                        .get());

                assertThat(leader.refusal()).isEmpty();
            } finally {
                thread.interrupt();
                thread.join();
            }
        }
    }

    @Test
    void a_transfer_ends_when_its_member_has_been_stopped() throws Exception {
        try (LocalGroup group = startWithN1Leading()) {
            Predicate<String> stopsTheLeader = id -> {
                if (id.equals("n2")) {
                    assertThatCode(() -> group.stop("n1")).doesNotThrowAnyException();
                }
                return id.equals("n2");
            };

            assertThat(group.member("n1").handOver().to(stopsTheLeader)).isTrue();
        }
    }

    /** The leader takes a follower for responsive long after it has stopped. */
    private LocalGroup startWithN1Leading() throws Exception {
        LocalGroup group = new LocalGroup(root, 3);
        group.electOnlyN1();
        group.give("n1", new RaftParts() {
            @Override
            public RaftProperties settings(RaftProperties safe) {
                RaftServerConfigKeys.Rpc.setTimeoutMin(safe, TimeDuration.valueOf(10, TimeUnit.SECONDS));
                RaftServerConfigKeys.Rpc.setTimeoutMax(safe, TimeDuration.valueOf(20, TimeUnit.SECONDS));
                return safe;
            }
        });
        for (String id : IDS) {
            group.start(id);
        }
        group.put("before", 1);
        group.awaitAllApplied();
        return group;
    }

    /** Stops n3, and has the request for its election fail before Ratis looks at the result, without a race. */
    private static void withImmediateFailure(LocalGroup group, ThrowingCallable transfer) throws Exception {
        RaftServer.Division division = group.member("n1").division();
        await().until(() -> LongStream.of(division.getInfo().getFollowerMatchIndices())
                .allMatch(index -> index == group.member("n1").logEnd()));
        group.stop("n3");
        Field executor = division.getClass().getDeclaredField("serverExecutor");
        executor.setAccessible(true);
        Object pool = executor.get(division);
        executor.set(division, MoreExecutors.newDirectExecutorService());
        try {
            assertThatCode(transfer).doesNotThrowAnyException();
        } finally {
            executor.set(division, pool);
        }
    }

    /** Blocks a direct connection at the first entry of one sender, and drops its entries on gRPC. */
    private static final class EntryLoss implements RaftParts {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        volatile String sender = "";
        volatile String spared = "";
        volatile boolean blocksElectionRequests;

        private boolean affects(RaftRpcRequestProto request) {
            return request.getRequestorId().toStringUtf8().equals(sender)
                    && !request.getReplyId().toStringUtf8().equals(spared);
        }

        @Override
        public RequesteeGuard requesteeGuard(RaftPeerId self) {
            return new RequesteeGuard(self) {
                @Override
                public boolean isMeantHere(RaftRpcRequestProto request) {
                    if (affects(request) && request.getCallId() != 0) {
                        ended.join();
                    }
                    return true;
                }

                @Override
                public <Q, A> ServerCall.Listener<Q> interceptCall(
                        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                        @Override
                        public void onMessage(Q request) {
                            if (blocksElectionRequests
                                    && request instanceof StartLeaderElectionRequestProto election
                                    && affects(election.getServerRequest())) {
                                ended.join();
                            }
                            if (!(request instanceof AppendEntriesRequestProto append
                                    && append.getEntriesCount() > 0
                                    && affects(append.getServerRequest()))) {
                                super.onMessage(request);
                            }
                        }
                    };
                }
            };
        }
    }

    private static Path firstSegment(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_0-"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void beginAdding(RatisMember leader, GroupMember added) {
        List<GroupMember> members = leader.group().configuration().members();
        var _ = leader.group()
                .change(
                        members,
                        Stream.concat(members.stream(), Stream.of(added)).toList());
        await().until(() -> leader.silences().containsKey(added.id().raftId()));
    }
}
