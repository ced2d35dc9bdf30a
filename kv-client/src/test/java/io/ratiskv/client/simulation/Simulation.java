package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;
import static io.ratiskv.client.simulation.SimulatedThread.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Throttling;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import io.ratiskv.client.internal.BlockingKvClient;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.connection.ConnectedCluster;
import io.ratiskv.protocol.Response;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One run of the real client against a {@link SimulatedCluster}. It checks what must hold under every fault. */
final class Simulation {
    static final long DEADLINE = 10 * SECOND;

    /** Calls that time out together share a timer. */
    private static final long TIMER_SLACK = 2 * MILLI;

    final SimulatedThread time;
    final SimulatedCluster cluster;
    final RandomGenerator random;
    final List<CompletableFuture<?>> calls = new ArrayList<>();
    final Map<Long, Lease> leases = new LinkedHashMap<>();

    private final KvClient db;
    private final Map<String, CompletableFuture<PutResult>> puts = new LinkedHashMap<>();
    private final Map<String, Outcome> resolved = new HashMap<>();
    private final Map<Long, Lease.State> announced = new HashMap<>();
    /** Assertions would not escape from the client's callbacks. */
    private final List<String> violations = new ArrayList<>();

    private long acknowledgedRevision;
    private long watchedRevision;
    private long resumedNanos = -60 * SECOND;

