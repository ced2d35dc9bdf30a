package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;

/** Calls the HTTP API of one gateway, and holds every exchange to the OpenAPI file. */
final class RestClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http;
    private final String url;
    private final OpenApiContract contract;

    record Response(int status, HttpHeaders headers, JsonNode json) {
        String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        /** Returns the value at a JSON pointer. */
        String at(String pointer) {
            return json.at(pointer).asText();
        }

        /** Returns the status, the end of the type, and the field if there is one. */
        String problem() {
            return (status + " " + at("/type").replaceAll(".*:", "") + " " + at("/field")).strip();
        }
    }

    /** Fetches the OpenAPI file from the gateway. */
    RestClient(HttpClient.Builder http, String url) {
        this.http = http.version(HttpClient.Version.HTTP_1_1).build();
        this.url = url;
        this.contract = new OpenApiContract(
                send(request("GET", "/v1/openapi.json", "")).join().json());
    }

    private RestClient(RestClient other, String url) {
        this.http = other.http;
        this.url = url;
        this.contract = other.contract;
    }

    /** Returns a client of another gateway with the same contract. */
    RestClient at(String otherUrl) {
        return new RestClient(this, otherUrl);
    }

    OpenApiContract contract() {
        return contract;
    }

    /**
     * @param line such as {@code GET /v1/keys}
     * @param body JSON with single quotes for double ones
     * @param headers names and values in turn
     */
    CompletableFuture<Response> start(String line, String body, String... headers) {
        String json = body.replace('\'', '"');
        HttpRequest request = request(line.split(" ")[0], line.split(" ")[1], json, headers);
        return send(request).thenApply(response -> {
            contract.check(request, json, response);
            return response;
        });
    }

    Response call(String line, String body, String... headers) {
        return start(line, body, headers).join();
    }

    /** Like {@link #call}, for a request that must succeed. */
    Response ok(String line, String body, String... headers) {
        Response response = call(line, body, headers);
        assertThat(response.status()).as("%s: %s", line, response.json()).isLessThan(400);
        return response;
    }

    /** Returns the value of a metric without labels. */
    double gauge(String name) {
        String metrics = http.sendAsync(request("GET", "/metrics", ""), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
        return metrics.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    private HttpRequest request(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return request.build();
    }

    private CompletableFuture<Response> send(HttpRequest request) {
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> new Response(response.statusCode(), response.headers(), parse(response.body())));
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Parses JSON that has single quotes for double ones. */
    static JsonNode json(String text) {
        return parse(text.replace('\'', '"'));
    }
}
