package io.ratiskv.client;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a client was built with; see {@link KvClientBuilder} for what each means.
 *
 * @param identity empty: a random one, and the session ends with the client
 * @param clusterId empty: any cluster
 * @param throttling empty: calls are never held back
 * @param executor empty: a pool of the client's own
 * @param traceParent empty: no trace context goes along
 * @param observer empty: nothing is reported
 * @param certificates directory with the client's own and the members' authorities, or the file of the latter alone; empty:
 *     connections are not encrypted
 * @param login empty: who this client is, its certificate says, or nothing does
 * @param keyStores in place of {@code certificates}; empty: none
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
        Optional<Supplier<KeyStores>> keyStores) {
    /** Of a client without key stores. */
    public ClientSettings(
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
            Optional<Login> login) {
        this(
                endpoints,
                name,
                identity,
                clusterId,
                deadline,
                consistency,
                inFlightMax,
                connectTimeout,
                attemptTimeout,
                sessionRetention,
                rangeBytesMax,
                throttling,
                executor,
                traceParent,
                observer,
                certificates,
                login,
                Optional.empty());
    }

    /** Of a client without an observer, encryption and login. */
    public ClientSettings(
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
            Optional<Supplier<@Nullable String>> traceParent) {
        this(
                endpoints,
                name,
                identity,
                clusterId,
                deadline,
                consistency,
                inFlightMax,
                connectTimeout,
                attemptTimeout,
                sessionRetention,
                rangeBytesMax,
                throttling,
                executor,
                traceParent,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
