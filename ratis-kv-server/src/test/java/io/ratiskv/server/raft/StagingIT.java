package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.grpc.util.StreamObserverWithTimeout;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that fills a new member, over real Ratis. */
class StagingIT {

    @TempDir
    Path root;

    private final List<String> faults = new CopyOnWriteArrayList<>();

    @Test
    void a_new_member_that_does_not_respond_is_abandoned_while_writes_continue() throws Exception {
        ExitUtils.disableSystemExit();
        RaftParts impatient = new RaftParts() {
            @Override
            public RaftProperties settings(RaftProperties safe) {
                RaftServerConfigKeys.setStagingTimeout(safe, TimeDuration.ONE_SECOND);
                return safe;
            }
        };
        try (DataDirectory directory = DataDirectory.open(root, "test", "n1");
                RatisMember member = RatisSetup.alone(FreePorts.free())
                        .parts(impatient)
                        .onFault((sentence, cause) -> faults.add(sentence))
                        .start(directory)) {
            await().until(() -> member.log().status().leaderReady());
            Group group = member.group();
            List<GroupMember> from = group.configuration().members();
            List<GroupMember> to = new ArrayList<>(from);
            to.add(new GroupMember(MemberId.parse("n4~x"), "127.0.0.1:" + FreePorts.free(), "127.0.0.1:1"));

            CompletableFuture<Void> change = group.change(from, to);

            await("the change to be given up")
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        member.log().propose(nothing()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                        return change.isDone();
                    });
            assertThat(change)
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withMessageEndingWith("the new member does not respond at its Raft address; check that address");
            assertThat(group.configuration().members()).isEqualTo(from);
            assertThat(faults).isEmpty();
        }
    }

    @Test
    void a_new_member_is_filled_from_a_snapshot_and_taken_in_while_writes_and_snapshots_continue() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember first = OneMember.at("n1", FreePorts.free());
        GroupMember second = OneMember.at("n2", FreePorts.free());
        try (OneMember founder = new OneMember(root.resolve("n1"), first, List.of(first), RaftParts.STANDARD)) {
            await().until(founder::leads);
            writeAndTakeSnapshot(founder);
            try (OneMember late = new OneMember(root.resolve("n2"), second, List.of(), RaftParts.STANDARD)) {
                CompletableFuture<Void> change = founder.ratis.group().change(List.of(first), List.of(first, second));

                await().pollInterval(Duration.ofMillis(10)).until(() -> {
                    writeAndTakeSnapshot(founder);
                    return change.isDone();
                });

                assertThat(change).isCompleted();
                awaitLoadedSnapshot(late);
                assertThat(late.ratis.group().configuration().members()).containsExactly(first, second);
            }
        }
    }

    @Test
    void a_new_member_is_taken_in_although_sending_to_it_has_failed_once() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember first = OneMember.at("n1", FreePorts.free());
        GroupMember second = OneMember.at("n2", FreePorts.free());
        AtomicBoolean failed = new AtomicBoolean();
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (leader, follower, sent) -> {
            if (sent[0] instanceof AppendEntriesRequestProto request
                    && request.getEntriesCount() == 0
                    && failed.compareAndSet(false, true)) {
                throw new IllegalStateException("on purpose");
            }
            return true;
        });
        try (OneMember founder = new OneMember(root.resolve("n1"), first, List.of(first), RaftParts.STANDARD);
                OneMember late = new OneMember(root.resolve("n2"), second, List.of(), RaftParts.STANDARD)) {
            await().until(founder::leads);
            writeAndTakeSnapshot(founder);

            assertThat(founder.ratis.group().change(List.of(first), List.of(first, second)))
                    .succeedsWithin(TIMEOUT);

            assertThat(failed).isTrue();
            assertThat(late.ratis.group().configuration().members()).containsExactly(first, second);
        } finally {
            CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
        }
    }

    @Test
    void a_snapshot_arrives_although_the_leader_is_descheduled_after_sending_each_chunk() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember first = OneMember.at("n1", FreePorts.free());
        GroupMember second = OneMember.at("n2", FreePorts.free());
        AtomicInteger pauses = new AtomicInteger();
        // Ratis logs this message after it has sent a chunk, and before it records that a response is due.
        Logger sends = (Logger) StreamObserverWithTimeout.LOG;
        AppenderBase<ILoggingEvent> scheduler = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent sent) {
                pauses.incrementAndGet();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            }
        };
        scheduler.start();
        sends.addAppender(scheduler);
        sends.setLevel(Level.DEBUG);
        try (OneMember founder = new OneMember(root.resolve("n1"), first, List.of(first), RaftParts.STANDARD);
                OneMember late = new OneMember(root.resolve("n2"), second, List.of(), RaftParts.STANDARD)) {
            await().until(founder::leads);
            writeAndTakeSnapshot(founder);

            assertThat(founder.ratis.group().change(List.of(first), List.of(first, second)))
                    .succeedsWithin(TIMEOUT);

            awaitLoadedSnapshot(late);
            assertThat(pauses).hasPositiveValue();
        } finally {
            sends.setLevel(null);
            sends.detachAppender(scheduler);
        }
    }

    @Test
    void a_cancelled_change_is_followed_by_one_with_the_right_address_that_sends_a_snapshot() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember first = OneMember.at("n1", FreePorts.free());
        GroupMember second = OneMember.at("n2", FreePorts.free());
        try (OneMember founder = new OneMember(root.resolve("n1"), first, List.of(first), RaftParts.STANDARD);
                OneMember late = new OneMember(root.resolve("n2"), second, List.of(), RaftParts.STANDARD)) {
            await().until(founder::leads);
            writeAndTakeSnapshot(founder);
            Group group = founder.ratis.group();

            CompletableFuture<Void> mistyped =
                    group.change(List.of(first), List.of(first, OneMember.at("n2", FreePorts.free())));
            group.cancelChange("cancelled on purpose");

            assertThat(mistyped).failsWithin(TIMEOUT).withThrowableThat().withMessageEndingWith("cancelled on purpose");
            assertThat(group.stall()).isEmpty();
            assertThat(group.change(List.of(first), List.of(first, second))).succeedsWithin(TIMEOUT);
            awaitLoadedSnapshot(late);
        }
    }

    @Test
    void a_change_whose_new_member_responds_but_makes_no_progress_ends_with_its_cause() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember first = OneMember.at("n1", FreePorts.free());
        GroupMember second = OneMember.at("n2", FreePorts.free());
        try (OneMember founder = new OneMember(root.resolve("n1"), first, List.of(first), RaftParts.STANDARD);
                OneMember late = new OneMember(root.resolve("n2"), second, List.of(), RaftParts.STANDARD)) {
            await().until(founder::leads);
            writeAndTakeSnapshot(founder);
            founder.ratis.withholdsSnapshotsIf(follower -> Optional.of("the members differ"));
            founder.ratis.division().getRaftServer().getProperties().setLong(RatisSettings.STALL_MAX_KEY, 1_000);

            // On a slow machine, the first response can take longer than that.
            await().pollInSameThread()
                    .untilAsserted(() -> assertThat(
                                    founder.ratis.group().change(List.of(first), List.of(first, late.address)))
                            .failsWithin(TIMEOUT)
                            .withThrowableThat()
                            .withMessageEndingWith("it has made no progress for 1 s:"
                                    + " the leader sends no snapshot: the members differ"));
        }
    }

    @Test
    void a_voter_whose_appender_has_been_replaced_still_receives_entries_after_a_failed_change() throws Exception {
        try (LocalGroup local = new LocalGroup(root, 2)) {
            local.electOnlyN1();
            RatisMember leader = local.start("n1");
            local.start("n2");
            local.put("before", 10);
            Set<KvLogAppender> appenders = ((KvStateMachine) leader.division().getStateMachine()).appenders();
            KvLogAppender replaced = appenders.iterator().next();
            replaced.getLeaderState().restart(replaced);
            String voter = replaced.getFollowerId().toString();
            List<GroupMember> from = leader.group().configuration().members();
            List<GroupMember> to = new ArrayList<>(from);
            to.add(OneMember.at("n3", FreePorts.free()));

            // Each round replaces both appenders, whose order in the set is arbitrary.
            for (int round = 0; round < 12; round++) {
                await().pollInterval(Duration.ofMillis(10))
                        .until(() -> appenders.stream().anyMatch(KvLogAppender::isRunning));
                CompletableFuture<Void> change = leader.group().change(from, to);
                leader.group().cancelChange("cancelled on purpose");

                assertThat(change).failsWithin(TIMEOUT);
                assertThat(leader.silences()).containsOnlyKeys(voter);
            }
            local.put("after", 10);
        }
    }

    /** A member accepts entries, and so completes the change, while it is still loading its snapshot. */
    private static void awaitLoadedSnapshot(OneMember member) {
        await("the snapshot to be loaded")
                .until(() -> member.ratis.snapshots().last().index() > 0);
    }

    private static void writeAndTakeSnapshot(OneMember leader) throws Exception {
        for (int i = 0; i < 8; i++) {
            leader.put("key" + i, 5_000).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        leader.ratis.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static CommandBatch nothing() {
        return CommandBatch.newBuilder().setFormat(LogFormat.VERSION).build();
    }
}
