package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records what this member hears from its leader. Ratis 3.3.0 also counts a granted pre-vote and the end of a sync as a
 * message from the leader, and ignores the commit index of a request that does not match the log.
 *
 * <p>Tests: {@code VoteGuardIT}, {@code LeaderContactIT}. Can go when Ratis does neither.
 *
 * <p>Thread: any.
 */
public final class LeaderContact {
    private final RaftServer.Division division;
    private final AtomicReference<@Nullable TermIndex> first = new AtomicReference<>();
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

    /** Notes the commit index of a leader. */
    void announced(long term, long commitIndex) {
        if (first.get() == null && term >= division.getInfo().getCurrentTerm()) {
            first.compareAndSet(null, TermIndex.valueOf(term, commitIndex));
        }
    }

    /**
     * Whether this member has applied the first commit index that it was told since its start. A new leader does not
     * know what is committed, so an entry of that leader's term is required too. Once true, it stays true.
     */
    public boolean hasCaughtUp() {
        TermIndex goal = first.get();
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
