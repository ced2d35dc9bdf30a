package io.ratiskv.applications;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;

/**
 * Circuit breakers that never open and run each call on another thread, as those of Resilience4j do for a time limit.
 */
class ThreadedCircuitBreakers extends CircuitBreakerFactory<String, ConfigBuilder<String>> {
    private final AtomicInteger calls = new AtomicInteger();

    int calls() {
        return calls.get();
    }

    @Override
    public CircuitBreaker create(String id) {
        return new CircuitBreaker() {
            @Override
            public <T> T run(Supplier<T> call, Function<Throwable, T> fallback) {
                calls.incrementAndGet();
                return CompletableFuture.supplyAsync(call)
                        .exceptionally(fallback)
                        .join();
            }
        };
    }

    @Override
    protected ConfigBuilder<String> configBuilder(String id) {
        return () -> id;
    }

    @Override
    public void configureDefault(Function<String, String> defaults) {}
}
