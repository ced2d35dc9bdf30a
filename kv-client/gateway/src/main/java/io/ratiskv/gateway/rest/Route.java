package io.ratiskv.gateway.rest;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One method on one path.
 *
 * @param path as in the OpenAPI file. A parameter is one segment, except that {@code {key}} is the rest of the path
 * @param query the names of its query parameters
 * @param handler may throw a {@link Problem}
 */
record Route(String method, String path, List<String> query, Function<RestCall, CompletableFuture<Reply>> handler) {
    static Route of(String method, String path, Function<RestCall, CompletableFuture<Reply>> handler, String... query) {
        return new Route(method, path, List.of(query), handler);
    }

    boolean hasBody() {
        return method.equals("POST") || method.equals("PUT");
    }

    /** Returns the encoded parameters by name, if the path of a request matches. */
    Optional<Map<String, String>> match(String requested) {
        String[] expected = path.split("/");
        String[] segments = requested.split("/", path.endsWith("{key}") ? expected.length : expected.length + 1);
        if (segments.length != expected.length) {
            return Optional.empty();
        }
        Map<String, String> parameters = new HashMap<>();
        for (int i = 0; i < expected.length; i++) {
            if (expected[i].startsWith("{")) {
                parameters.put(expected[i].substring(1, expected[i].length() - 1), segments[i]);
            } else if (!expected[i].equals(segments[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(parameters);
    }
}
