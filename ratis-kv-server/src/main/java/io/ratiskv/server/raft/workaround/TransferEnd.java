package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;

/**
 * Ends a transfer of leadership together with its reply. If a transfer fails at once, as when the successor refuses the
 * connection, Ratis 3.3.1 replies but leaves it pending without a timeout, and refuses all writes until an election.
 *
 * <p>Test: {@code FailingLeaderIT}. Can go with the fix of RATIS-2834.
 *
 * <p>Thread: any.
 */
public final class TransferEnd {
    private TransferEnd() {}

    /** Starts the transfer. Once the result is complete, the transfer no longer blocks writes. */
    public static CompletableFuture<RaftClientReply> transfer(
            RaftServer.Division division, TransferLeadershipRequest request) throws IOException {
        return division.getRaftServer()
                .transferLeadershipAsync(request)
                .whenComplete((_, _) -> new RatisInternals(division).forgetTransfer(request));
    }
}
