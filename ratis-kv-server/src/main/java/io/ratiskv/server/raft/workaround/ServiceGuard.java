package io.ratiskv.server.raft.workaround;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses every call on the Raft port that is not for the member-to-member service, before any of it is read.
 *
 * <p>Ratis 3.3.1 always serves its own client and admin services on the same port. Their requests could append foreign
 * entries, change the group without {@code membership}, and delete a member's log. This process calls its own Ratis
 * directly for such operations, never over the network.
 *
 * <p>Test: {@code RaftPortIT}. Can go when Ratis can disable these services.
 *
 * <p>Thread: gRPC's.
 */
public final class ServiceGuard implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.UNIMPLEMENTED.withDescription(
                        "the Raft port serves members only; clients connect to a member's client port"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
