package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Request;
import io.ratiskv.server.audit.AuditLog;
import io.ratiskv.server.audit.RequestAudit;
import org.junit.jupiter.api.Test;

class PendingReplyTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @Test
    void a_valid_w3c_traceparent_is_accepted_and_malformed_values_are_dropped() {
        assertThat(traceOf(TRACE)).isEqualTo(TRACE);
        assertThat(traceOf("")).isEmpty();
        assertThat(traceOf(TRACE + "\nERROR all is lost")).isEmpty();
        assertThat(traceOf("x".repeat(100_000))).isEmpty();
    }

    private static String traceOf(String traceParent) {
        Request request =
                Request.newBuilder().setRequestId(7).setTraceParent(traceParent).build();
        return new PendingReply(null, request, FrontEndObserver.NONE, new RequestAudit(AuditLog.NONE), 0)
                .origin()
                .traceParent();
    }
}
