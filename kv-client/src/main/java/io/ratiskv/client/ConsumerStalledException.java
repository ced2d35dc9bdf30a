package io.ratiskv.client;

import java.util.List;

/**
 * Reports that a consumer is stalled by its own application: handlers hang, fail continuously or do not start, or the
 * application does not take messages. {@link ConsumeHandle#trouble} and {@link ConsumerState#trouble} return this
 * exception; no call throws it.
 */
public final class ConsumerStalledException extends UnavailableException {
    private static final long serialVersionUID = 1;

    private final String queue;

    public ConsumerStalledException(String queue, String reason) {
        super("the consumer of queue " + queue + " is stalled: " + reason, List.of(), null);
        this.queue = queue;
    }

    /** Returns the queue of the stalled consumer. */
    public String queue() {
        return queue;
    }
}