    Simulation(long seed) {
        random = new SplittableRandom(seed);
        time = new SimulatedThread(random.nextLong());
        cluster = new SimulatedCluster(time, new SplittableRandom(random.nextLong()));
        cluster.onHandled = this::checkRenewal;
        cluster.onExpiry = this::checkExpiry;
        ClientSettings settings = new ClientSettings(
                cluster.members.stream().map(member -> member.address).toList(),
                "simulated",
                Optional.empty(),
                Optional.empty(),
                Duration.ofNanos(DEADLINE),
                Consistency.LINEARIZABLE,
                1_024,
                Duration.ofSeconds(2),
                Duration.ofMillis(500),
                Duration.ZERO,
                1 << 26,
                Optional.of(new Throttling(2, Duration.ofSeconds(1))),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        db = BlockingKvClient.over(
                settings,
                withoutPools(
                        new ConnectedCluster(settings, InetAddress::getAllByName, Duration.ofHours(1), name -> time)));
    }

    /** Runs the application's callbacks in the simulation too. */
    private static Cluster withoutPools(Cluster real) {
        return (Cluster) Proxy.newProxyInstance(
                Cluster.class.getClassLoader(),
                new Class<?>[] {Cluster.class},
                (self, method, arguments) -> method.getReturnType() == Executor.class
                        ? (Executor) Runnable::run
                        : method.invoke(real, arguments));
    }

    /** Returns a random time in nanoseconds. */
    long millis(long min, long max) {
        return random.nextLong(min * MILLI, max * MILLI);
    }

    <T> T await(CompletableFuture<T> call) {
        assertThat(time.await(call, 120 * SECOND)).as("the call has ended").isTrue();
        return call.join();
    }

    /** Waits for all calls so far, which must succeed. */
    void awaitSuccess() {
        calls.forEach(this::await);
    }

    CompletableFuture<PutResult> put(int bytes, long deadlineNanos) {
        String key = "k" + puts.size();
        CompletableFuture<PutResult> put =
                timed(deadlineNanos, view(deadlineNanos).put(Put.of(key, new byte[bytes])));
        put.thenAccept(result -> acknowledgedRevision = Math.max(acknowledgedRevision, result.revision()));
        puts.put(key, put);
        return put;
    }

    /** Like {@link #put}, but its response includes the value of the first put. */
    CompletableFuture<PutResult> putAndRead(long deadlineNanos) {
        String key = "k" + puts.size();
        Txn txn = Txn.of(Put.of(key, "v"), Range.key("k0"));
        CompletableFuture<PutResult> put =
                timed(deadlineNanos, view(deadlineNanos).txn(txn)).thenApply(result -> result.put(0));
        puts.put(key, put);
        return put;
    }

    /** Reads the key of the first put. */
    CompletableFuture<RangeResult> get(long deadlineNanos) {
        long before = acknowledgedRevision;
        CompletableFuture<RangeResult> get =
                timed(deadlineNanos, view(deadlineNanos).range(Range.key("k0")));
        get.whenComplete((result, failure) -> check(
                failure == null ? result.revision() >= before : outcome(get) == Outcome.NOT_APPLIED,
                "a read has a wrong result"));
        return get;
    }

    private AsyncKv view(long deadlineNanos) {
        return db.async().withDeadline(Duration.ofNanos(deadlineNanos));
    }

    private <T> CompletableFuture<T> timed(long deadlineNanos, CompletableFuture<T> call) {
        long begun = time.runningNanos();
        calls.add(call);
        call.whenComplete((result, failure) -> {
            check(time.runningNanos() - begun <= deadlineNanos + TIMER_SLACK, "a call has ended after its deadline");
            check(failure == null || unwrapped(failure) instanceof KvException, "a call has failed with " + failure);
        });
        return call;
    }

    CompletableFuture<Lease> grant(long ttlNanos) {
        return timed(DEADLINE, db.async().leases().grant(Duration.ofMillis(ttlNanos / MILLI)))
                .thenApply(lease -> {
                    leases.put(lease.id(), lease);
                    lease.onStateAtOnce(state -> check(
                            announced.put(lease.id(), state) != Lease.State.LOST,
                            "a lost lease has changed its state"));
                    return lease;
                });
    }

    /** Closes a lease, as unlocking does. */
    void release(Lease lease) {
        long begun = time.now();
        try {
            lease.close();
        } catch (OverloadedException refused) {
            check(refused.outcome() == Outcome.NOT_APPLIED, "a refused release has an unknown outcome");
        }
        check(time.now() - begun <= 2 * SECOND, "a release has blocked its caller for more than 2 s");
    }

    void watch() {
        watchedRevision = cluster.store.revision();
        db.watch(Watch.prefix("k").from(watchedRevision + 1), new WatchListener() {
            @Override
            public void told(WatchItem item) {
                watchedRevision += item instanceof WatchItem.Changes ? 1 : 0;
                check(item.revision() == watchedRevision, "the watch has skipped or repeated a revision");
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                check(
                        reason.stream().allMatch(ClientClosedException.class::isInstance),
                        "the watch has ended with " + reason);
            }
        });
    }

    long watchedRevision() {
        return watchedRevision;
    }

    void pause(long nanos, boolean suspended) {
        resumedNanos = time.now() + nanos;
        time.pause(nanos, suspended);
    }

    /** Resolves every unknown outcome, which needs a healthy cluster. */
    void resolve() {
        puts.forEach((key, put) -> {
            if (outcome(put) == Outcome.UNKNOWN) {
                Outcome found = await(timed(
                                DEADLINE,
                                db.async().resolve(failure(put).requestId().orElseThrow())))
                        .outcome();
                check(found != Outcome.UNKNOWN, "the outcome of " + key + " remains unknown");
                resolved.put(key, found);
            }
        });
    }

    private void checkRenewal(SimulatedMember.Pending asked, Response response) {
        for (int i = 0; i < response.getLeaseKeepAlive().getTtlMsCount(); i++) {
            Lease lease = leases.get(asked.request.getLeaseKeepAlive().getIds(i));
            long ttl = response.getLeaseKeepAlive().getTtlMs(i) * MILLI;
            // A renewal counts from its first attempt, which precedes this one by at most a third of the time to live.
            long begun = asked.sentNanos - ttl / 3 - TIMER_SLACK;
            if (lease != null && isValid(lease.state()) && begun > resumedNanos) {
                check(
                        time.now() + lease.remaining().toNanos() >= begun + ttl - MILLI,
                        "an acknowledged renewal was discarded");
            }
        }
    }

    private void checkExpiry(long id) {
        Lease lease = leases.get(id);
        if (lease != null) {
            // A client that was suspended looks at its clock within a second.
            check(
                    time.now() <= resumedNanos + SECOND || !isValid(announced.get(id)),
                    "a lease has expired before its listener was told");
            check(!isValid(lease.state()), "a lease has expired before it was lost");
        }
    }

    private static boolean isValid(Lease.@Nullable State state) {
        return state == Lease.State.ALIVE || state == Lease.State.AT_RISK;
    }

    /** Closes the client, lets the requests in transit arrive, and compares the reported outcomes with the store. */
    void finish() {
        long drain = random.nextBoolean() ? 0 : millis(0, 10_000);
        long begun = time.now();
        db.close(Duration.ofNanos(drain));
        check(time.now() - begun <= drain + 50 * MILLI, "close has exceeded its time");
        assertThat(calls).as("the calls of a closed client").allMatch(CompletableFuture::isDone);
        check(leases.values().stream().noneMatch(lease -> isValid(lease.state())), "a closed client has a valid lease");
        time.run(120 * SECOND);
        puts.forEach((key, put) -> {
            Outcome outcome = resolved.getOrDefault(key, outcome(put));
            long times = cluster.version(key);
            check(
                    switch (outcome) {
                        case APPLIED -> times == 1;
                        case NOT_APPLIED -> times == 0;
                        case UNKNOWN -> times <= 1;
                    },
                    key + " is " + outcome + ", and was written " + times + " times");
        });
        assertThat(violations).isEmpty();
    }

    private static Outcome outcome(CompletableFuture<?> call) {
        return call.isCompletedExceptionally() ? failure(call).outcome() : Outcome.APPLIED;
    }

    private static KvException failure(CompletableFuture<?> call) {
        return (KvException)
                call.handle((result, failure) -> unwrapped(failure)).join();
    }

    private static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException ? Objects.requireNonNull(failure.getCause()) : failure;
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            violations.add("at " + time.now() / MILLI + " ms, " + violation);
        }
    }
}
