package io.ratiskv.telemetry;

import io.micrometer.observation.Observation.Event;
import io.micrometer.observation.Observation.Scope;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.ReceivedMessage;
import org.jspecify.annotations.Nullable;

/**
 * Records the client's calls and processed messages as the Micrometer observations {@value #CALLS} and
 * {@value #MESSAGES}. The handlers of the registry turn them into timers, retry counters and spans. The trace context
 * is propagated with calls and messages.
 */
public final class MicrometerObserver implements ClientObserver {
    static final String CALLS = "ratis.kv.client.calls";
    static final String MESSAGES = "ratis.kv.client.messages";

    private static final Event RETRY = Event.of("retry", "sent again");
    private static final Observation NOTHING = (attempts, failure) -> {};

    private final ObservationRegistry registry;

    /** Creates an observer that reports to the given registry. */
    public MicrometerObserver(ObservationRegistry registry) {
        this.registry = registry;
    }

    /** The carrier into which a tracing library writes the headers of a call. */
    private static final class Headers {
        private @Nullable String traceParent;

        void set(String name, String value) {
            if (name.equalsIgnoreCase("traceparent")) {
                traceParent = value;
            }
        }
    }

    @Override
    public Observation call(String operation) {
        if (Names.isBackground(operation)) {
            return NOTHING;
        }
        Headers headers = new Headers();
        SenderContext<Headers> context = new SenderContext<>(
                (carrier, name, value) -> {
                    if (carrier != null) {
                        carrier.set(name, value);
                    }
                },
                Kind.CLIENT);
        context.setCarrier(headers);
        context.setRemoteServiceName(Names.SYSTEM);
        io.micrometer.observation.Observation call = io.micrometer.observation.Observation.createNotStarted(
                        CALLS, () -> context, registry)
                .contextualName(operation)
                .lowCardinalityKeyValue(Names.DB_SYSTEM, Names.SYSTEM)
                .lowCardinalityKeyValue(Names.DB_OPERATION, operation)
                .start();
        return new Observation() {
            @Override
            public void retried() {
                call.event(RETRY);
            }

            @Override
            public @Nullable String traceParent() {
                return headers.traceParent;
            }

            @Override
            public void ended(int attempts, @Nullable Throwable failure) {
                call.highCardinalityKeyValue(Names.RETRIES, Integer.toString(Math.max(0, attempts - 1)));
                end(call, failure);
            }
        };
    }

    @Override
    public Observation message(ReceivedMessage message) {
        ReceiverContext<ReceivedMessage> context =
                new ReceiverContext<>((carrier, name) -> carrier.header(name).orElse(null), Kind.CONSUMER);
        context.setCarrier(message);
        context.setRemoteServiceName(Names.SYSTEM);
        String queue = message.sent().queue();
        io.micrometer.observation.Observation work = io.micrometer.observation.Observation.createNotStarted(
                        MESSAGES, () -> context, registry)
                .contextualName(Names.PROCESS + " " + queue)
                .lowCardinalityKeyValue(Names.MESSAGING_SYSTEM, Names.SYSTEM)
                .lowCardinalityKeyValue(Names.MESSAGING_DESTINATION, queue)
                .lowCardinalityKeyValue(Names.MESSAGING_OPERATION, Names.PROCESS)
                .highCardinalityKeyValue(Names.MESSAGE_ID, Long.toString(message.id()))
                .start();
        // The handler's own work becomes part of this observation.
        Scope scope = work.openScope();
        return (deliveries, failure) -> {
            scope.close();
            work.highCardinalityKeyValue(Names.DELIVERIES, Integer.toString(deliveries));
            end(work, failure);
        };
    }

    private static void end(io.micrometer.observation.Observation observation, @Nullable Throwable failure) {
        observation.lowCardinalityKeyValue(Names.OUTCOME, Names.outcome(failure));
        if (failure != null) {
            observation.error(failure);
        }
        observation.stop();
    }
}
