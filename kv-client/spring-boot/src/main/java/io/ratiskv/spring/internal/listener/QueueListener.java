package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.BatchHandler;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.Queues;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Transaction;
import io.ratiskv.spring.KvErrorHandler;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.UndecodableMessageException;
import io.ratiskv.spring.internal.support.AsyncResults;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.ResolvableType;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

/** Calls a method with the messages of a queue, one by one or in batches. */
final class QueueListener implements Listener {
    private static final Logger LOG = LoggerFactory.getLogger(KvListener.class);

    private static final int BATCH_SIZE = 100;
    /** The most messages that a consumer can hold. */
    private static final int MESSAGES_MAX = 1_000;

    private static final String RETURN_A_RESULT = "Finish the work before the method returns, or return one"
            + " CompletableFuture or Mono that completes when all of the work has ended.";

    private final ListenerMethod method;
    private final BeanFactory beans;
    private final boolean declares;
    private final boolean isTemporary;
    private final String topic;
    private final List<String> patterns;
    private final MessageArguments arguments;
    private final String errorHandler;
    private final Consume consume;
    private volatile @Nullable ConsumeHandle consumer;

    /**
     * @param placeholders resolves {@code ${...}}
     * @throws KvSetupException if the method or the settings are not supported
     */
    QueueListener(
            ListenerMethod method,
            KvListener settings,
            UnaryOperator<String> placeholders,
            BeanFactory beans,
            Supplier<KvJson> json) {
        this.method = method;
        this.beans = beans;
        this.declares = settings.declare();
        this.isTemporary = settings.temporary();
        this.topic = placeholders.apply(settings.topic());
        this.patterns = Stream.of(settings.patterns()).map(placeholders).toList();
        if (topic.isEmpty() && !patterns.isEmpty()) {
            throw method.refusal("sets patterns, but no topic.", "Set topic, or remove patterns.");
        }
        this.arguments = new MessageArguments(method, placeholders, json);
        this.errorHandler = placeholders.apply(settings.errorHandler());
        requireObservableOutcome();
        try {
            this.consume = consume(settings, placeholders);
        } catch (InvalidRequestException invalid) {
            throw method.refusal("has an invalid setting: " + invalid.getMessage(), "Correct the annotation.", invalid);
        }
    }

    /** Whether it creates its queue. */
    boolean declares() {
        return declares;
    }

    boolean isTemporary() {
        return isTemporary;
    }

