package io.ratiskv.server.explorer;

import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.Divisions;
import io.ratiskv.server.raft.RaftMemberConfig;
import io.ratiskv.server.raft.RaftObserver;
import io.ratiskv.server.raft.RaftParts;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.RatisSetup;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import io.ratiskv.server.runtime.FatalFaultHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * One real member from its start to its stop, connected to the faults of its {@link Environment}.
 *
 * <p>Thread: any.
 */
final class Member {
    private final GroupMember address;
    private final Environment environment;
    private final Observer observer;
    private final DataDirectory directory;
    private final RatisMember ratis;
    private volatile Status status = Status.RUNNING;

    enum Status {
        RUNNING,
        /** Its process would have ended over a local fault. */
        HALTED,
        /** Its process would have ended because the cluster has removed it. */
        REMOVED
    }

    Member(GroupMember address, RaftMemberConfig config, Path data, Environment environment) throws IOException {
        this.address = address;
        this.environment = environment;
        observer = new Observer(name(), environment.invariants());
        directory = DataDirectory.open(data, Settings.CLUSTER, name(), name -> address.id());
        try {
            if (!directory.begun()) {
                directory.begin(config.members());
            }
            Hooks hooks = new Hooks();
            ratis = RatisMember.start(config, directory, StateLimits.defaults(), observer, hooks, hooks, hooks);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    String name() {
        return address.name();
    }

    GroupMember address() {
        return address;
    }

    Status status() {
        return status;
    }

    RatisMember ratis() {
        return ratis;
    }

    RaftServer.Division division() {
        return Divisions.of(ratis);
    }

    Observer observer() {
        return observer;
    }

    boolean leads() {
        return status == Status.RUNNING && ratis.log().status().leaderReady();
    }

    long term() {
        return division().getInfo().getCurrentTerm();
    }

    void sampleTermFile() throws IOException {
        observer.sampleTermFile(division());
    }

    void sampleDivision() throws IOException {
        observer.sampleDivision(division());
    }

    /** Proposes a write, and reports it to the invariants once it is acknowledged. */
    CompletableFuture<?> write(String key, int valueBytes) {
        CommandBatch batch = RatisSetup.put(key, new byte[valueBytes]);
        return ratis.log().propose(batch).whenComplete((results, failure) -> {
            if (failure == null) {
                environment.invariants().acknowledged(key, observer.appliedIndex());
            }
            environment.counts().add(failure == null ? "puts acknowledged" : "puts refused or unknown");
        });
    }

    /**
     * A leader that has removed itself waits, under the division's lock, for requests that need that lock. A real process
     * has halted by then, which this stands for.
     */
    void endRemovedLeader() {
        String leader = division().getMemberId() + "-LeaderStateImpl";
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            if (status == Status.REMOVED
                    && thread.getName().equals(leader)
                    && Arrays.stream(stack)
                            .anyMatch(frame -> frame.getMethodName().equals("shutdownAndWait"))) {
                thread.interrupt();
            }
        });
    }

    void stop() throws IOException, InterruptedException {
        try (directory) {
            ratis.close();
        }
    }

    /** What the member calls while it runs. */
    private final class Hooks implements RaftParts, RaftObserver, FatalFaultHandler {
        private boolean loadedBefore;

        @Override
        public RaftProperties settings(RaftProperties safe) {
            return Settings.shortened(safe);
        }

        @Override
        public RequesteeGuard requesteeGuard(RaftPeerId self) {
            return new FaultyPort(self, environment.network(), environment.counts());
        }

        @Override
        public void syncing(long index) {
            environment.disks().syncingLog(name());
        }

        @Override
        public void leaderChanged(String leaderId) {
            if (leaderId.equals(address.id().raftId())) {
                environment.counts().add("elections won");
            }
        }

        @Override
        public synchronized void loaded(long index) {
            if (loadedBefore) {
                environment.counts().add("snapshots installed");
            }
            loadedBefore = true;
        }

        @Override
        public void snapshotTaken(long index, long micros, long pauseMicros) {
            environment.counts().add("snapshots taken");
        }

        /** A real process ends here. This one is cut off from the others, and the calling thread does not continue. */
        @Override
        public void halt(String sentence, @Nullable Throwable cause) {
            // As soon as this member has ended, the round may repair its disk.
            boolean diskFailed = environment.disks().hasFailed(name());
            if (end(Status.HALTED, sentence)) {
                environment.invariants().halted(name(), sentence + " " + cause, diskFailed);
            }
            throw new IllegalStateException(name() + " has halted: " + sentence, cause);
        }

        @Override
        public void left(String sentence) {
            end(Status.REMOVED, "it is no longer a member");
        }

        private synchronized boolean end(Status how, String reason) {
            if (status != Status.RUNNING) {
                return false;
            }
            environment.network().disconnect(name());
            environment.schedule().note(name() + " ends: " + reason);
            environment.counts().add("members " + how);
            status = how;
            return true;
        }
    }
}
