package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.testing.FreePorts;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test holds a lock, so that the threads that want it line up in the worst order. */
class StoppingMemberIT {

    @TempDir
    Path root;

    @Test
    void a_member_stops_although_ratis_is_about_to_evict_segments_of_its_log() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember self = OneMember.at("stopping", FreePorts.free());
        OneMember member = new OneMember(root, self, List.of(self), RaftParts.STANDARD);
        await().until(member::leads);
        for (int i = 0; i < 20; i++) {
            member.put("a segment each", 10_000).get();
        }
        RaftLogBase log = (RaftLogBase) member.ratis.division().getRaftLog();
        Thread evicting = Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        thread.getName().startsWith(member.ratis.division().getMemberId() + "-cacheEviction"))
                .findFirst()
                .orElseThrow();
        await().until(() -> isIn(evicting, "AwaitForSignal"));
        FutureTask<Void> stop = new FutureTask<>(() -> {
            member.close();
            return null;
        });

        try (AutoCloseableLock held = log.writeLock()) {
            new Thread(stop).start();
            await().until(StoppingMemberIT::isALogBeingClosed);
            for (long index = 1; index < 10; index++) {
                assertThat(log.get(index))
                        .as("read from the disk, which wakes it up")
                        .isNotNull();
            }
            await().until(() -> !evicting.isAlive() || isIn(evicting, "ReentrantReadWriteLock"));
        }

        assertThat(stop).succeedsWithin(TIMEOUT);
    }

    /** Ratis closes a leader that has removed itself in this way, and takes the lock for each chunk of a snapshot. */
    @Test
    void a_leader_closes_under_its_lock_although_an_appender_waits_for_that_lock() throws Exception {
        LocalGroup group = new LocalGroup(root, 2);
        group.useGrpcAlone();
        group.start("n1");
        group.start("n2");
        RaftServer.Division leader = group.member(group.leader()).division();
        CountDownLatch needsLock = new CountDownLatch(1);
        FutureTask<Boolean> close = new FutureTask<>(() -> {
            synchronized (leader) {
                CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (from, to, request) -> {
                    if (!Thread.currentThread().getName().endsWith("LogAppenderDaemon")) {
                        return false;
                    }
                    needsLock.countDown();
                    synchronized (leader) {
                        return true;
                    }
                });
                boolean waiting = needsLock.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
                leader.close();
                return waiting;
            }
        });

        new Thread(close).start();

        // After a deadlock the group cannot be closed.
        assertThat(close).succeedsWithin(TIMEOUT).isEqualTo(true);
        group.close();
    }

    @Test
    void a_member_that_is_stopping_refuses_a_leader_without_logging_an_error() throws Exception {
        ExitUtils.disableSystemExit();
        GroupMember self = OneMember.at("refusing", FreePorts.free());
        OneMember member = new OneMember(root, self, List.of(self), RaftParts.STANDARD);
        await().until(member::leads);
        RaftServer.Division division = member.ratis.division();
        RaftServer port = RatisTransport.guarded(division.getRaftServer());
        AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                        ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getMemberId(), division.getId()))
                .build();
        port.appendEntriesAsync(heartbeat).get();
        FutureTask<Void> stop = new FutureTask<>(() -> {
            member.close();
            return null;
        });
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger ratis = (Logger) RaftServer.Division.LOG;
        ratis.addAppender(logged);

        try (AutoCloseableLock held = ((RaftLogBase) division.getRaftLog()).writeLock()) {
            new Thread(stop).start();
            await().until(() -> division.getInfo().getLifeCycleState().isClosingOrClosed());
            assertThatIOException()
                    .isThrownBy(() -> port.appendEntriesAsync(heartbeat).get());
        } finally {
            ratis.detachAppender(logged);
        }

        assertThat(stop).succeedsWithin(TIMEOUT);
        assertThat(logged.list).noneMatch(event -> event.getLevel() == Level.ERROR);
    }

    private static boolean isALogBeingClosed() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(
                        thread -> isIn(thread, "SegmentedRaftLog.close") && thread.getState() == Thread.State.WAITING);
    }

    private static boolean isIn(Thread thread, String code) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.toString().contains(code));
    }
}
