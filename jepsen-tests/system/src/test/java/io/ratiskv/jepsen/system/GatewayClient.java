package io.ratiskv.jepsen.system;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes a user's probe key through the HTTP API. Like a connection pool, it keeps its connection until the gateway
 * closes it, and reads its certificate files for each new one. Any thread may call it.
 */
final class GatewayClient implements AutoCloseable {
    private static final String BODY = "{\"value\": \"x\"}";

    private final URI gateway;
    private final String user;
    private final Path certificates;
    private @Nullable Socket connection;

    GatewayClient(URI gateway, String user, Path certificates) {
        this.gateway = gateway;
        this.user = user;
        this.certificates = certificates;
    }

    /** Returns why the write failed, or nothing if it succeeded. */
    synchronized Optional<String> write() {
        try {
            if (connection == null) {
                connection = CertificateFiles.context(certificates)
                        .getSocketFactory()
                        .createSocket(gateway.getHost(), gateway.getPort());
                connection.setSoTimeout((int) TIMEOUT.toMillis());
            }
            return exchange(connection);
        } catch (IOException | GeneralSecurityException failure) {
            close();
            return Optional.of(failure.toString());
        }
    }

    private Optional<String> exchange(Socket socket) throws IOException {
        String request = "PUT /v1/keys/" + SecuredCluster.probeKey(user) + " HTTP/1.1\r\nHost: "
                + gateway.getAuthority() + "\r\nContent-Type: application/json\r\nContent-Length: " + BODY.length()
                + "\r\n\r\n" + BODY;
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        BufferedReader response = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
        String status = line(response);
        int length = 0;
        for (String header = line(response); !header.isEmpty(); header = line(response)) {
            if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
                length = Integer.parseInt(header.replaceAll("\\D", ""));
            }
        }
        StringBuilder body = new StringBuilder();
        while (body.length() < length) {
            body.append((char) response.read());
        }
        return status.startsWith("HTTP/1.1 200") ? Optional.empty() : Optional.of(status + " " + body);
    }

    private static String line(BufferedReader response) throws IOException {
        String line = response.readLine();
        if (line == null) {
            throw new EOFException("the gateway has closed the connection");
        }
        return line;
    }

    /** Closes the connection. A later write opens another. */
    @Override
    public synchronized void close() {
        try (Socket closed = connection) {
            connection = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
