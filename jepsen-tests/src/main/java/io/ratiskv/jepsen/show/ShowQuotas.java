package io.ratiskv.jepsen.show;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Quota;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One team writes at a steady rate: alone, and beside a team that floods the cluster at a multiple of its rate quota. The
 * steady team must see no error, and the flood must get no more than its quota and only typed refusals.
 */
final class ShowQuotas {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final String STEADY = "steady";
    private static final String FLOOD = "flood";
    private static final String VALUE = "v".repeat(100);
    private static final int KEYS = 1_000;
    private static final int ERRORS_SHOWN_MAX = 3;

    private final Figures figures;
    private final int rate;
    private final int quota;
    private final int factor;
    private final int seconds;
    private final ClusterSpec spec;

    ShowQuotas(Options options, Figures figures) {
        this.figures = figures;
        rate = options.count("rate", 500);
        quota = options.count("quota", 500);
        factor = options.count("factor", 10);
        seconds = options.count("seconds", 20);
        ClusterSpec members = ClusterSpec.named("show-quotas")
                .members(options.count("members", 3))
                .secured();
        String heap = options.text("heap", "512m");
        spec = heap.equals("small") ? members : members.inEarnest(heap);
        options.refuseOthers();
    }

    boolean run() {
        try (LocalCluster cluster = LocalCluster.start(spec);
                Teams teams = new Teams(cluster)) {
            teams.add(STEADY);
            teams.add(FLOOD);
            teams.admin().accessControl().setQuota(new Quota(Quota.Holder.role(FLOOD), Quota.Resource.RATE, quota));
            try (KvClient steady = teams.clientOf(STEADY).build();
                    KvClient flood = teams.clientOf(FLOOD).withoutThrottling().build()) {
                // Logs in and opens the sessions.
                steady.put(STEADY, VALUE);
                flood.put(FLOOD, VALUE);
                return measure(
                        steady.async().withDeadline(DEADLINE), flood.async().withDeadline(DEADLINE));
            }
        }
    }

    private boolean measure(AsyncKv steady, AsyncKv flood) {
        Load warmUp = new Load(steady, STEADY, rate);
        runTogether(warmUp, new Load(flood, FLOOD, quota * factor));
        Load alone = new Load(steady, STEADY, rate);
        alone.run();
        Load beside = new Load(steady, STEADY, rate);
        Load flooding = new Load(flood, FLOOD, quota * factor);
        long began = System.nanoTime();
        runTogether(beside, flooding);
        // The bucket is full at first.
        double allowed = quota * (Figures.seconds(System.nanoTime() - began) + 1);

        figures.title("A team with " + rate + " puts/s beside one with " + quota * factor + " puts/s and a quota of "
                + quota + "/s, " + seconds + " s each");
        figures.line("other team alone", "%s", alone.latencies.words());
        figures.line("other team beside the flood", "%s", beside.latencies.words());
        long errors = warmUp.failures() + alone.failures() + beside.failures();
        figures.line("errors of the other team, warm-up included", "%d", errors);
        figures.line(
                "flood",
                "%,d applied (at most %,.0f allowed), %,d refused by the quota, %,d other errors",
                flooding.latencies.count(),
                allowed,
                flooding.limited.get(),
                flooding.errors.get());
        for (Load load : new Load[] {warmUp, alone, beside, flooding}) {
            load.firstErrors.forEach(error -> figures.title("    " + load.team + ": " + error));
        }
        return errors == 0
                && flooding.errors.get() == 0
                && flooding.limited.get() > 0
                && flooding.latencies.count() <= allowed;
    }

    private static void runTogether(Load one, Load other) {
        CompletableFuture<Void> second =
                CompletableFuture.runAsync(other::run, task -> new Thread(task, FLOOD).start());
        try {
            one.run();
        } finally {
            second.join();
        }
    }

    /** Puts at a fixed rate, whether or not earlier ones are answered. Latency counts from when a put was due. */
    private final class Load {
        private final AsyncKv client;
        private final String team;
        private final int perSecond;
        private final Latencies latencies = new Latencies();
        private final AtomicLong limited = new AtomicLong();
        private final AtomicLong errors = new AtomicLong();
        private final Queue<Throwable> firstErrors = new ConcurrentLinkedQueue<>();
        private final Semaphore ended = new Semaphore(0);

        Load(AsyncKv client, String team, int perSecond) {
            this.client = client;
            this.team = team;
            this.perSecond = perSecond;
        }

        long failures() {
            return limited.get() + errors.get();
        }

        void run() {
            int puts = Math.multiplyExact(perSecond, seconds);
            long began = System.nanoTime();
            for (int i = 0; i < puts; i++) {
                long due = began + TimeUnit.SECONDS.toNanos(i) / perSecond;
                while (due - System.nanoTime() > 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                var unused = client.put(team + "/" + i % KEYS, VALUE).whenComplete((put, failure) -> end(due, failure));
            }
            try {
                if (!ended.tryAcquire(puts, 3 * DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
                    throw new IllegalStateException("puts of " + team + " did not end within their deadline");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while puts of " + team + " were in flight", e);
            }
        }

        private void end(long dueNanos, @Nullable Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause == null) {
                latencies.add(System.nanoTime() - dueNanos);
            } else if (cause instanceof RateLimitedException) {
                limited.incrementAndGet();
            } else if (errors.incrementAndGet() <= ERRORS_SHOWN_MAX) {
                firstErrors.add(cause);
            }
            ended.release();
        }
    }
}
