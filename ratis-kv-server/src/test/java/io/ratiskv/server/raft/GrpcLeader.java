package io.ratiskv.server.raft;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/**
 * A leader that sends everything over gRPC, as with {@code raft.direct-connections=false}. Ratis' own reads wait for
 * responses that arrive over gRPC.
 */
public final class GrpcLeader implements RpcType {
    /** Has a member use it. */
    public static RaftParts parts() {
        return new RaftParts() {
            @Override
            public RaftProperties settings(RaftProperties safe) {
                safe.set(RaftConfigKeys.Rpc.TYPE_KEY, GrpcLeader.class.getName());
                return safe;
            }
        };
    }

    @Override
    public String name() {
        return "grpc leader";
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        PeerConnections given = PeerConnections.of(parameters);
        new PeerConnections(given.tls(), false, given.dialer(), given.requestee(), rate -> false).putInto(parameters);
        return new RatisTransport().newFactory(parameters);
    }
}
