package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;

import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.SnapshotResponse;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.command.CommandValidator;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.deliver.DeliveryService;
import io.ratiskv.server.fakes.FakeHistory;
import io.ratiskv.server.fakes.FakeLeadership;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.fakes.FakeProbe;
import io.ratiskv.server.fakes.FakeState;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.peer.VoterTargets;
import io.ratiskv.server.propose.BatchLimits;
import io.ratiskv.server.propose.Batchers;
import io.ratiskv.server.propose.ProposeThread;
import io.ratiskv.server.propose.WriteBatcher;
import io.ratiskv.server.propose.WriteObserver;
import io.ratiskv.server.read.FairReads;
import io.ratiskv.server.read.KeyReads;
import io.ratiskv.server.read.ReadBarrier;
import io.ratiskv.server.read.ReadLimits;
import io.ratiskv.server.read.ReadObserver;
import io.ratiskv.server.read.ReadOwner;
import io.ratiskv.server.read.ReadPool;
import io.ratiskv.server.read.ReadService;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.transport.tls.ChannelTls;
import io.ratiskv.server.watch.WatchLimits;
import io.ratiskv.server.watch.WatchParts;
import io.ratiskv.server.watch.WatchService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A real endpoint with real services behind it, over a fake log and a fake state: one member, always leading alone. */
public final class TestMember implements AutoCloseable {
    final FakeLog log = new FakeLog();
    final FakeState state = new FakeState();
    public final FakeLeadership group;
    public final FrontEnd frontEnd;
    final RequestServices services;
    final ReadService reads;
    final WatchService watches;
    final FakeHistory history = new FakeHistory();
    final FakeAccess access = new FakeAccess();
    /** The members to which it opens tunnels. */
    final List<Peer> tunnelTargets = new CopyOnWriteArrayList<>();

    volatile Optional<Refusal> gate = Optional.empty();

    /** If set, it decides about all writes, as a decision that reads the store. */
    volatile @Nullable Supplier<Optional<Refusal>> gateOnPool;

    public volatile OptionalLong term = OptionalLong.of(1);
    public volatile HashResponse hash = HashResponse.newBuilder().setHash(77).build();
    volatile LogPosition lastEntry = LogPosition.EMPTY;

    private volatile OptionalLong stoppedNanos = OptionalLong.empty();

    private final NetLoops loops = new NetLoops(2);
    private final ExecutorService hub = Executors.newSingleThreadExecutor();
    private final ScheduledExecutorService propose = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ReadPool pool;
    private final WriteBatcher writes;
    private final MemberConnections peers;

    TestMember(FrontEndLimits limits, BatchLimits batchLimits) throws IOException {
        this("n1", 0, limits, batchLimits);
    }

    public TestMember(String id, int port, FrontEndLimits limits, BatchLimits batchLimits) throws IOException {
        this(id, port, limits, batchLimits, WatchLimits.defaults());
    }

    TestMember(String id, int port, FrontEndLimits limits, BatchLimits batchLimits, WatchLimits watchLimits)
            throws IOException {
        this(id, port, limits, batchLimits, watchLimits, null);
    }

    TestMember(String id, FrontEndLimits limits, @Nullable ChannelTls tls) throws IOException {
        this(id, 0, limits, quietly(), WatchLimits.defaults(), tls);
    }

    private TestMember(
            String id,
            int port,
            FrontEndLimits limits,
            BatchLimits batchLimits,
            WatchLimits watchLimits,
            @Nullable ChannelTls tls)
            throws IOException {
        peers = new MemberConnections(
                loops,
                "test",
                id,
                new MemberConnections.Limits(BEYOND_TIMEOUT, Duration.ZERO, 8),
                Runnable::run,
                this::nanoTime,
                new LogTimeBound(OptionalLong::empty, this::nanoTime),
                tls);
        group = new FakeLeadership(FakeLog.leader(1), id, id);
        ReadLimits readLimits = ReadLimits.defaults();
        pool = new ReadPool(readLimits.threads());
        FairReads fair = new FairReads(pool, readLimits.queueMax(), System::nanoTime);
        AlarmClock writesDue = alarm();
        writes = new WriteBatcher(
                log,
                new LogClock(() -> 0, this::nanoTime),
                batchLimits,
                ProposeThread.of(propose),
                this::nanoTime,
                WriteObserver.NONE,
                Batchers.openGate(LogFormats.OURS),
                Batchers.NO_FACTS,
                writesDue);
        AlarmClock roundsDue = alarm();
        ReadBarrier barrier = new ReadBarrier(
                group, new FakeProbe(), readLimits.roundTimeout(), this::nanoTime, ReadObserver.NONE, roundsDue);
        AlarmClock readsDue = alarm();
        reads = new ReadService(
                barrier, state, group::status, fair, new KeyReads(fair, fair, 1), readLimits, this::nanoTime, readsDue);
        reads.applied(10, 1);
        AlarmClock watchesDue = alarm();
        watches = new WatchService(
                watchLimits,
                WatchParts.STANDARD,
                reads::whenFresh,
                history,
                hub,
                (link, task) -> pool.execute(task),
                this::nanoTime,
                watchesDue);
        watches.skipped(1, 0);
        writesDue.runs("tick writes", writes::tick);
        roundsDue.runs("tick rounds", barrier::tick);
        readsDue.runs("tick reads", reads::tick);
        watchesDue.runs("tick watches", watches::tick);
        services = new RequestServices(
                "test",
                new MemberId(id, ""),
                log::status,
                writes,
                reads,
                watches,
                new DeliveryService(
                        state.queues(), (deadline, ready, refused) -> ready.run(), fair, this::nanoTime, Alarm.NONE),
                barrier,
                new Admin(),
                null,
                null,
                new CommandValidator(CommandLimits.defaults()),
                new WriteGate(
                        command -> gateOnPool != null,
                        command -> Objects.requireNonNull(gateOnPool).get(),
                        command -> gate),
                new VoterTargets(() -> new Voters(id, tunnelTargets, List.of()), peers));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        PreGroupEndpoint first =
                new PreGroupEndpoint("test", services.member(), limits, IdentifyResponse::getDefaultInstance);
        frontEnd = new FrontEnd(loops, limits, first, address, this::nanoTime, FrontEndObserver.NONE, tls);
        frontEnd.serve(services);
    }

