package io.ratiskv.protocol.tls;

import java.net.Socket;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Certificates, key and authorities that were read together and checked against each other. Immutable. */
public final class CertificateSet {
    /** TLS 1.3 has one curve of each size. */
    private static final List<Integer> COMMON_CURVE_BITS = List.of(256, 384);

    private final List<X509Certificate> chain;
    private final @Nullable PrivateKey key;
    private final Issuers members;
    private final @Nullable Issuers users;
    private final Predicate<X509Certificate> memberNames;

    /**
     * @param chain own certificate first; empty, with no key: this side has none
     * @param users null: nobody has a user's certificate
     * @param memberNames whether a certificate's names are those of a member of this cluster
     */
    CertificateSet(
            List<X509Certificate> chain,
            @Nullable PrivateKey key,
            Issuers members,
            @Nullable Issuers users,
            Predicate<X509Certificate> memberNames) {
        this.chain = List.copyOf(chain);
        this.key = key;
        this.members = members;
        this.users = users;
        this.memberNames = memberNames;
    }

    /** The own certificate; empty if this side has none. */
    public Optional<X509Certificate> certificate() {
        return chain.stream().findFirst();
    }

    /** Whether the own key is of a kind that every TLS library takes (RSA, P-256 or P-384), or this side has none. */
    public boolean hasCommonKey() {
        if (key instanceof ECKey ec) {
            return COMMON_CURVE_BITS.contains(
                    ec.getParams().getCurve().getField().getFieldSize());
        }
        return key == null || key instanceof RSAKey;
    }

    /** Whose certificate this is, if one of the authorities signed it and it is valid now. */
    public Optional<Authority> signerOf(X509Certificate[] theirs) {
        // Users first: if both would accept it, it must not be a member's.
        if (users != null && accepts(users, theirs)) {
            return Optional.of(Authority.USERS);
        }
        return memberNames.test(theirs[0]) && isForMembers(theirs[0]) && accepts(members, theirs)
                ? Optional.of(Authority.MEMBERS)
                : Optional.empty();
    }

    /** An authority that signs members may sign others, too: what they have for clients alone is no member's. */
    private static boolean isForMembers(X509Certificate certificate) {
        try {
            return MemberUse.isAllowedBy(certificate);
        } catch (CertificateParsingException damaged) {
            return false;
        }
    }

    private static boolean accepts(Issuers issuers, X509Certificate[] theirs) {
        try {
            issuers.checkCaller(theirs);
            return true;
        } catch (CertificateException notTheirs) {
            return false;
        }
    }

    /**
     * Whether a member that this side connected to may still be trusted.
     *
     * @throws CertificateException if not, with the reason
     */
    public void checkMember(X509Certificate[] theirs) throws CertificateException {
        members.checkCalled(theirs);
    }

    void checkMember(X509Certificate[] theirs, String authType, SSLEngine engine) throws CertificateException {
        members.checkCalled(theirs, authType, engine);
    }

    void checkMember(X509Certificate[] theirs, String authType, Socket socket) throws CertificateException {
        members.checkCalled(theirs, authType, socket);
    }

    /** When the certificate of each file ends that has one; of several authorities, the last. */
    public Map<CertificateFile, Instant> ends() {
        Map<CertificateFile, Instant> ends = new EnumMap<>(CertificateFile.class);
        certificate().ifPresent(own -> ends.put(CertificateFile.CERTIFICATE, end(own)));
        ends.put(CertificateFile.MEMBERS_CA, lastEnd(members));
        if (users != null) {
            ends.put(CertificateFile.USERS_CA, lastEnd(users));
        }
        return ends;
    }

    private static Instant lastEnd(Issuers issuers) {
        return issuers.certificates().stream()
                .map(CertificateSet::end)
                .max(Instant::compareTo)
                .orElseThrow();
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    X509Certificate[] chain() {
        return chain.toArray(X509Certificate[]::new);
    }

    @Nullable
    PrivateKey key() {
        return key;
    }
}
