package io.ratiskv.spring.internal.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ratiskv.client.Event;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.spring.KvHeader;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Which listener methods are refused at startup, and with which remedy. */
class ListenerRefusalTest {
    @Retention(RetentionPolicy.RUNTIME)
    @interface InBackground {}

    static class AsyncVoid {
        @Async
        @KvListener(queue = "q")
        public void handle(String body) {}
    }

    @Async
    static class AsyncClass {
        @KvListener(queue = "q")
        public void handle(String body) {}
    }

    static class OwnAsyncAnnotation {
        @InBackground
        @KvListener(queue = "q")
        public void handle(String body) {}
    }

    static class AsyncMono {
        @Async
        @KvListener(queue = "q")
        public Mono<String> handle(String body) {
            return Mono.just(body);
        }
    }

    static class Suspends {
        @KvListener(queue = "q")
        public void handle(String body, Continuation continuation) {}
    }

    static class ReturnsFutures {
        @KvListener(queue = "q")
        public List<CompletableFuture<String>> handle(List<String> bodies) {
            return bodies.stream().map(CompletableFuture::completedFuture).toList();
        }
    }

    static class ReturnsNestedMono {
        @KvListener(queue = "q")
        public Mono<Mono<String>> handle(String body) {
            return Mono.just(body).map(Mono::just);
        }
    }

    static class SubscribesItself {
        @KvListener(queue = "q")
        public Disposable handle(String body) {
            return Mono.just(body).subscribe();
        }
    }

    static class BatchAndMessage {
        @KvListener(queue = "q")
        public void handle(List<String> bodies, ReceivedMessage message) {}
    }

    static class Untyped {
        @KvListener(queue = "q")
        public void handle(Object body) {}
    }

    static class UnboundVariable<T> {
        @KvListener(queue = "q")
        public void handle(List<T> bodies) {}
    }

    static class SetOfNumbers {
        @KvListener(queue = "q")
        public void handle(Set<Integer> numbers) {}
    }

    static class TwoBodies {
        @KvListener(queue = "q")
        public void handle(Integer amount, String tenant) {}
    }

    static class TakesTheClient {
        @KvListener(queue = "q")
        public void handle(KvClient client) {}
    }

    static class HeaderOfABatch {
        @KvListener(queue = "q")
        public void handle(List<Integer> amounts, @KvHeader("tenant") String tenant) {}
    }

    static class OptionalPrimitive {
        @KvListener(queue = "q")
        public void handle(@KvHeader(value = "n", required = false) int n) {}
    }

    static class HeaderOfNoTextualType {
        @KvListener(queue = "q")
        public void handle(@KvHeader("n") Runnable n) {}
    }

    static class TooMuchPrefetch {
        @KvListener(queue = "q", prefetch = 1_001)
        public void handle(String body) {}
    }

    static class WatchWithoutDeletions {
        @KvListener(watch = "prices/")
        public void handle(Integer price) {}
    }

    static class FinalBehindAProxy {
        @KvListener(queue = "q")
        public final void handle(String body) {}

        @Async
        public void other() {}
    }

    static class BatchSizeWithoutList {
        @KvListener(queue = "q", batchSize = 10)
        public void handle(String body) {}
    }

    static class NoWorkers {
        @KvListener(queue = "q", workers = 0)
        public void handle(String body) {}
    }

    static class NoDuration {
        @KvListener(queue = "q", extendUpTo = "long")
        public void handle(String body) {}
    }

    static class DeclaresAWatch {
        @KvListener(watch = "prices/", declare = true)
        public void handle(Event event) {}
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                arguments(AsyncVoid.class, "is @Async", "return a CompletableFuture"),
                arguments(AsyncClass.class, "is @Async", "Remove @Async"),
                arguments(OwnAsyncAnnotation.class, "is @Async", "set workers"),
                arguments(AsyncMono.class, "returns no Future", "Remove @Async"),
                arguments(Suspends.class, "suspend function", "runBlocking"),
                arguments(ReturnsFutures.class, "returns java.util.List<", "return one CompletableFuture"),
                arguments(ReturnsNestedMono.class, "would be acknowledged", "return one CompletableFuture"),
                arguments(SubscribesItself.class, "Disposable", "return one CompletableFuture"),
                arguments(BatchAndMessage.class, "parameters", "List<ReceivedMessage>"),
                arguments(Untyped.class, "does not name the type", "JsonNode"),
                arguments(UnboundVariable.class, "does not name the type", "subclass"),
                arguments(SetOfNumbers.class, "a batch or one body", "array"),
                arguments(TwoBodies.class, "several parameters for the body", "@KvHeader"),
                arguments(TakesTheClient.class, "parameters", "the body"),
                arguments(HeaderOfABatch.class, "parameters", "List<ReceivedMessage>"),
                arguments(OptionalPrimitive.class, "cannot be null", "Optional"),
                arguments(HeaderOfNoTextualType.class, "cannot be converted", "String"),
                arguments(TooMuchPrefetch.class, "prefetch", "Correct"),
                arguments(WatchWithoutDeletions.class, "parameters", "KvChange"),
                arguments(FinalBehindAProxy.class, "is final", "Remove final"),
                arguments(BatchSizeWithoutList.class, "takes no batch", "List<ReceivedMessage>"),
                arguments(NoWorkers.class, "workers", "Correct"),
                arguments(NoDuration.class, "extendUpTo = 'long'", "30s"),
                arguments(DeclaresAWatch.class, "settings for a queue", "Remove declare"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void an_unsupported_listener_is_refused_with_its_name_and_a_remedy(Class<?> type, String problem, String remedy) {
        assertThatThrownBy(() -> register(type)).isInstanceOfSatisfying(KvSetupException.class, refusal -> {
            assertThat(refusal).hasMessageContainingAll(type.getSimpleName() + ".handle", problem);
            assertThat(refusal.remedy()).contains(remedy);
        });
    }

    static class AsyncElsewhere {
        @KvListener(queue = "q")
        public boolean handle(String body) {
            return true;
        }

        @Async
        public void other() {}
    }

    static class AsyncWatch {
        @Async
        @KvListener(watch = "prices/")
        public void handle(Event event) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {AsyncElsewhere.class, AsyncWatch.class})
    void async_is_accepted_where_it_cannot_lose_a_message(Class<?> type) {
        KvListeners listeners = register(type);

        List<String> names = new ArrayList<>();
        listeners.observe((name, source) -> names.add(name));
        assertThat(names).containsExactly(type.getSimpleName() + ".handle");
    }

    private static KvListeners register(Class<?> type) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        AsyncAnnotationBeanPostProcessor async = new AsyncAnnotationBeanPostProcessor();
        if (type == OwnAsyncAnnotation.class) {
            async.setAsyncAnnotationType(InBackground.class);
        }
        async.setBeanFactory(beans);
        KvListeners listeners = new KvListeners(
                beans.getBeanProvider(KvClient.class),
                beans.getBeanProvider(KvProperties.class),
                new StandardEnvironment());
        listeners.setBeanFactory(beans);
        listeners.postProcessAfterInitialization(
                async.postProcessAfterInitialization(BeanUtils.instantiateClass(type), "bean"), "bean");
        return listeners;
    }
}
