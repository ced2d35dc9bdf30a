package io.ratiskv.server.raft;

import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;

/**
 * Changes the group's configuration through Ratis. Changes are compare-and-set, so one that is based on an outdated
 * configuration is refused. Ratis' staging lets a new member catch up before it counts towards a majority.
 */
final class RatisGroup implements Group, AutoCloseable {
    private final RaftServer server;
    private final RaftServer.Division division;
    private final Supplier<LogStatus> status;
    private final LongSupplier snapshotBytes;
    private final PeerConnections connections;
    private final LeadershipTransfer handOver;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    private final ExecutorService connecting = Executors.newSingleThreadExecutor(Threads.named("connect"));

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
        // A former member still has its old connection, which may point to its old address; connecting there can delay
        // the change by 24 s. Ratis would reuse that connection, and nothing monitors it until the peer is a member
        // again.
        List<String> back = to.stream()
                .map(member -> member.id().raftId())
                .filter(id -> from.stream().noneMatch(m -> m.id().raftId().equals(id)))
                .toList();
        return CompletableFuture.runAsync(() -> back.forEach(this::reconnect), connecting)
                .thenCompose(reconnected -> answered(() -> server.setConfigurationAsync(new SetConfigurationRequest(
                        clientId, server.getId(), groupId(), nextCallId.getAndIncrement(), arguments))))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(failure)));
    }

    private static Throwable explained(Throwable failure) {
        return Futures.cause(failure) instanceof ReconfigurationTimeoutException
                ? new IOException("the new member does not respond at its Raft address; check that address", failure)
                : failure;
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
