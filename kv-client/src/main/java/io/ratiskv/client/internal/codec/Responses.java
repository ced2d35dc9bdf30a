package io.ratiskv.client.internal.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.client.AccessResult;
import io.ratiskv.client.AddResult;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.CommitResult;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberDifference;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.OpResult;
import io.ratiskv.client.OtherHistory;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.ProtectResult;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RevisionTimes;
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.SendResult;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.SettleResult;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.WatchList;
import io.ratiskv.client.WatchStatus;
import io.ratiskv.client.WriteResult;
import io.ratiskv.client.internal.cluster.ReservationClaim;
import io.ratiskv.protocol.DeleteRangeResponse;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.protocol.OperationResult;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.ReservationResponse;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevisionTimesResponse;
import io.ratiskv.protocol.Space;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.TxnResponse;
import io.ratiskv.protocol.WatchListResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts protocol responses to the client's records. */
public final class Responses {
    private Responses() {}

    /** Converts the response to any kind of write. */
    public static WriteResult write(Response response) {
        return switch (response.getBodyCase()) {
            case PUT -> put(response.getPut());
            case DELETE_RANGE -> delete(response.getDeleteRange());
            case TXN -> txn(response.getTxn());
            case COMMIT -> new CommitResult(response.getCommit().getRevision());
            case COMPACT ->
                new CompactResult(
                        response.getCompact().getRevision(),
                        response.getCompact().getCompactRevision());
            case LEASE_GRANT ->
                new GrantResult(
                        response.getLeaseGrant().getId(),
                        Duration.ofMillis(response.getLeaseGrant().getTtlMs()),
                        response.getLeaseGrant().getGrant());
            case LEASE_REVOKE ->
                new RevokeResult(
                        response.getLeaseRevoke().getRevision(),
                        response.getLeaseRevoke().getDeleted());
            case PROTECT -> new ProtectResult(response.getProtect().getChanged());
            case QUEUE ->
                new QueueChangeResult(
                        response.getQueue().getCreated(),
                        response.getQueue().getMessages(),
                        response.getQueue().getNextId());
            case ACCESS ->
                new AccessResult(
                        response.getAccess().getAccessRevision(), QueueMessages.affected(response.getAccess()));
            case CONSUMER -> new QueueChangeResult(false, 0, 0);
            default -> throw unexpected(response);
        };
    }

    /** Returns false if the response to a write shows that the write has changed nothing. */
    public static boolean mayHaveChanged(Response response) {
        return response.hasTxn()
                ? mayHaveChanged(response.getTxn())
                : !response.hasError()
                        && (!response.hasDeleteRange()
                                || response.getDeleteRange().getDeleted() > 0);
    }

    private static boolean mayHaveChanged(TxnResponse txn) {
        return txn.getResultsList().stream()
                .anyMatch(result -> result.hasTxn()
                        ? mayHaveChanged(result.getTxn())
                        : !result.hasRange()
                                && (!result.hasDeleteRange()
                                        || result.getDeleteRange().getDeleted() > 0));
    }

    /** Returns nothing if the idempotency key is unused, or was used for a different transaction. */
    static Optional<TxnResult> storedTxn(ResolveResponse response) {
        try {
            return Optional.of(Response.parseFrom(response.getAnswer()))
                    .filter(Response::hasTxn)
                    .map(answer -> txn(answer.getTxn()));
        } catch (InvalidProtocolBufferException e) {
            throw new ServerFaultException("a stored response cannot be read: " + e, Outcome.UNKNOWN, null);
        }
    }

    private static RangeResult range(List<Response> frames) {
        Response lastFrame = frames.get(frames.size() - 1);
        List<KeyValue> entries = new ArrayList<>();
        for (Response frame : frames) {
            if (!frame.hasRange()) {
                throw unexpected(frame);
            }
            frame.getRange().getKvsList().forEach(kv -> entries.add(keyValue(kv)));
        }
        return range(lastFrame.getRange(), entries);
    }

    /** Returns the result of a range, followed by those of its further ranges. */
    public static List<RangeResult> ranges(List<Response> frames) {
        List<RangeResult> results = new ArrayList<>();
        results.add(range(frames));
        for (RangeResponse further : frames.get(frames.size() - 1).getRange().getFurtherList()) {
            results.add(range(further));
        }
        return results;
    }

    private static RangeResult range(RangeResponse whole) {
        return range(whole, whole.getKvsList().stream().map(Responses::keyValue).toList());
    }

