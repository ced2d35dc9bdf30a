package io.ratiskv.client.connection;

import io.netty.channel.EventLoop;
import io.ratiskv.client.AccessResult;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.CommitResult;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.GrantResult;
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
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchList;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Cluster} over network connections. It converts each call to a request, passes that to the network
 * thread, and converts the response.
 */
final class ConnectedCluster implements Cluster {
    private final ClientSettings settings;
    private final String identity;
    private final ClientThreads threads;
    private final Callbacks own;
    private final Executor callbacks;
    private final Gate gate;
    private final LiveNetwork network;
    private final SessionKeeper keeper;
    private final Unresolved unresolved = new Unresolved();
    private final Resolver resolver;
    private final Watches watches;
    private final Calls calls;
    private final LeaseCalls leases;
    private final QueueCalls queues;
    private final MemberCalls members;
    private final AtomicBoolean closing = new AtomicBoolean();

    ConnectedCluster(ClientSettings settings) {
        this(settings, InetAddress::getAllByName, LiveCertificates.LOOK_EVERY);
    }

    ConnectedCluster(ClientSettings settings, Dialer.HostNames names, Duration certificatesReadEvery) {
        List<Endpoint> endpoints =
                settings.endpoints().stream().map(Endpoint::parse).distinct().toList();
        // Before any thread is started, because this may throw.
        @Nullable Tls tls = Tls.of(settings);
        this.settings = settings;
        this.identity = settings.identity().orElseGet(() -> "anonymous-" + UUID.randomUUID());
        this.gate = new Gate(settings.inFlightMax());
        this.threads = new ClientThreads(settings.name());
        Dialer dialer = new Dialer(
                threads.loop(), threads.lookUps(), names, Greeting.hello(settings), settings.connectTimeout(), tls);
        if (tls != null) {
            threads.every(certificatesReadEvery, tls::renew);
        }
        this.network = new LiveNetwork(
                threads.loop(),
                new Members(endpoints, dialer),
                new RetryPolicy(settings.attemptTimeout(), new SplittableRandom()),
                Throttles.of(settings.throttling()),
                settings.rangeBytesMax());
        this.own = new Callbacks(threads.loop(), threads.pool());
        this.callbacks = settings.executor()
                .<Executor>map(theirs -> new CallersExecutor(theirs, threads, own))
                .orElse(own);
        this.watches = new Watches(network);
        SessionOpener opener = new SessionOpener(network, identity, settings.sessionRetention());
        this.keeper = new SessionKeeper(identity, opener, unresolved, this::windowTight);
        this.resolver = new Resolver(
                network, identity, keeper, unresolved, settings.deadline().toNanos());
        this.calls = new Calls(threads, gate, network, keeper);
        this.leases = new LeaseCalls(calls, network);
        this.queues = new QueueCalls(calls);
        this.members = new MemberCalls(calls);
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
        return calls.write(builder -> builder.setTxn(Requests.txn(txn)), TxnResult.class, options);
    }

    @Override
    public Call<CommitResult> commit(Commit commit, CallOptions options) {
        return calls.write(builder -> builder.setCommit(Requests.commit(commit)), CommitResult.class, options);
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
        boolean linearizable = Requests.consistencyOf(range, options).equals(Consistency.LINEARIZABLE);
        return calls.range(
                builder -> builder.setRange(withProgress(Requests.range(range, options))),
                linearizable ? Route.LEADER : Route.ANY,
                options);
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
        return members.status(endpoint, options);
    }

    @Override
    public Call<MemberFigures> figures(String endpoint, CallOptions options) {
        return members.figures(endpoint, options);
    }

    @Override
    public Call<List<Member>> members(CallOptions options) {
        return members.list(true, options);
    }

    @Override
    public Call<List<Member>> knownMembers(CallOptions options) {
        return members.list(false, options);
    }

    @Override
    public Call<String> id(CallOptions options) {
        return members.clusterId(options);
    }

    @Override
    public Call<MembershipProgress> changeMembers(MembershipChange change, CallOptions options) {
        return members.change(change, options);
    }

    @Override
    public Call<StateHash> hash(String endpoint, CallOptions options) {
        return members.hash(endpoint, options);
    }

