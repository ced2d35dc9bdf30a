package io.ratiskv.spring.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import org.springframework.core.ResolvableType;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class AsyncResultsTest {
    private static final String REASON = "the other service is down";

    static Stream<Object> failedWork() {
        IOException failure = new IOException(REASON);
        FutureTask<String> task = new FutureTask<>(() -> {
            throw failure;
        });
        task.run();
        Publisher<Object> plain = subscriber -> Mono.error(failure).subscribe(subscriber);
        return Stream.of(
                CompletableFuture.failedFuture(failure).thenRun(() -> {}),
                CompletableFuture.failedStage(failure),
                CompletableFuture.completedFuture(CompletableFuture.failedFuture(failure)),
                task,
                Mono.error(failure),
                Flux.just(1, 2).concatWith(Mono.error(failure)),
                plain,
                FlowAdapters.toFlowPublisher(Mono.error(failure)));
    }

    @ParameterizedTest
    @MethodSource("failedWork")
    void the_failure_of_every_supported_result_is_reported(Object result) {
        assertThatThrownBy(() -> AsyncResults.await(result))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessage(REASON);
    }

    @Test
    void a_publisher_is_consumed_to_its_end() throws Exception {
        AtomicInteger items = new AtomicInteger();

        AsyncResults.await(Flux.range(0, 1_000).doOnNext(item -> items.incrementAndGet()));

        assertThat(items).hasValue(1_000);
    }

    @Test
    void follow_does_not_block_and_reports_a_later_failure() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<Throwable> reported = new CompletableFuture<>();

        AsyncResults.follow(Mono.fromFuture(work), reported::complete);
        work.completeExceptionally(new IOException(REASON));

        assertThat(reported.getNow(null)).hasMessage(REASON);
    }

    @Test
    void an_interrupt_cancels_the_work() {
        AtomicBoolean isCancelled = new AtomicBoolean();
        CompletableFuture<String> future = new CompletableFuture<>();
        for (Object result : new Object[] {future, Mono.never().doOnCancel(() -> isCancelled.set(true))}) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> AsyncResults.await(result)).isInstanceOf(InterruptedException.class);
        }

        assertThat(future).isCancelled();
        assertThat(isCancelled).isTrue();
    }

    @Test
    void reactor_and_reactive_streams_are_optional() throws Exception {
        URL[] path = Stream.of(AsyncResults.class, ResolvableType.class, Log.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            Method await = loader.loadClass(AsyncResults.class.getName()).getDeclaredMethod("await", Object.class);
            await.setAccessible(true);

            await.invoke(null, "an ordinary value");
            assertThatThrownBy(() -> await.invoke(null, CompletableFuture.failedFuture(new IOException(REASON))))
                    .rootCause()
                    .isInstanceOf(IOException.class)
                    .hasMessage(REASON);
        }
    }
}
