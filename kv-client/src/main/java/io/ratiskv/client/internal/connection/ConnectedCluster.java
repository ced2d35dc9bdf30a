package io.ratiskv.client.internal.connection;

import static io.ratiskv.client.internal.connection.threads.ClientThreads.runUnlessClosed;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.netty.channel.EventLoop;
import io.ratiskv.client.AccessResult;
import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.CommitResult;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.ProtectResult;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.RevisionTimes;
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchList;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.CallbackKind;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.cluster.ConsumerRef;
import io.ratiskv.client.internal.cluster.HotKeys;
import io.ratiskv.client.internal.cluster.LeaseRef;
import io.ratiskv.client.internal.cluster.Page;
import io.ratiskv.client.internal.cluster.QueueChange;
import io.ratiskv.client.internal.cluster.ReservationClaim;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.cluster.Taken;
import io.ratiskv.client.internal.cluster.Topic;
import io.ratiskv.client.internal.cluster.Turns;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.connection.codec.Errors;
import io.ratiskv.client.internal.connection.codec.Failure;
import io.ratiskv.client.internal.connection.codec.QueueMessages;
import io.ratiskv.client.internal.connection.codec.Requests;
import io.ratiskv.client.internal.connection.codec.Responses;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.retry.ResponseSink;
import io.ratiskv.client.internal.connection.retry.RetryPolicy;
import io.ratiskv.client.internal.connection.retry.RetryingCall;
import io.ratiskv.client.internal.connection.retry.Throttles;
import io.ratiskv.client.internal.connection.routing.Members;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.client.internal.connection.session.SessionCloser;
import io.ratiskv.client.internal.connection.session.SessionKeeper;
import io.ratiskv.client.internal.connection.session.SessionOpener;
import io.ratiskv.client.internal.connection.session.UnknownOutcomeResolver;
import io.ratiskv.client.internal.connection.session.UnresolvedWrites;
import io.ratiskv.client.internal.connection.threads.CallersExecutor;
import io.ratiskv.client.internal.connection.threads.ClientThreads;
import io.ratiskv.client.internal.connection.threads.NetworkThread;
import io.ratiskv.client.internal.connection.threads.NioThread;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.internal.connection.transport.Greeting;
import io.ratiskv.client.internal.connection.transport.Tls;
import io.ratiskv.client.internal.connection.watch.WatchMessages;
import io.ratiskv.client.internal.connection.watch.Watches;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseListResponse;
import io.ratiskv.protocol.LeaseRevokeRequest;
import io.ratiskv.protocol.LeaseStatus;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.ProtectedRangesRequest;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Renewals;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.ReservationRequest;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevisionTimesRequest;
import io.ratiskv.protocol.SnapshotRequest;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.protocol.TopicListResponse;
import io.ratiskv.protocol.WatchListRequest;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Cluster} over network connections. It converts each call to a request, passes that to the network
 * thread, and converts the response.
 */
public final class ConnectedCluster implements Cluster {
    /** How long a member holds a long poll that has no result. A member that does not respond by then is given up. */
    private static final Duration TAKE_WAIT = Duration.ofSeconds(5);

    private final ClientSettings settings;
    private final String identity;
    private final ClientThreads threads;
    private final Map<CallbackKind, Executor> callbacks = new EnumMap<>(CallbackKind.class);
    private final InFlightLimiter gate;
    private final Network network;
    private final SessionKeeper keeper;
    private final UnresolvedWrites unresolved = new UnresolvedWrites();
    private final UnknownOutcomeResolver resolver;
    private final Watches watches;
    private final Calls calls;
    private final HotKeys hotKeys = new HotKeys();
    private final Turns turns;
    private final ReadFloor floor = new ReadFloor();
    private final AtomicBoolean closing = new AtomicBoolean();

    public ConnectedCluster(ClientSettings settings) {
        this(settings, InetAddress::getAllByName, LiveCertificates.LOOK_EVERY, NioThread::new);
    }