    @Override
    public Call<Long> snapshot(String endpoint, CallOptions options) {
        return members.snapshot(endpoint, options);
    }

    @Override
    public Call<BackupResponse> backup(String endpoint, BackupRequest request, CallOptions options) {
        return members.backup(endpoint, request, options);
    }

    @Override
    public Call<AccessResult> changeAccess(AccessRequest change, CallOptions options) {
        return calls.write(request -> request.setAccess(change), AccessResult.class, options);
    }

    @Override
    public Call<AccessQueryResponse> askAccess(String endpoint, AccessQueryRequest question, CallOptions options) {
        return members.askAccess(endpoint, question, options);
    }

    @Override
    public Call<GrantResult> grantLease(Duration ttl, long id, CallOptions options) {
        return leases.grant(ttl, id, options);
    }

    @Override
    public Call<List<Duration>> keepLeasesAlive(List<LeaseRef> refs, CallOptions options) {
        return leases.keepAlive(refs, options);
    }

    @Override
    public Call<RevokeResult> revokeLease(LeaseRef lease, CallOptions options) {
        return leases.revoke(lease, options);
    }

    @Override
    public Call<LeaseInfo> leaseTimeToLive(long id, boolean withKeys, CallOptions options) {
        return leases.timeToLive(id, withKeys, options);
    }

    @Override
    public Call<List<LeaseInfo>> leases(CallOptions options) {
        return leases.list(options);
    }

    @Override
    public Call<ProtectResult> protect(KeyRange keys, boolean remove, CallOptions options) {
        return leases.protect(keys, remove, options);
    }

    @Override
    public Call<List<ProtectedRange>> protectedRanges(CallOptions options) {
        return leases.protectedRanges(options);
    }

    @Override
    public Call<QueueChangeResult> changeQueue(QueueChange change, CallOptions options) {
        return queues.change(change, options);
    }

    @Override
    public Call<Page<QueueInfo>> queues(String after, CallOptions options) {
        return queues.queues(after, options);
    }

    @Override
    public Call<QueueDetails> queueDetails(String queue, CallOptions options) {
        return queues.details(queue, options);
    }

    @Override
    public Call<List<QueuedMessage>> peek(String queue, long afterId, int limit, CallOptions options) {
        return queues.peek(queue, afterId, limit, options);
    }

    @Override
    public Call<Page<Topic>> topics(String after, CallOptions options) {
        return queues.topics(after, options);
    }

    @Override
    public Call<QueueChangeResult> changeConsumer(ConsumerRef consumer, CallOptions options) {
        return queues.consumer(consumer, options);
    }

    @Override
    public Call<Taken> take(long consumer, long afterToken, Collection<Long> tokens, CallOptions options) {
        return queues.take(consumer, afterToken, tokens, options);
    }

    @Override
    public Call<WatchList> watches(String endpoint, CallOptions options) {
        return members.watches(endpoint, options);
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
    public void after(long nanos, Runnable task) {
        try {
            threads.loop().schedule(task, Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // The client was closed in the meantime, so the task is dropped, as documented.
            return;
        }
    }

    @Override
    public Executor callbacks() {
        return callbacks;
    }

    @Override
    public boolean drain(Duration patience) {
        return gate.shut(patience);
    }

    @Override
    public Call<RevokeResult> giveBackLease(LeaseRef lease, CallOptions options) {
        return leases.giveBack(lease, options);
    }

    @Override
    public void close(Duration drain) {
        if (!closing.compareAndSet(false, true)) {
            threads.awaitEnd(drain);
            return;
        }
        long endNanos = System.nanoTime() + drain.toNanos();
        ClientClosedException reason = new ClientClosedException("the client was closed", Outcome.NOT_APPLIED, null);
        watches.endAll(reason);
        gate.shut(drain);
        if (settings.identity().isEmpty()) {
            new SessionCloser(network, keeper).close(Duration.ofNanos(endNanos - System.nanoTime()));
        }
        EventLoop loop = threads.loop();
        loop.execute(() -> {
            keeper.close(reason);
            network.calls().endAll(reason);
            network.members().close("the client was closed");
            own.close();
        });
        threads.close();
    }
}
