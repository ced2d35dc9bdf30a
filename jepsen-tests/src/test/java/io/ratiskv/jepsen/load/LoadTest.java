package io.ratiskv.jepsen.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class LoadTest {
    private final List<CompletableFuture<String>> sent = new CopyOnWriteArrayList<>();

    @Test
    void a_closed_loop_sends_the_next_request_only_when_one_has_completed() {
        try (Load load = Load.concurrent(2, 3, number -> pending())) {
            await().during(Duration.ofMillis(100)).until(() -> sent.size() == 2);
            sent.get(0).complete("");
            await().until(() -> sent.size() == 3);
            sent.forEach(request -> request.complete(""));

            assertThat(load.await().requireNoFailure().succeeded()).isEqualTo(3);
        }
    }

    @Test
    void an_open_loop_keeps_sending_during_a_stall_and_counts_it_as_latency() {
        try (Load load = Load.atRate(100, 11, number -> pending())) {
            await().until(() -> sent.size() == 11);
            sent.forEach(request -> request.complete(""));

            Load.Result result = load.await();
            assertThat(Duration.ofNanos(result.latencyNanos().getMaxValue())).isGreaterThan(Duration.ofMillis(99));
            assertThat(result.longestGap()).isGreaterThan(Duration.ofMillis(99));
        }
    }

    @Test
    void failures_are_counted_by_the_class_of_their_cause() {
        Load.Result result = Load.concurrent(
                        1,
                        4,
                        number -> CompletableFuture.completedFuture(number).thenApply(n -> 1 / (n % 2)))
                .await();

        assertThat(result.succeeded()).isEqualTo(2);
        assertThat(result.failed(ArithmeticException.class)).isEqualTo(2);
        assertThatThrownBy(result::requireNoFailure).hasCauseInstanceOf(ArithmeticException.class);
    }

    private CompletableFuture<String> pending() {
        CompletableFuture<String> request = new CompletableFuture<>();
        sent.add(request);
        return request;
    }
}
