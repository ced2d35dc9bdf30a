package io.ratiskv.server.transport;

import io.netty.handler.ssl.SslHandler;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.LoginResponse;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.audit.AuditEvent.Actor;
import io.ratiskv.server.consensus.Refusal;
import java.security.cert.X509Certificate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Who is at the other end of a connection. On a secured member it begins as a stranger's, of which there may be few,
 * until a certificate or a password says whose it is; then it is theirs until it ends. Only a member may turn its own
 * into that of a user for whom it speaks from then on.
 *
 * <p>Thread: the channel's loop; {@link #now} and {@link #isEncrypted} any.
 */
final class ConnectionCaller implements PasswordLogin.Door, Strangers.Stranger {
    static final Refusal WITHOUT_TLS = refusal(
            "tls",
            "this member serves connections with TLS only: give the client its certificates, in Java with"
                    + " KvClient.builder().certificates(directory), on the command line with kvctl"
                    + " --certificates directory");

    static final Refusal CERTIFICATE_REFUSED = refusal(
            "certificate",
            "this certificate was revoked, or its authority is trusted no more: get a new one from whoever runs the cluster");

    static final Refusal UNKNOWN = refusal(
            "login",
            "this member does not know who asks: log in, or give the client a certificate that names a user (security.user-name;"
                    + " by default exactly one common name), signed by an authority in the members' clients-ca.crt");

    /** Why strangers are refused who have not said anything yet. */
    private static final String PLACE = "place";

    /** Clients wait for two seconds. */
    private static final Duration FRESH_MAX = Duration.ofMillis(500);

    private final Connection connection;
    private final FrontEnd frontEnd;
    private volatile Caller now = Caller.NOBODY;
    private volatile String via = "";
    /** Of the browser that a console has logged in for; empty for all other connections. */
    private volatile String forwardedAddress = "";

    private volatile boolean encrypted;
    private boolean stranger;
    private String address = "";
    private @Nullable PasswordLogin login;

    ConnectionCaller(Connection connection, FrontEnd frontEnd) {
        this.connection = connection;
        this.frontEnd = frontEnd;
    }

    Caller now() {
        return now;
    }

    boolean isEncrypted() {
        return encrypted;
    }

    /** Whether it is still to be found out who it is, and must be soon. */
    boolean isStranger() {
        return stranger;
    }

    /** As the audit log names them. */
    Actor actor() {
        return new Actor(now.isMember(), now.name(), clientAddress(), via);
    }

    private String clientAddress() {
        return forwardedAddress.isEmpty() ? connection.address() : forwardedAddress;
    }

    @Override
    public String address() {
        return address;
    }

    /** To make place for another one. */
    @Override
    public void close() {
        logRefusal(PLACE, "it has not logged in, and others want its place");
        connection.close();
    }

    /** Has the log say that whoever is there is not let in. */
    private void logRefusal(String reason, String why) {
        ChannelTls tls = frontEnd.tls();
        if (tls != null) {
            tls.refusalLog().refused(reason, forwardedAddress.isEmpty() ? connection.remote() : forwardedAddress, why);
        }
    }

    /** A stranger is refused, and the connection ends. */
    void refused(Refusal refusal) {
        if (stranger) {
            logRefusal(
                    refusal.field().isEmpty() ? RequestAudit.word(refusal.code()) : refusal.field(), refusal.message());
        }
    }

    /** Ends the connection unless it is known by now who is there. */
    void endIfStranger() {
        if (stranger) {
            logRefusal("time", "it has not logged in soon enough");
            connection.close();
        }
    }

    /** Whether there is a place for this connection. */
    boolean enter() {
        address = connection.address();
        stranger = frontEnd.isSecured();
        if (stranger && !frontEnd.strangers().enter(this)) {
            stranger = false;
            frontEnd.observer().refused(ErrorCode.OVERLOADED);
            logRefusal(PLACE, "too many connections from there have not logged in");
            return false;
        }
        if (stranger) {
            connection.limitFrames(Protocol.HELLO_FRAME_BYTES_MAX);
        }
        return true;
    }