    public ConnectedCluster(
            ClientSettings settings,
            Dialer.HostNames names,
            Duration certificatesReadEvery,
            Function<String, NetworkThread> newThread) {
        List<Endpoint> endpoints =
                settings.endpoints().stream().map(Endpoint::parse).distinct().toList();
        @Nullable Endpoint nearest = settings.nearest().map(Endpoint::parse).orElse(null);
        // Before any thread is started, because this may throw.
        @Nullable Tls tls = Tls.of(settings);
        this.settings = settings;
        this.identity = settings.identity().orElseGet(() -> "anonymous-" + UUID.randomUUID());
        NetworkThread thread = newThread.apply(settings.name());
        this.gate = new InFlightLimiter(settings.inFlightMax(), thread);
        this.threads = new ClientThreads(settings.name(), thread);
        Dialer dialer =
                new Dialer(thread, threads.lookUps(), names, Greeting.hello(settings), settings.connectTimeout(), tls);
        if (tls != null) {
            threads.every(certificatesReadEvery, tls::renew);
        }
        this.network = new Network(
                thread,
                new Members(
                        endpoints, nearest, settings.discovery().orElse(List::of), dialer, settings.attemptTimeout()),
                new RetryPolicy(settings.attemptTimeout(), thread.random()),
                Throttles.of(settings.throttling(), thread),
                settings.rangeBytesMax());
        for (CallbackKind kind : CallbackKind.values()) {
            Executor own = threads.callbacks(kind);
            Optional<Executor> given = settings.executor().map(theirs -> new CallersExecutor(theirs, threads, own));
            callbacks.put(kind, given.orElse(own));
        }
        this.turns = new Turns(settings.inFlightMax());
        this.watches = new Watches(network);
        SessionOpener opener = new SessionOpener(network, identity, settings.sessionRetention());
        this.keeper = new SessionKeeper(identity, opener, unresolved, this::windowTight, thread);
        this.resolver = new UnknownOutcomeResolver(
                network, identity, keeper, unresolved, settings.deadline().toNanos());
        this.calls = new Calls(threads, gate, network, keeper);
        onHistoryChange(keeper::historyChanged);
    }

    private void windowTight() {
        resolver.settleOldest();
    }

    @Override
    public Call<PutResult> put(Put put, CallOptions options) {
        return calls.write(builder -> builder.setPut(Requests.put(put)), PutResult.class, options);
    }

    @Override
    public Call<DeleteResult> delete(Delete delete, CallOptions options) {
        return calls.write(builder -> builder.setDeleteRange(Requests.delete(delete)), DeleteResult.class, options);
    }

    @Override
    public Call<TxnResult> txn(Txn txn, CallOptions options) {
        // Like a lease, a delivery must not expire because the application is busy.
        if (txn.success().stream().allMatch(Settlement.class::isInstance) && Renewals.include(Requests.txn(txn))) {
            return calls.writeUnlimited(builder -> builder.setTxn(Requests.txn(txn)), TxnResult.class, options);
        }
        return calls.write(
                builder -> builder.setTxn(Requests.txn(txn)).setReservationId(reservationId(txn)),
                TxnResult.class,
                options);
    }

    /** Adds yield to reservations, or frequent ones would starve every transaction that reads their key. */
    private static long reservationId(Txn txn) {
        return txn.success().stream().anyMatch(Add.class::isInstance) ? 1 : 0;
    }

    @Override
    public Call<TxnResult> txn(Txn txn, String idempotencyKey, CallOptions options) {
        return calls.write(
                builder -> builder.setTxn(Requests.txn(txn).toBuilder().setIdempotencyKey(idempotencyKey))
                        .setReservationId(reservationId(txn)),
                TxnResult.class,
                options);
    }

    @Override
    public Call<Optional<TxnResult>> storedResult(Txn txn, String idempotencyKey, CallOptions options) {
        return calls.ask(
                request -> request.setResolve(ResolveRequest.newBuilder()
                                .setTxn(Requests.txn(txn).toBuilder().setIdempotencyKey(idempotencyKey)))
                        .addAllFences(
                                options.fences().stream().map(Requests::fence).toList()),
                Route.LEADER,
                frames -> Responses.storedTxn(
                        Calls.only(frames, Response::hasResolve).getResolve()),
                options);
    }

    @Override
    public Call<CommitResult> commit(Commit commit, CallOptions options) {
        return calls.write(builder -> builder.setCommit(Requests.commit(commit)), CommitResult.class, options);
    }