    private AlarmClock alarm() {
        return new AlarmClock(AlarmClock.Scheduler.of(timer), this::nanoTime);
    }

    private long nanoTime() {
        return stoppedNanos.orElseGet(System::nanoTime);
    }

    /** Lets no deadline of a request pass until {@link #resumeClock}. */
    void stopClock() {
        stoppedNanos = OptionalLong.of(System.nanoTime());
    }

    /** Advances the clock to the real time. */
    void resumeClock() {
        stoppedNanos = OptionalLong.empty();
    }

    /** Blocks the network threads until the caller completes the result. */
    CompletableFuture<Void> blockNetwork() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        loops.group().forEach(loop -> loop.execute(resumed::join));
        return resumed;
    }

    /** Returns the default limits, except that no request deadline and no connection timeout expires during a test. */
    public static FrontEndLimits longTimeouts() {
        FrontEndLimits d = FrontEndLimits.defaults();
        return new FrontEndLimits(
                d.request(),
                d.inFlightMax(),
                d.connectionsMax(),
                d.memory(),
                d.reply(),
                new FrontEndLimits.Deadline(BEYOND_TIMEOUT, BEYOND_TIMEOUT),
                new FrontEndLimits.Timeouts(BEYOND_TIMEOUT, d.timeouts().idle(), BEYOND_TIMEOUT),
                d.retryAfter());
    }

    public static BatchLimits quietly() {
        BatchLimits d = BatchLimits.defaults();
        return new BatchLimits(
                d.batch(),
                d.pipelining(),
                d.groupCommitDelayMax(),
                d.entryBytesMax(),
                d.pending(),
                d.retryAfter(),
                new BatchLimits.IdleCommit(false, d.idleCommit().after()));
    }

    RawClient client() throws IOException {
        return new RawClient(frontEnd.address()).greeted();
    }

    WriteBatcher writes() {
        return writes;
    }

    @Override
    public void close() {
        frontEnd.close();
        peers.close();
        timer.shutdownNow();
        writes.close();
        propose.shutdownNow();
        hub.shutdown();
        pool.close();
        loops.close();
    }

    private final class Admin implements MemberAdmin {
        @Override
        public AccessCheck access() {
            return access;
        }

        @Override
        public CompletableFuture<StatusResponse> status(ReadOwner owner) {
            return CompletableFuture.completedFuture(
                    StatusResponse.newBuilder().setMemberId("n1").build());
        }

        @Override
        public CompletableFuture<StatusResponse> figures(ReadOwner owner) {
            return status(owner)
                    .thenApply(status ->
                            status.toBuilder().setMetrics("a_metric 1\n").build());
        }

        @Override
        public CompletableFuture<IdentifyResponse> identify(ReadOwner owner) {
            return CompletableFuture.completedFuture(IdentifyResponse.getDefaultInstance());
        }

        @Override
        public CompletableFuture<HashResponse> hash(HashRequest request, ReadOwner owner) {
            return CompletableFuture.completedFuture(hash);
        }

        @Override
        public CompletableFuture<SnapshotResponse> snapshot() {
            return CompletableFuture.failedFuture(new IllegalStateException("broken on purpose"));
        }

        @Override
        public OptionalLong runningTerm() {
            return term;
        }

        @Override
        public FailoverState failoverState() {
            return new FailoverState(1, lastEntry, true);
        }
    }
}
