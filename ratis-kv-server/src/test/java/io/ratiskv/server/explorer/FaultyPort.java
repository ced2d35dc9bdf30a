package io.ratiskv.server.explorer;

import io.ratiskv.server.explorer.Network.Kind;
import io.ratiskv.server.explorer.Network.Message;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Passes a member's incoming requests and its responses through the {@link Network}. It takes the place of the {@link
 * RequesteeGuard} because both transports consult that first, before any lock is taken or anything is changed.
 *
 * <p>Thread: those of gRPC and of the direct connections.
 */
final class FaultyPort extends RequesteeGuard {
    /** The call id of heartbeats on direct connections. */
    private static final long HEARTBEAT_CALL = 0;

    private final RequesteeGuard guard;
    private final Network network;
    private final Counts counts;

    FaultyPort(RaftPeerId self, Network network, Counts counts) {
        super(self);
        this.guard = new RequesteeGuard(self);
        this.network = network;
        this.counts = counts;
    }

    /** Only direct connections call this. Their responses have no hook, so a fault of the response hits the request. */
    @Override
    public boolean isMeantHere(RaftRpcRequestProto request) {
        Message message = message(request, request.getCallId() == HEARTBEAT_CALL ? Kind.HEARTBEAT : Kind.ENTRIES);
        counts.add("requests over direct connections");
        return guard.isMeantHere(request)
                && network.carries(message, false)
                && network.carries(message.response(), false);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        BreakableCall<Q, A> breakable = new BreakableCall<>(call);
        return new SimpleForwardingServerCallListener<>(guard.interceptCall(breakable, headers, next)) {
            @Override
            public void onMessage(Q request) {
                counts.add("requests over gRPC");
                if (breakable.receive(describe(request))) {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (!breakable.broken) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static Message describe(Object request) {
        return switch (request) {
            case AppendEntriesRequestProto append ->
                message(append.getServerRequest(), append.getEntriesCount() == 0 ? Kind.HEARTBEAT : Kind.ENTRIES);
            case InstallSnapshotRequestProto chunk -> message(chunk.getServerRequest(), Kind.SNAPSHOT);
            case RequestVoteRequestProto vote -> message(vote.getServerRequest(), Kind.VOTE);
            case StartLeaderElectionRequestProto election -> message(election.getServerRequest(), Kind.VOTE);
            default -> throw new IllegalArgumentException("members do not send " + request.getClass());
        };
    }

    private static Message message(RaftRpcRequestProto request, Kind kind) {
        return Message.between(
                request.getRequestorId().toStringUtf8(), request.getReplyId().toStringUtf8(), kind);
    }

    /** A call that passes nothing more in either direction once a message is lost. */
    private final class BreakableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile @Nullable Message lastRequest;
        private volatile boolean broken;
        private boolean closed;

        BreakableCall(ServerCall<Q, A> call) {
            super(call);
        }

        boolean receive(Message request) {
            lastRequest = request;
            return carries(request, true);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(A response) {
            Message request = lastRequest;
            if (request == null || carries(request.response(), false)) {
                synchronized (this) {
                    if (!closed) {
                        super.sendMessage(response);
                    }
                }
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }

        private boolean carries(Message message, boolean ownThread) {
            if (!broken && !network.carries(message, ownThread)) {
                broken = true;
                close(Status.UNAVAILABLE.withDescription("injected loss"), new Metadata());
            }
            return !broken;
        }
    }
}
