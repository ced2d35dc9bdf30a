package io.ratiskv.protocol.tls;

import io.ratiskv.protocol.tls.RefusedCertificateException.Reason;
import java.net.Socket;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * A certificate chain, key, CAs and revocation lists that were read together and checked against each other. Immutable.
 */
public final class CertificateSet {
    /**
     * What a member needs, in addition to what a client has, to tell members from users.
     *
     * @param users null: no user has a certificate
     * @param userKeys of the authorities that are in {@code clients-ca.crt}, or have been since this process started
     */
    record Roles(MemberNames names, @Nullable Issuers users, Set<PublicKey> userKeys) {}

    private final List<X509Certificate> chain;
    private final @Nullable PrivateKey key;
    private final Issuers members;
    private final RevocationLists revocations;
    private final @Nullable Roles roles;
    private final List<X509Certificate> authorities;
    private final List<X509Certificate> ownPath;

    /**
     * @param chain own certificate first; empty, with no key: this side has none
     * @param roles null for a client
     */
    CertificateSet(
            List<X509Certificate> chain,
            @Nullable PrivateKey key,
            Issuers members,
            RevocationLists revocations,
            @Nullable Roles roles) {
        this.chain = List.copyOf(chain);
        this.key = key;
        this.members = members;
        this.revocations = revocations;
        this.roles = roles;
        Issuers users = roles == null ? null : roles.users;
        this.authorities = Chains.concat(members.certificates(), users == null ? List.of() : users.certificates());
        this.ownPath = chain.isEmpty() ? List.of() : List.copyOf(Chains.path(chain, members.certificates()));
    }

    /** This side's certificate; empty if it has none. */
    public Optional<X509Certificate> certificate() {
        return chain.stream().findFirst();
    }

    /** This side's certificate followed by its issuers, including those in {@code ca.crt}; empty if it has none. */
    public List<X509Certificate> ownPath() {
        return ownPath;
    }

    /** The certificates of {@code ca.crt} and {@code clients-ca.crt}. */
    public List<X509Certificate> authorities() {
        return authorities;
    }

    public RevocationLists revocations() {
        return revocations;
    }

    /** Whose certificate this is; empty if {@link #identify} refuses it. */
    public Optional<Authority> signerOf(X509Certificate[] theirs) {
        try {
            return Optional.of(identify(theirs));
        } catch (RefusedCertificateException refused) {
            return Optional.empty();
        }
    }

    /** Whether a caller with this chain is a user or a member. */
    public Authority identify(X509Certificate[] theirs) throws RefusedCertificateException {
        // A chain that leads to the users' authorities is a user's or is refused. It is never tried as a member's.
        Issuers users = roles == null ? null : roles.users;
        if (users != null && users.areIssuersOf(theirs)) {
            users.checkCaller(theirs);
            return Authority.USERS;
        }
        try {
            members.checkCaller(theirs);
        } catch (RefusedCertificateException e) {
            if (e.reason() != Reason.UNKNOWN_AUTHORITY) {
                throw e;
            }
            // An operator who added a user's CA to ca.crt would turn that user into a member.
            List<X509Certificate> path = Chains.path(List.of(theirs), List.of());
            throw new RefusedCertificateException(
                    e.reason(),
                    "unknown CA " + path.get(path.size() - 1).getIssuerX500Principal() + " of "
                            + Issuers.describe(theirs[0])
                            + ": the peer may lack an intermediate certificate; CAs of users belong in clients-ca.crt",
                    e);
        }
        requireMemberRole(theirs);
        if (roles != null && !isOwn(theirs[0]) && !roles.names.identifies(theirs[0], isFromMemberIssuer(theirs[0]))) {
            throw notAMember(
                    theirs[0],
                    "it is valid for " + CertificateNames.hosts(theirs[0])
                            + ", none of which is a host of this cluster (see cluster.peers and security.member-names)");
        }
        return Authority.MEMBERS;
    }

    private boolean isOwn(X509Certificate certificate) {
        return !chain.isEmpty() && chain.get(0).equals(certificate);
    }

    private boolean isFromMemberIssuer(X509Certificate certificate) {
        return (ownPath.size() > 1 && Chains.issued(ownPath.get(1), certificate))
                || members.certificates().stream().anyMatch(authority -> Chains.issued(authority, certificate));
    }

    /** The conditions that hold for both directions of a connection. A client knows neither users nor member names. */
    private void requireMemberRole(X509Certificate[] theirs) throws RefusedCertificateException {
        if (roles == null) {
            return;
        }
        if (Stream.of(theirs).map(X509Certificate::getPublicKey).anyMatch(roles.userKeys::contains)) {
            throw notAMember(theirs[0], "its authority is or was in clients-ca.crt");
        }
        if (!MemberUse.isAllowedBy(theirs[0])) {
            throw notAMember(theirs[0], "it does not allow both \"server auth\" and \"client auth\"");
        }
        if (!roles.names.permits(theirs[0])) {
            throw notAMember(
                    theirs[0], "none of its names " + CertificateNames.of(theirs[0]) + " is in security.member-names");
        }
    }

    private static RefusedCertificateException notAMember(X509Certificate certificate, String why) {
        return new RefusedCertificateException(
                Reason.NOT_A_MEMBER,
                Issuers.describe(certificate) + " is neither a trusted user's nor a member's: " + why,
                null);
    }

    /**
     * Whether a member that this side connected to may still be trusted.
     *
     * @throws CertificateException if not, with the reason
     */
    public void checkMember(X509Certificate[] theirs) throws CertificateException {
        members.checkCalled(theirs);
        requireMemberRole(theirs);
    }

    void checkMember(X509Certificate[] theirs, String authType, SSLEngine engine) throws CertificateException {
        members.checkCalled(theirs, authType, engine);
        requireMemberRole(theirs);
    }

    void checkMember(X509Certificate[] theirs, String authType, Socket socket) throws CertificateException {
        members.checkCalled(theirs, authType, socket);
        requireMemberRole(theirs);
    }

    /** The presented certificates, followed by all authorities of this set that issued one of them, directly or not. */
    public List<X509Certificate> withAuthorities(X509Certificate[] theirs) {
        List<X509Certificate> all = new ArrayList<>();
        Collections.addAll(all, theirs);
        for (int i = 0; i < all.size(); i++) {
            for (X509Certificate authority : authorities) {
                if (!all.contains(authority) && Chains.issued(authority, all.get(i))) {
                    all.add(authority);
                }
            }
        }
        return all;
    }

    /**
     * When each file with certificates stops being usable. For {@code tls.crt} that is the first expiry in its chain,
     * the trust anchor included; for a file of authorities it is the next expiry of a CA that has not been renewed.
     */
    public Map<CertificateFile, Instant> ends() {
        Map<CertificateFile, Instant> ends = new EnumMap<>(CertificateFile.class);
        ownPath.stream()
                .map(Chains::end)
                .min(Comparator.naturalOrder())
                .ifPresent(end -> ends.put(CertificateFile.CERTIFICATE, end));
        ends.put(CertificateFile.MEMBERS_CA, members.nextEnd(Instant.now()));
        if (roles != null && roles.users != null) {
            ends.put(CertificateFile.USERS_CA, roles.users.nextEnd(Instant.now()));
        }
        return ends;
    }

    Set<PublicKey> userKeys() {
        return roles == null ? Set.of() : roles.userKeys;
    }

    X509Certificate[] chain() {
        return chain.toArray(X509Certificate[]::new);
    }

    @Nullable
    PrivateKey key() {
        return key;
    }
}
