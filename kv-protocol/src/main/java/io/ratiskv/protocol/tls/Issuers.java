package io.ratiskv.protocol.tls;

import io.ratiskv.protocol.tls.RefusedCertificateException.Reason;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The authorities of one file, and the check whether they issued a peer's certificate. Thread: any.
 *
 * <p>Java validates the chain, but looks neither at the validity period of a trust anchor nor at revocation lists. It
 * is therefore given only the anchors that are valid now and only the certificates that are not revoked: any path that
 * it finds among those is free of both faults.
 */
final class Issuers {
    /** Java wants to know what the key is used for; with TLS 1.3 it is always to sign the handshake. */
    private static final String SIGNS_HANDSHAKE = "UNKNOWN";

    private interface Check {
        void run(X509ExtendedTrustManager java, X509Certificate[] chain) throws CertificateException;
    }

    /** @param end the earliest expiry of the authority and of its issuers in the same file */
    private record Anchor(X509Certificate certificate, Instant end, boolean revoked) {
        boolean isValid(Instant now) {
            return !revoked && !now.isBefore(Chains.start(certificate)) && !now.isAfter(end);
        }
    }

    private record Validator(List<X509Certificate> anchors, X509ExtendedTrustManager java) {}

    private final String file;
    private final List<X509Certificate> certificates;
    private final List<Anchor> anchors = new ArrayList<>();
    private final RevocationLists revocations;
    private volatile @Nullable Validator cached;

    /** @param file as messages name it */
    Issuers(String file, List<X509Certificate> certificates, RevocationLists revocations) {
        this.file = file;
        this.certificates = List.copyOf(certificates);
        this.revocations = revocations;
        for (X509Certificate certificate : certificates) {
            List<X509Certificate> path = Chains.path(List.of(certificate), certificates);
            boolean revoked = path.stream()
                    .anyMatch(one -> revocations.revoking(one, path).isPresent());
            anchors.add(new Anchor(certificate, Chains.end(Chains.firstToExpire(path)), revoked));
        }
    }

    List<X509Certificate> certificates() {
        return certificates;
    }

    /**
     * Returns when the next CA expires that has no renewal with the same key in the file. If none is left, returns when
     * the last one expired; a revoked CA counts as expired long ago.
     */
    Instant nextEnd(Instant now) {
        Map<PublicKey, Instant> ends = new HashMap<>();
        for (Anchor anchor : anchors) {
            ends.merge(
                    anchor.certificate.getPublicKey(),
                    anchor.revoked ? Instant.EPOCH : anchor.end,
                    BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
        return ends.values().stream()
                .filter(end -> !now.isAfter(end))
                .min(Comparator.naturalOrder())
                .orElseGet(() -> Collections.max(ends.values()));
    }

    /** Whether the chain leads to one of these authorities, whether it is valid or not. */
    boolean areIssuersOf(X509Certificate[] chain) {
        return Chains.path(List.of(chain), certificates).stream().anyMatch(certificates::contains);
    }

    /** Checks that they issued the first certificate of the chain, and that a peer that connects may use it now. */
    void checkCaller(X509Certificate[] chain) throws RefusedCertificateException {
        check(chain, (java, usable) -> java.checkClientTrusted(usable, SIGNS_HANDSHAKE));
    }

    /** As above, for a peer that was connected to. */
    void checkCalled(X509Certificate[] chain) throws RefusedCertificateException {
        check(chain, (java, usable) -> java.checkServerTrusted(usable, SIGNS_HANDSHAKE));
    }

    /** As above; it must also be valid for the host that was meant, if the connection asks for that. */
    void checkCalled(X509Certificate[] chain, String authType, SSLEngine engine) throws CertificateException {
        checkConnection(chain, (java, usable) -> java.checkServerTrusted(usable, authType, engine));
    }

    void checkCalled(X509Certificate[] chain, String authType, Socket socket) throws CertificateException {
        checkConnection(chain, (java, usable) -> java.checkServerTrusted(usable, authType, socket));
    }

    /** If only the connection's own conditions fail, such as the host name, Java's exception describes that. */
    private void checkConnection(X509Certificate[] chain, Check check) throws CertificateException {
        try {
            validate(chain, check);
        } catch (CertificateException e) {
            checkCalled(chain);
            throw e;
        }
    }

    private void check(X509Certificate[] chain, Check check) throws RefusedCertificateException {
        try {
            validate(chain, check);
        } catch (CertificateException e) {
            throw explain(chain, e);
        }
    }

    private void validate(X509Certificate[] chain, Check check) throws CertificateException {
        List<X509Certificate> presented = List.of(chain);
        X509Certificate[] usable = presented.stream()
                .filter(one -> revocations.revoking(one, presented).isEmpty())
                .toArray(X509Certificate[]::new);
        if (usable.length == 0 || !usable[0].equals(chain[0])) {
            throw new CertificateException("the certificate is revoked");
        }
        check.run(validator(), usable);
    }

    private X509ExtendedTrustManager validator() throws CertificateException {
        Instant now = Instant.now();
        List<X509Certificate> valid = anchors.stream()
                .filter(anchor -> anchor.isValid(now))
                .map(Anchor::certificate)
                .toList();
        if (valid.isEmpty()) {
            throw new CertificateException("no authority in " + file + " is valid now");
        }
        Validator validator = cached;
        if (validator == null || !validator.anchors.equals(valid)) {
            validator = new Validator(valid, trustManager(valid));
            cached = validator;
        }
        return validator.java;
    }

    private RefusedCertificateException explain(X509Certificate[] chain, CertificateException failure) {
        List<X509Certificate> path = Chains.path(List.of(chain), certificates);
        if (path.stream().noneMatch(certificates::contains)) {
            return new RefusedCertificateException(
                    Reason.UNKNOWN_AUTHORITY,
                    describe(chain[0]) + " leads to the authority "
                            + path.get(path.size() - 1).getIssuerX500Principal() + ", which is not in " + file
                            + " (or is there with another key); an intermediate certificate may be missing",
                    failure);
        }
        Instant now = Instant.now();
        for (X509Certificate one : path) {
            String name = one.equals(chain[0])
                    ? describe(one)
                    : "the authority " + one.getSubjectX500Principal() + " in the chain of " + describe(chain[0]);
            Optional<String> list = revocations.revoking(one, path);
            if (list.isPresent()) {
                return new RefusedCertificateException(
                        Reason.REVOKED, name + " was revoked by the revocation list in " + list.get(), failure);
            }
            if (now.isAfter(Chains.end(one))) {
                return new RefusedCertificateException(
                        Reason.EXPIRED, name + " expired at " + Chains.end(one), failure);
            }
            if (now.isBefore(Chains.start(one))) {
                return new RefusedCertificateException(
                        Reason.NOT_YET_VALID, name + " is not valid before " + Chains.start(one), failure);
            }
        }
        return new RefusedCertificateException(
                Reason.UNSUITABLE, describe(chain[0]) + " cannot be used: " + failure.getMessage(), failure);
    }

    /** Names a certificate in a message. */
    static String describe(X509Certificate certificate) {
        return "the certificate " + CertificateNames.display(certificate);
    }

    private static X509ExtendedTrustManager trustManager(List<X509Certificate> certificates) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("ca-" + i, certificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return Stream.of(factory.getTrustManagers())
                    .filter(X509ExtendedTrustManager.class::isInstance)
                    .map(X509ExtendedTrustManager.class::cast)
                    .findFirst()
                    .orElseThrow();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java cannot check certificates", e);
        }
    }
}
