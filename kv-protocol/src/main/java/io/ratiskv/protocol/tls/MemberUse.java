package io.ratiskv.protocol.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/** Checks the extended key usage that a member's certificate needs: both server and client authentication. */
final class MemberUse {
    private static final String ANY = "2.5.29.37.0";
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

    private MemberUse() {}

    /** Whether the certificate allows both. Those of users are for clients alone, as a rule. */
    static boolean isAllowedBy(X509Certificate certificate) {
        return allows(certificate, SERVER) && allowsClient(certificate);
    }

    static boolean allowsClient(X509Certificate certificate) {
        return allows(certificate, CLIENT);
    }

    private static boolean allows(X509Certificate certificate, String use) {
        try {
            List<String> uses = certificate.getExtendedKeyUsage();
            return uses == null || uses.contains(ANY) || uses.contains(use);
        } catch (CertificateParsingException damaged) {
            return false;
        }
    }
}
