package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Prevents an AppendEntries request from affecting parts of the log that it does not cover.
 * <ul>
 *   <li>Without a previous entry, Ratis 3.3.1 commits one entry more than the request contains. A heartbeat thus
 *       commits entry 0, even if that entry conflicts with the leader's.
 *   <li>Ratis 3.3.1 forgets every configuration from the request's first index on, even if the log is not truncated. A
 *       delayed copy of earlier entries thus reverts the configuration.
 *   <li>Ratis 3.3.1 adopts the request's configurations before it truncates the log, and the truncation forgets them
 *       together with those of the removed entries. The member then keeps an earlier configuration.
 *   <li>Ratis 3.3.1 starts the election timer of a joining member before the entry that adds the member has arrived.
 *   <li>Until the disk has carried out a truncation, Ratis 3.3.1 counts the entries that replace the removed ones as
 *       synced, and would apply them. It also reports entries as committed that it has not synced. After a crash, the
 *       member would seem to have lost them.
 * </ul>
 *
 * <p>Test: {@code AppendGuardIT}. Can go when Ratis does none of these.
 *
 * <p>Thread: any; requests with entries arrive one at a time.
 */
final class AppendGuard {
    private final RaftServer.Division division;
    /** Done once the disk has carried out every truncation so far. */
    private volatile CompletableFuture<?> truncated = CompletableFuture.completedFuture(null);

    AppendGuard(RaftServer.Division division) {
        this.division = division;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        ElectionFence elections = ElectionFence.of(division);
        return elections.inTerm(request.getLeaderTerm(), () -> {
            if (request.getEntriesCount() == 0) {
                return toRatis(committingOnlySynced(request), RaftLog.INVALID_LOG_INDEX);
            }
            AppendEntriesRequestProto limited =
                    truncated.isDone() ? request : committingAtMost(request, RaftLog.INVALID_LOG_INDEX);
            return mayReconfigure(request)
                    ? elections.reconfiguring(() -> appendEntries(limited))
                    : appendEntries(limited);
        });
    }

    private boolean mayReconfigure(AppendEntriesRequestProto request) {
        return request.getEntries(0).getIndex() <= division.getRaftConf().getLogEntryIndex()
                || request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry);
    }

    private CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        TermIndex last = TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
        AppendEntriesRequestProto replacing = fromFirstConflict(request);
        if (replacing != null) {
            boolean withConfiguration =
                    request.getLeaderTerm() >= division.getInfo().getCurrentTerm()
                            && replacing.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry);
            return truncating(() -> withConfiguration ? replace(replacing, last) : toRatis(request, last.getIndex()));
        }
        boolean repeatsEntriesBeforeConfiguration = division.getRaftConf().getLogEntryIndex() > last.getIndex()
                && division.getRaftLog().contains(last);
        return repeatsEntriesBeforeConfiguration ? confirm(request, last) : toRatis(request, last.getIndex());
    }

    /** Runs an action that may truncate the log. No other request commits anything until its result is complete. */
    <T> CompletableFuture<T> truncating(CheckedSupplier<CompletableFuture<T>, IOException> action) throws IOException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        truncated = truncated.isDone() ? done : CompletableFuture.allOf(truncated, done);
        try {
            return action.get().whenComplete((result, failure) -> done.complete(null));
        } catch (IOException | RuntimeException e) {
            done.complete(null);
            throw e;
        }
    }

    /** The log is read first: if the previous entry has replaced another, that truncation has been announced. */
    private AppendEntriesRequestProto committingOnlySynced(AppendEntriesRequestProto heartbeat) {
        RaftLog log = division.getRaftLog();
        boolean mayCommit = heartbeat.hasPreviousLog()
                && !division.getInfo().getLifeCycleState().isClosingOrClosed()
                && log.contains(TermIndex.valueOf(heartbeat.getPreviousLog()))
                && truncated.isDone();
        return committingAtMost(heartbeat, mayCommit ? log.getFlushIndex() : RaftLog.INVALID_LOG_INDEX);
    }

    private static AppendEntriesRequestProto committingAtMost(AppendEntriesRequestProto request, long index) {
        return request.getLeaderCommit() > index
                ? request.toBuilder().setLeaderCommit(index).build()
                : request;
    }

    /** The part of the request from its first entry that conflicts with the log; null if none does. */
    private @Nullable AppendEntriesRequestProto fromFirstConflict(AppendEntriesRequestProto request) {
        RaftLog log = division.getRaftLog();
        List<LogEntryProto> entries = request.getEntriesList();
        long end = log.getNextIndex();
        for (int i = 0; i < entries.size() && entries.get(i).getIndex() < end; i++) {
            TermIndex stored = log.getTermIndex(entries.get(i).getIndex());
            if (stored != null && stored.getTerm() != entries.get(i).getTerm()) {
                return i == 0
                        ? request
                        : request.toBuilder()
                                .setPreviousLog(
                                        TermIndex.valueOf(entries.get(i - 1)).toProto())
                                .clearEntries()
                                .addAllEntries(entries.subList(i, entries.size()))
                                .build();
            }
        }
        return null;
    }

    /**
     * Hands the request to Ratis twice: the first time it replaces the conflicting entries, the second time it finds
     * the new ones in the log and only adopts their configurations. Neither call commits anything, since Ratis would
     * then refuse the second; the leader's next message does.
     */
    private CompletableFuture<AppendEntriesReplyProto> replace(AppendEntriesRequestProto request, TermIndex last)
            throws IOException {
        AppendEntriesRequestProto uncommitted =
                request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build();
        // Becoming a follower waits for the threads of the former role, which may need the lock.
        toRatis(uncommitted.toBuilder().clearEntries().build(), last.getIndex());
        synchronized (division) {
            if (!division.getInfo().isFollower()) {
                throw new IOException("entries were not appended: this member has stopped following their sender");
            }
            CompletableFuture<AppendEntriesReplyProto> written = toRatis(uncommitted, last.getIndex());
            return written.thenCombine(toRatis(uncommitted, last.getIndex()), (first, second) -> second);
        }
    }

    /** Acknowledges entries that the log already contains, by a heartbeat that follows the last of them. */
    private CompletableFuture<AppendEntriesReplyProto> confirm(AppendEntriesRequestProto request, TermIndex last)
            throws IOException {
        AppendEntriesRequestProto heartbeat = request.toBuilder()
                .clearEntries()
                .setPreviousLog(last.toProto())
                .build();
        return toRatis(heartbeat, last.getIndex()).thenApply(reply -> {
            AppendEntriesReplyProto.Builder toEntries = reply.toBuilder().setIsHearbeat(false);
            if (reply.getResult() == AppendResult.SUCCESS) {
                toEntries.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
            }
            return toEntries.build();
        });
    }

    /** @param lastIndex of the request's entries; without a previous entry, nothing after it may be committed */
    private CompletableFuture<AppendEntriesReplyProto> toRatis(AppendEntriesRequestProto request, long lastIndex)
            throws IOException {
        return deliver(request.hasPreviousLog() ? request : committingAtMost(request, lastIndex));
    }

    /** A request that is not marked as initializing would start a joining member; {@link ElectionFence} does that. */
    private CompletableFuture<AppendEntriesReplyProto> deliver(AppendEntriesRequestProto request) throws IOException {
        boolean joining = division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
        return division.getRaftServer()
                .appendEntriesAsync(
                        joining ? request.toBuilder().setInitializing(true).build() : request);
    }
}
