package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Sends JSON to etcd or a gateway, and returns what both must agree on. */
final class JsonCaller {
    private static final int INVALID_ARGUMENT = 3;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param body without the ids of its headers; JSON's null for a malformed request, whose error text varies */
    record Outcome(int status, JsonNode body) {
        boolean isMalformed() {
            return body.isNull();
        }

        long revision() {
            return body.at("/header/revision").asLong();
        }
    }

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;

    JsonCaller(String url) {
        this.url = url;
    }

    Outcome post(String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .timeout(TIMEOUT)
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        try {
            JsonNode json = JSON.readTree(response.body());
            json.findValues("header").forEach(header -> ((ObjectNode) header).retain("revision"));
            // Builds of etcd differ in whether they repeat the message.
            if (json instanceof ObjectNode object && object.path("error").equals(object.path("message"))) {
                object.remove("error");
            }
            boolean isMalformed = json.path("code").asInt() == INVALID_ARGUMENT
                    && !json.path("message").asText().matches("(etcdserver|ratis-kv): .*");
            return new Outcome(response.statusCode(), isMalformed ? NullNode.getInstance() : json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
