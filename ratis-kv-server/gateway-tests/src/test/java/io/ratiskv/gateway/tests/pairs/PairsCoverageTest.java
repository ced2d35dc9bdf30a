package io.ratiskv.gateway.tests.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.ratiskv.client.KvClient;
import io.ratiskv.gateway.etcd.EtcdApi;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.wire.KvWire;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares what the callers of {@link PairsIT} send with what the protocols offer. Add a new request to {@link Light},
 * and also to {@link Heavy} if its work or its size can be large. Otherwise, exclude it here with a reason.
 */
class PairsCoverageTest {
    private static final String NEEDS_TLS = "needs a secured cluster";
    private static final String DISCARDS_HISTORY = "discards the history that heavy callers read";

    private static final Map<String, String> EXCLUDED_REQUESTS = Map.of(
            "hello", "begins a connection, and never waits",
            "login", NEEDS_TLS,
            "access", NEEDS_TLS,
            "tunnel", "needs a second member",
            "membership", "needs a second member",
            "snapshot", "concurrent requests complete together, so they neither queue nor take turns",
            "compact", DISCARDS_HISTORY);

    private static final Map<String, String> EXCLUDED_METHODS = Map.of(
            "etcdserverpb.Auth/Authenticate", NEEDS_TLS,
            "etcdserverpb.Auth/UserGet", NEEDS_TLS,
            "etcdserverpb.Auth/UserList", NEEDS_TLS,
            "etcdserverpb.Auth/RoleGet", NEEDS_TLS,
            "etcdserverpb.Auth/RoleList", NEEDS_TLS,
            "etcdserverpb.KV/Compact", DISCARDS_HISTORY);

    private static final Set<String> SENT_KINDS = new HashSet<>();
    private static final Set<String> HEAVY_OPTIONS = new HashSet<>();

    @BeforeAll
    static void runAllScripts() throws Exception {
        Caller.Observer kinds = (kind, start, end) -> SENT_KINDS.add(kind);
        for (Light light : Light.ALL) {
            light.script().run(new Caller(new Recorder(new HashSet<>()), 1, kinds));
        }
        for (Heavy heavy : Heavy.ALL) {
            heavy.script().run(new Caller(new Recorder(HEAVY_OPTIONS), 1, kinds));
        }
    }

    @Test
    void every_request_of_a_member_is_sent_or_excluded() {
        List<String> requests =
                Request.getDescriptor().findFieldByName("hello").getContainingOneof().getFields().stream()
                        .map(FieldDescriptor::getName)
                        .toList();

        assertThat(unsent(requests)).containsExactlyInAnyOrderElementsOf(EXCLUDED_REQUESTS.keySet());
    }

    @Test
    void every_option_of_a_range_has_a_heavy_caller() {
        for (Descriptor range : List.of(RangeRequest.getDescriptor(), KvWire.RangeRequest.getDescriptor())) {
            for (FieldDescriptor field : range.getFields()) {
                assertThat(HEAVY_OPTIONS).contains(field.getFullName());
                if (field.getType() == FieldDescriptor.Type.ENUM) {
                    field.getEnumType().getValues().stream()
                            .filter(value -> value.getNumber() != 0)
                            .forEach(value -> assertThat(HEAVY_OPTIONS).contains(field.getFullName() + "=" + value));
                }
            }
        }
    }

    @Test
    void every_etcd_method_that_a_gateway_serves_is_called_or_excluded() throws Exception {
        // Registering the methods calls none of their collaborators.
        Method register = Stream.of(EtcdApi.class.getMethods())
                .filter(method -> method.getReturnType() == Methods.class)
                .findFirst()
                .orElseThrow();
        Map<?, ?> byName = (Map<?, ?>) field(register.invoke(null, new Object[register.getParameterCount()]), "byName");
        List<String> served = new ArrayList<>();
        for (Map.Entry<?, ?> method : byName.entrySet()) {
            // A method that is always refused has no request type.
            if (!(field(method.getValue(), "prototype") instanceof Empty)) {
                served.add((String) method.getKey());
            }
        }

        assertThat(unsent(served)).containsExactlyInAnyOrderElementsOf(EXCLUDED_METHODS.keySet());
    }

    @Test
    void every_route_of_the_http_api_is_called() throws Exception {
        List<String> routes = new ArrayList<>();
        try (InputStream file = EtcdApi.class.getResourceAsStream("/io/ratiskv/gateway/rest/openapi.json")) {
            for (Map.Entry<String, JsonNode> path :
                    new ObjectMapper().readTree(file).get("paths").properties()) {
                path.getValue().properties().stream()
                        .filter(method -> method.getValue().has("responses"))
                        .forEach(method -> routes.add(
                                Caller.route(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey())));
            }
        }

        assertThat(routes).isNotEmpty();
        assertThat(unsent(routes)).isEmpty();
    }

    private static List<String> unsent(List<String> kinds) {
        return kinds.stream().filter(kind -> !SENT_KINDS.contains(kind)).toList();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Collects the fields that are set in ranges outside transactions, and returns empty responses. */
    private record Recorder(Set<String> options) implements Connection {
        @Override
        public Response member(Request request, Predicate<Response> enough) {
            collect(request.getRange());
            return Response.getDefaultInstance();
        }

        @Override
        public ByteString etcd(String method, Message request, Predicate<ByteString> enough) {
            collect(request);
            return ByteString.EMPTY;
        }

        @Override
        public String http(String method, String path, String body) {
            return "{}";
        }

        @Override
        public void java(Consumer<KvClient> call) {}

        private void collect(Message message) {
            message.getAllFields().forEach((field, value) -> {
                options.add(field.getFullName());
                if (field.getType() == FieldDescriptor.Type.ENUM) {
                    options.add(field.getFullName() + "=" + value);
                }
            });
        }
    }
}
