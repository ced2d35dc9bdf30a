package io.ratiskv.gateway.tests.pairs;

import static java.util.Comparator.comparingDouble;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpVersion;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each kind of {@link Heavy} caller, on one connection and on many, beside all kinds of {@link Light} request.
 * {@code -Dpairs=REGEX} selects phases by name, such as {@code "ETCD count on one"}.
 *
 * <p>A wait is counted in turns of the heavy callers, and a <em>round</em> is one turn for each of them. A request that
 * queues behind a busy connection waits for a whole round, so the bound there is a quarter. Many connections may each
 * take a turn before every step of a light request, so the bound beside them is four rounds.
 *
 * <p>Two rules keep the machine out of the result. Turns do not count during the time that the slowest light request
 * needs without heavy callers, which covers fsync and timers. And the median of several waits counts, not the longest.
 */
@Tag("shortened")
class PairsIT {
    private static final int WAVES_MIN = 3;
    private static final int WAVES_MAX = 11;

    private static final Set<String> IN_CI = Set.of(
            "MEMBER count on one connection",
            "MEMBER count on many connections",
            "MEMBER sort by version on many connections",
            "MEMBER large value on one connection",
            "MEMBER stalled reader on many connections",
            "MEMBER list of leases on one connection",
            "MEMBER watch from a snapshot on many connections",
            "MEMBER backup on one connection",
            "MEMBER txn that compares a range on one connection",
            "MEMBER Java client that reads in a txn on one connection",
            "MEMBER large put on one connection",
            "ETCD count on one connection",
            "ETCD limit on many connections",
            "ETCD old revision on one connection",
            "ETCD stalled watch on one connection",
            "ETCD txn that reads a large value on one connection",
            "HTTP list of queues on one connection");

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    /** Above the ids of the leases in {@link Data}. */
    private static final AtomicLong IDS = new AtomicLong(1_000_000);

    private static final Map<Light, Sockets> CONNECTIONS = new LinkedHashMap<>();

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static GatewayProcess gateway;

    /** Light and heavy callers of the HTTP API do not share an event loop, on which they would wait for each other. */
    private static Sockets.Servers forLight;

    private static Sockets.Servers forHeavy;

    private final Set<String> problems = new ConcurrentSkipListSet<>();

    record Phase(Heavy heavy, boolean onOneConnection) {
        int callers() {
            return onOneConnection ? heavy.callers() : heavy.callers() / 4;
        }

        int connections() {
            return onOneConnection ? 1 : callers();
        }

        int turnsMax(Probe probe) {
            if (probe.isBesideHeavy() && probe.light().form() == heavy.form()) {
                // It may also wait for the earlier calls of its connection.
                return (onOneConnection ? 2 : 8) * callers();
            }
            if (onOneConnection) {
                return callers() / 4;
            }
            // The turns of slow readers occupy no thread of a server, so a light request need not wait for them.
            return heavy.reader() == Heavy.Reader.PROMPT ? 4 * callers() : callers();
        }

        @Override
        public String toString() {
            return heavy + (onOneConnection ? " on one connection" : " on many connections");
        }
    }

    /** @param isBesideHeavy whether the light caller uses a connection of the heavy ones, or else its own */
    record Probe(Light light, Connection connection, boolean isBesideHeavy) {
        @Override
        public String toString() {
            return light.api() + " " + light.name() + (isBesideHeavy ? " on the heavy caller's connection" : "");
        }
    }

    private record Wait(Probe probe, String request, long startNanos, long endNanos) {}

    /** The waits of one request, in turns. */
    private record Waits(String request, int turnsMax, List<Long> turns) {
        double shareOfBound() {
            return (double) turns.stream().sorted().toList().get(turns.size() / 2) / turnsMax;
        }

        boolean isStarved() {
            return shareOfBound() > 1;
        }

