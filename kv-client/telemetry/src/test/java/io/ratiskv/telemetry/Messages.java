package io.ratiskv.telemetry;

import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import java.util.Optional;

/** Creates messages as handlers receive them. */
final class Messages {
    static final String TRACE_ID = "0af7651916cd43dd8448eb211c80319c";
    static final String SENDER = "b7ad6b7169203331";

    private Messages() {}

    static ReceivedMessage sentWithin(String traceId, String spanId) {
        Message sent = Message.to("orders").header("traceparent", "00-" + traceId + "-" + spanId + "-01");
        return new ReceivedMessage(sent, 7, 1, 2, 1, "", 1, Optional.empty(), Optional.empty());
    }
}
