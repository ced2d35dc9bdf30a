package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.raft.workaround.DivisionWatchdog;
import io.ratiskv.server.raft.workaround.LostPart;
import io.ratiskv.server.raft.workaround.RaftThreads;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a part of Ratis in one of three in-process members. The group continues without a restart, or the member logs
 * why it cannot.
 */
class DivisionWatchdogIT {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(800);

    @TempDir
    Path root;

    /** Threads of Ratis, which are found by their names here, may outlive the group of an earlier test. */
    private final String cluster = "test-" + UUID.randomUUID();

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final List<RatisMember> members = new ArrayList<>();

    /** Starts three members and waits for a leader; n0 has the short election timeout. */
    private void startGroup(Duration timeoutOfOthers) throws Exception {
        ExitUtils.disableSystemExit();
        List<MemberAddresses> all = IntStream.range(0, 3)
                .mapToObj(i -> new MemberAddresses("n" + i, "127.0.0.1:" + FreePorts.free(), "127.0.0.1:1"))
                .toList();
        for (MemberAddresses one : all) {
            members.add(start(one, all, members.isEmpty() ? ELECTION_TIMEOUT : timeoutOfOthers));
        }
        eventually().until(this::isLed);
        for (RatisMember member : members) {
            // A majority is enough for a leader, but the tests need all three to have joined it.
            eventually().until(() -> member.division().getInfo().getLastAppliedIndex() >= 0);
        }
    }

    private RatisMember start(MemberAddresses one, List<MemberAddresses> all, Duration timeout) throws IOException {
        return RatisSetup.of(one, all, timeout)
                .cluster(cluster)
                .onFault((sentence, cause) -> faults.add(sentence))
                .start(DataDirectory.open(root.resolve(one.id()), cluster, one.id()));
    }

    @AfterEach
    void stop_them() {
        // Concurrently, because each would wait for connections that another still holds.
        CompletableFuture.allOf(members.stream()
                        .map(member -> CompletableFuture.runAsync(() -> stop(member), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private static void stop(RatisMember member) {
        try {
            member.close();
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    @Test
    void survivors_that_could_not_write_their_votes_elect_a_leader_once_they_can() throws Exception {
        startGroup(ELECTION_TIMEOUT);
        RatisMember leader = leader();
        members.remove(leader);
        for (RatisMember survivor : members) {
            refuseVotes(survivor);
        }
        stop(leader);
        eventually().until(() -> members.stream().anyMatch(m -> lost(m) == LostPart.ELECTION));

        for (RatisMember survivor : members) {
            takeVotes(survivor);
        }

        eventually().until(this::isLed);
        assertThat(faults).isEmpty();
    }

    @Test
    void a_term_that_could_not_be_written_is_written_once_it_can() throws Exception {
        startGroup(ELECTION_TIMEOUT);
        RatisMember leader = leader();
        RatisMember follower =
                members.stream().filter(m -> m != leader).findFirst().orElseThrow();
        refuseVotes(follower);
        end(leader, "LeaderStateImpl");
        eventually().until(() -> lost(follower) == LostPart.TERM);

        takeVotes(follower);

        eventually().until(() -> termOnDisk(follower) >= follower.log().status().term());
        assertThat(faults).isEmpty();
    }

    @Test
    void a_dead_election_timer_of_a_follower_is_restarted_without_a_leader_change() throws Exception {
        startGroup(ScriptedGroup.NO_ELECTIONS);
        RatisMember leader = leader();
        long term = leader.log().status().term();
        RatisMember follower =
                members.stream().filter(m -> m != leader).findFirst().orElseThrow();

        end(follower, "FollowerState");
        assertThat(lost(follower)).isEqualTo(LostPart.ELECTION_TIMER);

        eventually().until(() -> lost(follower) == null);
        assertThat(leader.log().status().term()).isEqualTo(term);
        assertThat(leader.log().status().isLeader()).isTrue();
        assertThat(faults).isEmpty();
    }

    @Test
    void a_leader_whose_commit_thread_has_died_triggers_a_new_election() throws Exception {
        startGroup(ELECTION_TIMEOUT);
        RatisMember leader = leader();
        long term = leader.log().status().term();

        end(leader, "LeaderStateImpl");

        eventually().until(() -> isLed() && leader().log().status().term() > term);
        eventually().until(() -> lost(leader) == null);
        assertThat(faults).isEmpty();
    }

    @Test
    void a_member_whose_log_worker_has_died_stops_with_an_explanatory_fault() throws Exception {
        startGroup(ScriptedGroup.NO_ELECTIONS);
        assertThat(members.get(0).stopped()).isFalse();
        // An interrupt during a write is reported as a failure of the disk, so the log must be idle.
        long last = leader().division().getRaftLog().getNextIndex() - 1;
        eventually().until(() -> members.get(0).division().getRaftLog().getFlushIndex() >= last);
        end(members.get(0), "SegmentedRaftLogWorker");

        eventually().until(() -> !faults.isEmpty());
        assertThat(faults.get(0)).contains("writes no entries into its log").contains("Start it again");
        eventually().until(members.get(0)::stopped);
    }

    @Test
    void a_member_whose_removal_is_reported_after_its_group_has_closed_leaves_without_a_fault() throws Exception {
        startGroup(ELECTION_TIMEOUT);
        RaftServer.Division division = members.get(0).division();
        AtomicBoolean reported = new AtomicBoolean();
        DivisionWatchdog.Departure reportedLate = new DivisionWatchdog.Departure() {
            @Override
            public boolean removed() {
                return reported.getAndSet(true);
            }

            @Override
            public void leave() {}
        };
        CompletableFuture<String> end = new CompletableFuture<>();
        division.close();

        try (DivisionWatchdog watchdog = new DivisionWatchdog(
                division.getRaftServer(), division, reportedLate, (sentence, cause) -> end.complete(sentence))) {
            watchdog.start();
            assertThat(end).succeedsWithin(TIMEOUT).asString().contains("was removed from its cluster");
        }
    }

    /** Threads end here by uncaught exceptions, which do not fail the test. */
    private static ConditionFactory eventually() {
        return await().dontCatchUncaughtExceptions();
    }

    private boolean isLed() {
        return members.stream().anyMatch(m -> m.log().status().leaderReady());
    }

    private RatisMember leader() {
        return eventually()
                .until(
                        () -> members.stream()
                                .filter(m -> m.log().status().leaderReady())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static @Nullable LostPart lost(RatisMember member) {
        try {
            return new RaftThreads(member.division()).lost();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long termOnDisk(RatisMember member) throws IOException {
        return member.division()
                .getRaftStorage()
                .getMetadataFile()
                .getMetadata()
                .getTerm();
    }

    /** Ratis writes a vote into this file first. */
    private static Path vote(RatisMember member) {
        return member.division()
                .getRaftStorage()
                .getStorageDir()
                .getCurrentDir()
                .toPath()
                .resolve("raft-meta.tmp");
    }

    private static void refuseVotes(RatisMember member) throws IOException {
        Files.createDirectories(vote(member).resolve("in the way"));
    }

    private static void takeVotes(RatisMember member) throws IOException {
        DurableFiles.deleteTree(vote(member));
    }

    /** Ratis' threads take an interrupt that they do not expect as the end. */
    private static void end(RatisMember member, String name) {
        Thread found = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals(member.division().getMemberId() + "-" + name))
                .findFirst()
                .orElseThrow();
        found.interrupt();
        eventually().until(() -> !found.isAlive() || found.getState() == Thread.State.WAITING);
    }
}
