package io.ratiskv.server.raft;

import io.ratiskv.server.raft.direct.DirectPort;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RatisMessages;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/** Takes entries over our own connections alone, gives no vote, and can lose the end of its log. */
final class ForgetfulFollower implements AutoCloseable {
    private static final int REQUEST_BYTES_MAX = 1 << 20;

    /** Counts the requests with entries that did not follow its log. */
    final AtomicInteger refusals = new AtomicInteger();

    private final Server port;
    private long next;
    private long committed = -1;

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
        committed = Math.min(committed, index - 1);
    }

    private synchronized AppendEntriesReplyProto append(AppendEntriesRequestProto request) {
        boolean heartbeat = request.getEntriesCount() == 0;
        long first = request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : 0;
        if (!heartbeat && first <= committed) {
            return RatisMessages.appendReply(request, AppendResult.INCONSISTENCY, committed + 1, committed);
        }
        if (first > next) {
            refusals.addAndGet(heartbeat ? 0 : 1);
            return RatisMessages.appendReply(request, AppendResult.INCONSISTENCY, next, committed);
        }
        long end = first + request.getEntriesCount();
        next = Math.max(next, end);
        committed = Math.max(committed, Math.min(request.getLeaderCommit(), end - 1));
        return RatisMessages.appendReply(request, AppendResult.SUCCESS, heartbeat ? next : end, committed);
    }

    @Override
    public void close() throws InterruptedException {
        port.shutdownNow();
        port.awaitTermination();
    }
}
