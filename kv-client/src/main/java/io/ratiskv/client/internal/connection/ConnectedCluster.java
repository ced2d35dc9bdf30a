package io.ratiskv.client.internal.connection;

import static io.ratiskv.client.internal.connection.threads.ClientThreads.runUnlessClosed;
import static java.util.Objects.requireNonNull;

import io.netty.channel.EventLoop;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.CallbackKind;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.HotKeys;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.cluster.Turns;
import io.ratiskv.client.internal.cluster.WatchCall;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.codec.LeaseRpcs;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.codec.Responses;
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
import io.ratiskv.client.internal.connection.watch.Watches;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseListResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link Cluster} over network connections, and creates and closes their parts. */
public final class ConnectedCluster implements Cluster {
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
        this.watches = new Watches(network, settings.deadline());
        SessionOpener opener = new SessionOpener(network, identity, settings.sessionRetention());
        this.keeper = new SessionKeeper(
                identity, settings.identity().isPresent(), opener, unresolved, this::resolver, network);
        this.resolver = new UnknownOutcomeResolver(
                network, identity, keeper, unresolved, settings.deadline().toNanos());
        this.calls = new Calls(threads, gate, network, keeper);
        onHistoryChange(keeper::historyChanged);
    }

    private UnknownOutcomeResolver resolver() {
        return resolver;
    }

    @Override
    public <T> Call<T> call(Rpc<T> rpc, CallOptions options) {
        if (rpc instanceof Rpc.Write<?, T> write && write.priority() == Rpc.Priority.LIMITED) {
            TransactionThread.refuseInside(this);
        }
        return rpc instanceof Rpc.Query<T> query
                ? calls.ask(query, options)
                : calls.write((Rpc.Write<?, T>) rpc, options);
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
    public Call<RangeResult> range(Range range, CallOptions options) {
        return read(range, Requests.range(range, options), results -> results.get(0), options);
    }

    @Override
    public Call<List<RangeResult>> ranges(List<Range> ranges, CallOptions options) {
        return read(ranges.get(0), Requests.ranges(ranges, options), results -> results, options);
    }

    @Override
    public boolean hasSpareCapacity() {
        return gate.isMostlyFree();
    }

    @Override
    public boolean wasRefusedWithin(Duration time) {
        return network.retries().wasRefusedSince(network.nanoTime() - time.toNanos());
    }

    private <T> Call<T> read(
            Range range, RangeRequest encoded, Function<List<RangeResult>, T> answer, CallOptions options) {
        TransactionThread.refuseInside(this);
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
    public long historyChanges() {
        return network.members().history().changes();
    }

    @Override
    public void onHistoryChange(Runnable listener) {
        network.members().history().onChange(listener);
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
    public WatchCall watch(Watch watch, CallOptions options, Runnable ready) {
        WatchCall call = watches.open(watch, options, ready);
        if (!options.mayWait() && !call.started().isDone()) {
            runUnlessClosed(network.loop(), () -> {
                Runnable release = keeper.holdLaterWrites();
                call.started().onEnd(() -> runUnlessClosed(network.loop(), release));
            });
        }
        return call;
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
            after(
                    deadlineNanos - network.nanoTime(),
                    () -> call.completeExceptionally(keeper.notOpenedInTime(deadlineNanos)));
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
        new SessionCloser(network, keeper).close(Duration.ofNanos(endNanos - network.nanoTime()));
        EventLoop loop = threads.loop();
        loop.execute(() -> {
            keeper.close(reason);
            network.calls().endAll(reason);
            network.members().close("the client was closed");
        });
        threads.close();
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
            found.addAll(LeaseRpcs.listed(frame));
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
