package io.ratiskv.rabbitmq;

import io.ratiskv.rabbitmq.RouteStatus.State;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Defines the metrics of a route, independently of a metrics library. */
public enum RouteMetric {
    CARRIED_MESSAGES(true, "Messages that the target has confirmed.", RouteStatus::carried),
    RETURNED_MESSAGES(true, "Publications that RabbitMQ returned or refused.", RouteStatus::returned),
    DUPLICATE_MESSAGES(true, "Duplicates from RabbitMQ that were dropped.", RouteStatus::duplicates),
    REJECTED_MESSAGES(true, "Messages that were rejected to RabbitMQ.", RouteStatus::rejected),
    MESSAGES_WITHOUT_ID(true, "Messages from RabbitMQ that had no id.", RouteStatus::withoutId),
    SKIPPED_MESSAGES(false, "Messages that the cluster cannot accept and that stay in RabbitMQ.", RouteStatus::skipped),
    RUNNING_STATE(
            false, "1 while the route is running, otherwise 0.", status -> status.state() == State.RUNNING ? 1 : 0),
    STALLED_SECONDS(
            false,
            "How long the route has been neither running nor forwarding a message.",
            status -> status.stalled().toMillis() / 1e3);

    private final boolean isCounter;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // stateless functions
    private final ToDoubleFunction<RouteStatus> value;

    RouteMetric(boolean isCounter, String description, ToDoubleFunction<RouteStatus> value) {
        this.isCounter = isCounter;
        this.description = description;
        this.value = value;
    }

    /** Returns the name in Micrometer's convention, such as {@code ratiskv.bridge.stalled.seconds}. */
    public String meterName() {
        return "ratiskv.bridge." + name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    /** Returns true for a counter, which only increases, and false for a gauge. */
    public boolean isCounter() {
        return isCounter;
    }

    /** Returns the help text of the metric. */
    public String description() {
        return description;
    }

    /** Returns the value of this metric in the given status. */
    public double of(RouteStatus status) {
        return value.applyAsDouble(status);
    }
}
