package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link KvClient}. Not thread-safe; can build several clients. */
public final class KvClientBuilder {
    /**
     * How long the cluster keeps the session of a client whose identity nobody else will ever have, counted from its last
     * write. A retry may come as late as {@link Deadlines#MAX} after its first copy, and must find the first answer; for as
     * long again the caller of a write that ended unknown can ask what became of it. Not longer, because killed processes
     * leave their sessions behind, and a cluster has only so many.
     */
    static final Duration RANDOM_IDENTITY_RETENTION = Deadlines.MAX.multipliedBy(2);

    private final List<String> endpoints = new ArrayList<>();
    private String name = "kv-client";
    private @Nullable String identity;
    private @Nullable String clusterId;
    // A new process on a busy machine loads classes and connects for seconds before its first call is on its way.
    private Duration deadline = Duration.ofSeconds(10);
    private Consistency consistency = Consistency.LINEARIZABLE;
    private int inFlightMax = 1_024;
    private Duration connectTimeout = Duration.ofSeconds(2);
    private Duration attemptTimeout = Duration.ofMillis(500);
    private Duration sessionRetention = Duration.ZERO;
    private long rangeBytesMax = 64L << 20;
    private @Nullable Throttling throttling = Throttling.DEFAULT;
    private @Nullable Executor executor;
    private @Nullable Supplier<@Nullable String> traceParent;
    private @Nullable ClientObserver observer;
    private @Nullable Path certificates;
    private @Nullable Supplier<KeyStores> keyStores;
    private @Nullable Login login;

    KvClientBuilder() {}

    /** Some or all members, {@code host:port} each; others are learnt from them. At least one. */
    public KvClientBuilder endpoints(String... hostsAndPorts) {
        return endpoints(List.of(hostsAndPorts));
    }

    public KvClientBuilder endpoints(List<String> hostsAndPorts) {
        endpoints.clear();
        endpoints.addAll(hostsAndPorts);
        return this;
    }

    /** For thread names and the members' logs. Default {@code kv-client}. */
    public KvClientBuilder name(String newName) {
        name = requireNonNull(newName);
        return this;
    }

    /**
     * Stable name of this client, unique to this process: after a restart, the client that is built with it can find
     * out what became of its predecessor's writes. Default: a random one.
     */
    public KvClientBuilder identity(String newIdentity) {
        identity = requireNonNull(newIdentity);
        return this;
    }

    /** Refuse members of any other cluster. Default: whichever cluster answers first. */
    public KvClientBuilder clusterId(String newClusterId) {
        clusterId = requireNonNull(newClusterId);
        return this;
    }

    /** Time that a call may take, all retries included. Default 10 s; 1 ms to 1 h. */
    public KvClientBuilder deadline(Duration newDeadline) {
        deadline = newDeadline;
        return this;
    }

    /** How fresh reads are that name no consistency. Default {@link Consistency#LINEARIZABLE}. */
    public KvClientBuilder consistency(Consistency newConsistency) {
        consistency = requireNonNull(newConsistency);
        return this;
    }

    /** Most calls open at a time: more wait (blocking) or are refused (async). Default 1,024. */
    public KvClientBuilder inFlightMax(int newInFlightMax) {
        inFlightMax = newInFlightMax;
        return this;
    }

    /**
     * Time for a connection to be made and greeted before it is given up and made anew; with TLS it begins again
     * when the member has answered the handshake. Calls do not wait for it so long: {@link #attemptTimeout}. Default 2 s.
     */
    public KvClientBuilder connectTimeout(Duration newConnectTimeout) {
        connectTimeout = newConnectTimeout;
        return this;
    }

    /**
     * Time to wait for a member's answer before asking another one as well, with the same request id; doubles from
     * attempt to attempt. Default 500 ms.
     */
    public KvClientBuilder attemptTimeout(Duration newAttemptTimeout) {
        attemptTimeout = newAttemptTimeout;
        return this;
    }

    /**
     * How long the cluster shall keep the session after its last write. Default: 2 hours for a client with a random
     * identity, else as the cluster is set.
     */
    public KvClientBuilder sessionRetention(Duration newSessionRetention) {
        sessionRetention = newSessionRetention;
        return this;
    }

    /** Most bytes of keys and values that {@link Kv#range} gathers. Default 64 MiB. */
    public KvClientBuilder rangeBytesMax(long newRangeBytesMax) {
        rangeBytesMax = newRangeBytesMax;
        return this;
    }

    /** How calls are held back while members refuse them for overload. Default {@link Throttling#DEFAULT}. */
    public KvClientBuilder throttling(Throttling newThrottling) {
        throttling = requireNonNull(newThrottling);
        return this;
    }

    /** Every call is sent, however many members refuse: for clients that hold back by other means, or measure refusals. */
    public KvClientBuilder withoutThrottling() {
        throttling = null;
        return this;
    }

    /**
     * Where futures complete, and so where what is chained to them runs, where bodies of async transactions run, and where
     * listeners and subscribers of watches and handlers of messages are called.
     * Never closed by the client. Default: a pool of the client's own, with a thread for each processor but not fewer than
     * 16, which makes up for threads that wait for the client in it; handlers then get threads of their own.
     */
    public KvClientBuilder executor(Executor newExecutor) {
        executor = requireNonNull(newExecutor);
        return this;
    }

