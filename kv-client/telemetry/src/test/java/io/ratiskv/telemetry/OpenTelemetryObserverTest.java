package io.ratiskv.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.ratiskv.client.ClientObserver.Observation;
import io.ratiskv.client.UnavailableException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OpenTelemetryObserverTest {
    @RegisterExtension
    static final OpenTelemetryExtension telemetry = OpenTelemetryExtension.create();

    private OpenTelemetryObserver observer;

    /** Not earlier, because the extension discards all metrics that were created before the test. */
    @BeforeEach
    void create() {
        observer = new OpenTelemetryObserver(telemetry.getOpenTelemetry());
    }

    @Test
    void a_call_is_a_span_with_its_operation_outcome_and_retries() {
        Observation put = observer.call("put");
        put.retried();
        put.ended(2, new UnavailableException("nobody answers", List.of(), null));

        SpanData span = telemetry.getSpans().get(0);
        assertThat(span.getName()).isEqualTo("put");
        assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
        assertThat(span.getEvents()).hasSize(1);
        assertThat(text(span, "db.system.name")).isEqualTo("ratis-kv");
        assertThat(text(span, "db.operation.name")).isEqualTo("put");
        assertThat(text(span, "ratis_kv.outcome")).isEqualTo("not_applied");
        assertThat(span.getAttributes().get(AttributeKey.longKey("ratis_kv.retries")))
                .isEqualTo(1);
        assertThat(telemetry.getMetrics()).anySatisfy(metric -> {
            assertThat(metric.getName()).isEqualTo("db.client.operation.duration");
            assertThat(metric.getHistogramData().getPoints()).isNotEmpty();
        });
    }

    @Test
    void the_trace_parent_sent_to_members_identifies_the_span_of_the_call() {
        Observation get = observer.call("range");
        String given = get.traceParent();
        get.ended(1, null);

        SpanData span = telemetry.getSpans().get(0);
        assertThat(given).startsWith("00-" + span.getTraceId() + "-" + span.getSpanId() + "-");
    }

    @Test
    void a_message_span_continues_the_trace_of_the_sender_and_is_the_parent_of_handler_calls() {
        Observation work = observer.message(Messages.sentWithin(Messages.TRACE_ID, Messages.SENDER));
        observer.call("commit").ended(1, null);
        work.ended(2, null);

        assertThat(Span.current().getSpanContext().isValid()).isFalse();
        SpanData call = telemetry.getSpans().get(0);
        SpanData message = telemetry.getSpans().get(1);
        assertThat(message.getName()).isEqualTo("process orders");
        assertThat(message.getTraceId()).isEqualTo(Messages.TRACE_ID);
        assertThat(message.getParentSpanId()).isEqualTo(Messages.SENDER);
        assertThat(text(message, "messaging.destination.name")).isEqualTo("orders");
        assertThat(call.getParentSpanId()).isEqualTo(message.getSpanId());
    }

    @Test
    void a_lease_keep_alive_creates_no_span() {
        observer.call("lease_keep_alive").ended(1, null);

        assertThat(telemetry.getSpans()).isEmpty();
    }

    private static String text(SpanData span, String name) {
        return span.getAttributes().get(AttributeKey.stringKey(name));
    }
}
