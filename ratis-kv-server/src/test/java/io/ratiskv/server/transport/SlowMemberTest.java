package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.transport.tls.ChannelTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections between members whose handshakes and responses take longer than the timeouts. */
@Tag("extended")
class SlowMemberTest {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(200);
    private static final Duration HELLO_TIMEOUT = REQUEST_TIMEOUT.multipliedBy(10);

    @TempDir
    Path root;

    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private final NetLoops loops = closing(new NetLoops(1));
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(32);
    private final AtomicLong clock = new AtomicLong();

    @AfterEach
    void close() throws Exception {
        threads.shutdownNow();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void a_handshake_that_outlasts_the_timeouts_of_both_members_completes_on_a_retry() throws Exception {
        Proxy proxy =
                new Proxy(securedMember(), chunk -> chunk == 0 ? REQUEST_TIMEOUT.multipliedBy(12) : Duration.ZERO);
        MemberConnections connections = ticking(tls("n2"));

        awaitSuccess(() -> connections.identify(proxy.address()));
    }

    @Test
    void a_member_whose_welcome_outlasts_the_silence_limit_is_reached_on_a_retry() throws Exception {
        Proxy proxy =
                new Proxy(member().address(), chunk -> chunk == 0 ? REQUEST_TIMEOUT.multipliedBy(6) : Duration.ZERO);
        MemberConnections connections = ticking(null);

        awaitSuccess(() -> connections.termOf(new Peer("n1", proxy.address())));
    }

    @Test
    void a_process_whose_responses_are_all_late_is_identified_on_a_retry() throws Exception {
        Proxy proxy = new Proxy(member().address(), chunk -> REQUEST_TIMEOUT.multipliedBy(2));
        MemberConnections connections = ticking(null);

        awaitSuccess(() -> connections.identify(proxy.address()));
    }

    @Test
    void polling_an_address_uses_one_connection_until_it_is_idle() throws Exception {
        FrontEnd member = member();
        Proxy proxy = new Proxy(member.address(), chunk -> Duration.ZERO);
        MemberConnections connections = connections(Duration.ofSeconds(10), clock::get, null);
        for (int i = 0; i < 5; i++) {
            connections.identify(proxy.address()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            clock.addAndGet(Duration.ofSeconds(20).toNanos());
            connections.tick();
        }
        assertThat(proxy.accepted).hasValue(1);

        clock.addAndGet(Duration.ofSeconds(30).toNanos());

        await().until(() -> {
            connections.tick();
            return member.connections() == 0;
        });
    }

    @Test
    void a_silent_connection_is_closed_later_only_while_its_member_has_been_slow_recently() throws Exception {
        Proxy proxy = new Proxy(member().address(), chunk -> Duration.ZERO);
        Peer peer = new Peer("n1", proxy.address());
        MemberConnections connections = connections(TIMEOUT, clock::get, null);

        assertThat(timeoutsUntilClosed(connections, peer, proxy, 1)).isEqualTo(3);
        assertThat(timeoutsUntilClosed(connections, peer, proxy, 1)).isEqualTo(6);
        assertThat(timeoutsUntilClosed(connections, peer, proxy, 11)).isEqualTo(3);
    }

    /** Lets the member respond for a number of timeouts, and then fall silent. */
    private int timeoutsUntilClosed(MemberConnections connections, Peer peer, Proxy proxy, int prompt)
            throws Exception {
        proxy.drops = false;
        for (int i = 0; i < prompt; i++) {
            clock.addAndGet(TIMEOUT.toNanos());
            connections.termOf(peer).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
        proxy.drops = true;
        int timeouts = 0;
        for (; connections.connected(peer) && timeouts < 100; timeouts++) {
            CompletableFuture<Long> term = connections.termOf(peer);
            loops.group().submit(() -> clock.addAndGet(TIMEOUT.toNanos())).get();
            connections.tick();
            loops.group().submit(() -> {}).get();
            assertThatThrownBy(() -> term.get(0, TimeUnit.SECONDS)).hasMessageContaining("does not respond");
        }
        return timeouts;
    }

    @Test
    void unfinished_handshakes_get_no_more_time_if_there_are_many() throws IOException {
        InetSocketAddress port = securedMember();
        Socket first = unfinishedHandshake(port);
        for (int i = 0; i < 20; i++) {
            unfinishedHandshake(port);
        }
        first.setSoTimeout((int) HELLO_TIMEOUT.multipliedBy(6).toMillis());

        assertThat(first.getInputStream().readAllBytes()).as("at most an alert").hasSizeLessThan(32);
    }

    private Socket unfinishedHandshake(InetSocketAddress port) throws IOException {
        Socket socket = closing(new Socket(port.getAddress(), port.getPort()));
        socket.getOutputStream().write(0x16);
        return socket;
    }

    private static void awaitSuccess(Supplier<CompletableFuture<?>> request) {
        await().ignoreExceptions().until(() -> request.get().get() != null);
    }

    private FrontEnd member() throws IOException {
        return closing(new TestMember("n1", 0, TestMember.longTimeouts(), TestMember.quietly())).frontEnd;
    }

    private InetSocketAddress securedMember() throws IOException {
        FrontEndLimits limits = FrontEndStories.limits(1_024, 10_000, HELLO_TIMEOUT, HELLO_TIMEOUT);
        return closing(new FrontEnd(
                        loops,
                        limits,
                        new PreGroupEndpoint(
                                "test", new MemberId("n1", ""), limits, IdentifyResponse::getDefaultInstance),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        System::nanoTime,
                        FrontEndObserver.NONE,
                        tls("n1")))
                .address();
    }

    private ChannelTls tls(String name) throws IOException {
        return closing(new ChannelTls(new CertificateDirectory(root).open(name, false)));
    }

    private MemberConnections ticking(@Nullable ChannelTls tls) {
        MemberConnections connections = connections(REQUEST_TIMEOUT, System::nanoTime, tls);
        threads.scheduleWithFixedDelay(connections::tick, 10, 10, TimeUnit.MILLISECONDS);
        return connections;
    }

    private MemberConnections connections(Duration timeout, LongSupplier nanoTime, @Nullable ChannelTls tls) {
        return closing(new MemberConnections(
                loops,
                "test",
                "n2",
                new MemberConnections.Limits(timeout, Duration.ofMillis(20), 8),
                Runnable::run,
                nanoTime,
                new LogTimeBound(OptionalLong::empty, nanoTime),
                tls));
    }

    private <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Relays connections to a member, and delays the chunks of its responses by their position in the connection. */
    private final class Proxy {
        final AtomicInteger accepted = new AtomicInteger();
        volatile boolean drops;
        private final ServerSocket port = closing(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));

        Proxy(InetSocketAddress member, IntFunction<Duration> delay) throws IOException {
            // The tasks end with an exception when the test closes their sockets.
            threads.submit(() -> {
                while (true) {
                    Socket client = closing(port.accept());
                    Socket server = closing(new Socket(member.getAddress(), member.getPort()));
                    accepted.incrementAndGet();
                    threads.submit(() -> relay(client, server, chunk -> Duration.ZERO));
                    threads.submit(() -> relay(server, client, delay));
                }
            });
        }

        String address() {
            return "localhost:" + port.getLocalPort();
        }

        private int relay(Socket from, Socket to, IntFunction<Duration> delay)
                throws IOException, InterruptedException {
            try (from;
                    to) {
                byte[] buffer = new byte[65_536];
                for (int chunk = 0; ; chunk++) {
                    int length = from.getInputStream().read(buffer);
                    if (length < 0) {
                        return chunk;
                    }
                    Thread.sleep(delay.apply(chunk).toMillis());
                    if (!drops) {
                        to.getOutputStream().write(buffer, 0, length);
                    }
                }
            }
        }
    }
}
