package io.ratiskv.server.raft;

import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.raft.workaround.ChunkResponses;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import io.ratiskv.server.raft.workaround.ServiceGuard;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;

/** Builds Ratis servers with our settings, without starting them. */
final class RaftServers {
    private RaftServers() {}

    static RaftServer of(
            RaftMemberConfig config,
            DataDirectory directory,
            KvStateMachine machine,
            RaftParts parts,
            PeerConnections connections)
            throws IOException {
        RaftProperties properties = parts.settings(RatisSettings.of(config, directory.raft()));
        RaftGroupId groupId = DataDirectory.groupId(config.clusterId());
        Parameters parameters = guarded(connections.requestee());
        connections.putInto(parameters);
        List<RaftPeer> peers = config.members().stream().map(RaftServers::peer).toList();
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(config.memberId()))
                .setGroup(config.bootstrap() ? RaftGroup.valueOf(groupId, peers) : RaftGroup.valueOf(groupId))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachineRegistry(ignoredGroup -> machine)
                .setProperties(properties)
                .setParameters(parameters)
                .build();
    }

    /** The guard that is added last is asked first. */
    private static Parameters guarded(RequesteeGuard requestee) {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (builder, types) -> {
            return builder.intercept(new ChunkResponses()).intercept(requestee).intercept(new ServiceGuard());
        });
        return parameters;
    }

    private static RaftPeer peer(MemberAddresses member) {
        return RaftPeer.newBuilder()
                .setId(member.id())
                .setAddress(member.raftAddress())
                .setClientAddress(member.clientAddress())
                .build();
    }
}
