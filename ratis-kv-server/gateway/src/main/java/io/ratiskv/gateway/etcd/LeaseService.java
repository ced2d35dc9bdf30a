package io.ratiskv.gateway.etcd;

import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Leases;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.Turns;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.rpc.RequestListener;
import io.ratiskv.gateway.rpc.ResponseStream;
import io.ratiskv.gateway.rpc.RpcException;
import io.ratiskv.gateway.wire.LeaseWire.LeaseGrantRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseGrantResponse;
import io.ratiskv.gateway.wire.LeaseWire.LeaseKeepAliveRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseKeepAliveResponse;
import io.ratiskv.gateway.wire.LeaseWire.LeaseLeasesRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseLeasesResponse;
import io.ratiskv.gateway.wire.LeaseWire.LeaseRevokeRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseRevokeResponse;
import io.ratiskv.gateway.wire.LeaseWire.LeaseStatus;
import io.ratiskv.gateway.wire.LeaseWire.LeaseTimeToLiveRequest;
import io.ratiskv.gateway.wire.LeaseWire.LeaseTimeToLiveResponse;
import io.ratiskv.protocol.platform.Futures;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The service {@code etcdserverpb.Lease}. */
final class LeaseService {
    private static final String SERVICE = "etcdserverpb.Lease/";

    /** An estimate of the memory of a lease, or of one of its keys, in a result. */
    private static final long ITEM_BYTES = 256;

    /** etcd raises shorter times to this with its default election timeout. */
    private static final long TTL_MIN_SECONDS = 2;

    /** The renewals of one stream that may be in flight. A client renews all its leases on one stream. */
    private static final int RENEWALS_MAX = 256;

    private final ClusterView cluster;

    LeaseService(ClusterView cluster) {
        this.cluster = cluster;
    }

    void addTo(Methods methods) {
        methods.unary(SERVICE + "LeaseGrant", "lease/grant", LeaseGrantRequest.getDefaultInstance(), this::grant);
        methods.unary(
                SERVICE + "LeaseRevoke",
                "lease/revoke kv/lease/revoke",
                LeaseRevokeRequest.getDefaultInstance(),
                this::revoke);
        methods.unary(
                SERVICE + "LeaseTimeToLive",
                "lease/timetolive kv/lease/timetolive",
                LeaseTimeToLiveRequest.getDefaultInstance(),
                this::timeToLive);
        methods.unary(
                SERVICE + "LeaseLeases",
                "lease/leases kv/lease/leases",
                LeaseLeasesRequest.getDefaultInstance(),
                (request, call) -> list(call));
        methods.streaming(
                SERVICE + "LeaseKeepAlive",
                "lease/keepalive",
                LeaseKeepAliveRequest.getDefaultInstance(),
                Renewals::new);
    }

