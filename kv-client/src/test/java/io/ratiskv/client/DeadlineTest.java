package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Every call ends within its deadline, whether or not members respond. */
class DeadlineTest {
    private static final Duration DEADLINE = Duration.ofMillis(250);
    private static final Duration LATE_MAX = Duration.ofMillis(500);
    /** A busy machine may hold up any one call; a client that is late by itself is late each time. */
    private static final int TRIES = 4;

    private static Map<String, Callable<?>> everyCall(KvClient db, String endpoint) {
        Map<String, Callable<?>> calls = new LinkedHashMap<>();
        calls.put("put", () -> db.put("a", "1"));
        calls.put("get", () -> db.get("a"));
        calls.put("local get", () -> db.withConsistency(Consistency.LOCAL).get("a"));
        calls.put("range", () -> db.range(Range.all()));
        calls.put("pages", () -> db.pages(Range.all()).next());
        calls.put("scan", () -> db.scan(Range.all()).count());
        calls.put("delete", () -> db.delete("a"));
        calls.put("txn", () -> db.txn(Txn.of(Put.of("a", "1"))));
        calls.put("compareAndSet", () -> db.compareAndSet("a", 0, "1"));
        calls.put("transact", () -> db.transact(tx -> tx.get("a")));
        calls.put("compact", () -> db.admin().compact(1));
        calls.put("status", () -> db.admin().status(endpoint));
        calls.put("members", () -> db.admin().members());
        calls.put("hash", () -> db.admin().hash(endpoint));
        calls.put("snapshot", () -> db.admin().snapshot(endpoint));
        calls.put("resolve", () -> db.resolve(new RequestId(db.identity(), 1, 1, 1)));
        calls.put("unresolved", () -> db.unresolved());
        calls.put("async put", () -> db.async().put("a", "1").join());
        calls.put("async transact", () -> db.async().transact(tx -> tx.get("a")).join());
        return calls;
    }

    private static void assertEachEndsInTime(KvClient db, SteppedTime time, String endpoint) {
        everyCall(db, endpoint).entrySet().stream().toList().parallelStream().forEach(entry -> {
            String name = entry.getKey();
            Duration inTime = DEADLINE.plus(LATE_MAX);
            List<Duration> took = new ArrayList<>();
            do {
                took.add(assertFails(name, time, entry.getValue()));
            } while (took.size() < TRIES && took.get(took.size() - 1).compareTo(inTime) >= 0);
            assertThat(took).as(name).anySatisfy(one -> assertThat(one).isLessThan(inTime));
        });
    }

    private static Duration assertFails(String name, SteppedTime time, Callable<?> call) {
        long start = time.nanoTime();
        Throwable thrown = catchThrowable(call::call);
        Duration took = Duration.ofNanos(time.nanoTime() - start);
        Throwable failure = thrown instanceof CompletionException wrapped ? wrapped.getCause() : thrown;
        assertThat(failure)
                .as(name)
                .isInstanceOfSatisfying(
                        KvException.class,
                        e -> assertThat(e.outcome())
                                .as(name)
                                .isEqualTo(name.equals("resolve") ? Outcome.UNKNOWN : Outcome.NOT_APPLIED));
        return took;
    }

    @Test
    void listing_the_unresolved_writes_does_not_wait_for_the_later_deadline_of_a_write() throws IOException {
        try (KvClient db = KvClient.builder()
                .endpoints(deadEndpoint())
                .identity("i")
                .deadline(DEADLINE)
                .build()) {
            var put = db.async().withDeadline(BEYOND_TIMEOUT).put("a", "1");

            assertThatThrownBy(db::unresolved).isInstanceOf(UnavailableException.class);

            assertThat(put).isNotDone();
            db.close(Duration.ZERO);
        }
    }

