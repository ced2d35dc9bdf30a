package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.transport.ReturningClients;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Opens a very large number of connections to secured members. */
@Tag("soak")
class SecuredLoadIT {
    private static final int UNAUTHENTICATED = Integer.getInteger("unauthenticated", 20_000);
    private static final int RETURNING = Integer.getInteger("clients", 10_000);
    /**
     * The unauthenticated connections arrive evenly within this time. It equals a member's login timeout, so all would
     * be open at the same time.
     */
    private static final Duration COMING = Duration.ofSeconds(Integer.getInteger("strangers.seconds", 10));

    /** Java compiles during the first ones. */
    private static final int ROUNDS = 6;

    /** Of their sockets, for want of file descriptors: more than three members have places for. */
    private static final int HELD_MAX = 10_000;

    private static final int FIRST_PORT = 10_000;

    private static final byte TLS_HANDSHAKE = 0x16;

    /** Less than the members' timeout for a silent connection, so the new client cannot depend on one expiring. */
    private static final double NEWCOMER_SECONDS_MAX = 8;

    /** Kubernetes waits so long, as {@code deploy/kustomize} has it. */
    private static final double PROBE_SECONDS_MAX = 5;

    /**
     * A third of them say nothing at all, a third the first byte of a handshake, and a third its whole first message,
     * for which a member has to sign. There are far more than members have
     * places for: who comes from elsewhere finds one all the same.
     */
    @Test
    void silent_connections_do_not_delay_authenticated_clients() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        int probes = FreePorts.free();
        ClusterSpec spec = ClusterSpec.named("unauthenticated")
                .secured()
                .productionJvm("1g")
                .setting("n1", "http.listen", "127.0.0.1:" + probes);
        try (LocalCluster cluster = LocalCluster.start(spec);
                KvClient client = client(cluster)) {
            cluster.awaitLeader(TIMEOUT);
            for (int round = 1; round <= ROUNDS; round++) {
                long end = System.nanoTime() + COMING.toNanos();
                BooleanSupplier quietEnded = () -> System.nanoTime() - end > 0;
                Future<Waits> usual = threads.submit(() -> comeUntil(quietEnded, cluster, probes));
                long before = p99Nanos(client, quietEnded);
                usual.get();
                InetAddress machine = InetAddress.getByName("127.9.9." + round);
                Future<Void> unauthenticated = threads.submit(() -> open(cluster.members(), machine));
                Future<Waits> others = threads.submit(() -> comeUntil(unauthenticated::isDone, cluster, probes));
                long during = p99Nanos(client, unauthenticated::isDone);
                unauthenticated.get();
                Waits slowest = others.get();
                System.out.printf(
                        "%,d silent connections, round %d: p99 of gets and puts %.1f ms before, %.1f ms meanwhile; the slowest"
                                + " new client was served after %.1f s, the slowest probe answered after %.2f s%n",
                        UNAUTHENTICATED,
                        round,
                        before / 1e6,
                        during / 1e6,
                        slowest.newcomerSeconds(),
                        slowest.probeSeconds());
                assertThat(slowest.newcomerSeconds()).isLessThan(NEWCOMER_SECONDS_MAX);
                assertThat(slowest.probeSeconds()).isLessThan(PROBE_SECONDS_MAX);
            }
            cluster.requireAlive();
        } finally {
            threads.shutdownNow();
        }
    }

    private record Waits(double newcomerSeconds, double probeSeconds) {}

    /** A new client and a probe each second; returns their longest waits. */
    private static Waits comeUntil(BooleanSupplier done, LocalCluster cluster, int probes) throws Exception {
        double newcomer = 0;
        double probe = 0;
        do {
            long began = System.nanoTime();
            try (KvClient client = client(cluster)) {
                client.get("k");
            }
            newcomer = Math.max(newcomer, secondsSince(began));
            began = System.nanoTime();
            // Fails unless the probe succeeds.
            URI.create("http://127.0.0.1:" + probes + "/livez").toURL().getContent();
            probe = Math.max(probe, secondsSince(began));
            TimeUnit.SECONDS.sleep(1); // Their pace.
        } while (!done.getAsBoolean());
        return new Waits(newcomer, probe);
    }

    /** Each client has to reconnect and authenticate with its certificate again. */
    @Test
    void all_clients_of_a_leader_that_dies_are_served_by_the_other_members() throws Exception {
        Request read = Request.newBuilder()
                .setRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build();
        ClusterSpec spec = ClusterSpec.named("returning")
                .secured()
                .productionJvm("1g")
                .setting("limits.max-connections", Integer.toString(RETURNING + 100));
        try (LocalCluster cluster = LocalCluster.start(spec)) {
            Member leader = cluster.awaitLeader(TIMEOUT);
            Path user = Identity.userIn(cluster.directory().resolve("certificates"));
            try (ReturningClients clients = new ReturningClients(address(leader), user, RETURNING, read)) {
                long begun = System.nanoTime();
                awaitAllServed(clients);
                double first = secondsSince(begun);
                clients.know(
                        cluster.members().stream().map(SecuredLoadIT::address).toList());

                leader.kill();
                long killed = System.nanoTime();
                await().until(() -> clients.served() < RETURNING / 2);
                awaitAllServed(clients);
                System.out.printf(
                        "%,d clients were served by a leader after %.1f s; after its death all were served again by two"
                                + " others after %.1f s%n",
                        RETURNING, first, secondsSince(killed));
            }
        }
    }

    /** Requires steady progress, which ends if retries displace handshakes. The total time depends on the machine. */
    private static void awaitAllServed(ReturningClients clients) {
        for (int percent = 5; percent <= 100; percent += 5) {
            int least = RETURNING * percent / 100;
            await(percent + " % of the clients").until(clients::served, served -> served >= least);
        }
    }

    private static InetSocketAddress address(Member member) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), member.clientPort());
    }

    private static KvClient client(LocalCluster cluster) {
        return Identity.of(KvClient.builder())
                .endpoints(cluster.endpoints().split(","))
                .deadline(TIMEOUT)
                .build();
    }

    private static Void open(List<Member> members, InetAddress machine) throws Exception {
        byte[][] beginnings = {{}, {TLS_HANDSHAKE}, clientHello()};
        Deque<Socket> silent = new ArrayDeque<>();
        long begun = System.nanoTime();
        try {
            for (int i = 0; i < UNAUTHENTICATED; i++) {
                TimeUnit.NANOSECONDS.sleep(begun + COMING.toNanos() * i / UNAUTHENTICATED - System.nanoTime());
                Member to = members.get(i % members.size());
                silent.add(connect(new InetSocketAddress(machine, FIRST_PORT + i), address(to)));
                silent.getLast().getOutputStream().write(beginnings[i / members.size() % beginnings.length]);
                if (silent.size() > HELD_MAX) {
                    silent.remove().close();
                }
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
        return null;
    }

    /** From a port that is named, if it is free: Linux takes a core to find one among so many that are taken. */
    private static Socket connect(InetSocketAddress from, InetSocketAddress to) throws IOException {
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.bind(from);
        } catch (BindException taken) {
            socket.bind(new InetSocketAddress(from.getAddress(), 0));
        }
        socket.connect(to);
        return socket;
    }

    private static byte[] clientHello() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        return Arrays.copyOf(hello.array(), hello.position());
    }

    /** Of puts and gets in turn. Nothing may fail. */
    private static long p99Nanos(KvClient client, BooleanSupplier enough) {
        List<Long> nanos = new ArrayList<>();
        do {
            long begin = System.nanoTime();
            if (nanos.size() % 2 == 0) {
                client.put("k", "v");
            } else {
                client.get("k");
            }
            nanos.add(System.nanoTime() - begin);
        } while (!enough.getAsBoolean());
        Collections.sort(nanos);
        return nanos.get(nanos.size() * 99 / 100);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
