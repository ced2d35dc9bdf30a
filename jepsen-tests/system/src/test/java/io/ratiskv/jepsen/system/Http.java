package io.ratiskv.jepsen.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.Optional;

/** Reads pages of the run's own processes. */
final class Http {
    private static final int TIMEOUT_MILLIS = (int) Await.LIMIT.toMillis() / 2;

    private Http() {}

    /** Returns the body, or nothing if the server does not respond with a success. */
    static Optional<String> get(String url) {
        try {
            URLConnection connection = URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            try (InputStream body = connection.getInputStream()) {
                return Optional.of(new String(body.readAllBytes(), UTF_8));
            }
        } catch (IOException notServed) {
            return Optional.empty();
        }
    }
}