    private CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, Call call) {
        if (request.getTTL() > Leases.DETACHED_TTL_MAX.toSeconds()) {
            throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
        }
        if (request.getID() < 0) {
            throw new RpcException(GrpcStatus.INVALID_ARGUMENT, "ratis-kv: a lease ID must not be negative");
        }
        long ttl = Math.max(request.getTTL(), TTL_MIN_SECONDS);
        return call.resume(call.db().leases().grantDetached(Duration.ofSeconds(ttl), request.getID()))
                .thenApply(id -> LeaseGrantResponse.newBuilder()
                        .setHeader(cluster.header())
                        .setID(id)
                        .setTTL(ttl)
                        .build());
    }

    private CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, Call call) {
        return ifExists(request.getID(), call, () -> call.db().leases().revoke(request.getID()))
                .thenCompose(deleted -> deleted.orElseThrow(EtcdError.LEASE_NOT_FOUND::exception) == 0
                        ? CompletableFuture.completedFuture(cluster.revision())
                        // The lease is revoked even if the revision of its deletes cannot be read.
                        : call.resume(cluster.readRevision()).exceptionally(unread -> cluster.revision()))
                .thenApply(revision -> LeaseRevokeResponse.newBuilder()
                        .setHeader(cluster.header(revision))
                        .build());
    }

    private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request, Call call) {
        Supplier<CompletableFuture<LeaseInfo>> read =
                () -> call.db().leases().timeToLive(request.getID(), request.getKeys());
        return ifExists(
                        request.getID(),
                        call,
                        request.getKeys()
                                ? () -> Turns.list(
                                        call,
                                        request,
                                        lease -> ITEM_BYTES * lease.keys().size(),
                                        read)
                                : read)
                .thenApply(found -> {
                    LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                            .setHeader(cluster.header())
                            .setID(request.getID())
                            .setTTL(-1);
                    found.ifPresent(lease -> {
                        response.setTTL(lease.remaining().toSeconds()).setGrantedTTL(seconds(lease.ttl()));
                        lease.keys().forEach(key -> response.addKeys(Keys.wire(key)));
                    });
                    return response.build();
                });
    }

    private CompletableFuture<LeaseLeasesResponse> list(Call call) {
        return Turns.list(
                        call,
                        "leases",
                        leases -> ITEM_BYTES * leases.size(),
                        call.db().leases()::list)
                .thenApply(leases -> {
                    LeaseLeasesResponse.Builder response =
                            LeaseLeasesResponse.newBuilder().setHeader(cluster.header());
                    leases.forEach(
                            lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
                    return response.build();
                });
    }

    /** A lease of a Java client may be shorter than a second, and 0 would mean that it has expired. */
    private static long seconds(Duration ttl) {
        return Math.max(1, ttl.toSeconds());
    }

    /** Returns the result of a request about a lease, or empty if the lease does not exist. */
    private static <T> CompletableFuture<Optional<T>> ifExists(
            long id, Call call, Supplier<CompletableFuture<T>> request) {
        if (id <= 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return call.resume(request.get())
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> Futures.cause(failure) instanceof LeaseNotFoundException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    /** One keep-alive stream. Renewals run concurrently, and are answered in the order of their requests. */
    private final class Renewals implements RequestListener<LeaseKeepAliveRequest> {
        private final Call call;
        private final ResponseStream out;
        private CompletableFuture<?> allAnswered = NEXT;
        private int inFlight;

        /** The leases that the stream may go on renewing after its token has ended, the latest last. */
        private final Set<Long> renewedIds = new LinkedHashSet<>();

        Renewals(Call call, ResponseStream out) {
            this.call = call;
            this.out = out;
        }

        @Override
        public CompletableFuture<?> onRequest(LeaseKeepAliveRequest request) {
            call.outliveToken();
            long id = request.getID();
            if (call.hasTokenEnded() && !renewedIds.contains(id)) {
                throw EtcdError.STOPPED.because(call.whyStopped());
            }
            // As in etcd, the lease was alive at the revision in the header.
            LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder()
                    .setHeader(cluster.header())
                    .setID(id);
            inFlight++;
            CompletableFuture<Optional<Duration>> renewed =
                    ifExists(id, call, () -> call.db().leases().keepAlive(id));
            allAnswered = allAnswered.thenCompose(earlier -> renewed).whenComplete((ttl, failure) -> {
                inFlight--;
                if (failure == null) {
                    ttl.ifPresent(alive -> remember(id));
                    out.send(response.setTTL(ttl.map(LeaseService::seconds).orElse(0L))
                            .build());
                } else {
                    out.fail(failure);
                }
            });
            return inFlight < RENEWALS_MAX ? NEXT : allAnswered;
        }

        private void remember(long id) {
            renewedIds.remove(id);
            renewedIds.add(id);
            if (renewedIds.size() > RENEWALS_MAX) {
                renewedIds.remove(renewedIds.iterator().next());
            }
        }

        @Override
        public void onLastRequest() {
            allAnswered.thenRun(out::end);
        }
    }
}
