package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A service that writes 20 keys a second and watches them. If the store has queues, it also consumes 5 messages. */
final class LightService {
    static final Data DATA = new Data("light/", 1_000, ClusterSize.KEY_SIZE, 256, 1);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1) / 20;
    private static final int WRITES_PER_MESSAGE = 4;

    /** The default deadline of the Java client. */
    private static final long TIMEOUT_SECONDS = 10;

    private final Target target;
    private final Map<Integer, CompletableFuture<Boolean>> awaitedEvents = new ConcurrentHashMap<>();
    private final Map<Integer, CompletableFuture<Boolean>> awaitedMessages = new ConcurrentHashMap<>();
    private final Target.@Nullable MessageQueue queue;
    private int key;

    /** Opens the watch and the consumer, which end with the target. */
    LightService(Target target) throws Exception {
        this.target = target;
        target.watch(0, number -> arrived(awaitedEvents, number)).get(1, TimeUnit.MINUTES);
        queue = target.supports(Kind.QUEUE)
                ? target.openQueue(
                                new Target.Consumers(1, 16),
                                body -> arrived(
                                        awaitedMessages, ByteBuffer.wrap(body).getInt()))
                        .get(1, TimeUnit.MINUTES)
                : null;
    }

    private static void arrived(Map<Integer, CompletableFuture<Boolean>> awaited, int number) {
        Optional.ofNullable(awaited.remove(number)).ifPresent(arrival -> arrival.complete(true));
    }

    private CompletableFuture<Boolean> expect(Map<Integer, CompletableFuture<Boolean>> awaited) {
        CompletableFuture<Boolean> arrival = new CompletableFuture<>();
        awaited.put(key, arrival);
        return arrival;
    }

    /** Works for this time, and returns the latencies, each from when its request was due. */
    Sample run(Duration time) throws InterruptedException {
        List<CompletableFuture<Double>> writes = new ArrayList<>();
        List<CompletableFuture<Double>> events = new ArrayList<>();
        List<CompletableFuture<Double>> messages = new ArrayList<>();
        long start = System.nanoTime();
        for (long due = start; due - start < time.toNanos(); due += INTERVAL_NANOS) {
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            key = (key + 1) % DATA.keys();
            events.add(timed(expect(awaitedEvents), due));
            writes.add(timed(target.put(0, key, 0), due));
            if (queue != null && key % WRITES_PER_MESSAGE == 0) {
                byte[] body = ByteBuffer.allocate(DATA.valueSize()).putInt(key).array();
                messages.add(timed(CompletableFuture.allOf(expect(awaitedMessages), queue.send(0, body)), due));
            }
        }
        Sample sample = Sample.EMPTY.with(Metric.FAILED, 0);
        sample = with(sample, writes, Map.of(Metric.P50, 50, Metric.P99, 99, Metric.MAX, 100));
        sample = with(sample, events, Map.of(Metric.EVENT_P99, 99));
        return with(sample, messages, Map.of(Metric.MESSAGE_P99, 99));
    }

    private static CompletableFuture<Double> timed(CompletableFuture<?> call, long dueNanos) {
        return call.thenApply(done -> (System.nanoTime() - dueNanos) / 1e6)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static Sample with(Sample before, List<CompletableFuture<Double>> calls, Map<Metric, Integer> percentiles) {
        Sample sample = before;
        List<Double> millis = new ArrayList<>();
        for (CompletableFuture<Double> call : calls) {
            try {
                millis.add(call.join());
            } catch (CompletionException e) {
                sample = sample.with(Metric.FAILED, sample.value(Metric.FAILED) + 1)
                        .withError(Optional.of("a call of the light service failed: " + e.getCause()));
            }
        }
        if (!millis.isEmpty()) {
            millis.sort(Double::compare);
            for (Map.Entry<Metric, Integer> wanted : percentiles.entrySet()) {
                sample = sample.with(wanted.getKey(), millis.get((millis.size() * wanted.getValue() - 1) / 100));
            }
        }
        return sample;
    }
}