    @Test
    void calls_end_by_their_deadline_when_every_endpoint_is_down() throws IOException {
        List<String> dead = List.of(deadEndpoint(), deadEndpoint());
        SteppedTime time = SteppedTime.running();
        try (KvClient db =
                stepped(KvClient.builder().endpoints(dead).identity("i").deadline(DEADLINE), time)) {
            assertEachEndsInTime(db, time, dead.get(0));
            assertThatThrownBy(() -> db.put("a", "1"))
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.tried())
                                    .extracting(UnavailableException.Tried::endpoint)
                                    .containsExactlyInAnyOrderElementsOf(dead))
                    .hasMessageContaining("refused");
        }
    }

    @Test
    void calls_end_by_their_deadline_when_every_endpoint_is_paused() {
        try (FakeMember one = FakeMember.start(new FakeStore());
                FakeMember two = FakeMember.start(new FakeStore())) {
            one.pause();
            two.pause();
            SteppedTime time = SteppedTime.running();
            try (KvClient db = stepped(
                    KvClient.builder()
                            .endpoints(one.address(), two.address())
                            .identity("i")
                            .deadline(DEADLINE)
                            .attemptTimeout(Duration.ofMillis(100)),
                    time)) {
                assertEachEndsInTime(db, time, one.address());
            }
        }
    }

    @Test
    void calls_end_by_their_deadline_when_the_host_does_not_exist() {
        SteppedTime time = SteppedTime.running();
        try (KvClient db = stepped(
                KvClient.builder()
                        .endpoints("no-such-host.invalid:7101")
                        .identity("i")
                        .deadline(DEADLINE),
                time)) {
            assertEachEndsInTime(db, time, "no-such-host.invalid:7101");
            assertThatThrownBy(() -> db.get("a")).hasMessageContaining("no-such-host.invalid");
        }
    }

    @Test
    void a_server_of_another_protocol_causes_a_protocol_mismatch() throws IOException {
        try (ServerSocket http = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread server = new Thread(() -> {
                try {
                    while (true) {
                        var connection = http.accept();
                        connection
                                .getOutputStream()
                                .write("HTTP/1.1 400 Bad Request\r\n\r\n"
                                        .getBytes(java.nio.charset.StandardCharsets.US_ASCII));
                    }
                } catch (IOException closed) {
                    Thread.currentThread().interrupt();
                }
            });
            server.setDaemon(true);
            server.start();
            try (KvClient db =
                    untimed().endpoints("127.0.0.1:" + http.getLocalPort()).build()) {
                assertThatThrownBy(() -> db.get("a")).isInstanceOf(ProtocolMismatchException.class);
            }
        }
    }

    @Test
    void an_interrupted_caller_returns_immediately_and_stays_interrupted() throws InterruptedException {
        try (FakeMember member = FakeMember.start(new FakeStore())) {
            member.pause();
            try (KvClient db = KvClient.builder()
                    .endpoints(member.address())
                    .deadline(BEYOND_TIMEOUT)
                    .build()) {
                Thread caller = Thread.currentThread();
                Thread interrupter = new Thread(caller::interrupt);
                interrupter.start();
                assertThatThrownBy(() -> db.get("a")).isInstanceOf(UnavailableException.class);
                assertThat(Thread.interrupted()).isTrue();
                interrupter.join();
                caller.interrupt();
                assertThatThrownBy(() -> db.resolve(new RequestId(db.identity(), 1, 1, 1)))
                        .isInstanceOf(OutcomeUnknownException.class);
                assertThat(Thread.interrupted()).isTrue();
                db.close(Duration.ZERO);
            }
        }
    }

    @Test
    void calls_beyond_the_in_flight_limit_fail_while_the_first_call_is_pending() {
        try (FakeMember member = FakeMember.start(new FakeStore())) {
            member.pause();
            try (KvClient db = KvClient.builder()
                    .endpoints(member.address())
                    .deadline(DEADLINE)
                    .inFlightMax(1)
                    .build()) {
                var first = db.async().withDeadline(BEYOND_TIMEOUT).get("a");
                assertThatThrownBy(() -> db.async().get("b").join()).hasCauseInstanceOf(OverloadedException.class);
                assertThatThrownBy(() -> db.get("c")).isInstanceOf(OverloadedException.class);
                assertThat(first).isNotDone();
                db.close(Duration.ZERO);
                assertThatThrownBy(first::join).hasCauseInstanceOf(ClientClosedException.class);
            }
        }
    }

    private static String deadEndpoint() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
