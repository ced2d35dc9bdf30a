package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.BlockingKvClient;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.internal.support.Durations;
import io.ratiskv.client.internal.support.GuardedObserver;
import io.ratiskv.client.internal.support.TokenFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds a {@link KvClient}. A builder can build several clients, but is not thread-safe. */
public final class KvClientBuilder {
    /**
     * How long after its last write the cluster keeps the session of a client with a random identity. A retry may
     * arrive up to {@link Durations#DEADLINE_MAX} after the first attempt and must find the stored response, and the
     * caller gets the same time again to resolve an unknown outcome. It is no longer than that because killed processes
     * leave their sessions behind, and the number of sessions is limited.
     */
    static final Duration RANDOM_IDENTITY_RETENTION = Durations.DEADLINE_MAX.multipliedBy(2);

    private final List<String> endpoints = new ArrayList<>();
    private @Nullable String nearest;
    private @Nullable Supplier<List<String>> discovery;
    private String name = "kv-client";
    private @Nullable String identity;
    private @Nullable String clusterId;
    // On a busy machine, a new process spends seconds loading classes and connecting before it sends its first call.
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

    /**
     * Sets the members to contact first, each as {@code host:port}. At least one is required. The client also learns
     * the address of the leader from them; list all members, so that it survives the loss of any.
     */
    public KvClientBuilder endpoints(String... hostsAndPorts) {
        return endpoints(List.of(hostsAndPorts));
    }

    /** See {@link #endpoints(String...)}. */
    public KvClientBuilder endpoints(List<String> hostsAndPorts) {
        endpoints.clear();
        endpoints.addAll(hostsAndPorts);
        return this;
    }

    /**
     * Sets a source of further endpoints, which the client asks when a call needs a second attempt. Members
     * tell their clients the addresses of all members, so this is needed only if all known addresses can change at once.
     *
     * @param members returns valid addresses as {@code host:port}. It runs on the network thread, and must not block.
     *     An exception is logged
     */
    public KvClientBuilder discovery(Supplier<List<String>> members) {
        requireNonNull(members);
        Consumer<Throwable> log = ApplicationCode.warningOnce("the discovery of members");
        discovery = () -> ApplicationCode.attempt(members, log).orElse(List.of());
        return this;
    }

    /**
     * Sets the member, as {@code host:port}, that serves this client's watches and its reads of keys, of every
     * consistency. Other members serve them while it is unusable. A read then never returns an older state than an
     * earlier read of this client did, unless it names a revision. By default the leader serves linearizable reads, and
     * the rest is spread over all members.
     */
    public KvClientBuilder nearest(String hostAndPort) {
        nearest = requireNonNull(hostAndPort);
        return this;
    }

    /** Sets the name that appears in thread names and in the members' logs. The default is {@code kv-client}. */
    public KvClientBuilder name(String newName) {
        name = requireNonNull(newName);
        return this;
    }

    /**
     * Sets a stable identity, which must be unique to this process. After a restart, a client with the same identity
     * can resolve the writes of its predecessor. The default is a random identity.
     */
    public KvClientBuilder identity(String newIdentity) {
        identity = requireNonNull(newIdentity);
        return this;
    }

    /** Makes the client reject members of any other cluster. By default it accepts the cluster that responds first. */
    public KvClientBuilder clusterId(String newClusterId) {
        clusterId = requireNonNull(newClusterId);
        return this;
    }

    /** Sets the time that a call may take, including all retries: from 1 ms to 1 hour. The default is 10 seconds. */
    public KvClientBuilder deadline(Duration newDeadline) {
        deadline = newDeadline;
        return this;
    }

    /** Sets the consistency of reads that do not specify one. The default is {@link Consistency#LINEARIZABLE}. */
    public KvClientBuilder consistency(Consistency newConsistency) {
        consistency = requireNonNull(newConsistency);
        return this;
    }

    /**
     * Sets the maximum number of calls in flight. Further blocking calls wait, and further asynchronous calls fail. The
     * default is 1,024.
     */
    public KvClientBuilder inFlightMax(int newInFlightMax) {
        inFlightMax = newInFlightMax;
        return this;
    }

    /**
     * Sets the timeout for connecting and exchanging the protocol greeting, after which the client connects again. With
     * TLS, the timeout restarts when the member responds to the handshake. A call tries another member sooner; see
     * {@link #attemptTimeout}. The default is 2 seconds.
     */
    public KvClientBuilder connectTimeout(Duration newConnectTimeout) {
        connectTimeout = newConnectTimeout;
        return this;
    }

