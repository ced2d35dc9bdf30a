package io.ratiskv.client.internal.codec;

import com.google.protobuf.ByteString;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Leases;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.internal.cluster.LeaseRef;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.support.Durations;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseRevokeRequest;
import io.ratiskv.protocol.LeaseStatus;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.Response;
import java.time.Duration;
import java.util.List;

/** Declares the requests for leases, and checks their arguments. */
public final class LeaseRpcs {
    private LeaseRpcs() {}

    /** Grants a lease whose id the cluster chooses. */
    public static Rpc.Write<GrantResult, GrantResult> grant(Duration ttl) {
        return granting(checkedTtl(ttl), LeaseGrantRequest.newBuilder());
    }

    public static Rpc.Write<GrantResult, GrantResult> grant(Duration ttl, long id) {
        return granting(checkedTtl(ttl), LeaseGrantRequest.newBuilder().setId(checkedId(id)));
    }

    /** Grants a lease that does not count against the session. With an id of 0, the cluster chooses the id. */
    public static Rpc.Write<GrantResult, GrantResult> grantDetached(Duration ttl, long id) {
        Durations.within("lease_grant.ttl_ms", ttl, Leases.TTL_MIN, Leases.DETACHED_TTL_MAX);
        return granting(ttl, LeaseGrantRequest.newBuilder().setId(id).setDetached(true));
    }

    private static Rpc.Write<GrantResult, GrantResult> granting(Duration ttl, LeaseGrantRequest.Builder grant) {
        return Rpc.write(request -> request.setLeaseGrant(grant.setTtlMs(ttl.toMillis())), GrantResult.class);
    }

    public static Rpc<List<Duration>> keepAlive(long id) {
        return keepAlive(List.of(LeaseRef.any(checkedId(id))));
    }

    /**
     * Renews up to 1,000 leases, and returns the time to live of each in the same order; zero for one that does not
     * exist. Ignores the limit on calls in flight: leases must not expire because the application is busy.
     */
    public static Rpc.Query<List<Duration>> keepAlive(List<LeaseRef> leases) {
        LeaseKeepAliveRequest.Builder renewal = LeaseKeepAliveRequest.newBuilder();
        leases.forEach(lease -> renewal.addIds(lease.id()));
        if (leases.stream().anyMatch(LeaseRef::isExact)) {
            leases.forEach(lease -> renewal.addGrants(lease.grant()));
        }
        return Rpc.query(
                        request -> request.setLeaseKeepAlive(renewal),
                        Response::hasLeaseKeepAlive,
                        response -> ttls(response.getLeaseKeepAlive().getTtlMsList(), leases.size()))
                .unlimited();
    }

    private static List<Duration> ttls(List<Long> millis, int expected) {
        if (millis.size() != expected) {
            throw new ServerFaultException(
                    "a member responded for " + millis.size() + " of " + expected + " leases", Outcome.UNKNOWN, null);
        }
        return millis.stream().map(Duration::ofMillis).toList();
    }

    public static Rpc<RevokeResult> revoke(long id) {
        return revoking(LeaseRef.any(checkedId(id)));
    }

    /** Like {@link #revoke}, but works while the client drains. */
    public static Rpc.Write<RevokeResult, RevokeResult> giveBack(LeaseRef lease) {
        return revoking(lease).unlimited();
    }

    private static Rpc.Write<RevokeResult, RevokeResult> revoking(LeaseRef lease) {
        var revoke = LeaseRevokeRequest.newBuilder().setId(lease.id()).setGrant(lease.grant());
        return Rpc.write(request -> request.setLeaseRevoke(revoke), RevokeResult.class);
    }

    public static Rpc<LeaseInfo> timeToLive(long id, boolean withKeys) {
        var query = LeaseTimeToLiveRequest.newBuilder().setId(checkedId(id)).setKeys(withKeys);
        return Rpc.query(request -> request.setLeaseTimeToLive(query), Response::hasLeaseTimeToLive, response -> {
            var found = response.getLeaseTimeToLive();
            return info(found.getLease(), found.getKeysList());
        });
    }

    /** Lists those of up to 1,000 leases that exist. Ignores the limit on calls. */
    public static Rpc<List<LeaseInfo>> list(List<Long> ids) {
        var query = LeaseListRequest.newBuilder().addAllIds(ids).setLimit(ids.size());
        return Rpc.query(request -> request.setLeaseList(query), Response::hasLeaseList, LeaseRpcs::listed)
                .unlimited();
    }

    public static List<LeaseInfo> listed(Response page) {
        return page.getLeaseList().getLeasesList().stream()
                .map(lease -> info(lease, List.of()))
                .toList();
    }

    private static LeaseInfo info(LeaseStatus lease, List<ByteString> keys) {
        return new LeaseInfo(
                lease.getId(),
                Duration.ofMillis(lease.getTtlMs()),
                Duration.ofMillis(lease.getRemainingMs()),
                lease.getKeys(),
                keys.stream().map(Responses::bytes).toList());
    }

    public static Duration checkedTtl(Duration ttl) {
        return Durations.within("lease_grant.ttl_ms", ttl, Leases.TTL_MIN, Leases.TTL_MAX);
    }

    private static long checkedId(long id) {
        if (id < 1) {
            throw new InvalidArgumentException("lease.id", "must be above 0, is " + id);
        }
        return id;
    }
}
