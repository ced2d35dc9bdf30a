package io.ratiskv.cli.console.http;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * What a request is answered. Immutable.
 *
 * @param body stays here if the status is 304, or only the head is asked for
 * @param events follow the head one by one, each as soon as the browser has taken the one before; then there is no body
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record WebAnswer(int status, Map<String, String> headers, byte[] body, Optional<Flow.Publisher<String>> events) {
    private static final String TYPE = "Content-Type";

    public static WebAnswer of(int status, String type, byte[] body) {
        return new WebAnswer(status, Map.of(TYPE, type), body, Optional.empty());
    }

    public static WebAnswer json(int status, String json) {
        return of(status, "application/json", json.getBytes(StandardCharsets.UTF_8))
                .with("Cache-Control", "no-store");
    }

    /** Server-sent events, each as it is sent, with the empty line at its end. Proxies must neither buffer nor compress them. */
    public static WebAnswer stream(Flow.Publisher<String> events) {
        return new WebAnswer(
                200,
                Map.of(TYPE, "text/event-stream", "Cache-Control", "no-store, no-transform", "X-Accel-Buffering", "no"),
                new byte[0],
                Optional.of(events));
    }

    /** The same with another status. */
    public WebAnswer status(int newStatus) {
        return new WebAnswer(newStatus, headers, body, events);
    }

    /** With a further header. */
    public WebAnswer with(String name, String value) {
        return with(Map.of(name, value));
    }

    /** With further headers. */
    public WebAnswer with(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(more);
        return new WebAnswer(status, all, body, events);
    }
}
