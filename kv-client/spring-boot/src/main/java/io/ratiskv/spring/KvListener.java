package io.ratiskv.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a bean that is called with the messages of a queue, or with changes of keys. String attributes may
 * contain <code>${...}</code> placeholders.
 *
 * <pre>
 * {@literal @}KvListener(queue = "orders")
 * void ship(Order order, Transaction tx) { ... }
 *
 * {@literal @}KvListener(watch = "prices/")
 * void changed(KvChange&lt;Price&gt; price) { ... }
 * </pre>
 *
 * <p>A queue listener takes any of the following: the body, the {@link io.ratiskv.client.ReceivedMessage}, the
 * {@link io.ratiskv.client.Transaction} that acknowledges it, parameters with {@link KvHeader}, and a {@code String}
 * with {@link KvRoutingKey}. A batch listener takes a {@code List} of bodies or of messages, and optionally the
 * transaction. {@link io.ratiskv.client.MessageHandler} describes the delivery guarantees.
 *
 * <p>A body is passed unchanged as {@code String}, {@code byte[]} or {@link io.ratiskv.client.Bytes}, and is decoded by
 * {@link KvJson} for every other type. A message that cannot be decoded is dead-lettered immediately.
 *
 * <p>A message is acknowledged only after its work has succeeded. If the method returns a {@code CompletionStage}, a
 * {@code Future} or a reactive type such as {@code Mono}, its worker waits until the result completes. A method whose
 * outcome cannot be observed, such as {@code @Async void}, is rejected at startup with {@link KvSetupException}.
 *
 * <p>A watch listener takes one parameter. With {@link KvChange} or {@link io.ratiskv.client.Event}, it receives every
 * change after the application has started and connected. If changes were compacted before it could receive them, or
 * the cluster was restored, it receives one change for each key that differs. With {@link io.ratiskv.client.WatchItem},
 * it receives the current state first, and then everything else that a watch delivers. If the method throws an
 * exception, the error is logged and the listener continues with the next change, so use a queue for work that must not
 * be lost.
 *
 * <p>The bean must be a singleton, and is created at startup even if it is lazy. The first call is made when the
 * application has started. At shutdown, running calls have {@code spring.lifecycle.timeout-per-shutdown-phase} to
 * finish.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface KvListener {
    /**
     * The name of the queue to consume. The queue must exist, unless it is declared with {@link #declare}, as a bean,
     * or as properties. Set either this attribute or {@link #watch}.
     */
    String queue() default "";

    /**
     * Whether to create the queue if it does not exist. It gets the settings that are declared as a
     * {@link io.ratiskv.client.QueueSpec} bean or as properties, or the defaults if there are none. An existing queue
     * keeps its settings.
     */
    boolean declare() default false;

    /**
     * Whether the queue belongs to this instance of the application, and so needs a name that no other instance uses. It
     * is created at startup, and deleted with its messages at shutdown or 15 seconds after a crash. If a running instance
     * loses its lease, the queue is created again; see {@link KvQueueRecreatedEvent}.
     */
    boolean temporary() default false;

    /** A topic to which the queue is bound at startup; none by default. */
    String topic() default "";

    /** The {@linkplain io.ratiskv.client.Binding patterns} of routing keys for {@link #topic}; by default, all match. */
    String[] patterns() default {};

    /** The number of messages, or batches, that are processed concurrently: 1 to 1,000. */
    int workers() default 1;

    /**
     * The number of messages that the listener holds at a time, up to 1,000. It never holds fewer than its workers
     * need, which is also the default.
     */
    int prefetch() default 0;

    /** The name of the {@link KvErrorHandler} bean that handles this listener's failures; none by default. */
    String errorHandler() default "";

    /**
     * The exceptions, including their subclasses, after which the message is dead-lettered immediately instead of
     * retried.
     */
    Class<? extends Throwable>[] noRetryOn() default {};

    /**
     * The total time that a call may run if it needs more than the queue's handler time, such as {@code 2h}. By
     * default, the handler time applies.
     */
    String extendUpTo() default "";

    /** Whether to bound the work while no message succeeds; see {@link io.ratiskv.client.Consume#throttleRedeliveries}. */
    boolean throttleRedeliveries() default false;

    /**
     * The maximum number of messages in one call of a batch listener. Multiplied by {@link #workers}, it must not
     * exceed 1,000. The default, 0, means up to 100.
     */
    int batchSize() default 0;

    /**
     * How long a batch listener waits for a batch to fill, such as {@code 2s}, up to one minute. By default it does not
     * wait.
     */
    String batchWait() default "";

    /** The prefix of the keys to watch. Set either this attribute or {@link #queue}. */
    String watch() default "";
}
