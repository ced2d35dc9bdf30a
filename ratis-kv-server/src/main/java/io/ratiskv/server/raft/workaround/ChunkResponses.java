package io.ratiskv.server.raft.workaround;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the response to a chunk of a snapshot until the next chunk has been handled, or the transfer ends.
 *
 * <p>A leader of Ratis 3.3.1 records that a response is due only after it has sent the chunk. If it is descheduled in
 * between, the response aborts the transfer, and the next one begins 24 s later. Whatever the leader sends next proves
 * that it has recorded the chunk. It does send it, because it keeps several chunks in flight.
 *
 * <p>Test: {@code StagingIT}. Can go when Ratis records a chunk before sending it.
 *
 * <p>Thread: gRPC's; one at a time for each transfer.
 */
public final class ChunkResponses implements ServerInterceptor {
    private static final String METHOD =
            RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean isTransfer = METHOD.equals(call.getMethodDescriptor().getFullMethodName());
        return next.startCall(isTransfer ? new Transfer<>(call) : call, headers);
    }

    private static final class Transfer<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private @Nullable A held;

        Transfer(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A response) {
            release();
            held = response;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            release();
            super.close(status, trailers);
        }

        private void release() {
            if (held != null) {
                super.sendMessage(held);
                held = null;
            }
        }
    }
}
