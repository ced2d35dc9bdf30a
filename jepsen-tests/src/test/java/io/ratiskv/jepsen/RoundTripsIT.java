package io.ratiskv.jepsen;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.Links;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.testing.RequiredTools;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the round trips that docs/reference/performance.md counts, with the same delay on every link. */
@Tag("soak")
class RoundTripsIT {
    private static final long ROUND_TRIP_MILLIS = 40;
    private static final int TRIES = 15;

    /** For processors and disks. */
    private static final double SLACK = 0.9;

    private final SoftAssertions softly = new SoftAssertions();
    private final BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();

    @Test
    void each_path_takes_the_documented_number_of_round_trips() throws Exception {
        RequiredTools.require(Hosts.unavailable().or(Links::unavailable));
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("round-trips").hosts());
                KvClient db = KvClient.builder()
                        .endpoints(cluster.endpoints().split(",", -1))
                        .build();
                KvClient follower = KvClient.builder()
                        .endpoints(cluster.follower().endpoint())
                        .nearest(cluster.follower().endpoint())
                        .build()) {
            long start = db.put("k", "v").revision();
            db.watch(Watch.key("leader").from(start).preferringLeader(), new Listener());
            follower.watch(Watch.key("follower").from(start), new Listener());
            db.queues().define(QueueSpec.of("q"));
            db.queues().consume(Consume.from("q"), (message, tx) -> arrivals.add(System.nanoTime()));
            FencedLock lock = FencedLock.of(db, "lock", Duration.ofMinutes(1));
            cluster.hosts().orElseThrow().links().want("test", Map.of("delay", ROUND_TRIP_MILLIS / 2.0));

            count("write", 2, () -> nanosOf(() -> db.put("k", "v")));
            count("read", 2, () -> nanosOf(() -> db.get("k")));
            count("read on a follower", 2, () -> nanosOf(() -> follower.get("k")));
            double onLeader = count("event on the leader", 2, () -> untilArrival(() -> db.put("leader", "v")));
            double onFollower = count("event on a follower", 2.5, () -> untilArrival(() -> db.put("follower", "v")));
            softly.assertThat(onFollower - onLeader)
                    .as("half a round trip, without a further 15 ms")
                    .isLessThan(0.75);
            count("message", 2, () -> untilArrival(() -> db.queues().send(Message.to("q"))));
            count("handover", 2, () -> handover(lock));
        }
        softly.assertAll();
    }

    private final class Listener implements WatchListener {
        @Override
        public void ended(Optional<Throwable> reason) {
            reason.ifPresent(why -> System.out.println("A watch has ended: " + why));
        }

        @Override
        public void told(WatchItem item) {
            if (item instanceof WatchItem.Changes) {
                arrivals.add(System.nanoTime());
            }
        }
    }

    /** Takes the fastest try. The pause lets the messages of the previous one arrive. */
    private double count(String path, double expected, Callable<Long> nanos) throws Exception {
        double least = Double.MAX_VALUE;
        for (int i = 0; i < TRIES; i++) {
            Thread.sleep(3 * ROUND_TRIP_MILLIS);
            least = Math.min(least, nanos.call() / 1e6 / ROUND_TRIP_MILLIS);
        }
        System.out.println(path + ": " + least + " round trips");
        softly.assertThat(least).as(path).isBetween(expected, expected + SLACK);
        return least;
    }

    private long handover(FencedLock lock) throws Exception {
        lock.lockAndGetFence();
        FutureTask<Boolean> waiter = new FutureTask<>(() -> lock.whileHeld(fence -> arrivals.add(System.nanoTime())));
        new Thread(waiter, "waiter").start();
        Thread.sleep(12 * ROUND_TRIP_MILLIS); // The waiter needs ten round trips to join and watch.
        long nanos = untilArrival(lock::unlock);
        waiter.get(1, TimeUnit.MINUTES);
        return nanos;
    }

    private static long nanosOf(Runnable call) {
        long begin = System.nanoTime();
        call.run();
        return System.nanoTime() - begin;
    }

    private long untilArrival(Runnable cause) throws InterruptedException {
        long begin = System.nanoTime();
        cause.run();
        return Objects.requireNonNull(arrivals.poll(1, TimeUnit.MINUTES), "nothing arrived") - begin;
    }
}
