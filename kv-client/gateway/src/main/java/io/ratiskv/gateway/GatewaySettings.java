package io.ratiskv.gateway;

import io.vertx.core.net.HostAndPort;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a gateway. {@link GatewayMain} describes each of them.
 *
 * @param advertise the URL of each member's gateway, by member name; others are derived
 */
record GatewaySettings(
        HostAndPort listen,
        HostAndPort member,
        Map<String, URI> advertise,
        long responseBytes,
        int watchesMax,
        Duration watchProgress,
        int threads,
        Optional<Path> certificates) {}
