package io.ratiskv.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation.Context;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.ratiskv.client.ClientObserver.Observation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MicrometerObserverTest {
    private static final String TRACE = "00-" + Messages.TRACE_ID + "-" + Messages.SENDER + "-01";

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final Tracing tracing = new Tracing();
    private final MicrometerObserver observer = new MicrometerObserver(registry());

    @SuppressWarnings("deprecation") // the handler's constructor, which the starter uses too
    private ObservationRegistry registry() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig()
                .observationHandler(new DefaultMeterObservationHandler(meters))
                .observationHandler(tracing);
        return registry;
    }

    /** Writes and reads headers as a tracing library does. */
    private static final class Tracing implements ObservationHandler<Context> {
        final List<String> received = new ArrayList<>();

        @Override
        public void onStart(Context context) {
            if (context instanceof SenderContext<?> sender) {
                send(sender);
            } else if (context instanceof ReceiverContext<?> receiver) {
                receive(receiver);
            }
        }

        private static <C> void send(SenderContext<C> sender) {
            sender.getSetter().set(sender.getCarrier(), "traceparent", TRACE);
        }

        private <C> void receive(ReceiverContext<C> receiver) {
            received.add(receiver.getGetter().get(receiver.getCarrier(), "traceparent"));
        }

        @Override
        public boolean supportsContext(Context context) {
            return true;
        }
    }

    @Test
    void calls_are_timed_by_operation_and_outcome_and_their_retries_counted() {
        Observation put = observer.call("put");
        put.retried();
        put.ended(2, null);

        assertThat(meters.get("ratis.kv.client.calls")
                        .tag("db.operation.name", "put")
                        .tag("ratis_kv.outcome", "success")
                        .timer()
                        .count())
                .isEqualTo(1);
        assertThat(meters.get("ratis.kv.client.calls.retry")
                        .tag("db.operation.name", "put")
                        .counter()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void the_trace_parent_is_propagated_to_calls_and_extracted_from_messages() {
        assertThat(observer.call("put").traceParent()).isEqualTo(TRACE);

        observer.message(Messages.sentWithin(Messages.TRACE_ID, Messages.SENDER))
                .ended(1, null);

        assertThat(tracing.received).containsExactly(TRACE);
        assertThat(meters.get("ratis.kv.client.messages")
                        .tag("messaging.destination.name", "orders")
                        .timer()
                        .count())
                .isEqualTo(1);
    }
}