    @Override
    public Call<CommitResult> commit(Commit commit, long reservationId, CallOptions options) {
        return calls.write(
                builder -> builder.setCommit(Requests.commit(commit)).setReservationId(reservationId),
                CommitResult.class,
                options);
    }

    @Override
    public Call<ReservationClaim.Answer> reserve(ReservationClaim claim) {
        Duration deadline = claim.waitMax().plus(claim.waitMax().dividedBy(8));
        return askForReservation(Requests.reservation(claim), deadline);
    }

    @Override
    public void releaseReservation(long reservationId) {
        // If this fails, the reservation expires.
        askForReservation(
                ReservationRequest.newBuilder()
                        .setId(reservationId)
                        .setRelease(true)
                        .build(),
                Duration.ofSeconds(1));
    }

    /** It takes no place among the calls in flight, which the holder of the reservation needs, and is not observed. */
    private Call<ReservationClaim.Answer> askForReservation(ReservationRequest reservation, Duration deadline) {
        return calls.askUnlimited(
                request -> request.setReservation(reservation),
                Route.LEADER,
                frames -> Responses.reservation(
                        Calls.only(frames, Response::hasReservation).getReservation()),
                new CallOptions(deadline, Consistency.LINEARIZABLE, 0, false, List.of(), () -> null));
    }

    @Override
    public HotKeys hotKeys() {
        return hotKeys;
    }

    @Override
    public Turns turns() {
        return turns;
    }

    @Override
    public boolean maySplitTasks() {
        return settings.executor().map(CallersExecutor::isPlainPool).orElse(true);
    }

    @Override
    public Call<CompactResult> compact(long revision, CallOptions options) {
        return calls.write(
                builder -> builder.setCompact(CompactRequest.newBuilder().setRevision(revision)),
                CompactResult.class,
                options);
    }

    @Override
    public Call<RangeResult> range(Range range, CallOptions options) {
        return read(range, Requests.range(range, options), results -> results.get(0), options);
    }

    @Override
    public Call<List<RangeResult>> ranges(List<Range> ranges, CallOptions options) {
        return read(ranges.get(0), Requests.ranges(ranges, options), results -> results, options);
    }

    @Override
    public boolean skipsDeletedKeys() {
        return network.members().skipsDeletedKeys();
    }

    @Override
    public boolean hasSpareCapacity() {
        return gate.isMostlyFree();
    }

    private <T> Call<T> read(
            Range range, RangeRequest encoded, Function<List<RangeResult>, T> answer, CallOptions options) {
        boolean linearizable = Requests.consistencyOf(range, options).equals(Consistency.LINEARIZABLE);
        RangeRequest plain = withProgress(encoded);
        if (settings.nearest().isEmpty()) {
            return calls.range(
                    builder -> builder.setRange(plain), linearizable ? Route.LEADER : Route.ANY, answer, options);
        }
        long changes = options.historyChanges().orElseGet(this::historyChanges);
        long before = floor.revision(changes);
        RangeRequest request = linearizable
                ? plain
                : plain.toBuilder()
                        .setMinRevision(Math.max(plain.getMinRevision(), before))
                        .build();
        boolean readsNewest = linearizable && range.revision() == 0;
        return calls.range(
                builder -> builder.setRange(request),
                Route.NEAREST,
                results -> {
                    floor.read(historyChanges(), results.get(0).revision(), readsNewest ? before : 0);
                    return answer.apply(results);
                },
                options.withHistoryChanges(changes));
    }

    private RangeRequest withProgress(RangeRequest range) {
        return range.getRangeEnd().isEmpty()
                ? range
                : range.toBuilder()
                        .setProgressMs(network.policy().progressMillis())
                        .build();
    }

    @Override
    public Call<MemberStatus> status(String endpoint, CallOptions options) {
        return askOne(
                endpoint,
                request -> request.setStatus(StatusRequest.getDefaultInstance()),
                Response::hasStatus,
                frame -> Responses.status(frame.getStatus()),
                options);
    }

