package io.ratiskv.jepsen.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/** What the tests of this package share: the members' settings, waits, and reading a queue. */
final class SyncChecks {

    private SyncChecks() {}

    static ClusterSpec spec(String name, int members) {
        ClusterSpec spec = ClusterSpec.named("sync-" + name).members(members).setting("storage.min-free-bytes", "0");
        return members > 1 ? spec.longElectionTimeouts() : spec;
    }

    /** Retries an assertion until it holds. */
    static void eventually(String what, ThrowingRunnable assertion) {
        await(what)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .untilAsserted(assertion);
    }

    /** Returns the bodies of all messages in the order in which they entered the queue. */
    static List<String> queued(KvClient db, String queue) {
        List<String> bodies = new ArrayList<>();
        List<QueuedMessage> page = db.queues().peek(queue, 0, 1_000);
        while (!page.isEmpty()) {
            page.forEach(message -> bodies.add(message.sent().bodyText()));
            page = db.queues().peek(queue, page.get(page.size() - 1).id(), 1_000);
        }
        return bodies;
    }
}