    /**
     * Sets how long a call waits for a member's response before it also tries another member, with the same request id.
     * The timeout doubles with each attempt. The default is 500 ms.
     */
    public KvClientBuilder attemptTimeout(Duration newAttemptTimeout) {
        attemptTimeout = newAttemptTimeout;
        return this;
    }

    /**
     * Sets how long the cluster keeps the session after its last write. The default is 2 hours for a client with a
     * random identity, and otherwise the cluster's setting.
     */
    public KvClientBuilder sessionRetention(Duration newSessionRetention) {
        sessionRetention = newSessionRetention;
        return this;
    }

    /** Sets the maximum size of the keys and values in one result of {@link Kv#range}. The default is 64 MiB. */
    public KvClientBuilder rangeBytesMax(long newRangeBytesMax) {
        rangeBytesMax = newRangeBytesMax;
        return this;
    }

    /**
     * Sets how the client throttles its calls while members reject them because of overload. The default is
     * {@link Throttling#DEFAULT}.
     */
    public KvClientBuilder throttling(Throttling newThrottling) {
        throttling = requireNonNull(newThrottling);
        return this;
    }

    /**
     * Disables throttling, so that every call is sent however many the members reject. This is for applications that
     * limit their load in another way, or that measure rejections.
     */
    public KvClientBuilder withoutThrottling() {
        throttling = null;
        return this;
    }

    /**
     * Sets the executor for callbacks. It completes futures, and so runs their dependent stages. It also runs the
     * bodies of asynchronous transactions, watch listeners, subscribers and message handlers. The client never shuts it
     * down.
     *
     * <p>The default is a pool each for futures, for watch listeners and subscribers, for lease listeners and for
     * transaction bodies, so that one kind never delays another. Each starts threads on demand, up to 256. Message
     * handlers then have their own threads.
     */
    public KvClientBuilder executor(Executor newExecutor) {
        executor = requireNonNull(newExecutor);
        return this;
    }

    /**
     * Sets the source of the trace context. For each call, the client invokes the supplier once on the caller's thread.
     * The supplier returns a W3C {@code traceparent}, such as that of the current OpenTelemetry span, or null or an
     * empty string for none. It must not block. An exception is logged, and counts as none.
     *
     * <p>The value appears in the members' slow-request logs and flight recordings, and as the {@code traceparent}
     * header of sent messages. By default there is no trace context, and no overhead.
     */
    public KvClientBuilder traceParent(Supplier<@Nullable String> newTraceParent) {
        requireNonNull(newTraceParent);
        Consumer<Throwable> log = ApplicationCode.warningOnce("the supplier of the trace context");
        traceParent = () -> ApplicationCode.attempt(newTraceParent, log).orElse(null);
        return this;
    }

    /**
     * Sets an observer of every call and handled message, for metrics and traces. By default there is no observer, and
     * no overhead.
     */
    public KvClientBuilder observer(ClientObserver newObserver) {
        observer = requireNonNull(newObserver);
        return this;
    }

    /**
     * Enables TLS and authenticates with the client certificate in this directory. The directory contains the
     * certificate {@code tls.crt}, its key {@code tls.key}, and {@code ca.crt} with the certificate authorities (CAs)
     * that sign the members' certificates; {@code kvctl cert issue user} creates it. A member's certificate must be
     * valid for the host that the client connects to. When the files are replaced, the next connection uses
     * them. By default, connections are not encrypted.
     */
    public KvClientBuilder certificates(Path directory) {
        certificates = requireNonNull(directory);
        return this;
    }

    /**
     * Enables TLS without a client certificate, as an alternative to {@link #certificates}.
     *
     * @param authorities the file {@code ca.crt}, with the CAs that sign the members' certificates
     */
    public KvClientBuilder trust(Path authorities) {
        certificates = requireNonNull(authorities);
        return this;
    }

    /**
     * Enables TLS with the certificates in these key stores, as an alternative to {@link #certificates} and
     * {@link #trust}.
     */
    public KvClientBuilder keyStores(KeyStores stores) {
        requireNonNull(stores);
        return keyStores(() -> stores);
    }

