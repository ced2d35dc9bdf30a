package io.ratiskv.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The budget is 16 MiB. */
class ReadMemoryTest {
    private final FakeCalls calls = new FakeCalls();

    @Test
    void a_burst_of_large_reads_waits_in_order_without_memory_while_single_pages_are_served() {
        List<Call> pods = Stream.generate(() -> calls.of("ann")).limit(5).toList();
        List<CompletableFuture<String>> reads =
                pods.stream().map(pod -> read(pod, 5 << 20)).toList();

        for (int i = 0; i < pods.size(); i++) {
            assertThat(reads.get(i)).isCompletedWithValue("second");
            assertThat(reads.stream().filter(CompletableFuture::isDone)).hasSize(i + 1);
            Call small = calls.of("bob");
            assertThat(ReadMemory.run(small, memory -> memory.reserve(1 << 20, true, "only")))
                    .isCompletedWithValue("only");
            calls.disconnect(small);
            calls.disconnect(pods.get(i));
            poll();
        }
        assertThat(calls.budget.used()).isZero();
    }

    @Test
    void a_queued_read_gives_up_its_turn_when_its_caller_leaves_or_no_memory_becomes_free() {
        calls.of("eve").reserve(9 << 20);
        Call gone = calls.of("ann");
        CompletableFuture<String> left = read(gone, 4 << 20);
        CompletableFuture<String> starved = read(calls.of("ann"), 4 << 20);
        CompletableFuture<String> fitting = read(calls.of("ann"), 1 << 20);

        calls.disconnect(gone);
        poll();
        assertThat(left).isCompletedExceptionally();
        assertThat(starved).isNotDone();

        IntStream.range(0, 5_000).forEach(i -> poll());
        assertThat(starved).isCompletedExceptionally();
        assertThat(fitting).isCompletedWithValue("second");
        assertThat(calls.budget.used()).isEqualTo(11 << 20);
    }

    @Test
    void an_ordinary_read_is_served_while_large_responses_hold_all_their_memory() {
        calls.of("eve").reserve(calls.budget.largeLimit() - 50_000);

        assertThat(ReadMemory.run(calls.of("bob"), memory -> memory.reserve(100_000, true, "value")))
                .isCompletedWithValue("value");
    }

    private void poll() {
        Optional.ofNullable(calls.timers.poll()).ifPresent(timer -> timer.handle(null));
        calls.runTasks();
    }

    private static CompletableFuture<String> read(Call call, int pageBytes) {
        return ReadMemory.run(
                call,
                memory -> memory.reserve(pageBytes, false, "first")
                        .thenCompose(page -> memory.reserve(pageBytes, true, "second")));
    }
}
