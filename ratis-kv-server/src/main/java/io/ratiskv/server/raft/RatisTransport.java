package io.ratiskv.server.raft;

import io.ratiskv.server.raft.direct.DirectPort;
import io.ratiskv.server.raft.workaround.LateConnections;
import io.ratiskv.server.raft.workaround.PeerRequests;
import io.ratiskv.server.raft.workaround.RaftGuards;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;

/**
 * Extends Ratis' gRPC transport with direct connections for entries and heartbeats on the same port, and puts
 * {@link PeerRequests} in front of the server. It is public because Ratis instantiates it by name.
 */
public final class RatisTransport implements RpcType {
    @Override
    public String name() {
        return "grpc";
    }

    /** The server as other members reach it, over either transport. */
    static RaftServer guarded(RaftServer server) {
        RaftGuards guards = new RaftGuards(
                server,
                division -> machine(division).configurationFile(),
                division -> machine(division).keptTables(),
                division -> machine(division).commitGuard(),
                division -> machine(division).stopGate());
        return new PeerRequests(server, guards, new LogDisk(server)).guarded();
    }

    private static KvStateMachine machine(RaftServer.Division division) {
        return (KvStateMachine) division.getStateMachine();
    }

    private static CompletableFuture<byte[]> keptTables(RaftServer server, byte[] request) throws IOException {
        RaftServer.Division division =
                server.getDivision(server.getGroupIds().iterator().next());
        return TableInquiry.respond(
                request, server.getId().toString(), machine(division).keptTables());
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        PeerConnections connections = PeerConnections.of(parameters);
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                RaftServer guarded = guarded(server);
                int requestBytesMax = GrpcConfigKeys.messageSizeMax(server.getProperties(), ignored -> {})
                        .getSizeInt();
                ProtocolNegotiator port = new DirectPort(
                        guarded,
                        connections.requestee()::isMeantHere,
                        request -> keptTables(server, request),
                        connections.sendsFasterThan(),
                        requestBytesMax);
                RaftTls tls = connections.tls();
                ProtocolNegotiator entrance = new LateConnections(tls == null ? port : tls.before(port));
                GrpcServices.Customizer guards = GrpcConfigKeys.Server.servicesCustomizer(parameters);
                GrpcServicesImpl.Builder services = GrpcServicesImpl.newBuilder()
                        .setServer(guarded)
                        .setCustomizer((grpc, types) -> guards.customize(grpc.protocolNegotiator(entrance), types));
                if (tls != null) {
                    tls.dialFrom(services);
                }
                return services.build();
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                // A leader that forgot in a power cut that it had voted for itself could vote for another one of its
                // term.
                machine(server).awaitDurableTerm();
                return connections.direct()
                        ? new DirectLogAppender(server, leader, follower, connections.dialer())
                        : new KvLogAppender(server, leader, follower, null);
            }
        };
    }
}
