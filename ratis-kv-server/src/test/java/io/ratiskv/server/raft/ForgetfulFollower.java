package io.ratiskv.server.raft;

import io.ratiskv.server.raft.direct.DirectPort;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/** Takes entries over our own connections alone, gives no vote, and can lose the end of its log. */
final class ForgetfulFollower implements AutoCloseable {
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    final AtomicInteger refusals = new AtomicInteger();
    private final Server port;
    private long next;

    ForgetfulFollower(int raftPort) throws IOException {
        RaftServer ratis = (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (self, method, arguments) ->
                        CompletableFuture.completedFuture(append((AppendEntriesRequestProto) arguments[0])));
        port = NettyServerBuilder.forPort(raftPort)
                .protocolNegotiator(new DirectPort(
                        ratis,
                        request -> true,
                        request -> CompletableFuture.completedFuture(new byte[0]),
                        rate -> false,
                        REQUEST_BYTES_MAX))
                .build()
                .start();
    }

    /** The entry that it needs next. */
    synchronized long next() {
        return next;
    }

    synchronized void forgetFrom(long index) {
        next = index;
    }

    private synchronized AppendEntriesReplyProto append(AppendEntriesRequestProto request) {
        AppendEntriesReplyProto.Builder reply = AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setCallId(request.getServerRequest().getCallId()))
                .setTerm(request.getLeaderTerm())
                .setIsHearbeat(request.getEntriesCount() == 0)
                .setFollowerCommit(-1);
        if (request.getEntriesCount() == 0) {
            return reply.setResult(AppendResult.SUCCESS).build();
        }
        if (request.getEntries(0).getIndex() > next) {
            refusals.incrementAndGet();
            return reply.setResult(AppendResult.INCONSISTENCY)
                    .setNextIndex(next)
                    .build();
        }
        next = request.getEntries(request.getEntriesCount() - 1).getIndex() + 1;
        return reply.setResult(AppendResult.SUCCESS).setMatchIndex(next - 1).build();
    }

    @Override
    public void close() throws InterruptedException {
        port.shutdownNow();
        port.awaitTermination();
    }
}