    private static RangeResult range(RangeResponse last, List<KeyValue> entries) {
        return new RangeResult(
                last.getRevision(),
                List.copyOf(entries),
                last.getMore(),
                last.getNextKey().isEmpty() ? Optional.empty() : Optional.of(bytes(last.getNextKey())),
                last.hasCount() ? OptionalLong.of(last.getCount()) : OptionalLong.empty(),
                Duration.ofMillis(last.getAgeMs()));
    }

    private static PutResult put(PutResponse put) {
        return new PutResult(
                put.getRevision(), put.hasPrevKv() ? Optional.of(keyValue(put.getPrevKv())) : Optional.empty());
    }

    private static DeleteResult delete(DeleteRangeResponse delete) {
        return new DeleteResult(
                delete.getRevision(),
                delete.getDeleted(),
                delete.getPrevKvsList().stream().map(Responses::keyValue).toList());
    }

    private static TxnResult txn(TxnResponse txn) {
        return new TxnResult(
                txn.getRevision(),
                txn.getSucceeded(),
                txn.getResultsList().stream()
                        .map(result -> operation(result, txn.getRevision()))
                        .toList());
    }

    private static OpResult operation(OperationResult result, long revision) {
        return switch (result.getResultCase()) {
            case RANGE -> range(result.getRange());
            case PUT -> put(result.getPut());
            case DELETE_RANGE -> delete(result.getDeleteRange());
            case TXN -> txn(result.getTxn());
            case SEND ->
                new SendResult(
                        revision, result.getSend().getId(), result.getSend().getQueues());
            case ADD ->
                new AddResult(result.getAdd().getRevision(), result.getAdd().getValue());
            case SETTLE -> new SettleResult(revision);
            case RESULT_NOT_SET ->
                throw new ServerFaultException(
                        "the response has no known result for an operation of the transaction", Outcome.APPLIED, null);
        };
    }

    static MemberFigures figures(StatusResponse status) {
        List<MemberFigures.HotKey> hotKeys = status.getHotKeysList().stream()
                .map(hot -> new MemberFigures.HotKey(
                        Optional.of(Bytes.of(hot.getKey().toByteArray())).filter(key -> !key.isEmpty()),
                        hot.getConflicts(),
                        hot.getWaits(),
                        Duration.ofMillis(hot.getWaitedMs())))
                .toList();
        return new MemberFigures(status(status), status.getMetrics(), List.copyOf(status.getUnreadyList()), hotKeys);
    }

    static MemberStatus status(StatusResponse status) {
        return new MemberStatus(
                status.getClusterId(),
                status.getMemberId(),
                status.getVersion(),
                switch (status.getRole()) {
                    case FOLLOWER -> MemberRole.FOLLOWER;
                    case CANDIDATE -> MemberRole.CANDIDATE;
                    case LEADER -> MemberRole.LEADER;
                    case STARTING, UNRECOGNIZED -> MemberRole.STARTING;
                },
                status.getTerm(),
                status.getLeaderId(),
                status.getCommitIndex(),
                status.getAppliedIndex(),
                status.getRevision(),
                status.getCompactRevision(),
                status.getStoreBytes(),
                status.getSnapshotIndex(),
                status.getSessions(),
                status.getKeysEstimate(),
                Duration.ofMillis(status.getLogTimeMs()),
                Duration.ofMillis(status.getUptimeMs()),
                Duration.ofNanos(status.getSnapshotMicros() * 1_000),
                Duration.ofNanos(status.getSnapshotPauseMicros() * 1_000),
                members(status),
                List.copyOf(status.getAlarmsList()),
                space(status.getSpace()),
                status.hasEpoch() ? OptionalLong.of(status.getEpoch()) : OptionalLong.empty(),
                status.getDifferencesList().stream()
                        .map(known -> new MemberDifference(known.getOutvotedList(), known.getDescription()))
                        .toList(),
                history(status),
                status.getOtherHistoriesList().stream()
                        .map(other -> new OtherHistory(other.getMemberId(), other.getHistoryId()))
                        .toList());
    }

    static History history(StatusResponse status) {
        if (!status.hasHistory()) {
            return History.UNKNOWN;
        }
        List<History.Gap> gaps = status.getHistory().getGapsList().stream()
                .map(gap -> new History.Gap(
                        gap.getHistoryId(),
                        gap.getClusterId(),
                        gap.getLastRevision(),
                        timeIfKnown(gap.getLastWriteMs()),
                        timeIfKnown(gap.getResumedMs()),
                        Math.max(gap.getLastLeaseId(), gap.getResumedMs() * 1_000)))
                .toList();
        History.Acceptance acceptance = switch (status.getHistory().getAcceptance()) {
            case ACCEPTED -> History.Acceptance.ACCEPTED;
            case PENDING, UNRECOGNIZED -> History.Acceptance.PENDING;
            case PAUSED -> History.Acceptance.PAUSED;
        };
        return new History(
                status.getHistory().getId(), gaps, status.getHistory().getUpgraded(), acceptance);
    }

