package io.ratiskv.telemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.ReceivedMessage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records the client's calls and processed messages as OpenTelemetry spans, and in the histograms
 * {@code db.client.operation.duration} and {@code messaging.process.duration}. The trace context is propagated with
 * calls and messages.
 */
public final class OpenTelemetryObserver implements ClientObserver {
    static final String SCOPE = "io.ratiskv.client";

    private static final AttributeKey<String> DB_SYSTEM = AttributeKey.stringKey(Names.DB_SYSTEM);
    private static final AttributeKey<String> DB_OPERATION = AttributeKey.stringKey(Names.DB_OPERATION);
    private static final AttributeKey<String> MESSAGING_SYSTEM = AttributeKey.stringKey(Names.MESSAGING_SYSTEM);
    private static final AttributeKey<String> DESTINATION = AttributeKey.stringKey(Names.MESSAGING_DESTINATION);
    private static final AttributeKey<String> OPERATION = AttributeKey.stringKey(Names.MESSAGING_OPERATION);
    private static final AttributeKey<String> OPERATION_TYPE = AttributeKey.stringKey(Names.MESSAGING_OPERATION_TYPE);
    private static final AttributeKey<String> MESSAGE_ID = AttributeKey.stringKey(Names.MESSAGE_ID);
    private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey(Names.OUTCOME);
    private static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");
    private static final AttributeKey<Long> RETRIES = AttributeKey.longKey(Names.RETRIES);
    private static final AttributeKey<Long> DELIVERIES = AttributeKey.longKey(Names.DELIVERIES);

    /** The bucket boundaries that the conventions recommend for both metrics. */
    private static final List<Double> BUCKETS = List.of(0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1.0, 5.0, 10.0);

    private static final Observation NOTHING = (attempts, failure) -> {};

    private static final TextMapGetter<ReceivedMessage> HEADERS = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // older versions of OpenTelemetry require this method
        public Iterable<String> keys(ReceivedMessage message) {
            return message.sent().headers().keySet();
        }

        @Override
        public @Nullable String get(@Nullable ReceivedMessage message, String name) {
            return message == null ? null : message.header(name).orElse(null);
        }
    };

    private final Tracer tracer;
    private final DoubleHistogram calls;
    private final DoubleHistogram messages;

    /** Creates an observer that reports to the given OpenTelemetry instance. */
    public OpenTelemetryObserver(OpenTelemetry telemetry) {
        Meter meter = telemetry.getMeter(SCOPE);
        this.tracer = telemetry.getTracer(SCOPE);
        this.calls = histogram(
                meter, "db.client.operation.duration", "Duration of calls to the cluster, including retries.");
        this.messages = histogram(meter, "messaging.process.duration", "Duration of processing a message.");
    }

    private static DoubleHistogram histogram(Meter meter, String name, String description) {
        return meter.histogramBuilder(name)
                .setDescription(description)
                .setUnit("s")
                .setExplicitBucketBoundariesAdvice(BUCKETS)
                .build();
    }

    @Override
    public Observation call(String operation) {
        if (Names.isBackground(operation)) {
            return NOTHING;
        }
        Attributes attributes = Attributes.of(DB_SYSTEM, Names.SYSTEM, DB_OPERATION, operation);
        Timed call = new Timed(
                tracer.spanBuilder(operation)
                        .setSpanKind(SpanKind.CLIENT)
                        .setAllAttributes(attributes)
                        .startSpan(),
                attributes,
                calls);
        return new Observation() {
            @Override
            public void retried() {
                call.span.addEvent("retry");
            }

            @Override
            public @Nullable String traceParent() {
                SpanContext context = call.span.getSpanContext();
                return context.isValid()
                        ? "00-" + context.getTraceId() + "-" + context.getSpanId() + "-"
                                + context.getTraceFlags().asHex()
                        : null;
            }

            @Override
            public void ended(int attempts, @Nullable Throwable failure) {
                call.span.setAttribute(RETRIES, Math.max(0, attempts - 1));
                call.end(failure);
            }
        };
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // the scope ends with the observation
    public Observation message(ReceivedMessage message) {
        String queue = message.sent().queue();
        Attributes attributes = Attributes.of(
                MESSAGING_SYSTEM,
                Names.SYSTEM,
                DESTINATION,
                queue,
                OPERATION,
                Names.PROCESS,
                OPERATION_TYPE,
                Names.PROCESS);
        // Always the W3C format, regardless of the application's propagators, because the client writes the header in
        // it.
        Context sender = W3CTraceContextPropagator.getInstance().extract(Context.current(), message, HEADERS);
        Timed work = new Timed(
                tracer.spanBuilder(Names.PROCESS + " " + queue)
                        .setSpanKind(SpanKind.CONSUMER)
                        .setParent(sender)
                        .setAllAttributes(attributes)
                        .setAttribute(MESSAGE_ID, Long.toString(message.id()))
                        .startSpan(),
                attributes,
                messages);
        // The handler's own work becomes part of this span.
        Scope scope = work.span.makeCurrent();
        return (deliveries, failure) -> {
            scope.close();
            work.span.setAttribute(DELIVERIES, deliveries);
            work.end(failure);
        };
    }

    /** A span, and the histogram that records its duration. */
    private static final class Timed {
        private final long beginNanos = System.nanoTime();
        private final Span span;
        private final Attributes attributes;
        private final DoubleHistogram times;

        Timed(Span span, Attributes attributes, DoubleHistogram times) {
            this.span = span;
            this.attributes = attributes;
            this.times = times;
        }

        void end(@Nullable Throwable failure) {
            AttributesBuilder all = attributes.toBuilder().put(OUTCOME, Names.outcome(failure));
            span.setAttribute(OUTCOME, Names.outcome(failure));
            if (failure != null) {
                String type = failure.getClass().getName();
                all.put(ERROR_TYPE, type);
                span.setAttribute(ERROR_TYPE, type);
                span.setStatus(StatusCode.ERROR, String.valueOf(failure.getMessage()));
            }
            times.record((System.nanoTime() - beginNanos) / (double) TimeUnit.SECONDS.toNanos(1), all.build());
            span.end();
        }
    }
}
