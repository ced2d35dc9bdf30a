package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.raft.disk.TermHistory;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Stops a member whose committed entry is contradicted by a leader. A leader has every committed entry (Raft paper,
 * 5.4.3), unless members that elected it have lost what they acknowledged. This member may then have the only copy.
 *
 * <p>Ratis 3.3.0 rejects such a leader's entries forever while the member appears healthy, truncates the entries that it
 * does not know to be committed after a restart, and installs the leader's snapshot over the data.
 *
 * <p>Terms never decrease along a log, so any entry of the leader can be compared with the newest committed one. A
 * leader whose log differs steps back through it until it names that index, or sends a snapshot with its
 * {@link TermHistory}.
 *
 * <p>Test: {@code CommitGuardIT}. Can go when Ratis stores the commit index and reports such a leader.
 *
 * <p>Thread: any.
 */
public final class CommitGuard {
    private final RaftServer.Division division;
    private final Supplier<TermIndex> committed;
    private final Consumer<String> stop;

    /**
     * @param committed the newest entry that this member knows to be committed, also from before a restart
     * @param stop receives the evidence, and terminates the process
     */
    public CommitGuard(RaftServer.Division division, Supplier<TermIndex> committed, Consumer<String> stop) {
        this.division = division;
        this.committed = committed;
        this.stop = stop;
    }

    /** To be called before Ratis sees the request. */
    void check(AppendEntriesRequestProto request) throws IOException {
        TermIndex own = committed.get();
        if (isFormerLeader(request.getLeaderTerm(), own)) {
            return;
        }
        RaftRpcRequestProto sender = request.getServerRequest();
        if (request.hasPreviousLog()) {
            compare(sender, own, TermIndex.valueOf(request.getPreviousLog()));
        }
        List<LogEntryProto> entries = request.getEntriesList();
        if (!entries.isEmpty() && entries.get(0).getIndex() <= own.getIndex()) {
            long overlap = Math.min(
                    entries.size() - 1L, own.getIndex() - entries.get(0).getIndex());
            LogEntryProto theirs = entries.get((int) overlap);
            compare(sender, own, TermIndex.valueOf(theirs));
            compareCommands(sender, theirs);
        }
    }

    /** To be called for an entry that the leader's snapshot contains, before the snapshot replaces anything. */
    void check(RaftRpcRequestProto sender, long leaderTerm, TermIndex inSnapshot) throws IOException {
        TermIndex own = committed.get();
        if (!isFormerLeader(leaderTerm, own)) {
            compare(sender, own, inSnapshot);
        }
    }

    /** As above, for the entry of the snapshot's history that is nearest to the committed one. */
    void check(RaftRpcRequestProto sender, long leaderTerm, TermHistory history) throws IOException {
        TermIndex nearest = history.nearest(committed.get().getIndex());
        if (nearest != null) {
            check(sender, leaderTerm, nearest);
        }
    }

    /** A former leader may lack entries that were committed later. The term must be read after the entry. */
    private boolean isFormerLeader(long leaderTerm, TermIndex own) {
        return leaderTerm < Math.max(own.getTerm(), division.getInfo().getCurrentTerm());
    }

    private void compare(RaftRpcRequestProto sender, TermIndex own, TermIndex theirs) throws IOException {
        boolean tooNew = theirs.getIndex() <= own.getIndex() && theirs.getTerm() > own.getTerm();
        boolean tooOld = theirs.getIndex() >= own.getIndex() && theirs.getTerm() < own.getTerm();
        if (own.getIndex() >= 0 && (tooNew || tooOld)) {
            contradicted(sender, own, describe(theirs));
        }
    }

    /** Members that have forgotten a term may elect a second leader in it, whose entries differ only in content. */
    private void compareCommands(RaftRpcRequestProto sender, LogEntryProto theirs) throws IOException {
        TermIndex position = TermIndex.valueOf(theirs);
        LogEntryProto own =
                division.getRaftLog().contains(position) ? division.getRaftLog().get(theirs.getIndex()) : null;
        if (own != null
                && !own.getStateMachineLogEntry()
                        .getLogData()
                        .equals(theirs.getStateMachineLogEntry().getLogData())) {
            contradicted(sender, position, "other commands in that entry");
        }
    }

    private void contradicted(RaftRpcRequestProto sender, TermIndex own, String theirs) throws IOException {
        String evidence = "this member has committed " + describe(own) + ", but the leader "
                + sender.getRequestorId().toStringUtf8() + " has " + theirs;
        stop.accept(evidence);
        throw new IOException(evidence);
    }

    private static String describe(TermIndex entry) {
        return "entry " + entry.getIndex() + " of term " + entry.getTerm();
    }
}