    @Override
    public Call<MemberFigures> figures(String endpoint, CallOptions options) {
        return askOne(
                endpoint,
                request -> request.setStatus(StatusRequest.newBuilder().setFigures(true)),
                Response::hasStatus,
                frame -> Responses.figures(frame.getStatus()),
                options);
    }

    @Override
    public Call<List<Member>> members(CallOptions options) {
        return listMembers(true, options);
    }

    @Override
    public Call<List<Member>> knownMembers(CallOptions options) {
        return listMembers(false, options);
    }

    @Override
    public Call<String> id(CallOptions options) {
        return calls.ask(
                request -> request.setStatus(StatusRequest.getDefaultInstance()),
                Route.ANY,
                frames -> Calls.only(frames, Response::hasStatus).getStatus().getClusterId(),
                options);
    }

    @Override
    public Call<History> history(CallOptions options) {
        return calls.ask(
                request -> request.setStatus(StatusRequest.newBuilder().setFresh(true)),
                Route.ANY,
                frames -> Responses.history(
                        Calls.only(frames, Response::hasStatus).getStatus()),
                options);
    }

    @Override
    public long historyChanges() {
        return network.members().history().changes();
    }

    @Override
    public void onHistoryChange(Runnable listener) {
        network.members().history().onChange(listener);
    }

    /** Returns the progress of the change. The caller repeats this until the change is complete. */
    @Override
    public Call<MembershipProgress> changeMembers(MembershipChange change, CallOptions options) {
        return calls.ask(
                request -> request.setMembership(Requests.membership(change)),
                Route.LEADER,
                frames -> Responses.membership(
                        Calls.only(frames, Response::hasMembership).getMembership()),
                options);
    }

    @Override
    public Call<StateHash> hash(String endpoint, CallOptions options) {
        return askOne(
                endpoint,
                request -> request.setHash(HashRequest.getDefaultInstance()),
                Response::hasHash,
                frame -> {
                    var hash = frame.getHash();
                    return new StateHash(hash.getAppliedIndex(), hash.getRevision(), hash.getHash());
                },
                options);
    }

    @Override
    public Call<Long> snapshot(String endpoint, CallOptions options) {
        return askOne(
                endpoint,
                request -> request.setSnapshot(SnapshotRequest.getDefaultInstance()),
                Response::hasSnapshot,
                frame -> frame.getSnapshot().getIndex(),
                options);
    }

    @Override
    public Call<BackupResponse> backup(String endpoint, BackupRequest backup, CallOptions options) {
        return askOne(
                endpoint, request -> request.setBackup(backup), Response::hasBackup, Response::getBackup, options);
    }

    @Override
    public Call<AccessResult> changeAccess(AccessRequest change, CallOptions options) {
        return calls.write(request -> request.setAccess(change), AccessResult.class, options);
    }

    @Override
    public Call<AccessResponse> changeTokens(AccessRequest change, CallOptions options) {
        return calls.ask(
                request -> request.setAccess(change),
                Route.LEADER,
                frames -> Calls.only(frames, Response::hasAccess).getAccess(),
                options);
    }

    @Override
    public Call<AccessQueryResponse> askAccess(String endpoint, AccessQueryRequest question, CallOptions options) {
        return calls.ask(
                request -> request.setAccessQuery(question),
                endpoint.isEmpty() ? Route.LEADER : Route.only(Endpoint.parse(endpoint)),
                frames -> Calls.only(frames, Response::hasAccessQuery).getAccessQuery(),
                options);
    }

    @Override
    public Call<GrantResult> grantLease(Duration ttl, long id, CallOptions options) {
        return calls.write(
                request -> request.setLeaseGrant(
                        LeaseGrantRequest.newBuilder().setId(id).setTtlMs(ttl.toMillis())),
                GrantResult.class,
                options);
    }

    @Override
    public Call<GrantResult> grantDetachedLease(Duration ttl, long id, CallOptions options) {
        return calls.write(
                request -> request.setLeaseGrant(LeaseGrantRequest.newBuilder()
                        .setId(id)
                        .setTtlMs(ttl.toMillis())
                        .setDetached(true)),
                GrantResult.class,
                options);
    }

