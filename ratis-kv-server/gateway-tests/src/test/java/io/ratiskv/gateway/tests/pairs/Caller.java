package io.ratiskv.gateway.tests.pairs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.ratiskv.client.KvClient;
import io.ratiskv.gateway.wire.AuthWire;
import io.ratiskv.gateway.wire.ClusterWire;
import io.ratiskv.gateway.wire.ElectionWire;
import io.ratiskv.gateway.wire.HealthWire;
import io.ratiskv.gateway.wire.KvWire;
import io.ratiskv.gateway.wire.LeaseWire;
import io.ratiskv.gateway.wire.LockWire;
import io.ratiskv.gateway.wire.WatchWire;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends the requests of a script, and reports the kind and duration of each. Messages are written in protobuf's text
 * format, and JSON has single quotes. In both, {@code $} stands for a number that no other run of a script has.
 */
final class Caller {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final List<FileDescriptor> ETCD_FILES = List.of(
            KvWire.getDescriptor(),
            WatchWire.getDescriptor(),
            LeaseWire.getDescriptor(),
            ClusterWire.getDescriptor(),
            AuthWire.getDescriptor(),
            LockWire.getDescriptor(),
            ElectionWire.getDescriptor(),
            HealthWire.getDescriptor());

    /** The methods whose request has another name. */
    private static final Map<String, String> ETCD_REQUESTS = Map.of("Check", "HealthCheck", "Observe", "Leader");

    /** What one caller does: usually a single request. */
    interface Script {
        void run(Caller caller) throws Exception;
    }

    interface Observer {
        /** @param kind a field of {@code Request.body}, a gRPC method or an HTTP route */
        void completed(String kind, long startNanos, long endNanos);
    }

    private final Connection connection;
    private final String id;
    private final Observer observer;

    Caller(Connection connection, long id, Observer observer) {
        this.connection = connection;
        this.id = Long.toString(id);
        this.observer = observer;
    }

    Response member(String text) throws Exception {
        return member(text, frame -> false);
    }

    Response member(String text, Predicate<Response> enough) throws Exception {
        return member(TextFormat.parse(text.replace("$", id), Request.class), enough);
    }

    Response member(Request request, Predicate<Response> enough) throws Exception {
        return observed(
                request.getBodyCase().name().toLowerCase(Locale.ROOT), () -> connection.member(request, enough));
    }

    ByteString etcd(String method, String text) throws Exception {
        return etcd(method, text, message -> false);
    }

    /** @param method a service and one of its methods, such as {@code KV/Range} */
    ByteString etcd(String method, String text, Predicate<ByteString> enough) throws Exception {
        String name = method.substring(method.indexOf('/') + 1);
        Message.Builder request = ETCD_FILES.stream()
                .map(file -> file.findMessageTypeByName(ETCD_REQUESTS.getOrDefault(name, name) + "Request"))
                .filter(Objects::nonNull)
                .map(DynamicMessage::newBuilder)
                .findFirst()
                .orElseThrow();
        TextFormat.merge(text.replace("$", id), request);
        return etcd(method, request.build(), enough);
    }

    ByteString etcd(String method, Message request, Predicate<ByteString> enough) throws Exception {
        String fullName = request.getDescriptorForType().getFile().getPackage() + "." + method;
        return observed(fullName, () -> connection.etcd(fullName, request, enough));
    }

    /** @param line a method and a path, with braces around each path parameter: {@code GET /v1/keys/{a}} */
    JsonNode http(String line, String body) throws Exception {
        return JSON.readTree(httpText(line, body.replace('\'', '"').replace("$", id)));
    }

    /** Like {@link #http}, for large bodies, which it neither edits nor parses. */
    String httpText(String line, String json) throws Exception {
        String[] words = line.replace("$", id).replaceAll("[{}]", "").split(" ", 2);
        return observed(route(line), () -> connection.http(words[0], words[1], json));
    }

    /** Removes the query, and the names or values of path parameters. */
    static String route(String line) {
        return line.replaceAll("\\?.*", "").replaceAll("\\{[^}]*}", "{}");
    }

    void java(Consumer<KvClient> call) {
        connection.java(call);
    }

    private <T> T observed(String kind, Callable<T> call) throws Exception {
        long start = System.nanoTime();
        T response = call.call();
        observer.completed(kind, start, System.nanoTime());
        return response;
    }
}
