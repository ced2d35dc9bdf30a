package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/** Counts the messages with entries that members of this process receive, by what carried them. */
final class ReceivedEntries implements AutoCloseable {
    /** The name under which Ratis lets a test see what a member receives: {@code RaftServerImpl.APPEND_ENTRIES}. */
    private static final String RECEIVED = "RaftServerImpl.appendEntries";

    final AtomicInteger direct = new AtomicInteger();
    final AtomicInteger overGrpc = new AtomicInteger();

    ReceivedEntries() {
        CodeInjectionForTesting.put(RECEIVED, (member, leader, received) -> {
            if (((AppendEntriesRequestProto) received[1]).getEntriesCount() > 0) {
                boolean ours = Thread.currentThread().getName().equals("raft-entries");
                (ours ? direct : overGrpc).incrementAndGet();
            }
            return true;
        });
    }

    /** Writes until so many followers get the entry over connections of our own, and none over gRPC. */
    void awaitDirect(LocalGroup group, int followers) {
        await("entries over connections of our own")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    overGrpc.set(0);
                    direct.set(0);
                    group.put("again", 1);
                    group.awaitAllApplied();
                    return direct.get() >= followers && overGrpc.get() == 0;
                });
    }

    @Override
    public void close() {
        CodeInjectionForTesting.remove(RECEIVED);
    }
}