    private void requireObservableOutcome() {
        boolean isWoven = beans.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME);
        boolean isAsync = method.hasAsyncProxy() || (isWoven && method.hasAsyncAnnotation());
        if (isAsync && !Future.class.isAssignableFrom(method.result().getParameterType())) {
            throw method.refusal(
                    "is @Async and returns no Future, so a message would be acknowledged before its work has succeeded.",
                    "Remove @Async and set workers to process messages in parallel, or return a CompletableFuture.");
        }
        if (isAsync) {
            LOG.warn(
                    "@KvListener on {} is @Async: time in the executor's queue counts as handler time, so messages can"
                            + " fail without having run. Remove @Async and set workers, or give the executor a thread"
                            + " for each worker.",
                    method.name());
        }
        ResolvableType result = ResolvableType.forMethodParameter(method.result());
        if (AsyncResults.hidesWork(result)) {
            throw unobservable(result);
        }
    }

    private KvSetupException unobservable(ResolvableType result) {
        return method.refusal(
                "returns " + result + ", so a message would be acknowledged before its work has succeeded.",
                RETURN_A_RESULT);
    }

    private Consume consume(KvListener settings, UnaryOperator<String> placeholders) {
        Consume plain = Consume.from(placeholders.apply(settings.queue()))
                .workers(settings.workers())
                .noRetryOn(settings.noRetryOn())
                .noRetryOn(UndecodableMessageException.class, ListenerErrors.DeadLetterException.class);
        Consume paced = settings.throttleRedeliveries() ? plain.throttleRedeliveries() : plain;
        Consume prefetching = settings.prefetch() == 0 ? paced : paced.prefetch(settings.prefetch());
        Consume extending = duration("extendUpTo", placeholders.apply(settings.extendUpTo()))
                .map(prefetching::extendUpTo)
                .orElse(prefetching);
        Optional<Duration> wait = duration("batchWait", placeholders.apply(settings.batchWait()));
        if (arguments.isBatch()) {
            int size = settings.batchSize() != 0
                    ? settings.batchSize()
                    : Math.min(BATCH_SIZE, MESSAGES_MAX / settings.workers());
            return extending.batch(size, wait.orElse(Duration.ZERO));
        }
        if (settings.batchSize() != 0 || wait.isPresent()) {
            throw method.refusal(
                    "sets batchSize or batchWait, but takes no batch.",
                    "Give it a List of bodies, or List<ReceivedMessage>.");
        }
        return extending;
    }

    private Optional<Duration> duration(String attribute, String text) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(DurationStyle.detectAndParse(text));
        } catch (IllegalArgumentException malformed) {
            throw method.refusal(
                    "has " + attribute + " = '" + text + "', which is not a duration.",
                    "Use a value such as 500ms, 30s, 5m or 2h.",
                    malformed);
        }
    }

    @Override
    public String name() {
        return method.name();
    }

    @Override
    public String source() {
        return consume.queue();
    }

    @Override
    public @Nullable AutoCloseable open(KvClient db, Duration shutdownTimeout) {
        Queues queues = db.queues();
        if (queues == null) {
            return null;
        }
        arguments.requireMapper();
        Optional<KvErrorHandler> errors = errorHandler();
        KvDeclarations declarations = beans.getBean(KvDeclarations.class);
        declarations.ensure();
        if (isTemporary) {
            beans.getBean(TemporaryQueues.class).add(this, lease -> {
                declarations.declareTemporary(queues, source(), lease);
                bind(db);
            });
        } else {
            if (declares) {
                declarations.requireQueue(queues, source());
            }
            bind(db);
        }
        // A worker that waits for a result must not occupy the client's executor, on which the result may complete. The
        // pool has no threads until it is used, and the consumer limits its tasks.
        ExecutorService threads = Executors.newCachedThreadPool(threadFactory());
        boolean waits = AsyncResults.isAwaitable(method.result().getParameterType());
        ConsumeHandle opened = register(queues, waits ? consume.executor(threads) : consume, errors);
        consumer = opened;
        return () -> {
            consumer = null;
            if (opened != null) { // The queues are a mock.
                opened.close(shutdownTimeout);
            }
            threads.shutdown();
            if (isTemporary) {
                beans.getBean(TemporaryQueues.class).remove(this);
            }
        };
    }

    private void bind(KvClient db) {
        if (!topic.isEmpty()) {
            (patterns.isEmpty() ? List.of(Binding.ALL) : patterns)
                    .forEach(pattern -> KvDeclarations.requireBinding(db, new Binding(topic, source(), pattern)));
        }
    }

    private ThreadFactory threadFactory() {
        CustomizableThreadFactory factory = new CustomizableThreadFactory("kv-listener-" + source() + "-");
        factory.setDaemon(true);
        return factory;
    }

    private Optional<KvErrorHandler> errorHandler() {
        try {
            return errorHandler.isEmpty()
                    ? Optional.empty()
                    : Optional.of(beans.getBean(errorHandler, KvErrorHandler.class));
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException missing) {
            throw method.refusal(
                    "names the error handler '" + errorHandler + "', which is not a bean of type KvErrorHandler.",
                    "Define that bean, or correct errorHandler.",
                    missing);
        }
    }

    private ConsumeHandle register(Queues queues, Consume settings, Optional<KvErrorHandler> errors) {
        KvPositions positions = beans.getBeanProvider(KvPositions.class).getIfAvailable();
        BatchHandler listener = positions == null ? this::handle : ListenerPositions.around(this::handle, positions);
        BatchHandler handler = (messages, tx) -> {
            try {
                listener.handle(messages, tx);
            } catch (Throwable failure) {
                // The consumer splits a failed batch until the message that causes the failure is alone.
                if (messages.size() == 1 && errors.isPresent()) {
                    ListenerErrors.consult(errors.get(), messages.get(0), failure);
                }
                throw failure;
            }
        };
        try {
            return arguments.isBatch()
                    ? queues.consumeBatches(settings, handler)
                    : queues.consume(settings, (message, tx) -> handler.handle(List.of(message), tx));
        } catch (QueueNotFoundException missing) {
            throw new KvSetupException(
                    "There is no queue '" + source() + "', which @KvListener on " + name() + " names.",
                    "Set declare = true, declare it as a QueueSpec bean, or create it with 'kvctl queue define "
                            + source() + "'.",
                    missing);
        }
    }

    /** Returns only if the work has succeeded. */
    private void handle(List<ReceivedMessage> messages, Transaction tx) throws Exception {
        Object result = method.callAndAwait(arguments.of(messages, tx));
        // A declared type such as Object did not show this at startup.
        if (result != null && AsyncResults.isUnobservable(result.getClass())) {
            throw unobservable(ResolvableType.forClass(result.getClass()));
        }
    }

    @Override
    public Optional<String> trouble() {
        Optional<String> lost =
                isTemporary ? beans.getBean(TemporaryQueues.class).trouble(this) : Optional.empty();
        return lost.or(() ->
                Optional.ofNullable(consumer).flatMap(ConsumeHandle::trouble).map(KvException::getMessage));
    }
}
