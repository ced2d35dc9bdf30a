package io.ratiskv.jepsen.system.services;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Finds the current instance of the other service. A file takes the place of service discovery. */
final class Peer {
    private final Path addressFile;

    Peer(@Value("${shop.peer-file}") String addressFile) {
        this.addressFile = Path.of(addressFile);
    }

    URI uri(String path) {
        try {
            return URI.create(Files.readString(addressFile) + path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RestClient.Builder client() {
        SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
        // Not the tests' shared timeout, because a service runs without their fixtures.
        requests.setReadTimeout(Duration.ofSeconds(30));
        return RestClient.builder().requestFactory(requests);
    }
}
