package io.ratiskv.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client. {@link KvClientBuilder} describes each of them.
 *
 * @param identity empty for a random identity, whose session ends when the client closes
 * @param clusterId empty to accept any cluster
 * @param throttling empty if calls are never throttled
 * @param executor empty to use the client's own pool
 * @param traceParent empty if no trace context is sent
 * @param observer empty if nothing is observed
 * @param certificates a directory with the client's certificate and the members' CA certificates, or a file with the CA
 *     certificates only; empty for none
 * @param login empty if the client is identified by its certificate or is anonymous
 * @param keyStores an alternative to {@code certificates}; if both are empty, connections are not encrypted
 * @param nearest empty if no member is preferred
 * @param discovery empty if only members name further endpoints
 */
public record ClientSettings(
        List<String> endpoints,
        String name,
        Optional<String> identity,
        Optional<String> clusterId,
        Duration deadline,
        Consistency consistency,
        int inFlightMax,
        Duration connectTimeout,
        Duration attemptTimeout,
        Duration sessionRetention,
        long rangeBytesMax,
        Optional<Throttling> throttling,
        Optional<Executor> executor,
        Optional<Supplier<@Nullable String>> traceParent,
        Optional<ClientObserver> observer,
        Optional<Path> certificates,
        Optional<Login> login,
        Optional<Supplier<KeyStores>> keyStores,
        Optional<String> nearest,
        Optional<Supplier<List<String>>> discovery) {}
