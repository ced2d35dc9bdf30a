package io.ratiskv.client;

import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/**
 * Who may do what: users, their roles, and what these allow. Needs TLS and a user with the grant {@link Grant.Verb#ADMIN},
 * or a member's certificate; {@link #status} needs neither. Blocking; every call ends within the client's deadline.
 *
 * <p>A change that is refused throws {@link AccessException}. One that was acknowledged holds at once for writes and
 * linearizable reads, at every member.
 */
public interface AccessControl {
    AccessStatus status();

    /**
     * What the member at {@code endpoint} ({@code host:port}) would have refused since access was changed last, if roles had been
     * required: the most frequent 100, while they are not required.
     */
    List<DeniedRequests> wouldBeDenied(String endpoint);

    /** Adds a user who shows certificates with this common name. */
    void addUser(String name, Collection<String> roles);

    /**
     * As {@link #addUser(String, Collection)}, who can also log in with a password. It is hashed here, which takes a fraction
     * of a second, and never sent.
     */
    void addUser(String name, Collection<String> roles, String password);

    /**
     * Somebody who gets the name later is another user, with other leases and sessions; but a certificate for the name is good
     * for both: revoke it.
     */
    void removeUser(String name);

    /** Closes the user's connections and accepts no new ones. */
    void disableUser(String name);

    void enableUser(String name);

    /** Open connections stay open. A user who has a password may replace it without being an administrator. */
    void setPassword(String user, String password);

    /** The user needs a certificate from now on. */
    void removePassword(String user);

    void addRoles(String user, Collection<String> roles);

    void removeRoles(String user, Collection<String> roles);

    /** Every user, ascending by name. */
    List<UserInfo> users();

    /** Adds to what a role allows, and makes the role if there is none. */
    void grant(String role, Collection<Grant> grants);

    /** Takes grants back, each as it was granted: no part of a range can be taken out. */
    void revoke(String role, Collection<Grant> grants);

    /** Its users lose it. */
    void removeRole(String role);

    /** Every role, ascending by name. */
    List<RoleInfo> roles();

    /** Whether a user may do this, by all their roles together. */
    AccessVerdict test(String user, Grant wanted);

    /**
     * From now on nobody may do what no role allows, and connections without TLS are closed. Watches that no role allows end.
     *
     * @param force although a member has no TLS yet, or one serves what would be refused ({@link #wouldBeDenied}), open
     *     watches included
     */
    void require(boolean force);

    /** From now on nothing is refused but the administration of access. Watches that had ended may be opened again. */
    void permit();

    /** Refuses a certificate before its time is over, and closes its connections. */
    void revokeCertificate(X509Certificate certificate);

    /** Accepts a certificate again that was revoked by mistake. */
    void reinstateCertificate(X509Certificate certificate);

    /** Those that are remembered: until their time is over. */
    List<RevokedCertificate> revokedCertificates();

    /**
     * Sets a quota, or replaces the holder's quota for the same resource. Needs log format 5.
     *
     * @throws UnsupportedOperationException if this is another implementation, which does not know quotas
     */
    default void setQuota(Quota quota) {
        throw new UnsupportedOperationException("setQuota");
    }

    /** Removes a quota, if the holder has one for this resource. */
    default void removeQuota(Quota.Holder holder, Quota.Resource resource) {
        throw new UnsupportedOperationException("removeQuota");
    }

    /** The quotas that limit the caller; all quotas if the caller has {@link Grant.Verb#OBSERVE}. Needs no other grant. */
    default List<QuotaUsage> quotas() {
        throw new UnsupportedOperationException("quotas");
    }
}
