package io.ratiskv.protocol.tls;

import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.protocol.tls.RefusedCertificateException.Reason;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies the peer's certificate against the CAs that are current at that moment. On an outgoing connection, the peer
 * must be a member whose certificate is valid for the intended host.
 */
final class LiveTrustManager extends X509ExtendedTrustManager {
    private final Supplier<CertificateSet> current;
    private final Predicate<X509Certificate> revoked;
    private final Callers callers;

    /**
     * @param revoked tests for members' certificates that are refused; incoming connections that present one are
     *     refused later
     */
    LiveTrustManager(Supplier<CertificateSet> current, Predicate<X509Certificate> revoked, Callers callers) {
        this.current = current;
        this.revoked = revoked;
        this.callers = callers;
    }

    private void refuseRevoked(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : current.get().withAuthorities(chain)) {
            if (revoked.test(certificate)) {
                throw new RefusedCertificateException(
                        Reason.REVOKED, CertificateNames.display(certificate) + " was revoked", null);
            }
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current.get().checkMember(chain, authType, engine);
        refuseRevoked(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkCaller(chain);
    }

    private void checkCaller(X509Certificate[] chain) throws CertificateException {
        Authority signer = current.get().identify(chain);
        if (callers == Callers.MEMBERS && signer != Authority.MEMBERS) {
            throw new RefusedCertificateException(
                    Reason.NOT_A_MEMBER,
                    Issuers.describe(chain[0]) + " is a user's, and this port is for members",
                    null);
        }
    }

    /** None are named: a side that chooses its certificate by them might find none while they are exchanged. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkCaller(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkCaller(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.get().checkMember(chain, authType, socket);
        refuseRevoked(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.get().checkMember(chain);
        refuseRevoked(chain);
    }
}
