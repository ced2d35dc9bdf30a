package io.ratiskv.server.raft;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.workaround.PeerAddresses;
import io.ratiskv.server.runtime.PeriodicTask;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.jspecify.annotations.Nullable;

/**
 * Changes the group's configuration through Ratis. Changes are compare-and-set, so one that is based on an outdated
 * configuration is refused. Ratis' staging lets a new member catch up before it counts towards a majority.
 */
final class RatisGroup implements Group, AutoCloseable {
    private static final long STAGING_CHECK_MILLIS = 100;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final Supplier<LogStatus> status;
    private final LongSupplier snapshotBytes;
    private final PeerConnections connections;
    private final LeadershipTransfer handOver;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    private final ScheduledExecutorService connecting =
            Executors.newSingleThreadScheduledExecutor(Threads.named("connect"));
    private volatile @Nullable Staging staging;

    RatisGroup(
            RaftServer.Division division,
            Supplier<LogStatus> status,
            LongSupplier snapshotBytes,
            PeerConnections connections,
            LeadershipTransfer handOver) {
        this.handOver = handOver;
        this.server = division.getRaftServer();
        this.division = division;
        this.status = status;
        this.snapshotBytes = snapshotBytes;
        this.connections = connections;
    }

    @Override
    public MemberId self() {
        return MemberId.parse(division.getId().toString());
    }

    @Override
    public LogStatus status() {
        return status.get();
    }

    @Override
    public Configuration configuration() {
        RaftConfiguration conf = division.getRaftConf();
        List<GroupMember> members = conf.getCurrentPeers().stream()
                .map(RatisGroup::member)
                .sorted(Comparator.comparing(GroupMember::name))
                .toList();
        return new Configuration(members, !conf.getPreviousPeers().isEmpty());
    }

    @Override
    public CompletableFuture<Void> change(List<GroupMember> from, List<GroupMember> to) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(from))
                .setServersInNewConf(peers(to))
                .build();
        List<RaftPeer> newcomers = peers(to).stream()
                .filter(peer -> from.stream()
                        .noneMatch(m -> m.id().raftId().equals(peer.getId().toString())))
                .toList();
        Staging watched = new Staging(division, newcomers);
        staging = watched;
        CompletableFuture<Void> end = CompletableFuture.runAsync(
                        () -> newcomers.forEach(this::connectAfresh), connecting)
                .thenCompose(reconnected -> answered(() -> server.setConfigurationAsync(new SetConfigurationRequest(
                        clientId, server.getId(), groupId(), nextCallId.getAndIncrement(), arguments))))
                .exceptionallyComposeAsync(
                        failure -> CompletableFuture.failedFuture(watched.failed(failure)), connecting);
        return PeriodicTask.until(end, connecting, STAGING_CHECK_MILLIS, "check a membership change", watched::check)
                .whenComplete((done, failure) -> staging = null);
    }

    /**
     * A former member or an earlier attempt has left a connection that nothing monitors. It may be broken, which can
     * delay the change by 24 s, or lead to another address.
     */
    private void connectAfresh(RaftPeer newcomer) {
        new PeerAddresses(division).update(newcomer);
        reconnect(newcomer.getId().toString());
    }

    @Override
    public void cancelChange(String why) {
        Optional.ofNullable(staging).ifPresent(current -> current.cancel(why));
    }

    @Override
    public Optional<Stall> stall() {
        return Optional.ofNullable(staging).flatMap(Staging::stall);
    }

    /**
     * Closes Raft's connections to the member, if any, so that its address is resolved and connected again. May block
     * for seconds.
     */
    void reconnect(String raftId) {
        ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies().resetProxy(RaftPeerId.valueOf(raftId));
        // Renew the direct connections last: gRPC is their fallback, and loses what it sends on a connection that is
        // about to close.
        connections.dialer().renew(raftId);
    }

    void whenMisaddressed(BiConsumer<MemberId, MemberId> listener) {
        RaftGroupId own = groupId();
        connections.requestee().whenRefused(request -> {
            if (request.getRaftGroupId().getId().equals(own.toByteString())) {
                listener.accept(
                        MemberId.parse(request.getRequestorId().toStringUtf8()),
                        MemberId.parse(request.getReplyId().toStringUtf8()));
            }
        });
    }

    /** Whether connections made from now on use TLS. */
    void dialWithTls(boolean with) {
        RaftTls tls = connections.tls();
        if (tls != null) {
            tls.dialWithTls(with);
        }
    }

    @Override
    public void close() {
        connecting.shutdownNow();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        if (!handOver.to(to.raftId()::equals, atMost)) {
                            throw new IllegalStateException(to.name() + " does not respond, or lacks entries");
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new IllegalStateException("this member is stopping", e);
                    }
                },
                connecting);
    }

    @Override
    public long snapshotBytes() {
        return snapshotBytes.getAsLong();
    }

    private RaftGroupId groupId() {
        return division.getGroup().getGroupId();
    }

    /** Ratis reports some failures in its reply and throws others. */
    private interface Call {
        CompletableFuture<RaftClientReply> submit() throws IOException;
    }

    private static CompletableFuture<Void> answered(Call call) {
        try {
            return call.submit().thenAccept(reply -> {
                if (!reply.isSuccess()) {
                    Exception why = reply.getException();
                    throw new IllegalStateException(why == null ? "refused" : String.valueOf(why.getMessage()), why);
                }
            });
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static List<RaftPeer> peers(List<GroupMember> members) {
        return members.stream()
                .map(m -> RaftPeer.newBuilder()
                        .setId(m.id().raftId())
                        .setAddress(m.raftAddress())
                        .setClientAddress(m.clientAddress())
                        .build())
                .toList();
    }

    private static GroupMember member(RaftPeer peer) {
        return new GroupMember(MemberId.parse(peer.getId().toString()), peer.getAddress(), peer.getClientAddress());
    }
}
