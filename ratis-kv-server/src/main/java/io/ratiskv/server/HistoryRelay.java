package io.ratiskv.server;

import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.membership.HistoryCheck;
import io.ratiskv.server.membership.Readmissions;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.startup.FounderYield;
import io.ratiskv.server.startup.GroupJoin;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link HistoryCheck} to the services that have started so far, because members greet each other before
 * Raft runs. Until then, a claim keeps this member from founding a cluster; afterwards, it can make it yield.
 * Thread-safe.
 */
final class HistoryRelay implements HistoryCheck.LocalMember {
    private record InGroup(RatisMember member, ReplicatedLog log, FounderYield yielding) {}

    private final GroupJoin join;
    private volatile @Nullable InGroup inGroup;
    private volatile @Nullable Readmissions readmissions;

    HistoryRelay(GroupJoin join) {
        this.join = join;
    }

    void raftStarted(RatisMember member, ReplicatedLog log, FounderYield yielding) {
        inGroup = new InGroup(member, log, yielding);
    }

    void readmitWith(Readmissions started) {
        readmissions = started;
    }

    @Override
    public String storedId() {
        InGroup now = inGroup;
        return now == null ? "" : now.member().state().historyId();
    }

    @Override
    public boolean leads() {
        InGroup now = inGroup;
        return now != null && now.log().status().leaderReady();
    }

    @Override
    public void claimed(HistoryCheck.Claim claim) {
        InGroup now = inGroup;
        if (now == null) {
            join.claimed(claim);
        } else {
            now.yielding().claimed(claim, now.member());
        }
    }

    @Override
    public void foundIncarnation(MemberId found) {
        Readmissions now = readmissions;
        if (now != null) {
            now.found(found);
        }
    }
}
