package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records what this member hears from its leader. Ratis 3.3.1 also counts a granted pre-vote and the end of a sync as a
 * message from the leader, and ignores the commit index of a request that does not match the log.
 *
 * <p>Tests: {@code VoteGuardIT}, {@code CaughtUpIT}, {@code LeaderContactIT}. Can go when Ratis does neither.
 *
 * <p>Thread: any.
 */
public final class LeaderContact {
    private final RaftServer.Division division;
    /** The term of a leader, and the first commit index that it announced. Guarded by {@code this}. */
    private @Nullable TermIndex goal;

    private volatile long commitIndex = -1;
    private volatile long heardNanos = System.nanoTime();

    private volatile LongPredicate ownRateExceeds = bytesPerSecond -> false;

    public LeaderContact(RaftServer.Division division) {
        this.division = division;
    }

    /** Runs the handler of a leader's request. The leader may send nothing further until that has returned. */
    <T> T handle(long term, CheckedSupplier<T, IOException> handler) throws IOException {
        heard(term);
        try {
            return handler.get();
        } finally {
            heard(term);
        }
    }

    private void heard(long term) {
        if (term >= division.getInfo().getCurrentTerm()) {
            heardNanos = System.nanoTime();
        }
    }

    /** Notes that this member has become the leader. */
    public void elected() {
        announced(division.getInfo().getCurrentTerm(), -1);
    }

    /**
     * Notes the commit index of a request's sender. The field {@code leaderCommit} does not tell it, because Ratis
     * lowers that to the end of the request.
     */
    void announced(AppendEntriesRequestProto request) {
        for (CommitInfoProto member : request.getCommitInfosList()) {
            if (member.getServer().getId().equals(request.getServerRequest().getRequestorId())) {
                announced(request.getLeaderTerm(), member.getCommitIndex());
            }
        }
    }

    /** A later leader replaces a goal that is not reached yet, which may have come from a deposed leader. */
    private synchronized void announced(long term, long index) {
        if (term < division.getInfo().getCurrentTerm()) {
            return;
        }
        commitIndex = index;
        if (goal == null || (term > goal.getTerm() && !hasCaughtUp())) {
            goal = TermIndex.valueOf(term, index);
        }
    }

    /** The commit index that the leader announced last, even if this member's log does not match; otherwise -1. */
    public long commitIndex() {
        return commitIndex;
    }

    /**
     * Whether this member has applied the first commit index that its leader announced. A new leader does not know what
     * is committed, so an entry of that leader's term is required too. Once true, it stays true.
     */
    public synchronized boolean hasCaughtUp() {
        TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
        return goal != null && applied != null && applied.compareTo(goal) >= 0;
    }

    /** Sets the test behind {@link #sendsFasterThan}, which must not block. */
    public void compareRatesWith(LongPredicate test) {
        ownRateExceeds = test;
    }

    /** Whether this member would replicate much faster than a leader whose entries arrive at this rate. */
    public boolean sendsFasterThan(long bytesPerSecond) {
        return ownRateExceeds.test(bytesPerSecond);
    }

    /** The time since this follower last handled a message from its leader. */
    public Duration silence() {
        return Duration.ofNanos(System.nanoTime() - heardNanos);
    }

    /** Whether this member follows a leader that it has heard within the shortest election timeout. */
    public boolean isRecent() {
        return division.getInfo().isFollower()
                && division.getInfo().getLeaderId() != null
                && silence().toMillis() < division.properties().minRpcTimeoutMs();
    }
}
