package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One endpoint, with the connection that calls use and its last failure. Thread: network. */
final class Remote {
    private static final ExponentialBackoff COOL_DOWN =
            new ExponentialBackoff(Duration.ofMillis(25), Duration.ofMillis(400));

    /** Determines which calls are sent to an endpoint. */
    enum State {
        /** No failure is known. It is connected, or the next call connects to it. */
        READY,
        /** Its last connection failed. It gets calls if it is the leader, or if no other endpoint is left. */
        RECONNECTING,
        /** It is silent, or cannot serve although another member can. It gets calls if no other endpoint is left. */
        SUSPECT,
        /** It gets no calls: its connection has just failed, or its member has another history. */
        EXCLUDED,
        /** It was only listed, and may be internal to the cluster. It gets no calls until it is connected. */
        RESERVE
    }

    /** How the client has learned an endpoint. The last two are dropped when members no longer list them. */
    enum Source {
        SETTINGS,
        /** From the application's discovery, or from a call to this very member. */
        APPLICATION,
        /** Members have named it, and the client has had a reason to use it. */
        HINT,
        MEMBER_LIST
    }

    final Endpoint endpoint;
    final Detour detour;
    Source source;

    private final Dialer dialer;
    private final Connection.Observer pool;
    private @Nullable Connection connection;
    /** The failures since a member last responded at this endpoint. */
    private int failures;

    private long coolUntilNanos;
    private @Nullable KvException fatal;
    private @Nullable KvException wrongHistory;
    private String lastFailure = "";
    private ErrorDetail detail = ErrorDetail.NONE;
    private long failedNanos;

    Remote(Endpoint endpoint, Source source, Detour detour, Dialer dialer, Connection.Observer pool) {
        this.endpoint = endpoint;
        this.source = source;
        this.detour = detour;
        this.dialer = dialer;
        this.pool = pool;
        this.coolUntilNanos = dialer.nanoTime();
    }

    State state() {
        if (source == Source.MEMBER_LIST && (connection == null || !connection.isAdmitted())) {
            return State.RESERVE;
        }
        if (connection == null ? !mayDial() : connection.refusal() != null) {
            return State.EXCLUDED;
        }
        if (connection != null && (connection.isSuspect() || connection.health() == Connection.Health.BYPASSED)) {
            return State.SUSPECT;
        }
        return failures > 0 ? State.RECONNECTING : State.READY;
    }

    @Nullable
    Connection connection() {
        return connection;
    }

    boolean isWelcomed() {
        return connection != null && connection.wasWelcomed();
    }

    boolean mayDial() {
        return connection == null && dialer.nanoTime() - coolUntilNanos >= 0;
    }

    /** Returns the connection, opening one if necessary. */
    Connection connect() {
        if (connection == null) {
            connection = dialer.dial(endpoint, pool);
            detour.dialing(connection);
        }
        return connection;
    }

    void closeIfGone() {
        if (connection != null) {
            connection.closeIfGone();
        }
    }

    void established(Connection welcomed) {
        connection = welcomed;
        failures = 0;
        coolUntilNanos = dialer.nanoTime();
        lastFailure = "";
        fatal = null;
        detail = ErrorDetail.NONE;
        detour.established(welcomed);
    }

    /** @param error why a call to this very member fails while its connection is refused; null if that may change */
    void refused(@Nullable KvException error) {
        wrongHistory = error;
    }

    void lost(Connection closed, String reason, @Nullable KvException permanent) {
        connection = null;
        fatal = permanent;
        lastFailure = reason;
        detail = closed.failure();
        failedNanos = dialer.nanoTime();
        if (!closed.wasWelcomed() || closed.isSuspect() || closed.refusal() != null) {
            coolUntilNanos = failedNanos + COOL_DOWN.delay(failures++).toNanos();
        }
    }

    boolean needsRelay() {
        return detour.isForeign() && failures > 0;
    }

    /** Returns why the last connection failed, if another would fail in the same way. */
    @Nullable
    KvException fatal() {
        return fatal;
    }

    /** Returns why a call to this very member is pointless; null if it may succeed. */
    @Nullable
    KvException permanentError() {
        return refusal() == null ? fatal : wrongHistory;
    }

    @Nullable
    String refusal() {
        return connection == null ? null : connection.refusal();
    }

    ErrorDetail detail() {
        return detail;
    }

    /** Describes the last failure; null if the member has responded since and is not refused. */
    @Nullable
    String failure() {
        long millis = Duration.ofNanos(dialer.nanoTime() - failedNanos).toMillis();
        return lastFailure.isEmpty() ? refusal() : lastFailure + ", " + millis + " ms ago; no response since";
    }
}
