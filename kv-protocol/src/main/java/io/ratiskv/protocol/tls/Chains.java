package io.ratiskv.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines which certificates issued which. It only describes chains; {@link Issuers} decides whether one is trusted.
 */
public final class Chains {
    private Chains() {}

    public static boolean isAuthority(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0;
    }

    /** Whether the authority's name and key are those that the certificate was issued with. */
    public static boolean issued(X509Certificate authority, X509Certificate certificate) {
        if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    /**
     * The first presented certificate, followed by its issuers as far as they are known. A trusted issuer is preferred
     * to a presented one, and of several the one that expires last. Above a trusted issuer only trusted ones count.
     */
    public static List<X509Certificate> path(List<X509Certificate> presented, Collection<X509Certificate> trusted) {
        List<X509Certificate> path = new ArrayList<>(List.of(presented.get(0)));
        while (true) {
            X509Certificate last = path.get(path.size() - 1);
            if (last.getSubjectX500Principal().equals(last.getIssuerX500Principal()) && issued(last, last)) {
                return path;
            }
            Optional<X509Certificate> issuer = issuerOf(last, trusted, path)
                    .or(() -> trusted.contains(last) ? Optional.empty() : issuerOf(last, presented, path));
            if (issuer.isEmpty()) {
                return path;
            }
            path.add(issuer.get());
        }
    }

    private static Optional<X509Certificate> issuerOf(
            X509Certificate certificate, Collection<X509Certificate> candidates, List<X509Certificate> used) {
        return candidates.stream()
                .filter(candidate -> !used.contains(candidate))
                .sorted(Comparator.comparing(Chains::end).reversed())
                .filter(candidate -> issued(candidate, certificate))
                .findFirst();
    }

    /** The certificate of a path that expires first. */
    public static X509Certificate firstToExpire(List<X509Certificate> path) {
        return path.stream().min(Comparator.comparing(Chains::end)).orElseThrow();
    }

    public static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    static Instant start(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    static List<X509Certificate> concat(Collection<X509Certificate> first, Collection<X509Certificate> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
