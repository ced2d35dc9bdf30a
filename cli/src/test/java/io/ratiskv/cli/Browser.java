package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Optional;

/** Sends requests to a console the way its pages do. */
record Browser(HttpClient client, String place, Optional<String> forwardedFor) {
    static Browser of(String member) {
        return of(member, HttpClient.newBuilder());
    }

    /**
     * Creates a browser.
     *
     * @param authorities the CAs that it trusts
     */
    static Browser of(String member, Path authorities) throws Exception {
        return of(
                member,
                HttpClient.newBuilder()
                        .sslContext(LiveCertificates.ofClient(authorities).context(Callers.MEMBERS)));
    }

    private static Browser of(String member, HttpClient.Builder client) {
        return new Browser(
                client.version(HttpClient.Version.HTTP_1_1)
                        .cookieHandler(new CookieManager())
                        .build(),
                member + "/console/api/",
                Optional.empty());
    }

    /** The same browser, with its cookies, as a reverse proxy forwards it from this address. */
    Browser behindProxy(String address) {
        return new Browser(client, place, Optional.of(address));
    }

    HttpResponse<String> get(String question) throws IOException, InterruptedException {
        return client.send(request(question).build(), BodyHandlers.ofString());
    }

    /** Scrapes the member that serves the console. */
    String metrics() throws IOException, InterruptedException {
        return client.send(
                        request("").uri(URI.create(place).resolve("/metrics")).build(), BodyHandlers.ofString())
                .body();
    }

    /** @param json with single quotes */
    HttpResponse<String> post(String change, String json) throws IOException, InterruptedException {
        HttpRequest request = request(change)
                .header("Content-Type", "application/json")
                .header("Sec-Fetch-Site", "same-origin")
                .POST(BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String name) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(place + name)).timeout(TIMEOUT);
        forwardedFor.ifPresent(address -> request.header("X-Forwarded-For", address));
        return request;
    }

    /** Server-sent events. */
    record Events(BufferedReader lines) implements AutoCloseable {
        /** Waits for the next event, skipping keep-alives. */
        String next() throws IOException {
            StringBuilder event = new StringBuilder();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isEmpty()) {
                    event.append(line).append('\n');
                } else if (event.indexOf("data:") >= 0) {
                    return event.toString();
                } else {
                    event.setLength(0);
                }
            }
            throw new IOException("there are no more events");
        }

        @Override
        public void close() throws IOException {
            lines.close();
        }
    }

    Events events(String question) throws IOException, InterruptedException {
        return new Events(new BufferedReader(new InputStreamReader(
                client.send(request(question).build(), BodyHandlers.ofInputStream())
                        .body(),
                UTF_8)));
    }
}
