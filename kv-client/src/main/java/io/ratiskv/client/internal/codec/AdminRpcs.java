package io.ratiskv.client.internal.codec;

import io.ratiskv.client.AccessResult;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.ProtectResult;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.RevisionTimes;
import io.ratiskv.client.SessionInfo;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.WatchList;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.cluster.Rpc.Target;
import io.ratiskv.client.internal.local.EmptyPrefix;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.ProtectedRangesRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevisionTimesRequest;
import io.ratiskv.protocol.SnapshotRequest;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.WatchListRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Declares the requests that inspect and administer the cluster. One that takes an endpoint goes only there. */
public final class AdminRpcs {
    private AdminRpcs() {}

    public static Rpc<MemberStatus> status(String endpoint) {
        return askStatus(Target.only(endpoint), StatusRequest.newBuilder(), Responses::status);
    }

    public static Rpc<MemberFigures> figures(String endpoint) {
        return askStatus(Target.only(endpoint), StatusRequest.newBuilder().setFigures(true), Responses::figures);
    }

    /** Reads the member list, including every change that was acknowledged before this call. */
    public static Rpc<List<Member>> members() {
        return askStatus(Target.ANY, StatusRequest.newBuilder().setFresh(true), Responses::members);
    }

    /** Reads the member list from any member. It may be stale. */
    public static Rpc<List<Member>> knownMembers() {
        return askStatus(Target.ANY, StatusRequest.newBuilder(), Responses::members);
    }

    public static Rpc<String> clusterId() {
        return askStatus(Target.ANY, StatusRequest.newBuilder(), StatusResponse::getClusterId);
    }

    /** Reads the history, as of a moment after this call began. */
    public static Rpc<History> history() {
        return askStatus(Target.ANY, StatusRequest.newBuilder().setFresh(true), Responses::history);
    }

    private static <T> Rpc<T> askStatus(Target target, StatusRequest.Builder status, Function<StatusResponse, T> read) {
        return Rpc.query(request -> request.setStatus(status), Response::hasStatus, read.compose(Response::getStatus))
                .to(target);
    }

    /** Starts a membership change, or reports its progress. The caller repeats this until the change is complete. */
    public static Rpc<MembershipProgress> changeMembers(MembershipChange change) {
        return Rpc.query(
                request -> request.setMembership(Requests.membership(change)),
                Response::hasMembership,
                response -> Responses.membership(response.getMembership()));
    }

    public static Rpc<StateHash> hash(String endpoint) {
        return Rpc.query(request -> request.setHash(HashRequest.getDefaultInstance()), Response::hasHash, response -> {
                    var hash = response.getHash();
                    return new StateHash(hash.getAppliedIndex(), hash.getRevision(), hash.getHash());
                })
                .to(Target.only(endpoint));
    }

    public static Rpc<Long> snapshot(String endpoint) {
        return Rpc.query(
                        request -> request.setSnapshot(SnapshotRequest.getDefaultInstance()),
                        Response::hasSnapshot,
                        response -> response.getSnapshot().getIndex())
                .to(Target.only(endpoint));
    }

    public static Rpc<WatchList> watches(String endpoint) {
        return Rpc.query(
                        request -> request.setWatchList(WatchListRequest.getDefaultInstance()),
                        Response::hasWatchList,
                        response -> Responses.watches(response.getWatchList()))
                .to(Target.only(endpoint));
    }

    public static Rpc<List<SessionInfo>> sessions(int limit) {
        return Rpc.query(
                request -> request.getSessionListBuilder().setLimit(limit),
                Response::hasSessionList,
                response -> response.getSessionList().getSessionsList().stream()
                        .map(one -> new SessionInfo(
                                one.getId(),
                                one.getIdentity(),
                                one.getUser(),
                                one.getResponses(),
                                one.getResponseBytes(),
                                Duration.ofMillis(one.getIdleMs())))
                        .toList());
    }

    /** Fails unless the session exists and the caller may use it. No write has the sequence that it asks about. */
    public static Rpc<?> requireSession(long id) {
        return Rpc.query(
                request -> request.getResolveBuilder().setSessionId(id).setSequence(Long.MAX_VALUE),
                Response::hasResolve,
                Response::getResolve);
    }

    /** Closes a session in whichever incarnation it is. It needs no session itself, and so no room for a response. */
    public static Rpc<?> closeSession(long id) {
        return Rpc.query(
                request -> request.getCloseSessionBuilder().setSessionId(id).setIncarnation(Long.MAX_VALUE),
                Response::hasCloseSession,
                Response::getCloseSession);
    }

    /** Sends one step of a backup. */
    public static Rpc<BackupResponse> backup(String endpoint, BackupRequest.Builder step) {
        return Rpc.query(request -> request.setBackup(step), Response::hasBackup, Response::getBackup)
                .to(Target.only(endpoint));
    }

    public static Rpc<CompactResult> compact(long revision) {
        return Rpc.write(
                request -> request.setCompact(CompactRequest.newBuilder().setRevision(revision)), CompactResult.class);
    }

    public static Rpc<RevisionTimes> revisionTimes() {
        return Rpc.query(
                request -> request.setRevisionTimes(RevisionTimesRequest.getDefaultInstance()),
                Response::hasRevisionTimes,
                response -> Responses.revisionTimes(response.getRevisionTimes()));
    }

    /** Protects a range, or removes its protection if {@code remove} is set. */
    public static Rpc<ProtectResult> protect(KeyRange keys, boolean remove) {
        EmptyPrefix.refuse(keys.start(), keys.end(), "protect.key", remove ? "unprotect" : "protect");
        return Rpc.write(
                request -> request.setProtect(ProtectRequest.newBuilder()
                        .setKey(Requests.key("protect.key", keys.start()))
                        .setRangeEnd(Requests.bytes(keys.end()))
                        .setRemove(remove)),
                ProtectResult.class);
    }

    public static Rpc<List<ProtectedRange>> protectedRanges() {
        return Rpc.query(
                request -> request.setProtectedRanges(ProtectedRangesRequest.getDefaultInstance()),
                Response::hasProtectedRanges,
                response -> response.getProtectedRanges().getRangesList().stream()
                        .map(range -> new ProtectedRange(
                                KeyRange.of(Responses.bytes(range.getKey()), Responses.bytes(range.getRangeEnd())),
                                range.getNewestToken()))
                        .toList());
    }

    /** Changes users, roles or the enforcement mode. */
    public static Rpc<AccessResult> changeAccess(AccessRequest.Builder change) {
        return Rpc.write(request -> request.setAccess(change), AccessResult.class);
    }

    /** Issues or renews tokens. This is idempotent, and so needs no session. */
    public static Rpc<?> changeTokens(AccessRequest.Builder change) {
        return Rpc.query(request -> request.setAccess(change), Response::hasAccess, Response::getAccess);
    }

    /** Queries users, roles or quotas. An empty endpoint selects the leader. */
    public static Rpc.Query<AccessQueryResponse> askAccess(String endpoint, AccessQueryRequest query) {
        return Rpc.query(request -> request.setAccessQuery(query), Response::hasAccessQuery, Response::getAccessQuery)
                .to(endpoint.isEmpty() ? Target.LEADER : Target.only(endpoint));
    }
}
