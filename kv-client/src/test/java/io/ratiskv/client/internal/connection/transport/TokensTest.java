package io.ratiskv.client.internal.connection.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.simulation.SimulatedThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TokensTest {
    @Test
    void a_supplier_whose_call_never_returns_is_called_again() {
        SimulatedThread time = new SimulatedThread(1);
        List<Runnable> calls = new ArrayList<>();
        Tokens tokens = new Tokens(() -> "a.b.c", Tokens.SUPPLIER_TIMEOUT, calls::add, time);
        CompletableFuture<String> hanging = tokens.fetch();

        time.run(Tokens.SUPPLIER_TIMEOUT.plusMillis(1).toNanos());
        CompletableFuture<String> second = tokens.fetch();
        calls.get(1).run();

        assertThat(hanging).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue("a.b.c");
    }

    @Test
    void a_supplier_that_keeps_failing_is_called_about_every_two_seconds() {
        SimulatedThread time = new SimulatedThread(1);
        AtomicInteger calls = new AtomicInteger();
        Tokens tokens =
                new Tokens(() -> "error " + calls.incrementAndGet(), Tokens.SUPPLIER_TIMEOUT, Runnable::run, time);

        for (int i = 0; i < 600; i++) {
            assertThat(tokens.fetch()).isCompletedExceptionally();
            time.run(Duration.ofMillis(100).toNanos());
        }

        assertThat(calls).hasValueBetween(30, 40);
    }

    @Test
    void a_supplier_is_still_called_after_its_calls_have_hung_for_ten_minutes() throws InterruptedException {
        SimulatedThread time = new SimulatedThread(1);
        CompletableFuture<String> response = new CompletableFuture<>();
        Semaphore called = new Semaphore(0);
        Supplier<String> hanging = () -> {
            called.release();
            return response.join();
        };
        Tokens tokens = new Tokens(hanging, Tokens.SUPPLIER_TIMEOUT, call -> new Thread(call).start(), time);

        try {
            for (int i = 0; i < 20; i++) {
                tokens.fetch();
                assertThat(called.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .as("call %d", i)
                        .isTrue();
                time.run(Tokens.SUPPLIER_TIMEOUT.plusMillis(1).toNanos());
            }
        } finally {
            response.complete("a.b.c");
        }
    }
}
