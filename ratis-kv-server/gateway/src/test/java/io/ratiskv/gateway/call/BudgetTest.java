package io.ratiskv.gateway.call;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.platform.Futures;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetServer;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A read is named by its user and a number. */
class BudgetTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final FakeCalls calls = new FakeCalls();
    private final Map<String, CompletableFuture<String>> started = new LinkedHashMap<>();
    private Budget slots = new Budget("reads", 1);

    @Test
    void the_oldest_read_of_the_user_with_the_fewest_slots_is_next() {
        slots = new Budget("reads", 3);
        Stream.of("ann 1", "ann 2", "ann 3", "ann 4", "bob 1", "bob 2", "bob 3").forEach(this::read);
        assertThat(started).hasSize(3);

        Stream.of("ann 1", "bob 1", "ann 2", "ann 3").forEach(this::finish);

        assertThat(started.keySet()).containsExactly("ann 1", "ann 2", "ann 3", "bob 1", "bob 2", "bob 3", "ann 4");
    }

    @Test
    void a_user_whose_reads_do_not_end_leaves_a_turn_to_another_but_anonymous_callers_get_all() {
        slots = Budget.ofTurns("reads", 4);
        Stream.of("ann 1", "ann 2", "ann 3", "ann 4", "bob 1").forEach(this::read);
        calls.runTasks();
        assertThat(started.keySet()).containsExactly("ann 1", "ann 2", "ann 3", "bob 1");

        slots = Budget.ofTurns("reads", 4);
        Stream.of("a", "b", "c", "d").forEach(name -> read(calls.of(""), name));
        assertThat(started).containsKeys("a", "b", "c", "d");
    }

    @Test
    void users_with_the_same_number_of_slots_are_served_round_robin() {
        Stream.of("ann 1", "ann 2", "bob 1", "bob 2", "eve 1", "eve 2").forEach(this::read);

        List<String> inTurns = List.of("ann 1", "bob 1", "eve 1", "ann 2", "bob 2", "eve 2");
        inTurns.forEach(this::finish);

        assertThat(started.keySet()).containsExactlyElementsOf(inTurns);
    }

    @Test
    void the_connections_of_a_user_take_turns_and_together_get_no_more_than_another_user() {
        Stream.of("ann a1", "ann a2", "ann a3", "ann b1", "ann b2", "ann c1", "bob d1", "bob d2")
                .forEach(name -> read(calls.of(name.substring(0, 3), name.charAt(4)), name));

        List<String> inTurns = List.of("ann a1", "bob d1", "ann b1", "bob d2", "ann c1", "ann a2", "ann b2", "ann a3");
        inTurns.forEach(this::finish);

        assertThat(started.keySet()).containsExactlyElementsOf(inTurns);
    }

    @Test
    void an_event_loop_reads_its_sockets_while_reads_take_their_turns() throws Exception {
        int reads = 200;
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        AtomicInteger served = new AtomicInteger();
        CompletableFuture<Context> loop = new CompletableFuture<>();
        CompletableFuture<Integer> servedBeforeInput = new CompletableFuture<>();
        NetServer server = vertx.createNetServer().connectHandler(accepted -> {
            accepted.handler(input -> servedBeforeInput.complete(served.get()));
            loop.complete(Vertx.currentContext());
        });
        InetAddress host = InetAddress.getLoopbackAddress();
        int port = server.listen(0, host.getHostAddress()).await().actualPort();
        try (Socket socket = new Socket(host, port)) {
            Context context = loop.get(TIMEOUT.toSeconds(), SECONDS);
            context.runOnContext(any -> {
                read(calls.of("ann", "connection", context), "first");
                for (int i = 0; i < reads; i++) {
                    var _ = slots.run(
                            calls.of("ann", "connection", context),
                            LONG,
                            () -> CompletableFuture.completedFuture(served.incrementAndGet()));
                }
                assertThatNoException()
                        .isThrownBy(() -> socket.getOutputStream().write(1));
                started.get("first").complete("done");
            });

            assertThat(servedBeforeInput.get(TIMEOUT.toSeconds(), SECONDS)).isLessThan(reads);
        } finally {
            vertx.close().await();
        }
    }

    @Test
    void a_read_that_fails_or_throws_releases_its_slot() {
        CompletableFuture<String> failing = read("ann 1");
        CompletableFuture<String> throwing = slots.run(calls.of("ann"), LONG, () -> {
            throw new IllegalArgumentException();
        });

        started.get("ann 1").completeExceptionally(new IllegalStateException());
        calls.runTasks();

        assertThat(failure(failing)).isInstanceOf(IllegalStateException.class);
        assertThat(failure(throwing)).isInstanceOf(IllegalArgumentException.class);
        assertThatExactlyOneSlotIsFree();
    }

    @Test
    void a_read_keeps_its_slot_after_its_call_has_ended_because_the_result_still_arrives() {
        Call gone = calls.of("ann");
        read(gone, "ann 1");
        read("bob 1");

        calls.disconnect(gone);
        calls.runTasks();
        assertThat(started).doesNotContainKey("bob 1");

        Stream.of("ann 1", "bob 1").forEach(this::finish);
        assertThatExactlyOneSlotIsFree();
    }

    @Test
    void a_read_stops_waiting_when_its_call_ends() {
        read("ann 1");
        Call gone = calls.of("bob");
        CompletableFuture<String> waiting = read(gone, "bob 1");

        calls.disconnect(gone);
        calls.runTasks();

        assertThat(failure(waiting)).isInstanceOf(BusyException.class);
        assertThat(failure(read(gone, "bob 2"))).isInstanceOf(BusyException.class);
        finish("ann 1");
        assertThatExactlyOneSlotIsFree();
    }

    @Test
    void a_slot_granted_to_a_call_that_disconnects_before_its_read_starts_is_released() {
        read("ann 1");
        Call gone = calls.of("bob");
        read(gone, "bob 1");

        started.get("ann 1").complete("");
        calls.disconnect(gone);
        calls.runTasks();

        assertThat(started).doesNotContainKey("bob 1");
        assertThatExactlyOneSlotIsFree();
    }

    @Test
    void a_read_that_has_waited_too_long_is_refused_and_never_started() {
        read("ann 1");
        CompletableFuture<String> refused = slots.run(calls.of("bob"), Duration.ZERO, () -> start("bob 1"));

        await().pollInSameThread().until(() -> {
            calls.runTasks();
            return refused.isDone();
        });

        assertThat(failure(refused)).hasMessage("too many reads are waiting in the gateway");
        finish("ann 1");
        assertThat(started).doesNotContainKey("bob 1");
        assertThatExactlyOneSlotIsFree();
    }

    private void assertThatExactlyOneSlotIsFree() {
        Stream.of("zoe 1", "zoe 2").forEach(this::read);
        assertThat(started).containsKey("zoe 1").doesNotContainKey("zoe 2");
    }

    private CompletableFuture<String> read(String name) {
        return read(calls.of(name.substring(0, name.indexOf(' '))), name);
    }

    private CompletableFuture<String> read(Call call, String name) {
        return slots.run(call, LONG, () -> start(name));
    }

    private CompletableFuture<String> start(String name) {
        return started.computeIfAbsent(name, any -> new CompletableFuture<>());
    }

    private void finish(String name) {
        assertThat(started).containsKey(name);
        started.get(name).complete(name);
        calls.runTasks();
    }

    private Throwable failure(CompletableFuture<String> read) {
        calls.runTasks();
        assertThat(read).isCompletedExceptionally();
        return read.handle((result, failure) -> Futures.cause(failure)).join();
    }
}