    /**
     * Like {@link #keyStores(KeyStores)}, for certificates that are renewed while the client runs.
     *
     * @param stores called when the client is built, before each connection and every five seconds, on a client thread
     *     that may block on file I/O. When it returns a different object, new connections use that object
     */
    public KvClientBuilder keyStores(Supplier<KeyStores> stores) {
        keyStores = requireNonNull(stores);
        return this;
    }

    /**
     * Logs in with a password, for a client without a certificate. Requires {@link #trust}.
     *
     * @param password called for each login, so the password can change while the client runs. It is called on a client
     *     thread that may block on file I/O. The password itself is never sent
     */
    public KvClientBuilder login(String user, Supplier<String> password) {
        login = new Login(requireNonNull(user), requireNonNull(password));
        return this;
    }

    /**
     * Logs in with a signed token (JWT), in place of {@link #login} or a certificate. Requires {@link #trust}. Open
     * connections present a renewed token without interruption. All tokens must name the same user.
     *
     * @param token returns the current token. Each connection calls it after a third of its token's remaining lifetime,
     *     and at least once a minute. A call counts as failed after 30 seconds, and only then can the next one overlap
     *     it. If one fails, the last token is used until it expires. Without a valid token, requests retry the supplier
     *     until their deadline, and then fail with {@link PermissionDeniedException}
     */
    public KvClientBuilder token(Supplier<String> token) {
        login = new Login("", null, "", "", requireNonNull(token));
        return this;
    }

    /**
     * Like {@link #token}, for a file in which another program, such as the kubelet, renews the token. Requests do not
     * wait for a missing or invalid file.
     */
    public KvClientBuilder tokenFile(Path file) {
        return token(new TokenFile(file));
    }

    /**
     * Makes the client act with the permissions of this user. Requires a member's {@link #certificates}. This is for a
     * program that has authenticated the user itself, such as a member's web console.
     */
    public KvClientBuilder onBehalfOf(String user) {
        login = new Login(requireNonNull(user), null);
        return this;
    }

    /**
     * Sets the address of the browser for which a member's web console makes the preceding {@link #login} or
     * {@link #onBehalfOf}, so that the audit log records that address. Members ignore it unless this client has a
     * member's certificate or the proof is valid.
     *
     * @param proof issued by the member that saw the address; may be empty with {@link #onBehalfOf}
     * @throws InvalidArgumentException if neither of these methods was called before
     */
    public KvClientBuilder forwardedFor(String address, String proof) {
        if (login == null || login.token() != null) {
            throw new InvalidArgumentException("forwardedFor", "must follow login() or onBehalfOf()");
        }
        login = new Login(login.user(), login.password(), requireNonNull(address), requireNonNull(proof));
        return this;
    }

    /**
     * Builds a client with the current settings.
     *
     * @throws InvalidArgumentException if a setting is out of range, there is no endpoint, or the certificates cannot
     *     be used; the exception names the setting
     */
    public KvClient build() {
        return BlockingKvClient.over(settings());
    }

    ClientSettings settings() {
        check(!endpoints.isEmpty(), "endpoints", "at least one host:port is needed");
        Durations.checkedDeadline(deadline);
        Durations.within("connectTimeout", connectTimeout, Duration.ofMillis(1), Duration.ofHours(1));
        Durations.within("attemptTimeout", attemptTimeout, Duration.ofMillis(1), Duration.ofHours(1));
        Durations.within("sessionRetention", sessionRetention, Duration.ZERO, Duration.ofDays(3_650));
        check(inFlightMax >= 1 && inFlightMax <= 1 << 20, "inFlightMax", "must be 1 to 1048576, is " + inFlightMax);
        check(rangeBytesMax >= 1, "rangeBytesMax", "must be positive, is " + rangeBytesMax);
        check(
                certificates == null || keyStores == null,
                "keyStores",
                "cannot be combined with certificates() or trust()");
        boolean hasToken = login != null && login.token() != null;
        check(
                login == null || certificates != null || keyStores != null,
                hasToken ? "token" : "login",
                "needs TLS: call trust() with the CA certificates of the members");
        check(login == null || hasToken || !login.user().isEmpty(), "login", "the user's name must not be empty");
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
                Optional.ofNullable(observer).map(GuardedObserver::new),
                Optional.ofNullable(certificates),
                Optional.ofNullable(login),
                Optional.ofNullable(keyStores),
                Optional.ofNullable(nearest),
                Optional.ofNullable(discovery));
    }

    private static void check(boolean holds, String field, String message) {
        if (!holds) {
            throw new InvalidArgumentException(field, message);
        }
    }
}
