package io.ratiskv.jepsen.peers.outbox;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.Queues;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.peers.harness.Timing;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures the time from the return of a commit to the start of its message's handler, at a fixed rate. */
final class HandlerLatency {
    /** Enough that no message waits for the acknowledgement of another. */
    private static final int WORKERS = 8;

    private HandlerLatency() {}

    static Sample measure(Sender sender, Queues queues, int perSecond, Timing timing)
            throws IOException, InterruptedException, SQLException {
        int unmeasured = (int) (timing.settle().toMillis() * perSecond / 1000);
        int total = unmeasured + (int) Math.max(1, timing.measured().toMillis() * perSecond / 1000);
        long[] committed = new long[total];
        Map<Integer, Long> handled = new ConcurrentHashMap<>();
        try (BenchQueue queue = new BenchQueue(queues);
                ConsumeHandle consumer = queues.consume(
                        Consume.from(Sender.QUEUE).workers(WORKERS),
                        (message, tx) -> handled.putIfAbsent(
                                Integer.valueOf(message.bodyText().strip()), System.nanoTime()))) {
            long start = System.nanoTime();
            for (int i = 0; i < total; i++) {
                TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(i) / perSecond - System.nanoTime());
                sender.commit(i % AccountDatabase.ACCOUNTS, Sender.body(i));
                committed[i] = System.nanoTime();
            }
            double achieved = Math.min(perSecond, total * 1e9 / (System.nanoTime() - start));
            Poll.until(
                    total + " messages to be handled",
                    BenchQueue.ARRIVAL_TIMEOUT,
                    () -> Optional.of(handled.size()).filter(count -> count == total));
            // A handler can start before the writer's thread runs again.
            double[] millis = IntStream.range(unmeasured, total)
                    .mapToDouble(i -> Math.max(0, Objects.requireNonNull(handled.get(i)) - committed[i]) / 1e6)
                    .sorted()
                    .toArray();
            return Sample.EMPTY
                    .with(Metric.COMMITS, achieved)
                    .with(Metric.P50, millis[millis.length / 2])
                    .with(Metric.P99, millis[(int) (millis.length * 0.99)]);
        }
    }
}
