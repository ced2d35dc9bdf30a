package io.ratiskv.gateway.rpc;

import com.google.protobuf.Empty;
import io.ratiskv.gateway.etcd.EtcdApi;
import io.ratiskv.testing.compat.Surface;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdCompatibilityTest {
    @Test
    void every_released_etcd_method_is_served_as_grpc_and_at_its_json_paths() throws Exception {
        // Registering the methods calls none of their collaborators.
        Methods methods = EtcdApi.methods(null, null, null, Duration.ofMinutes(1), null);
        Surface etcd = new Surface("etcd");
        served(methods, "byName").forEach(name -> etcd.add("gRPC " + name));
        served(methods, "byPath")
                .forEach(path -> etcd.add(
                        "POST /v3/" + path + " calls " + methods.at(path).name()));

        etcd.assertCompatible();
    }

    /** Omits the methods that are registered only to be refused, which have no request type. */
    private static List<String> served(Methods methods, String table) throws ReflectiveOperationException {
        Field field = Methods.class.getDeclaredField(table);
        field.setAccessible(true);
        return ((Map<?, ?>) field.get(methods))
                .entrySet().stream()
                        .filter(entry -> !(((Method) entry.getValue()).prototype() instanceof Empty))
                        .map(entry -> (String) entry.getKey())
                        .toList();
    }
}