    /** The connection is gone, or no stranger's any more. */
    void leave() {
        if (stranger) {
            stranger = false;
            frontEnd.strangers().leave(this);
        }
    }

    /** The connection uses TLS. */
    void secured(Caller shown) {
        encrypted = true;
        if (shown.equals(Caller.NOBODY)) {
            return;
        }
        now = shown; // First: whoever makes it a user meanwhile finds it, or this finds that out.
        if (isShutOut()) {
            // It is answered why, and has no more time and places than a stranger.
            frontEnd.audit().notLoggedIn(connection.address(), shown.name(), true, ErrorCode.PERMISSION_DENIED);
            return;
        }
        opened(shown, 0);
    }

    private boolean isShutOut() {
        ChannelTls tls = frontEnd.tls();
        return tls != null && tls.shutOut(now);
    }

    /** Permissions have changed: who has shown a certificate may have become a user. */
    void lookAgain() {
        if (stranger && now.isUser() && !isShutOut()) {
            opened(now, 0);
        }
    }

    /** A step of a login by password; or a member speaks for a user, and could do everything itself. */
    void login(Request request, @Nullable SslHandler tls) {
        String user = request.getLogin().getOnBehalfOf();
        if (now.isMember() && !user.isEmpty()) {
            via = now.name();
            forwardedAddress = request.getLogin().getClientAddress();
            if (!opened(Caller.certificate(user), request.getRequestId())) {
                return;
            }
            answer(
                    request.getRequestId(),
                    Response.newBuilder()
                            .setLogin(LoginResponse.getDefaultInstance())
                            .build());
            return;
        }
        if (!now.equals(Caller.NOBODY)) {
            shut(
                    request.getRequestId(),
                    refusal("login", "this connection is that of " + now + " already"),
                    Duration.ZERO);
            return;
        }
        if (login == null) {
            acceptProvenAddress(request.getLogin());
            login = new PasswordLogin(this, clientAddress(), frontEnd.refusedLogins());
        }
        login.next(
                request,
                tls == null ? null : binding(tls),
                frontEnd.dispatcher().passwords(),
                frontEnd.nowNanos() + FRESH_MAX.toNanos());
    }

    /** An address without a valid proof is ignored, not refused: this member may not have applied the login secret yet. */
    private void acceptProvenAddress(LoginRequest first) {
        ChannelTls tls = frontEnd.tls();
        if (tls != null) {
            tls.issuerOf(first.getClientAddressProof(), first.getClientAddress())
                    .ifPresent(member -> {
                        via = member;
                        forwardedAddress = first.getClientAddress();
                    });
        }
    }

    private static ChannelBinding binding(SslHandler tls) {
        return ChannelBinding.of((X509Certificate) tls.engine().getSession().getLocalCertificates()[0]);
    }

    @Override
    public void later(Runnable step) {
        connection.writer().later(step);
    }

    @Override
    public boolean opened(Caller caller, long requestId) {
        if (!connection.takeSlot(caller, requestId)) {
            return false;
        }
        now = caller;
        leave();
        connection.limitFrames(Protocol.FRAME_BYTES_MAX);
        frontEnd.audit().loggedIn(actor());
        return true;
    }

    @Override
    public void answer(long requestId, Response response) {
        connection.reply(requestId, response.toByteArray());
    }

    @Override
    public void shut(long requestId, Refusal refusal, Duration after) {
        PasswordLogin tried = login;
        frontEnd.observer().refused(refusal.code());
        refused(refusal);
        frontEnd.audit()
                .notLoggedIn(
                        clientAddress(),
                        tried == null ? "" : tried.user(),
                        tried != null && tried.isUser(),
                        refusal.code());
        connection.refuseAndClose(requestId, refusal, after);
    }

    static Refusal refusal(String field, String message) {
        return new Refusal(ErrorCode.UNAUTHENTICATED, message, field, 0, 0, 0, 0, null, null);
    }
}
