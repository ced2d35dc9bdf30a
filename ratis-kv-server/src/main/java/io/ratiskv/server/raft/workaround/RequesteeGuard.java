package io.ratiskv.server.raft.workaround;

import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Refuses Raft requests that are addressed to another member, or to an earlier incarnation of this one.
 *
 * <p>Ratis 3.3.1 checks only the group. A member that has lost its disk, or has taken over another's address, would
 * vote and acknowledge entries on behalf of a member whose earlier votes and entries it does not have.
 *
 * <p>Test: {@code RequesteeGuardTest}. Can go when Ratis compares the id.
 *
 * <p>Thread: any.
 */
public class RequesteeGuard implements ServerInterceptor {
    private final ByteString self;
    private volatile Consumer<RaftRpcRequestProto> refusals = request -> {};

    public RequesteeGuard(RaftPeerId self) {
        this.self = ByteString.copyFromUtf8(self.toString());
    }

    /** Whether a request is for this incarnation of this member. Any thread. */
    public boolean isMeantHere(RaftRpcRequestProto request) {
        boolean isMeantHere = request.getReplyId().equals(self);
        if (!isMeantHere) {
            refusals.accept(request);
        }
        return isMeantHere;
    }

    /** Sets the listener for requests that are not meant here. It must not block. */
    public void whenRefused(Consumer<RaftRpcRequestProto> listener) {
        refusals = listener;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                RaftRpcRequestProto request = requestOf(message);
                if (refused || request == null || isMeantHere(request)) {
                    if (!refused) {
                        super.onMessage(message);
                    }
                    return;
                }
                refused = true;
                call.close(
                        Status.FAILED_PRECONDITION.withDescription("this is " + self.toStringUtf8()
                                + ", the request is for " + request.getReplyId().toStringUtf8()),
                        new Metadata());
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static @Nullable RaftRpcRequestProto requestOf(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto install -> install.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            case ReadIndexRequestProto read -> read.getServerRequest();
            default -> null;
        };
    }
}
