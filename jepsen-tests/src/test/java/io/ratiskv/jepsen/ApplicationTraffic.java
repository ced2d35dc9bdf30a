package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.Operation;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.load.NumberedEvents;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.jepsen.workload.Meter;
import io.ratiskv.jepsen.workload.RegisterWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Typical traffic from clients with default settings: recorded register operations, puts and gets at a fixed rate, a
 * watch of those puts, and writes under a lock that is held throughout. Maintenance must be invisible to all of it.
 */
final class ApplicationTraffic implements AutoCloseable {
    private static final int KEYS = 64;
    private static final int REGISTERS = 8;
    private static final int REGISTER_THREADS = 4;
    private static final long REGISTER_CALLS_MAX = 200_000;
    private static final int FENCED_WRITES_PER_SECOND = 50;
    private static final Duration LOCK_TTL = Duration.ofSeconds(10);

    private final LocalCluster cluster;
    private final Duration deadline;
    private final int inFlightMax;
    private final List<KvClient> clients = new ArrayList<>();
    private final NumberedEvents events = new NumberedEvents();
    private final FencedLock lock;
    private final Meter meter;
    private final RegisterWorkload registers;
    private final Load puts;
    private final Load gets;
    private final Load fencedPuts;

    /** @param perSecond the rate of the register operations, and also that of the puts and gets together */
    ApplicationTraffic(LocalCluster cluster, double perSecond, Duration deadline) throws InterruptedException {
        this.cluster = cluster;
        this.deadline = deadline;
        // Only the deadline limits a stall, so the client must hold all calls that begin during one.
        inFlightMax = Math.max(1_024, (int) (perSecond * (deadline.toSeconds() + 1)));
        long start;
        try (KvClient operator = Clients.open(cluster.endpoints(), "setup")) {
            operator.admin().protect(KeyRange.prefix("fenced/"));
            start = operator.put("setup", "").revision();
        }
        client("watch").watch(Watch.prefix("open/").from(start).onlyPuts(), events);
        KvClient holder = client("lock");
        lock = FencedLock.of(holder, "locks/traffic", LOCK_TTL);
        lock.lockAndGetFence();
        AsyncKv fenced = holder.async().withFences(lock.fence());
        AsyncKv open = client("open").async();
        meter = new Meter(perSecond, REGISTER_CALLS_MAX);
        registers = RegisterWorkload.start(
                List.of(client("registers-1"), client("registers-2")), REGISTER_THREADS, REGISTERS, 1, meter);
        puts = Load.atRate(
                perSecond / 2, Load.UNLIMITED, n -> open.put("open/" + n % KEYS, NumberedEvents.value(n, 1)));
        gets = Load.atRate(perSecond / 2, Load.UNLIMITED, n -> open.get("open/" + n % KEYS));
        fencedPuts = Load.sequential(FENCED_WRITES_PER_SECOND, n -> fenced.put("fenced/count", Long.toString(n)));
    }

    private KvClient client(String name) {
        KvClient client = Identity.of(KvClient.builder())
                .endpoints(cluster.endpoints().split(","))
                .name(name)
                .deadline(deadline)
                .inFlightMax(inFlightMax)
                .build();
        clients.add(client);
        return client;
    }

    /** Waits until this many more puts have succeeded. Fails as soon as one has failed. */
    void awaitPuts(int count) {
        long target = puts.succeeded() + count;
        await(count + " more puts")
                .atMost(TIMEOUT)
                .until(() -> puts.resultSoFar().requireNoFailure().succeeded() >= target);
    }

    /** Stops the traffic, prints its latencies, and fails if a client noticed anything but a delay. */
    void stopAndVerify() {
        Scenario.awaitEnoughRegisterCalls(meter);
        History history = registers.stop();
        System.out.println("puts: " + puts.stop().requireNoFailure());
        System.out.println("gets: " + gets.stop().requireNoFailure());
        System.out.println("fenced puts: " + fencedPuts.stop().requireNoFailure());
        assertThat(lock.isHeld()).as("the lock is still held").isTrue();
        lock.unlock();
        events.awaitCount(puts.succeeded(), TIMEOUT);
        System.out.println("from put to event: " + Load.describe(events.takeDelays()));
        Scenario.assertLinearizable(history, cluster);
        assertThat(history.operations().stream()
                        .filter(call -> call.completion() != Completion.OK && !call.refused())
                        .map(Operation::describe))
                .as("failed register operations")
                .isEmpty();
    }

    @Override
    public void close() {
        meter.stop();
        List.of(puts, gets, fencedPuts).forEach(Load::close);
        clients.forEach(client -> client.close(Duration.ofSeconds(1)));
    }
}
