package io.ratiskv.spring.internal.support;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Waits for the work that a listener's return value stands for, and recognizes return types for which that is
 * impossible.
 */
public final class AsyncResults {
    private static final boolean HAS_REACTIVE_STREAMS =
            ClassUtils.isPresent("org.reactivestreams.Publisher", AsyncResults.class.getClassLoader());

    /**
     * Types that represent work that has not started or not finished. They are listed by name, because most of the
     * libraries are absent.
     */
    private static final Set<String> PENDING_WORK = Set.of(
            "java.lang.Runnable",
            "java.util.concurrent.Callable",
            "java.util.stream.BaseStream",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "reactor.core.Disposable",
            "io.reactivex.rxjava3.disposables.Disposable",
            "io.vertx.core.Future",
            "kotlinx.coroutines.Job",
            "kotlinx.coroutines.flow.Flow",
            "scala.concurrent.Future");

    /** Type arguments may refer to themselves. */
    private static final int NESTING_MAX = 4;

    private AsyncResults() {}

    /** Whether a value of this type is, or contains, unfinished work that {@link #await} does not wait for. */
    public static boolean hidesWork(ResolvableType type) {
        return isUnobservable(type.toClass()) || containsWork(type, NESTING_MAX);
    }

    /** Whether a value of this class is unfinished work that {@link #await} does not wait for. */
    public static boolean isUnobservable(Class<?> type) {
        return !isAwaitable(type) && isPendingWork(type);
    }

    private static boolean containsWork(ResolvableType type, int depth) {
        List<ResolvableType> contents = type.isArray() ? List.of(type.getComponentType()) : List.of(type.getGenerics());
        return depth > 0
                && contents.stream().anyMatch(inner -> isAwaitable(inner.toClass()) || containsWork(inner, depth - 1));
    }

    /** Whether this is the hidden parameter of a Kotlin suspend function. */
    public static boolean isContinuation(Class<?> parameter) {
        return parameter.getName().equals("kotlin.coroutines.Continuation");
    }

    public static boolean isAwaitable(Class<?> type) {
        return CompletionStage.class.isAssignableFrom(type)
                || Future.class.isAssignableFrom(type)
                || Flow.Publisher.class.isAssignableFrom(type)
                || (HAS_REACTIVE_STREAMS && Reactive.supports(type));
    }

    private static boolean isPendingWork(Class<?> type) {
        List<Class<?>> supertypes = new ArrayList<>(Arrays.asList(type.getInterfaces()));
        if (type.getSuperclass() != null) {
            supertypes.add(type.getSuperclass());
        }
        return PENDING_WORK.contains(type.getName()) || supertypes.stream().anyMatch(AsyncResults::isPendingWork);
    }

    /**
     * Waits until the work has succeeded, and returns immediately for an ordinary value. The client limits the wait: it
     * interrupts a worker whose delivery is revoked or whose consumer is closed. The work is then cancelled.
     *
     * @throws ExecutionException with the failure of the work
     */
    public static void await(@Nullable Object result) throws InterruptedException, ExecutionException {
        // The value of a CompletableFuture<?> can be another future.
        Object pending = result;
        for (int depth = 0; depth <= NESTING_MAX && pending != null && isAwaitable(pending.getClass()); depth++) {
            Future<?> work = asFuture(pending);
            try {
                pending = work.get();
            } catch (InterruptedException stopped) {
                work.cancel(true);
                throw stopped;
            }
        }
    }

    /** Subscribes to a publisher, and reports its failure or that of a stage, without waiting. */
    @SuppressWarnings("FutureReturnValueIgnored") // the failure goes to onFailure
    public static void follow(@Nullable Object result, Consumer<Throwable> onFailure) {
        if (result != null && isAwaitable(result.getClass()) && asFuture(result) instanceof CompletionStage<?> stage) {
            stage.whenComplete((value, failure) -> {
                if (failure != null) {
                    onFailure.accept(failure);
                }
            });
        }
    }

    private static Future<?> asFuture(Object result) {
        // Checked first, because a minimal stage is a Future whose methods throw.
        if (result instanceof CompletionStage<?> stage) {
            return stage.toCompletableFuture();
        }
        if (result instanceof Future<?> future) {
            return future;
        }
        Completion completion = new Completion();
        (result instanceof Flow.Publisher<?> publisher ? publisher : Reactive.asFlow(result)).subscribe(completion);
        return completion.ended;
    }

    /** Discards all items, and reports how the stream ends. */
    private static final class Completion implements Flow.Subscriber<Object> {
        private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the outcome is read from ended
        public void onSubscribe(Flow.Subscription subscription) {
            ended.whenComplete((nothing, failure) -> {
                if (ended.isCancelled()) {
                    subscription.cancel();
                }
            });
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Object item) {}

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            ended.complete(null);
        }
    }

    /**
     * Publishers, and what Spring adapts to them: Reactor, RxJava, Mutiny. Loaded only if Reactive Streams is present.
     */
    private static final class Reactive {
        private Reactive() {}

        static boolean supports(Class<?> type) {
            return Publisher.class.isAssignableFrom(type)
                    || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
        }

        static Flow.Publisher<?> asFlow(Object result) {
            Publisher<?> publisher = result instanceof Publisher<?> plain
                    ? plain
                    : requireNonNull(ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass()))
                            .toPublisher(result);
            return FlowAdapters.toFlowPublisher(publisher);
        }
    }
}
