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
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Stops a member whose committed entry is contradicted by a leader. A leader has every committed entry (Raft paper,
 * 5.4.3), unless members that elected it have lost what they acknowledged. This member may then have the only copy.
 *
 * <p>Ratis 3.3.1 rejects such a leader's entries forever while the member appears healthy, truncates the entries that it
 * does not know to be committed after a restart, and installs the leader's snapshot over the data.
 *
 * <p>Terms never decrease along a log, so any entry of the leader can be compared with the newest committed one. A
 * leader whose log differs steps back through it until it names that index, or sends a snapshot with its
 * {@link TermHistory}.
 *
 * <p>Members that have forgotten a term may elect a second leader in it, whose entries differ only in their commands.
 * These are compared in an entry that is sent again, in the one before the leader's first entries
 * ({@link PreviousCommands}), and in the samples of a snapshot's history.
 *
 * <p>Test: {@code CommitGuardIT}. Can go when Ratis stores the commit index and reports such a leader.
 *
 * <p>Thread: any.
 */
public final class CommitGuard {
    private static final String OTHER_COMMANDS = "other commands in that entry";

    private final RaftServer.Division division;
    private final Supplier<TermIndex> committed;
    private final CheckedSupplier<TermHistory, IOException> history;
    private final Consumer<String> stop;

    /**
     * @param committed the newest entry that this member knows to be committed, also from before a restart
     * @param history of the committed entries
     * @param stop receives the evidence, and terminates the process
     */
    public CommitGuard(
            RaftServer.Division division,
            Supplier<TermIndex> committed,
            CheckedSupplier<TermHistory, IOException> history,
            Consumer<String> stop) {
        this.division = division;
        this.committed = committed;
        this.history = history;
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
            TermIndex previous = TermIndex.valueOf(request.getPreviousLog());
            compare(sender, own, previous);
            if (PreviousCommands.differ(request, division)) {
                contradicted(sender, previous, OTHER_COMMANDS);
            }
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

    /** As above, for the entry of the snapshot's history that is nearest to the committed one, and for its samples. */
    void check(RaftRpcRequestProto sender, long leaderTerm, TermHistory theirs) throws IOException {
        TermIndex nearest = theirs.nearest(committed.get().getIndex());
        if (nearest != null) {
            check(sender, leaderTerm, nearest);
        }
        TermIndex conflict = history.get().conflictWith(theirs);
        if (conflict != null && !isFormerLeader(leaderTerm, conflict)) {
            contradicted(sender, conflict, OTHER_COMMANDS);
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

    private void compareCommands(RaftRpcRequestProto sender, LogEntryProto theirs) throws IOException {
        TermIndex position = TermIndex.valueOf(theirs);
        LogEntryProto own =
                division.getRaftLog().contains(position) ? division.getRaftLog().get(theirs.getIndex()) : null;
        if (own != null
                && !own.getStateMachineLogEntry()
                        .getLogData()
                        .equals(theirs.getStateMachineLogEntry().getLogData())) {
            contradicted(sender, position, OTHER_COMMANDS);
        }
    }

    private void contradicted(RaftRpcRequestProto sender, TermIndex own, String theirs) throws IOException {
        String evidence = "this member has "
                + (own.getIndex() <= committed.get().getIndex() ? "committed " : "acknowledged ") + describe(own)
                + ", but the leader " + sender.getRequestorId().toStringUtf8() + " has " + theirs;
        stop.accept(evidence);
        throw new IOException(evidence);
    }

    private static String describe(TermIndex entry) {
        return "entry " + entry.getIndex() + " of term " + entry.getTerm();
    }
}