        @Override
        public String toString() {
            return request + " has waited for " + turns + " turns; the bound is " + turnsMax;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        // A process, because its budgets depend on the size of the heap.
        cluster = LocalCluster.start(ClusterSpec.named("pairs")
                .root(directory)
                .members(1)
                .longElectionTimeouts()
                .jvm("-Xmx1g"));
        Member member = cluster.members().get(0);
        gateway = GatewayProcess.start(member);
        VertxOptions oneLoop = new VertxOptions().setEventLoopPoolSize(1);
        forLight = new Sockets.Servers(member.clientPort(), gateway.port(), Vertx.vertx(oneLoop));
        forHeavy = new Sockets.Servers(member.clientPort(), gateway.port(), Vertx.vertx(oneLoop));
        Light.ALL.forEach(light -> CONNECTIONS.put(light, new Sockets(forLight, HttpVersion.HTTP_1_1, () -> {})));
        Data.load(new Caller(CONNECTIONS.get(Light.ALL.get(0)), 0, (kind, start, end) -> {}));
        // Connects, and lets the servers load and compile the code of every request.
        List<Probe> all = Light.ALL.stream().map(PairsIT::onOwnConnection).toList();
        Set<String> failures = new ConcurrentSkipListSet<>();
        for (int i = 0; i < WAVES_MIN; i++) {
            wave(all, failures);
            assertThat(failures).isEmpty();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        THREADS.shutdownNow();
        for (Sockets connection : CONNECTIONS.values()) {
            connection.close();
        }
        gateway.close();
        cluster.close();
        forLight.vertx().close().await();
        forHeavy.vertx().close().await();
    }

    static Stream<Phase> phases() {
        List<Phase> all = Heavy.ALL.stream()
                .flatMap(heavy -> Stream.of(new Phase(heavy, true), new Phase(heavy, false)))
                .toList();
        assertThat(all).map(Phase::toString).containsAll(IN_CI);
        String selected = System.getProperty("pairs");
        if (selected != null) {
            return all.stream().filter(phase -> phase.toString().matches(".*(" + selected + ").*"));
        }
        boolean isShortened = System.getProperty("tests.tier", "all").equals("extended");
        return all.stream().filter(phase -> !isShortened || IN_CI.contains(phase.toString()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("phases")
    @SuppressWarnings("DistinctVarargsChecker") // Each call has its own result.
    void no_request_fails_and_light_ones_wait_for_a_bounded_number_of_heavy_turns(Phase phase) throws Exception {
        Heavy heavy = phase.heavy();
        List<Light> lights = Light.ALL.stream()
                .filter(light -> light.api().usesGateway() == heavy.api().usesGateway())
                .toList();
        List<Probe> probes =
                new ArrayList<>(lights.stream().map(PairsIT::onOwnConnection).toList());
        // Twice, because a pause, or work that remains from the previous phase, would hide a starved request.
        long aloneNanos = Math.min(longestNanos(wave(probes, problems)), longestNanos(wave(probes, problems)));

        try (Load load = new Load(heavy, phase.callers(), phase.connections(), forHeavy, aloneNanos)) {
            for (Light light : lights) {
                if (heavy.admitsLightRequests() && light.api() == heavy.api()) {
                    probes.add(new Probe(light, load.connection(probes.size()), true));
                }
            }
            List<Waits> waits = measure(phase, load, probes, aloneNanos);
            waits.stream().filter(Waits::isStarved).map(Waits::toString).forEach(problems::add);
            waits.stream()
                    .max(comparingDouble(Waits::shareOfBound))
                    .ifPresent(longest -> System.out.println("Beside " + phase + ", " + longest));
            List<Exception> failures = load.finish();
            if (!failures.isEmpty()) {
                problems.add(failures.size() + " heavy callers have failed, the first with " + failures.get(0));
            }
        }

        assertThat(problems).as("problems beside %s", phase).isEmpty();
    }

    /** Sends waves of light requests, and takes more samples while a median exceeds its bound. */
    private List<Waits> measure(Phase phase, Load load, List<Probe> probes, long aloneNanos) throws Exception {
        Map<String, Waits> waits = new TreeMap<>();
        for (int waves = 1; waves <= WAVES_MAX; waves++) {
            // Far above all bounds. The callers then stop, so that a starved request fails the test soon.
            load.allow(5 * phase.heavy().callers());
            for (Wait wait : wave(probes, problems)) {
                String request = wait.probe() + " (" + wait.request() + ")";
                waits.computeIfAbsent(
                                request, any -> new Waits(request, phase.turnsMax(wait.probe()), new ArrayList<>()))
                        .turns()
                        .add(load.turnsBetween(wait.startNanos() + aloneNanos, wait.endNanos()));
            }
            if (!problems.isEmpty()
                    || (waves >= WAVES_MIN && waits.values().stream().noneMatch(Waits::isStarved))) {
                break;
            }
        }
        return List.copyOf(waits.values());
    }

    private static long longestNanos(Queue<Wait> waits) {
        return waits.stream()
                .mapToLong(wait -> wait.endNanos() - wait.startNanos())
                .max()
                .orElse(0);
    }

    private static Probe onOwnConnection(Light light) {
        return new Probe(light, CONNECTIONS.get(light), false);
    }

    /** Runs all light callers once, concurrently. */
    private static Queue<Wait> wave(List<Probe> probes, Set<String> failures) throws InterruptedException {
        Queue<Wait> waits = new ConcurrentLinkedQueue<>();
        List<Callable<Object>> runs = new ArrayList<>();
        for (Probe probe : probes) {
            AtomicLong step = new AtomicLong();
            Caller.Observer observer =
                    (kind, start, end) -> waits.add(new Wait(probe, step.incrementAndGet() + ". " + kind, start, end));
            runs.add(Executors.callable(() -> {
                try {
                    probe.light().script().run(new Caller(probe.connection(), IDS.incrementAndGet(), observer));
                } catch (Exception e) {
                    failures.add(probe + " has failed with " + e);
                }
            }));
        }
        THREADS.invokeAll(runs);
        return waits;
    }
}