    /**
     * Where a call finds the trace that it is part of: asked on the caller's thread, once for each call, for a W3C {@code
     * traceparent}; null or empty = none. With OpenTelemetry, that of the current span. It goes along to the members, into
     * their logs of slow requests and flight recordings, and as a header of that name with messages that are sent. Must not
     * block or throw. Default: none, which costs nothing.
     */
    public KvClientBuilder traceParent(Supplier<@Nullable String> newTraceParent) {
        traceParent = requireNonNull(newTraceParent);
        return this;
    }

    /** Receives every call and handled message, for metrics and traces. Default: none, which costs nothing. */
    public KvClientBuilder observer(ClientObserver newObserver) {
        observer = requireNonNull(newObserver);
        return this;
    }

    /**
     * TLS, as the user whose certificate is in this directory: {@code tls.crt}, its key {@code tls.key} and {@code
     * ca.crt}, the authorities that sign members; {@code kvctl cert issue user} makes it. Members must show a
     * certificate for the host that they are connected to by. Files that are replaced are used for new connections within
     * ten seconds. Default: connections are not encrypted.
     */
    public KvClientBuilder certificates(Path directory) {
        certificates = requireNonNull(directory);
        return this;
    }

    /**
     * TLS without a certificate of one's own, in place of {@link #certificates}.
     *
     * @param authorities file of those that sign members, {@code ca.crt}
     */
    public KvClientBuilder trust(Path authorities) {
        certificates = requireNonNull(authorities);
        return this;
    }

    /** TLS with the certificates in these key stores, in place of {@link #certificates} and {@link #trust}. */
    public KvClientBuilder keyStores(KeyStores stores) {
        requireNonNull(stores);
        return keyStores(() -> stores);
    }

    /**
     * As {@link #keyStores(KeyStores)}, for certificates that are renewed while the client runs.
     *
     * @param stores called when the client is built and then every five seconds, on a thread of the client that may wait for
     *     a file. When it returns another object, new connections use that
     */
    public KvClientBuilder keyStores(Supplier<KeyStores> stores) {
        keyStores = requireNonNull(stores);
        return this;
    }

    /**
     * Logs in as this user, for a client without a certificate of its own; needs {@link #trust}.
     *
     * @param password asked for at each login, so that it can be changed while the client runs; on a thread of the client's
     *     that may wait for a file. It is never sent
     */
    public KvClientBuilder login(String user, Supplier<String> password) {
        login = new Login(requireNonNull(user), requireNonNull(password));
        return this;
    }

    /**
     * May do what this user may, with a member's {@link #certificates}: for a program that has found out by itself who asks, as the web
     * console of a member does.
     */
    public KvClientBuilder onBehalfOf(String user) {
        login = new Login(requireNonNull(user), null);
        return this;
    }

    /**
     * For a member's web console: names the browser that the preceding {@link #login} or {@link #onBehalfOf} is made for, so that the
     * audit log records its address. Members ignore it unless this client has a member's certificate or the proof is valid.
     *
     * @param proof issued by the member that has seen the address; may be empty with {@link #onBehalfOf}
     * @throws InvalidArgumentException if neither of these methods was called before
     */
    public KvClientBuilder forwardedFor(String address, String proof) {
        if (login == null) {
            throw new InvalidArgumentException("forwardedFor", "must follow login() or onBehalfOf()");
        }
        login = new Login(login.user(), login.password(), requireNonNull(address), requireNonNull(proof));
        return this;
    }

    /**
     * @throws InvalidArgumentException if a setting is out of bounds, there is no endpoint, or certificates cannot be used;
     *     names the setting
     */
    public KvClient build() {
        return BlockingKvClient.over(settings());
    }

    private ClientSettings settings() {
        check(!endpoints.isEmpty(), "endpoints", "at least one host:port is needed");
        Deadlines.checked(deadline);
        within("connectTimeout", connectTimeout, Duration.ofMillis(1), Duration.ofHours(1));
        within("attemptTimeout", attemptTimeout, Duration.ofMillis(1), Duration.ofHours(1));
        within("sessionRetention", sessionRetention, Duration.ZERO, Duration.ofDays(3_650));
        check(inFlightMax >= 1 && inFlightMax <= 1 << 20, "inFlightMax", "must be 1 to 1048576, is " + inFlightMax);
        check(rangeBytesMax >= 1, "rangeBytesMax", "must be positive, is " + rangeBytesMax);
        check(
                certificates == null || keyStores == null,
                "keyStores",
                "cannot be combined with certificates() or trust()");
        check(
                login == null || certificates != null || keyStores != null,
                "login",
                "needs TLS: name the members' authorities by trust()");
        check(login == null || !login.user().isEmpty(), "login", "the user's name must not be empty");
        check(identity == null || !identity.isEmpty(), "identity", "must not be empty");
        return new ClientSettings(
                List.copyOf(endpoints),
                name,
                Optional.ofNullable(identity),
                Optional.ofNullable(clusterId),
                deadline,
                consistency,
                inFlightMax,
                connectTimeout,
                attemptTimeout,
                identity == null && sessionRetention.isZero() ? RANDOM_IDENTITY_RETENTION : sessionRetention,
                rangeBytesMax,
                Optional.ofNullable(throttling),
                Optional.ofNullable(executor),
                Optional.ofNullable(traceParent),
                Optional.ofNullable(observer),
                Optional.ofNullable(certificates),
                Optional.ofNullable(login),
                Optional.ofNullable(keyStores));
    }

    static Duration within(String field, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new InvalidArgumentException(field, "must be " + min + " to " + max + ", is " + value);
        }
        return value;
    }

    private static void check(boolean holds, String field, String message) {
        if (!holds) {
            throw new InvalidArgumentException(field, message);
        }
    }
}
