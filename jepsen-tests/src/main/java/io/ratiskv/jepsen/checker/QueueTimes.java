package io.ratiskv.jepsen.checker;

import static io.ratiskv.jepsen.checker.QueuePredicate.TIMELY;

import io.ratiskv.jepsen.checker.QueueHistoryIndex.Delivery;
import io.ratiskv.jepsen.checker.QueueHistoryIndex.Story;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import io.ratiskv.jepsen.history.Recorded;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Checks the delivery times of messages against the recorder's clock. */
final class QueueTimes {
    /** The store counts in whole milliseconds. */
    private static final long GRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long BACK_OFF_MIN_MILLIS = 1_000;
    private static final long BACK_OFF_MAX_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** The longest time after which a client that cannot reach the cluster loses its consumers. */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final QueueHistoryIndex truth;
    private final QueueFindings findings;
    private final double clockRateMax;
    /** By the time of each check, whether the consumers' leases have been valid since the previous check. */
    private final NavigableMap<Long, Boolean> alive = new TreeMap<>();
    /** The consumers that declare that they are paused occasionally. When they lost their leases is unknown. */
    private final Set<Integer> stopped = new HashSet<>();
    /**
     * By token, the earliest time at which the store can have made the delivery. A consumer may receive it much later.
     */
    private final NavigableMap<Long, Long> handedOutAfter = new TreeMap<>();

    QueueTimes(QueueHistoryIndex truth, QueueFindings findings, double clockRateMax) {
        this.clockRateMax = clockRateMax;
        this.truth = truth;
        this.findings = findings;
        for (Call<QueueRequest, QueueResponse> call : truth.calls) {
            if (call.output() instanceof QueueResponse.Alive answer) {
                if (truth.consumers.contains(call.process())) {
                    stopped.add(call.process());
                } else {
                    alive.put(call.invokedNanos(), answer.all());
                }
            }
        }
        // Tokens increase, so a delivery with a higher token than a message was made after that message was sent.
        NavigableMap<Long, Long> sent = new TreeMap<>();
        for (Story story : truth.stories.values()) {
            for (Delivery delivery : story.deliveries) {
                sent.put(delivery.token(), story.sent.invokedNanos());
            }
        }
        long latest = Long.MIN_VALUE;
        for (Map.Entry<Long, Long> delivery : sent.entrySet()) {
            latest = Math.max(latest, delivery.getValue());
            handedOutAfter.put(delivery.getKey(), latest);
        }
    }

    void check() {
        for (Story story : truth.stories.values()) {
            for (int i = 0; i < story.deliveries.size(); i++) {
                Delivery delivery = story.deliveries.get(i);
                findings.checked(TIMELY);
                if (i == 0) {
                    notBefore(delivery, story.sent, story.message.delayMillis(), "its delay");
                } else {
                    again(story.deliveries.get(i - 1), delivery);
                }
            }
        }
        truth.queues.keySet().forEach(queue -> {
            stays(queue);
            stays(queue + QueueHistoryIndex.DEAD_SUFFIX);
        });
    }

    private void stays(String queue) {
        if (truth.left(queue) > 0) {
            findings.add(
                    TIMELY,
                    "queue " + queue + " still has " + truth.left(queue) + " messages that could have been delivered");
        }
    }

    private void notBefore(Delivery delivery, Call<QueueRequest, QueueResponse> since, long millis, String what) {
        long missing = since.invokedNanos()
                + (long) (TimeUnit.MILLISECONDS.toNanos(millis) / clockRateMax)
                - GRAIN_NANOS
                - delivery.call().endedNanos();
        if (millis > 0 && missing > 0) {
            findings.add(
                    TIMELY,
                    "message " + delivery.received().name() + " came " + missing / 1_000_000 + " ms before " + what
                            + " was over",
                    since,
                    delivery.call());
        }
    }

    private void again(Delivery before, Delivery next) {
        boolean settled = false;
        for (Call<QueueRequest, QueueResponse> call : truth.settled(before)) {
            QueueRequest.Commit commit = QueueHistoryIndex.commit(call);
            settled |= !commit.is(Kind.EXTEND) && call.invokedAt() < next.call().endedAt();
            // A message that has failed too often becomes a dead letter immediately.
            if (call.ok() && commit.is(Kind.RETRY) && before.queue().equals(next.queue())) {
                long asked = commit.settles() == null ? 0 : commit.settles().delayMillis();
                long least = Math.max(asked, backOffMillis(before.received().failures() + 1));
                notBefore(next, call, least, "its backoff");
            }
        }
        // With a fast clock, a lease expires before its holder can know.
        boolean leasesHold =
                clockRateMax == 1 && !stopped.contains(before.call().process());
        // A consumer that dies or times out causes a failure, except for messages that it had not started.
        boolean failed = next.received().failures() > before.received().failures();
        if (leasesHold && !settled && !failed && wereAlive(handedOutAfter(before), next.call())) {
            findings.add(
                    TIMELY,
                    "message " + next.received().name() + " was taken from a consumer that had it for "
                            + (next.call().endedNanos() - before.call().endedNanos()) / 1_000_000 + " ms",
                    before.call(),
                    next.call());
        }
    }

    private long handedOutAfter(Delivery delivery) {
        return handedOutAfter.floorEntry(delivery.token()).getValue();
    }

    private static long backOffMillis(int failures) {
        return Math.min(BACK_OFF_MIN_MILLIS << Math.min(failures - 1, 20), BACK_OFF_MAX_MILLIS);
    }

    /** Whether the leases of all consumers were valid all the time until a call, as far as is known. */
    private boolean wereAlive(long fromNanos, Recorded to) {
        Map.Entry<Long, Boolean> last = alive.ceilingEntry(to.endedNanos());
        return last != null
                && !alive.subMap(fromNanos - LEASE_NANOS, true, last.getKey(), true)
                        .containsValue(false);
    }
}
