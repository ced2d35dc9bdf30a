package io.ratiskv.cli.session;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The connection settings and credentials for a cluster. Commands share a client only if these are equal.
 *
 * @param endpoints client addresses of some or all members
 * @param timeout timeout of one call, including retries
 * @param clusterId the expected cluster name, if one was given
 * @param certificates a directory with the user's key and certificate, or a file with the member CAs; empty for no TLS
 * @param login empty if the certificate or a token identifies the user
 * @param tokenFile a file with a signed token, in place of {@code login}
 */
public record Access(
        List<String> endpoints,
        Duration timeout,
        Optional<String> clusterId,
        Optional<Path> certificates,
        Optional<PasswordLogin> login,
        Optional<Path> tokenFile) {}