    /** Ignores the limit on calls in flight: leases must not expire because the application is busy. */
    @Override
    public Call<List<Duration>> keepLeasesAlive(List<LeaseRef> leases, CallOptions options, Duration grace) {
        return calls.askUnlimited(
                request -> request.setLeaseKeepAlive(keepAliveRequest(leases)),
                Route.LEADER,
                frames -> {
                    List<Long> ttls = Calls.only(frames, Response::hasLeaseKeepAlive)
                            .getLeaseKeepAlive()
                            .getTtlMsList();
                    if (ttls.size() != leases.size()) {
                        throw new ServerFaultException(
                                "a member responded for " + ttls.size() + " of " + leases.size() + " leases",
                                Outcome.UNKNOWN,
                                null);
                    }
                    return ttls.stream().map(Duration::ofMillis).toList();
                },
                options,
                grace);
    }

    @Override
    public Call<RevokeResult> revokeLease(LeaseRef lease, CallOptions options) {
        return calls.write(request -> request.setLeaseRevoke(revokeRequest(lease)), RevokeResult.class, options);
    }

    @Override
    public Call<LeaseInfo> leaseTimeToLive(long id, boolean withKeys, CallOptions options) {
        return calls.ask(
                request -> request.setLeaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setId(id).setKeys(withKeys)),
                Route.LEADER,
                frames -> {
                    var answer =
                            Calls.only(frames, Response::hasLeaseTimeToLive).getLeaseTimeToLive();
                    return leaseInfo(
                            answer.getLease(),
                            answer.getKeysList().stream().map(Responses::bytes).toList());
                },
                options);
    }

    @Override
    public Call<List<LeaseInfo>> leases(CallOptions options) {
        return calls.begin(options, (call, deadlineNanos) -> {
            LeaseListing listing = new LeaseListing(call, deadlineNanos);
            call.onGiveUp(() -> runUnlessClosed(network.loop(), listing::giveUp));
            return listing::ask;
        });
    }

    @Override
    public Call<List<LeaseInfo>> leases(List<Long> ids, int limit, CallOptions options) {
        return calls.askUnlimited(
                request -> request.setLeaseList(LeaseListRequest.newBuilder()
                        .addAllIds(ids)
                        .setAfter(ids.get(0) - 1)
                        .setLimit(limit)),
                Route.LEADER,
                frames -> Calls.only(frames, Response::hasLeaseList).getLeaseList().getLeasesList().stream()
                        .map(lease -> leaseInfo(lease, List.of()))
                        .toList(),
                options);
    }

    @Override
    public Call<ProtectResult> protect(KeyRange keys, boolean remove, CallOptions options) {
        return calls.write(
                request -> request.setProtect(ProtectRequest.newBuilder()
                        .setKey(Requests.key("protect.key", keys.start()))
                        .setRangeEnd(ByteString.copyFrom(keys.end().asBuffer()))
                        .setRemove(remove)),
                ProtectResult.class,
                options);
    }

    @Override
    public Call<List<ProtectedRange>> protectedRanges(CallOptions options) {
        return calls.ask(
                request -> request.setProtectedRanges(ProtectedRangesRequest.getDefaultInstance()),
                Route.LEADER,
                frames -> Calls.only(frames, Response::hasProtectedRanges).getProtectedRanges().getRangesList().stream()
                        .map(range -> new ProtectedRange(
                                new KeyRange(Responses.bytes(range.getKey()), Responses.bytes(range.getRangeEnd())),
                                range.getNewestToken()))
                        .toList(),
                options);
    }

    @Override
    public Call<RevisionTimes> revisionTimes(CallOptions options) {
        return calls.ask(
                request -> request.setRevisionTimes(RevisionTimesRequest.getDefaultInstance()),
                Route.LEADER,
                frames -> Responses.revisionTimes(
                        Calls.only(frames, Response::hasRevisionTimes).getRevisionTimes()),
                options);
    }

    @Override
    public Call<QueueChangeResult> changeQueue(QueueChange change, CallOptions options) {
        return calls.write(request -> request.setQueue(QueueMessages.change(change)), QueueChangeResult.class, options);
    }

    @Override
    public Call<Page<QueueInfo>> queues(String after, CallOptions options) {
        return calls.ask(
                request -> request.setQueueList(QueueListRequest.newBuilder().setAfter(after)),
                Route.LEADER,
                frames -> {
                    QueueListResponse page =
                            Calls.only(frames, Response::hasQueueList).getQueueList();
                    return new Page<>(
                            page.getQueuesList().stream()
                                    .map(QueueMessages::info)
                                    .toList(),
                            page.getMore());
                },
                options);
    }

    @Override
    public Call<QueueDetails> queueDetails(String queue, CallOptions options) {
        return calls.ask(
                request ->
                        request.setQueueStatus(QueueStatusRequest.newBuilder().setQueue(queue)),
                Route.LEADER,
                frames -> QueueMessages.details(
                        Calls.only(frames, Response::hasQueueStatus).getQueueStatus()),
                options);
    }

    @Override
    public Call<List<QueuedMessage>> peek(String queue, long afterId, int limit, CallOptions options) {
        return calls.ask(peekRequest(queue, afterId, limit), Route.LEADER, ConnectedCluster::peeked, options);
    }

    @Override
    public Call<List<QueuedMessage>> peekToExtend(String queue, long id, CallOptions options) {
        return calls.askUnlimited(peekRequest(queue, id - 1, 1), Route.LEADER, ConnectedCluster::peeked, options);
    }

    private static Consumer<Request.Builder> peekRequest(String queue, long afterId, int limit) {
        return request -> request.setPeek(
                PeekRequest.newBuilder().setQueue(queue).setAfterId(afterId).setLimit(limit));
    }

    private static List<QueuedMessage> peeked(List<Response> frames) {
        return Calls.only(frames, Response::hasPeek).getPeek().getMessagesList().stream()
                .map(QueueMessages::queued)
                .toList();
    }

    @Override
    public Call<Boolean> isUnbound(String topic, CallOptions options) {
        return calls.ask(
                request -> request.setTopicList(
                        TopicListRequest.newBuilder().setTopic(topic).setLimit(1)),
                Route.LEADER,
                frames -> Calls.only(frames, Response::hasTopicList)
                        .getTopicList()
                        .getUnbound(),
                options);
    }

    @Override
    public Call<Page<Map.Entry<String, Unrouted>>> topicDefinitions(String after, CallOptions options) {
        return calls.ask(
                request -> request.setTopicList(
                        TopicListRequest.newBuilder().setAfter(after).setDefinitions(true)),
                Route.LEADER,
                frames -> QueueMessages.definitions(
                        Calls.only(frames, Response::hasTopicList).getTopicList()),
                options);
    }

    @Override
    public Call<Page<Topic>> topics(String after, CallOptions options) {
        return calls.ask(
                request -> request.setTopicList(TopicListRequest.newBuilder().setAfter(after)),
                Route.LEADER,
                frames -> {
                    TopicListResponse page =
                            Calls.only(frames, Response::hasTopicList).getTopicList();
                    return new Page<>(
                            page.getTopicsList().stream()
                                    .map(QueueMessages::topic)
                                    .toList(),
                            page.getMore());
                },
                options);
    }

    /**
     * Like keep-alives, this ignores the limit on calls in flight: consumers must register again when the application
     * is busy, and unregister while the client closes.
     */
    @Override
    public Call<QueueChangeResult> changeConsumer(ConsumerRef consumer, CallOptions options) {
        return calls.writeUnlimited(
                request -> request.setConsumer(QueueMessages.consumer(consumer)), QueueChangeResult.class, options);
    }

    @Override
    public Call<Taken> take(long consumer, long afterToken, Collection<Long> tokens, CallOptions options) {
        return calls.askUnlimited(
                request -> request.setTake(TakeRequest.newBuilder()
                        .setConsumer(consumer)
                        .setAfterToken(afterToken)
                        .addAllTokens(tokens)
                        .setWaitMs(TAKE_WAIT.toMillis())),
                Route.LEADER,
                frames -> QueueMessages.taken(
                        Calls.only(frames, Response::hasTake).getTake()),
                options.withDeadline(options.deadline().plus(TAKE_WAIT)));
    }

    @Override
    public Call<QueueChangeResult> receive(String queue, List<Long> tokens, Duration timeout, CallOptions options) {
        return calls.write(
                request -> request.setQueue(QueueMessages.receive(queue, tokens, timeout)),
                QueueChangeResult.class,
                options);
    }

    @Override
    public Call<Taken> received(String queue, List<Long> tokens, CallOptions options) {
        return calls.askUnlimited(
                request ->
                        request.setTake(TakeRequest.newBuilder().setQueue(queue).addAllTokens(tokens)),
                Route.LEADER,
                frames -> QueueMessages.taken(
                        Calls.only(frames, Response::hasTake).getTake()),
                options);
    }

    @Override
    public Call<Integer> awaitMessages(String queue, Duration wait, CallOptions options) {
        return calls.askUnlimited(
                request ->
                        request.setTake(TakeRequest.newBuilder().setQueue(queue).setWaitMs(wait.toMillis())),
                Route.LEADER,
                frames -> Calls.only(frames, Response::hasTake).getTake().getDeliverable(),
                options.withDeadline(options.deadline().plus(wait)));
    }

    @Override
    public Call<WatchList> watches(String endpoint, CallOptions options) {
        return askOne(
                endpoint,
                request -> request.setWatchList(WatchListRequest.getDefaultInstance()),
                Response::hasWatchList,
                frame -> WatchMessages.list(frame.getWatchList()),
                options);
    }

    @Override
    public WatchCall watch(Watch watch, CallOptions options, Runnable ready) {
        return watches.open(watch, options.minRevision(), ready);
    }

    @Override
    public Duration watchLag() {
        return watches.lag();
    }

    @Override
    public Call<Resolution> resolve(RequestId requestId, CallOptions options) {
        return calls.begin(options, (call, deadlineNanos) -> {
            call.onGiveUp(() -> threads.loop()
                    .execute(() -> call.completeExceptionally(new OutcomeUnknownException(
                            "aborted by the caller before the outcome was known", requestId, List.of(), null))));
            return () -> resolver.resolve(requestId, deadlineNanos, call);
        });
    }

    @Override
    public Call<List<RequestId>> unresolved(CallOptions options) {
        return calls.begin(options, (call, deadlineNanos) -> {
            call.onGiveUp(() -> threads.loop()
                    .execute(() -> call.completeExceptionally(
                            new UnavailableException("aborted by the caller", List.of(), null))));
            return () -> listUnresolved(call, deadlineNanos);
        });
    }

    private void listUnresolved(Call<List<RequestId>> call, long deadlineNanos) {
        if (settings.identity().isEmpty() || keeper.isFenced()) {
            call.complete(unresolved.all());
        } else {
            // The keeper may go on opening the session for a call with a later deadline.
            after(deadlineNanos - network.nanoTime(), () -> call.completeExceptionally(keeper.notOpenedInTime()));
            keeper.withSession(
                    deadlineNanos,
                    session -> call.complete(unresolved.all()),
                    failure -> call.completeExceptionally(Errors.ofRead(failure)));
        }
    }

    @Override
    public void abandon(RequestId requestId) {
        if (!closing.get()) {
            ClientThreads.runUnlessClosed(threads.loop(), () -> keeper.settled(requestId));
        }
    }

    @Override
    public String identity() {
        return identity;
    }

    @Override
    public Scheduler scheduler() {
        return network.thread();
    }

    @Override
    public void after(long nanos, Runnable task) {
        try {
            scheduler().after(nanos, task);
        } catch (RejectedExecutionException closed) {
            // The client was closed in the meantime, so the task is dropped, as documented.
            return;
        }
    }

    @Override
    public Executor ownCallbacks() {
        return threads.callbacks(CallbackKind.FUTURE);
    }

    @Override
    public Executor callbacks(CallbackKind kind) {
        return requireNonNull(callbacks.get(kind));
    }

    @Override
    public boolean drain(Duration timeout) {
        return gate.shut(timeout);
    }

    /** Like {@link #revokeLease}, but works while the client drains. */
    @Override
    public Call<RevokeResult> giveBackLease(LeaseRef lease, CallOptions options) {
        return calls.writeUnlimited(
                request -> request.setLeaseRevoke(revokeRequest(lease)), RevokeResult.class, options);
    }

    @Override
    public void close(Duration drain) {
        if (!closing.compareAndSet(false, true)) {
            threads.awaitEnd(drain);
            return;
        }
        long endNanos = network.nanoTime() + drain.toNanos();
        ClientClosedException reason = new ClientClosedException("the client was closed", Outcome.NOT_APPLIED, null);
        watches.endAll(reason);
        gate.shut(drain);
        if (settings.identity().isEmpty()) {
            new SessionCloser(network, keeper).close(Duration.ofNanos(endNanos - network.nanoTime()));
        }
        EventLoop loop = threads.loop();
        loop.execute(() -> {
            keeper.close(reason);
            network.calls().endAll(reason);
            network.members().close("the client was closed");
        });
        threads.close();
    }

    /** @param fresh whether to read from the leader; otherwise any member responds */
    private Call<List<Member>> listMembers(boolean fresh, CallOptions options) {
        return calls.ask(
                request -> request.setStatus(StatusRequest.newBuilder().setFresh(fresh)),
                Route.ANY,
                frames -> Responses.members(
                        Calls.only(frames, Response::hasStatus).getStatus()),
                options);
    }

    /** Sends a request that only this member can serve. */
    private <T> Call<T> askOne(
            String endpoint,
            Consumer<Request.Builder> body,
            Function<Response, Boolean> isWanted,
            Function<Response, T> decode,
            CallOptions options) {
        return calls.ask(
                body,
                Route.only(Endpoint.parse(endpoint)),
                frames -> decode.apply(Calls.only(frames, isWanted)),
                options);
    }

    /** Grant numbers are sent only if the cluster has assigned one, because older members reject unknown fields. */
    private static LeaseKeepAliveRequest.Builder keepAliveRequest(List<LeaseRef> leases) {
        LeaseKeepAliveRequest.Builder request = LeaseKeepAliveRequest.newBuilder();
        leases.forEach(lease -> request.addIds(lease.id()));
        if (leases.stream().anyMatch(LeaseRef::isExact)) {
            leases.forEach(lease -> request.addGrants(lease.grant()));
        }
        return request;
    }

    private static LeaseRevokeRequest.Builder revokeRequest(LeaseRef lease) {
        return LeaseRevokeRequest.newBuilder().setId(lease.id()).setGrant(lease.grant());
    }

    private static LeaseInfo leaseInfo(LeaseStatus lease, List<Bytes> keys) {
        return new LeaseInfo(
                lease.getId(),
                Duration.ofMillis(lease.getTtlMs()),
                Duration.ofMillis(lease.getRemainingMs()),
                lease.getKeys(),
                keys);
    }

    /** Reads all pages within one deadline. Thread: network. */
    private final class LeaseListing implements ResponseSink {
        private final Call<List<LeaseInfo>> call;
        private final long deadlineNanos;
        private final List<LeaseInfo> found = new ArrayList<>();
        private @Nullable RetryingCall page;

        LeaseListing(Call<List<LeaseInfo>> call, long deadlineNanos) {
            this.call = call;
            this.deadlineNanos = deadlineNanos;
        }

        void ask() {
            long after = found.isEmpty() ? 0 : found.get(found.size() - 1).id();
            Request request = Request.newBuilder()
                    .setLeaseList(LeaseListRequest.newBuilder().setAfter(after))
                    .build();
            page = new RetryingCall(network, request, Route.LEADER, deadlineNanos, () -> null, this);
            page.start();
        }

        void giveUp() {
            if (page != null) {
                page.end("aborted by the caller", null);
            }
        }

        @Override
        public void answered(List<Response> frames) {
            Response frame = frames.get(0);
            if (!frame.hasLeaseList()) {
                call.completeExceptionally(Responses.unexpected(frame));
                return;
            }
            LeaseListResponse answer = frame.getLeaseList();
            answer.getLeasesList().forEach(lease -> found.add(leaseInfo(lease, List.of())));
            if (answer.getMore() && answer.getLeasesCount() > 0) {
                ask();
            } else {
                call.complete(List.copyOf(found));
            }
        }

        @Override
        public void failed(Failure failure) {
            call.completeExceptionally(Errors.ofRead(failure));
        }
    }
}
