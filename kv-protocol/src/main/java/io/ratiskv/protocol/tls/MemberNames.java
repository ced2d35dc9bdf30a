package io.ratiskv.protocol.tls;

import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which of the certificates that are valid under {@code ca.crt} belong to members of this cluster. Called
 * during handshakes, on any thread; must not block.
 */
public interface MemberNames {
    /**
     * Whether a member may have this certificate at all. Applies to the own one and to both directions of a connection.
     */
    boolean permits(X509Certificate certificate);

    /**
     * Whether a caller's certificate names a member. A peer that this member connects to is identified by the host
     * instead.
     *
     * @param fromMemberIssuer whether its direct issuer is listed in {@code ca.crt} or issued this member's certificate
     */
    boolean identifies(X509Certificate caller, boolean fromMemberIssuer);

    /** The hosts by which the cluster reaches this member, as far as they are known. */
    Set<String> ownHosts();

    /** Accepts exactly the certificates that pass this test. */
    static MemberNames of(Predicate<X509Certificate> test) {
        return new MemberNames() {
            @Override
            public boolean permits(X509Certificate certificate) {
                return test.test(certificate);
            }

            @Override
            public boolean identifies(X509Certificate caller, boolean fromMemberIssuer) {
                return test.test(caller);
            }

            @Override
            public Set<String> ownHosts() {
                return Set.of();
            }
        };
    }
}
