package io.ratiskv.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Has a method of a bean called with the messages of a queue, or with changes of keys. Texts may have {@code ${...}}.
 *
 * <pre>
 * {@literal @}KvListener(queue = "orders")
 * void ship(Order order, Transaction tx) { ... }
 *
 * {@literal @}KvListener(watch = "prices/")
 * void changed(KvChange&lt;Price&gt; price) { ... }
 * </pre>
 *
 * <p>A queue listener takes any of the body, {@link io.ratiskv.client.ReceivedMessage}, {@link
 * io.ratiskv.client.Transaction}, values with {@link KvHeader} and a {@code String} with {@link KvRoutingKey}. A batch
 * listener takes a {@code List} of bodies or of messages, and optionally the transaction. {@link
 * io.ratiskv.client.MessageHandler} describes the guarantees.
 *
 * <p>A body is passed unchanged as {@code String}, {@code byte[]} or {@link io.ratiskv.client.Bytes}, and is decoded by
 * {@link KvJson} for every other type. A message that cannot be decoded is dead-lettered at once.
 *
 * <p>A message is acknowledged only after its work has succeeded. If the method returns a {@code CompletionStage}, a {@code
 * Future} or a reactive type such as {@code Mono}, its worker waits until that completes. A method whose outcome cannot be
 * observed, such as {@code @Async void}, is refused at startup with {@link KvSetupException}.
 *
 * <p>A watch listener takes one parameter: {@link KvChange} or {@link io.ratiskv.client.Event}, each change from the
 * start on, or {@link io.ratiskv.client.WatchItem}, everything that a watch delivers, with the present state first.
 * An exception thrown for a change is logged, and the next one follows; what must not be lost belongs into a queue.
 *
 * <p>The bean must be a singleton, and is created at startup even if it is lazy. Calls begin when the application has started. At shutdown, running calls have {@code
 * spring.lifecycle.timeout-per-shutdown-phase} to finish.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface KvListener {
    /** Name of a queue. It must exist, unless it is declared: with {@link #declare}, as a bean, or as properties. */
    String queue() default "";

    /**
     * Creates the queue if it does not exist, with the settings that are declared as a {@link io.ratiskv.client.QueueSpec}
     * bean or as properties, or else with the defaults. An existing queue keeps its settings.
     */
    boolean declare() default false;

    /** How many messages, or batches, are processed at a time: 1 to 1,000. */
    int workers() default 1;

    /** How many messages the listener holds at a time, up to 1,000; never fewer than its workers need. */
    int prefetch() default 0;

    /** The name of a {@link KvErrorHandler} bean. */
    String errorHandler() default "";

    /** Exceptions, with their subclasses, that make the message a dead letter at once. */
    Class<? extends Throwable>[] noRetryOn() default {};

    /** How long a call may run in total if it needs more than the queue's handler time, such as {@code 2h}. */
    String extendUpTo() default "";

    /** The most messages in one call of a batch listener; workers times this is at most 1,000. 0 = up to 100. */
    int batchSize() default 0;

    /** How long a batch listener waits for a batch to fill, such as {@code 2s}, up to a minute; empty = no wait. */
    String batchWait() default "";

    /** What the keys begin with. */
    String watch() default "";
}
