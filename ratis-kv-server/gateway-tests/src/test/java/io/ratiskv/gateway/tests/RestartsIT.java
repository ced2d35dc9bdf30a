package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.ratiskv.jepsen.checker.Limits;
import io.ratiskv.jepsen.checker.RegisterCalls;
import io.ratiskv.jepsen.checker.RegisterModel;
import io.ratiskv.jepsen.checker.RegisterZones;
import io.ratiskv.jepsen.checker.RevisionOrder;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.HistoryRecorder;
import io.ratiskv.jepsen.history.HistoryRecorder.Invocation;
import io.ratiskv.testing.TestSeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restarts and kills members and gateways while jetcd clients with all endpoints read, write and watch. */
class RestartsIT {
    private static final Duration PAUSE_BETWEEN_CALLS = Duration.ofMillis(10);
    private static final int CALL_SECONDS = 15;
    private static final int WORKERS = 4;
    private static final int KEYS = 3;
    private static final int WRITES_PER_STEP = 30;
    private static final String PREFIX = "register/";

    private record Write(long revision, String value) {}

    private final HistoryRecorder recorder = new HistoryRecorder();
    private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicInteger values = new AtomicInteger();
    private final AtomicInteger unknown = new AtomicInteger();
    private final List<Client> clients = new ArrayList<>();
    private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS);
    private volatile boolean stopped;
    private LocalCluster cluster;
    private List<GatewayProcess> gateways = List.of();

    @BeforeEach
    void start() {
        cluster = LocalCluster.start(ClusterSpec.named("gateway-restarts"));
        gateways = GatewayProcess.startAll(cluster);
    }

    @AfterEach
    void stop() {
        stopped = true;
        workers.shutdownNow();
        try (LocalCluster closed = cluster) {
            gateways.forEach(GatewayProcess::close);
            clients.forEach(Client::close);
        }
    }

    @Test
    void kills_and_pauses_cause_no_wrong_response_no_lost_write_and_no_missed_or_repeated_watch_event()
            throws Exception {
        run(() -> {
            pauseTheLeader();
            killTheLeaderWithItsGateway();
        });
    }

    @Test
    @Tag("soak")
    void many_rounds_of_restarts_cause_no_wrong_response_no_lost_write_and_no_missed_or_repeated_watch_event()
            throws Exception {
        run(() -> {
            for (int round = 0; round < Integer.getInteger("restarts.rounds", 4); round++) {
                cluster.members().forEach(this::restartWithItsGateway);
                pauseTheLeader();
                killTheLeaderWithItsGateway();
                killTheLeaderAlone();
            }
        });
    }

    private void run(Runnable faults) throws Exception {
        Client shared = client(gateways);
        KV kv = shared.getKVClient();
        long first = newestRevision(kv) + 1;
        // A watch on each gateway, so that every fault hits one, and a watch that can move.
        List<Queue<Write>> watches = new ArrayList<>(List.of(watch(shared, first)));
        gateways.forEach(gateway -> watches.add(watch(client(List.of(gateway)), first)));
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            Random random = new Random(TestSeed.get() + i);
            running.add(workers.submit(() -> work(kv, random)));
        }

        awaitWrites();
        faults.run();
        stopped = true;
        for (Future<?> worker : running) {
            worker.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        long last = newestRevision(kv);
        History history = recorder.history();
        assertThat(List.of(
                        RevisionOrder.verdict(history),
                        RegisterZones.verdict(history),
                        RegisterCalls.verdict("linearizable", RegisterModel.plain(), history, Limits.DEFAULT)))
                .allMatch(verdict -> verdict.valid());
        List<Long> revisions = LongStream.rangeClosed(first, last).boxed().toList();
        for (Queue<Write> watch : watches) {
            await().until(() -> watch.stream().anyMatch(event -> event.revision() >= last));
            List<Write> events =
                    watch.stream().filter(event -> event.revision() <= last).toList();
            assertThat(events.stream().map(Write::revision).toList()).isEqualTo(revisions);
            assertThat(events).extracting(Write::value).doesNotHaveDuplicates();
            Set<Write> seen = Set.copyOf(events);
            assertThat(acknowledged).allMatch(seen::contains);
        }
        System.out.println(acknowledged.size() + " acknowledged writes, " + unknown + " failed calls");
    }

    private void restartWithItsGateway(Member member) {
        GatewayProcess gateway = gatewayOf(member);
        gateway.process().terminate();
        member.process().terminate();
        assertThat(gateway.process().awaitExit(TIMEOUT)).hasValue(0);
        assertThat(member.process().awaitExit(TIMEOUT)).hasValue(0);
        awaitWrites();
        startAgain(member);
    }

    private void pauseTheLeader() {
        Member leader = cluster.awaitLeader(TIMEOUT);
        leader.process().pause();
        cluster.awaitLeaderOtherThan(leader, TIMEOUT);
        awaitWrites();
        leader.process().resume();
        cluster.awaitServing(leader, TIMEOUT);
        awaitWrites();
    }

    private void killTheLeaderWithItsGateway() {
        Member leader = cluster.awaitLeader(TIMEOUT);
        gatewayOf(leader).process().kill();
        leader.kill();
        awaitWrites();
        startAgain(leader);
    }

    private void killTheLeaderAlone() {
        Member leader = cluster.awaitLeader(TIMEOUT);
        leader.kill();
        awaitWrites();
        // Its gateway uses the other members meanwhile.
        newestRevision(client(List.of(gatewayOf(leader))).getKVClient());
        startAgain(leader);
    }

    private void startAgain(Member member) {
        GatewayProcess gateway = gatewayOf(member);
        member.start();
        if (!gateway.process().isAlive()) {
            gateway.launch();
        }
        cluster.awaitServing(member, TIMEOUT);
        newestRevision(client(List.of(gateway)).getKVClient());
        awaitWrites();
    }

    private void awaitWrites() {
        int wanted = acknowledged.size() + WRITES_PER_STEP;
        await().until(() -> acknowledged.size() >= wanted);
    }

    private void work(KV kv, Random random) {
        while (!stopped) {
            String key = PREFIX + random.nextInt(KEYS);
            try {
                Optional<KeyValue> current = read(kv, key);
                if (random.nextBoolean()) {
                    put(kv, key);
                } else {
                    compareAndSet(kv, key, current);
                }
            } catch (CompletionException e) {
                // The history has the call without a completion: it may or may not have taken effect.
                unknown.incrementAndGet();
            }
            LockSupport.parkNanos(PAUSE_BETWEEN_CALLS.toNanos());
        }
    }

    private Optional<KeyValue> read(KV kv, String key) {
        Invocation call = recorder.read(recorder.newProcess(), key);
        GetResponse response = result(kv.get(bytes(key)));
        Optional<KeyValue> found = response.getKvs().stream().findFirst();
        call.found(value(found), response.getHeader().getRevision(), modRevision(found));
        return found;
    }

    private void put(KV kv, String key) {
        String value = "v" + values.incrementAndGet();
        Invocation call = recorder.write(recorder.newProcess(), key, value);
        long revision = result(kv.put(bytes(key), bytes(value))).getHeader().getRevision();
        call.written(revision);
        acknowledged.add(new Write(revision, value));
    }

    private void compareAndSet(KV kv, String key, Optional<KeyValue> expected) {
        String value = "v" + values.incrementAndGet();
        Invocation call = recorder.cas(recorder.newProcess(), key, modRevision(expected), value(expected), value);
        TxnResponse response = result(kv.txn()
                .If(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(modRevision(expected))))
                .Then(Op.put(bytes(key), bytes(value), PutOption.DEFAULT))
                .Else(Op.get(bytes(key), GetOption.DEFAULT))
                .commit());
        long revision = response.getHeader().getRevision();
        if (response.isSucceeded()) {
            call.written(revision);
            acknowledged.add(new Write(revision, value));
        } else {
            Optional<KeyValue> found =
                    response.getGetResponses().get(0).getKvs().stream().findFirst();
            call.refused(value(found), revision, modRevision(found));
        }
    }

    /** Returns the events of a watch, which jetcd resumes after every failure. */
    private static Queue<Write> watch(Client client, long revision) {
        Queue<Write> events = new ConcurrentLinkedQueue<>();
        WatchOption options =
                WatchOption.builder().isPrefix(true).withRevision(revision).build();
        client.getWatchClient()
                .watch(
                        bytes(PREFIX),
                        options,
                        response -> response.getEvents().stream()
                                .map(event -> event.getKeyValue())
                                .forEach(put -> events.add(new Write(
                                        put.getModRevision(), put.getValue().toString(UTF_8)))),
                        failure -> System.out.println("a watch was interrupted: " + failure));
        return events;
    }

    /** Retries until a gateway responds. */
    private static long newestRevision(KV kv) {
        return await().ignoreExceptionsInstanceOf(CompletionException.class)
                .until(() -> result(kv.get(bytes(PREFIX))).getHeader().getRevision(), revision -> revision > 0);
    }

    private Client client(List<GatewayProcess> endpoints) {
        Client client = Client.builder()
                .endpoints(endpoints.stream().map(GatewayProcess::url).toArray(String[]::new))
                .loadBalancerPolicy("round_robin")
                .build();
        clients.add(client);
        return client;
    }

    private GatewayProcess gatewayOf(Member member) {
        return gateways.get(cluster.members().indexOf(member));
    }

    private static <T> T result(CompletableFuture<T> call) {
        return call.orTimeout(CALL_SECONDS, TimeUnit.SECONDS).join();
    }

    private static String value(Optional<KeyValue> found) {
        return found.map(pair -> pair.getValue().toString(UTF_8)).orElse(null);
    }

    private static long modRevision(Optional<KeyValue> found) {
        return found.map(KeyValue::getModRevision).orElse(0L);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
