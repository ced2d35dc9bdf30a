package io.ratiskv.client;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Manages users, roles, grants and quotas. The methods require TLS and either a user with the {@link Grant.Verb#ADMIN}
 * grant or a member's certificate; {@link #status} requires neither. Every call blocks, and returns within the client's
 * deadline.
 *
 * <p>A rejected change throws {@link AccessException}. An acknowledged change applies immediately to writes and
 * linearizable reads on every member.
 */
public interface AccessControl {
    /**
     * Returns a view that tells the listener which topic bindings each of its changes has affected, on the calling
     * thread. Without a listener, the client logs a warning for each binding that a change has deleted.
     */
    AccessControl reportingBindings(Consumer<AffectedBindings> listener);

    /** Returns the state of access control and the identity of this client. */
    AccessStatus status();

    /**
     * Returns whether this client's user has a grant, through one or several roles, whether or not roles are enforced.
     * Asking needs no permission and is not audited, so a program can choose its requests without being denied. A
     * client that is no user has every grant except {@code ADMIN} until roles are enforced.
     *
     * @return empty if the leader does not report grants
     */
    Optional<Boolean> isGranted(Grant wanted);

    /**
     * Returns the requests that the member at {@code endpoint} ({@code host:port}) would have denied if roles were
     * required. While roles are not required, the member records the 100 most frequent kinds of such requests since the
     * last change to access control.
     */
    List<DeniedRequests> wouldBeDenied(String endpoint);

    /** Adds a user who authenticates with a certificate whose common name is {@code name}. */
    void addUser(String name, Collection<String> roles);

    /**
     * Like {@link #addUser(String, Collection)}, but the user can also log in with a password. The client hashes the
     * password, which takes a fraction of a second, and never sends it.
     */
    void addUser(String name, Collection<String> roles, String password);

    /**
     * Removes a user. A user who is later created with the same name does not inherit leases or sessions. A certificate
     * for the name is valid for both users, however, so call {@link #revokeCertificatesOf}.
     */
    void removeUser(String name);

    /** Disables a user: members close the user's connections and reject new ones. */
    void disableUser(String name);

    /** Enables a user who was disabled. */
    void enableUser(String name);

    /**
     * Sets a user's password, and discards a retained one. The connections of the current one stay open. Users who have a password may change it without being
     * administrators.
     */
    void setPassword(String user, String password);

    /**
     * Like {@link #setPassword}, but the current password and its tokens stay valid until {@link
     * #discardRetainedPassword}. A user has at most one retained password.
     */
    void setPasswordRetainingCurrent(String user, String password);

    /** Invalidates a user's retained password and its tokens, and closes the connections that have used it. */
    void discardRetainedPassword(String user);

    /** Returns the retained passwords, sorted by user, and asks every member about their use. */
    List<RetainedPassword> retainedPasswords();

    /** Removes a user's password, so that the user can authenticate only with a certificate. */
    void removePassword(String user);

    /**
     * Lets the signed tokens of a subject log in as this user. A subject belongs to at most one user, and a user has at
     * most 100 subjects. Adding a subject again has no effect.
     */
    void addTokenSubject(String user, TokenSubject subject);

    /** Removes a subject from its user, and closes the connections that have logged in with its tokens. */
    void removeTokenSubject(String user, TokenSubject subject);

    /** Returns the token subjects of the users who have any, sorted by user. */
    Map<String, List<TokenSubject>> tokenSubjects();

    /** Assigns roles to a user. */
    void addRoles(String user, Collection<String> roles);

    /** Removes roles from a user. */
    void removeRoles(String user, Collection<String> roles);

    /** Returns all users, sorted by name. */
    List<UserInfo> users();

    /** Adds grants to a role, and creates the role if it does not exist. */
    void grant(String role, Collection<Grant> grants);

    /** Removes grants from a role. Each must match an existing grant exactly; part of a range cannot be revoked. */
    void revoke(String role, Collection<Grant> grants);

    /** Deletes a role and removes it from all its users. */
    void removeRole(String role);

    /** Returns all roles, sorted by name. */
    List<RoleInfo> roles();

    /** Checks whether the user's roles, taken together, allow an operation. */
    AccessVerdict test(String user, Grant wanted);

    /**
     * Starts enforcing roles. Members deny every request that no role allows, close connections without TLS, and end
     * watches that no role allows.
     *
     * @param force enforce roles even if a member has no TLS yet, or is serving requests or open watches that would be
     *     denied (see {@link #wouldBeDenied})
     */
    void require(boolean force);

    /**
     * Stops enforcing roles, except for the administration of access control itself. Watches that were ended can be
     * opened again.
     */
    void permit();

    /** Revokes a certificate before it expires, and closes the connections that use it. */
    void revokeCertificate(X509Certificate certificate);

    /**
     * Like {@link #revokeCertificate(X509Certificate)}, for a certificate that is known from the audit log.
     *
     * @param fingerprint as in {@link RevokedCertificate}
     */
    void revokeFingerprint(Bytes fingerprint);

    /** Like {@link #reinstateCertificate}, by fingerprint. */
    void reinstateFingerprint(Bytes fingerprint);

    /**
     * Revokes all certificates with this user name that were issued until now, by the later of this client's and the
     * leader's clock, and closes their connections. The user need not exist.
     *
     * <p>{@code kvctl} records the time of issue in a certificate. Any other certificate counts as issued at the start of
     * its validity, so a backdated replacement works only after another call that has it in {@code except}.
     *
     * @param except at most 100 certificates that stay valid; they replace the exceptions of an earlier call
     * @param clockSkew how far the issuer's clock may be ahead of this client's; it is added to the time
     */
    UserRevocation revokeCertificatesOf(String user, Collection<X509Certificate> except, Duration clockSkew);

    /** Removes the {@link UserRevocation} of a name. Certificates that were revoked individually stay revoked. */
    void reinstateCertificatesOf(String user);

    /** Returns the names whose certificates were revoked or whose user was removed, sorted by name. */
    List<UserRevocation> userRevocations();

    /** Reinstates a certificate that was revoked by mistake. */
    void reinstateCertificate(X509Certificate certificate);

    /** Returns the revoked certificates. The cluster remembers each one until it expires. */
    List<RevokedCertificate> revokedCertificates();

    /**
     * Sets a quota, replacing the holder's quota for the same resource.
     */
    void setQuota(Quota quota);

    /** Removes a quota, if the holder has one for this resource. */
    void removeQuota(Quota.Holder holder, Quota.Resource resource);

    /**
     * Returns the quotas that apply to the caller, or all quotas if the caller has {@link Grant.Verb#OBSERVE}. Requires
     * no other grant.
     */
    List<QuotaUsage> quotas();

    /** Returns the API that identifies the callers of a gateway. Keep the object: it caches password hashes. */
    Credentials credentials();
}
