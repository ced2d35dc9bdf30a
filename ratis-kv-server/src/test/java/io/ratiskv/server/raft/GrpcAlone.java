package io.ratiskv.server.raft;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Entries and heartbeats go over gRPC, and come in over nothing else, as in the first release. Without TLS. */
public final class GrpcAlone implements RpcType {
    /** Has a member use it. */
    public static RaftParts parts() {
        return new RaftParts() {
            @Override
            public RaftProperties settings(RaftProperties safe) {
                safe.set(RaftConfigKeys.Rpc.TYPE_KEY, GrpcAlone.class.getName());
                return safe;
            }
        };
    }

    @Override
    public String name() {
        return "grpc alone";
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(RatisTransport.guarded(server));
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                ((KvStateMachine) server.getStateMachine()).awaitDurableTerm();
                return new KvLogAppender(server, leader, follower, null);
            }
        };
    }
}
