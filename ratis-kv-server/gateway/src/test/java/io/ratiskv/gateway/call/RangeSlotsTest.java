package io.ratiskv.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.platform.Futures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A read is named by its user and a number. */
class RangeSlotsTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final FakeCalls calls = new FakeCalls();
    private final Map<String, CompletableFuture<String>> started = new LinkedHashMap<>();
    private RangeSlots slots = new RangeSlots("reads", 1);

    @Test
    void the_oldest_read_of_the_user_with_the_fewest_slots_is_next() {
        slots = new RangeSlots("reads", 3);
        Stream.of("ann 1", "ann 2", "ann 3", "ann 4", "bob 1", "bob 2", "bob 3").forEach(this::read);
        assertThat(started).hasSize(3);

        Stream.of("ann 1", "bob 1", "ann 2", "ann 3").forEach(this::finish);

        assertThat(started.keySet()).containsExactly("ann 1", "ann 2", "ann 3", "bob 1", "bob 2", "bob 3", "ann 4");
    }

    @Test
    void users_with_the_same_number_of_slots_are_served_round_robin() {
        Stream.of("ann 1", "ann 2", "bob 1", "bob 2", "eve 1", "eve 2").forEach(this::read);

        List<String> inTurns = List.of("ann 1", "bob 1", "eve 1", "ann 2", "bob 2", "eve 2");
        inTurns.forEach(this::finish);

        assertThat(started.keySet()).containsExactlyElementsOf(inTurns);
    }

    @Test
    void a_read_that_fails_or_throws_releases_its_slot() {
        CompletableFuture<String> failing = read("ann 1");
        CompletableFuture<String> throwing = slots.read(calls.of("ann"), LONG, () -> {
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
        CompletableFuture<String> refused = slots.read(calls.of("bob"), Duration.ZERO, () -> start("bob 1"));

        await().pollInSameThread().until(() -> {
            calls.runTasks();
            return refused.isDone();
        });

        assertThat(failure(refused)).hasMessage("too many reads are waiting in the gateway");
        finish("ann 1");
        assertThat(started).doesNotContainKey("bob 1");
        assertThatExactlyOneSlotIsFree();
    }

    @Test
    void smaller_writes_overtake_large_ones_that_wait() {
        Stream.of("a", "b", "c", "d", "bytes").forEach(name -> write(name, 1 << 20, 1));
        write("operations", 20_000, 1_000);
        write("medium", 50_000, 1);
        write("small", 100, 1);
        finish("a");

        assertThat(started.keySet()).containsExactly("a", "b", "c", "d", "medium", "small", "bytes");
    }

    private void write(String name, int bytes, int operations) {
        Call call = calls.of("");
        call.completed(bytes);
        assertThat(LargeWrites.run(call, operations, () -> start(name))).isNotDone();
    }

    private void assertThatExactlyOneSlotIsFree() {
        Stream.of("zoe 1", "zoe 2").forEach(this::read);
        assertThat(started).containsKey("zoe 1").doesNotContainKey("zoe 2");
    }

    private CompletableFuture<String> read(String name) {
        return read(calls.of(name.substring(0, name.indexOf(' '))), name);
    }

    private CompletableFuture<String> read(Call call, String name) {
        return slots.read(call, LONG, () -> start(name));
    }

    private CompletableFuture<String> start(String name) {
        return started.computeIfAbsent(name, any -> new CompletableFuture<>());
    }

    private void finish(String name) {
        assertThat(started).containsKey(name);
        started.get(name).complete(name);
        calls.runTasks();
    }

    private static Throwable failure(CompletableFuture<String> read) {
        assertThat(read).isCompletedExceptionally();
        return read.handle((result, failure) -> Futures.cause(failure)).join();
    }
}
