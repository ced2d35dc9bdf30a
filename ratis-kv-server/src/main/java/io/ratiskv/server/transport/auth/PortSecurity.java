package io.ratiskv.server.transport.auth;

import io.ratiskv.protocol.Credential;
import io.ratiskv.protocol.CredentialIdentity;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.audit.AuditCredential;
import io.ratiskv.server.audit.AuditEvent.Actor;
import io.ratiskv.server.audit.AuditLog;
import io.ratiskv.server.audit.RequestAudit;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.jwt.JwtOutcome;
import io.ratiskv.server.jwt.JwtVerdict;
import io.ratiskv.server.jwt.JwtVerifier;
import io.ratiskv.server.transport.tls.ChannelTls;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the security state that all connections to the client port share: TLS, the current permissions, the limits on
 * connections and logins, and the audit log.
 *
 * <p>Thread-safe.
 */
public final class PortSecurity {
    private final @Nullable ChannelTls tls;
    private final ConnectionSlots slots;
    private final UnauthenticatedConnections unauthenticated;
    private final LoginBackoff refusedLogins = new LoginBackoff();
    private final RetainedLogins retainedLogins = new RetainedLogins();
    private final Consumer<ErrorCode> refusals;
    private volatile Permissions permissions = Permissions.UNUSED;
    private volatile RequestAudit audit = new RequestAudit(AuditLog.NONE);
    private volatile @Nullable JwtVerifier tokens;
    private volatile Consumer<String> refusedTokens = reason -> {};

    /**
     * @param tls null if the port has no TLS
     * @param retryAfter the retry delay for clients that exceed {@code connectionsMax}
     * @param refusals counts rejected connections and logins
     */
    public PortSecurity(
            @Nullable ChannelTls tls,
            int connectionsMax,
            Duration retryAfter,
            LongSupplier nanoTime,
            Consumer<ErrorCode> refusals) {
        this.tls = tls;
        this.slots = new ConnectionSlots(connectionsMax, retryAfter);
        this.unauthenticated = new UnauthenticatedConnections(connectionsMax, nanoTime);
        this.refusals = refusals;
    }

    /** Returns null if the port has no TLS. */
    public @Nullable ChannelTls tls() {
        return tls;
    }

    /** Returns whether connections must use TLS and authenticate. */
    public boolean isSecured() {
        return tls != null && (permissions.areRequired() || !tls.acceptsPlaintext());
    }

    /** Applies new permissions, and closes the connections whose certificates they revoke. */
    public void accessChanged(Permissions now) {
        permissions = now;
        retainedLogins.accessChanged(now);
        if (tls != null) {
            tls.accessChanged(now);
        }
    }

    public void auditTo(AuditLog log) {
        audit = new RequestAudit(log);
        if (tls != null) {
            tls.whenPresented((user, certificate, via, address) ->
                    audit.presented(new Actor(false, user, address, via), AuditCredential.certificate(certificate)));
        }
    }

    /** @param refused counts refused tokens by their reason */
    public void acceptTokens(JwtVerifier verifier, Consumer<String> refused) {
        refusedTokens = refused;
        tokens = verifier;
    }

    @Nullable
    JwtVerifier tokens() {
        return tokens;
    }

    void tokenRefused(Actor client, JwtVerdict token) {
        refusedTokens.accept(RequestAudit.word(token.outcome()));
        String user = client.name().isEmpty() ? token.userIn(permissions) : client.name();
        audit.tokenRefused(new Actor(false, user, client.address(), client.via()), token);
    }

    /**
     * Starts verifying the signed token that a caller has presented to a gateway. Never waits for a key.
     *
     * @return what identifies the token under given permissions
     */
    public CompletableFuture<Function<Permissions, CredentialIdentity>> verifyToken(
            Credential credential, String gateway) {
        JwtVerifier verifier = tokens;
        CompletableFuture<JwtVerdict> verdict = verifier == null
                ? CompletableFuture.completedFuture(JwtVerdict.of(JwtOutcome.ISSUER))
                : verifier.verifyWithKnownKeys(credential.getJwt());
        return verdict.thenApply(token -> now -> identify(token.boundIn(now), credential, gateway, now));
    }

    private CredentialIdentity identify(JwtVerdict token, Credential credential, String gateway, Permissions now) {
        Actor client = new Actor(false, token.userIn(now), credential.getClientAddress(), gateway);
        CredentialIdentity.Builder identity = CredentialIdentity.newBuilder();
        if (token.isValid()) {
            audit.presented(client, AuditCredential.jwt(token));
            identity.setUser(client.name()).setRemainingMs(token.remainingMillis());
        } else {
            tokenRefused(client, token);
            boolean unavailable = token.outcome().isTransient();
            identity.setUnavailable(unavailable).setRefused(!unavailable).setReason(token.message());
        }
        return identity.build();
    }

    Permissions permissions() {
        return permissions;
    }

    public RetainedLogins retainedLogins() {
        return retainedLogins;
    }

    public RequestAudit audit() {
        return audit;
    }

    public UnauthenticatedConnections unauthenticated() {
        return unauthenticated;
    }

    /**
     * Assigns a connection a slot, replacing any that it has, and returns null; or returns why no slot is available.
     */
    public @Nullable Refusal takeSlot(Object connection, Caller caller) {
        return slots.take(connection, caller, permissions);
    }

    public void releaseSlot(Object connection) {
        slots.release(connection);
    }

    /** Returns the member that issued an {@link AddressProof}; empty if it is not valid for the address. */
    Optional<String> issuerOf(String proof, String address) {
        return tls == null ? Optional.empty() : AddressProof.issuer(tls.loginSecret(), proof, address);
    }

    LoginBackoff refusedLogins() {
        return refusedLogins;
    }

    void countRefusal(ErrorCode code) {
        refusals.accept(code);
    }
}