    public static Optional<Instant> timeIfKnown(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    static ReservationClaim.Answer reservation(ReservationResponse reservation) {
        if (!reservation.getGranted()) {
            return ReservationClaim.Answer.REFUSED;
        }
        return reservation.getContended() ? ReservationClaim.Answer.CONTENDED : ReservationClaim.Answer.ALONE;
    }

    private static MemberSpace space(Space space) {
        return new MemberSpace(
                level(space.getQuotaLevel()),
                level(space.getDiskLevel()),
                space.getUsedBytes(),
                space.getQuotaBytes(),
                space.getFreeDiskBytes(),
                space.getTotalDiskBytes());
    }

    private static MemberSpace.Level level(Space.Level level) {
        return switch (level) {
            case ROOMY -> MemberSpace.Level.ROOMY;
            case PRESSED -> MemberSpace.Level.PRESSED;
            case FULL -> MemberSpace.Level.FULL;
            case CRITICAL, UNRECOGNIZED -> MemberSpace.Level.CRITICAL;
        };
    }

    static List<Member> members(StatusResponse status) {
        return members(status.getMembersList());
    }

    private static List<Member> members(List<io.ratiskv.protocol.Member> messages) {
        return messages.stream()
                .map(member -> new Member(
                        member.getId(), member.getRaftAddress(), member.getClientAddress(), member.getIncarnation()))
                .toList();
    }

    static MembershipProgress membership(MembershipResponse answer) {
        return new MembershipProgress(
                answer.getDone(),
                answer.getWhat(),
                answer.getProgress(),
                answer.getGoal(),
                answer.getProgressInBytes(),
                members(answer.getMembersList()));
    }

    public static KeyValue keyValue(io.ratiskv.protocol.KeyValue kv) {
        return new KeyValue(
                bytes(kv.getKey()),
                bytes(kv.getValue()),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getLease(),
                timeIfKnown(kv.getExpiresAtMs()));
    }

    static RevisionTimes revisionTimes(RevisionTimesResponse times) {
        return new RevisionTimes(
                times.getRevision(),
                times.getCompactRevision(),
                Instant.ofEpochMilli(times.getNowMs()),
                times.getSpansList().stream()
                        .map(span -> new RevisionTimes.Span(
                                span.getFirstRevision(),
                                span.getLastRevision(),
                                Instant.ofEpochMilli(span.getEarliestMs()),
                                Instant.ofEpochMilli(span.getLatestMs())))
                        .toList());
    }

    public static Bytes bytes(ByteString bytes) {
        return Bytes.of(bytes.asReadOnlyByteBuffer());
    }

    /** Returns the revision of a response to a read or write of keys; 0 for any other response. */
    public static long revision(Response response) {
        return switch (response.getBodyCase()) {
            case RANGE -> response.getRange().getRevision();
            case PUT -> response.getPut().getRevision();
            case DELETE_RANGE -> response.getDeleteRange().getRevision();
            case TXN -> response.getTxn().getRevision();
            case COMMIT -> response.getCommit().getRevision();
            default -> 0;
        };
    }

    public static ServerFaultException unexpected(Response response) {
        return new ServerFaultException(
                "a member responded with " + response.getBodyCase() + ", which does not match the request",
                Outcome.UNKNOWN,
                null);
    }

    static WatchList watches(WatchListResponse list) {
        return new WatchList(
                list.getWatchesList().stream().map(Responses::watch).toList(), list.getLeftOut());
    }

    private static WatchStatus watch(io.ratiskv.protocol.WatchStatus watch) {
        return new WatchStatus(
                watch.getRemote(),
                watch.getClientName(),
                watch.getName(),
                KeyRange.of(bytes(watch.getKey()), bytes(watch.getRangeEnd())),
                watch.getRevision(),
                watch.getLag(),
                watch.getSynced(),
                watch.getBlocked(),
                watch.getEvents(),
                watch.getBytes(),
                watch.getWindowUsedBytes(),
                watch.getWindowBytes(),
                watch.getResets());
    }
}
