package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.fail;

import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A user with a directory of certificates, which a test renews while the user's clients run. */
final class CredentialHolder {
    private final String user;
    private final Path files;
    private final LiveCertificates live;
    private volatile TestCertificates current;

    /** @param trusted the members' {@code ca.crt} */
    CredentialHolder(String user, TestCertificates certificate, Path trusted, Path files) throws IOException {
        this.user = user;
        this.files = files;
        this.current = certificate.writeOwn(files);
        Files.copy(trusted, files.resolve("ca.crt"));
        this.live = LiveCertificates.ofClient(files);
    }

    String user() {
        return user;
    }

    Path files() {
        return files;
    }

    TestCertificates certificate() {
        return current;
    }

    /** Returns the certificates for clients of a gateway, which present the newest files on each new connection. */
    LiveCertificates live() {
        return live;
    }

    KvClient connect(String endpoints) {
        return KvClient.builder()
                .endpoints(endpoints.split(","))
                .certificates(files)
                .deadline(TIMEOUT)
                .build();
    }

    synchronized void renew(TestCertificates authority, Duration lifetime) {
        try {
            current = authority
                    .issue(TestCertificates.ecKeys(), "CN=" + user, false, lifetime)
                    .writeOwn(files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // Files count once two looks have found them equal.
        live.look(renewed -> {}, problem -> fail(problem));
        live.look(renewed -> {}, problem -> fail(problem));
    }
}
