package io.ratiskv.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CRLReason;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The certificate revocation lists (CRLs) of a certificate directory. Immutable.
 *
 * <p>An entry does not count if the certificate's issuer is known and has not signed the list. A list that is past its
 * next update stays in force, so that a late list neither readmits a revoked certificate nor stops the cluster.
 */
public final class RevocationLists {
    /** @param signers the authorities in the files whose key verifies the list */
    private record Source(String file, X509CRL list, List<X509Certificate> signers) {}

    private final List<Source> sources;

    private RevocationLists(List<Source> sources) {
        this.sources = sources;
    }

    /**
     * Checks the signatures. The issuer of a list need not be among the authorities: it may be an intermediate
     * authority that only peers present, or one that was retired.
     *
     * @throws BadCertificatesException if an authority has the name of a list's issuer, and none has signed that list
     */
    static RevocationLists of(Map<String, List<X509CRL>> byFile, Collection<X509Certificate> authorities)
            throws BadCertificatesException {
        List<Source> sources = new ArrayList<>();
        for (Map.Entry<String, List<X509CRL>> file : byFile.entrySet()) {
            for (X509CRL list : file.getValue()) {
                List<X509Certificate> named = authorities.stream()
                        .filter(authority -> authority.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
                        .toList();
                List<X509Certificate> signers = named.stream()
                        .filter(authority -> signed(authority, list))
                        .toList();
                if (!named.isEmpty() && signers.isEmpty()) {
                    throw new BadCertificatesException(file.getKey() + " has a revocation list whose signature is not"
                            + " that of its issuer, " + list.getIssuerX500Principal()
                            + "; fetch the list again, or remove it if the authority has a new key");
                }
                sources.add(new Source(file.getKey(), list, signers));
            }
        }
        return new RevocationLists(List.copyOf(sources));
    }

    private static boolean signed(X509Certificate authority, X509CRL list) {
        try {
            list.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    /**
     * The file with a list that revokes this certificate; empty if there is none.
     *
     * @param presented certificates that may include its issuer
     */
    public Optional<String> revoking(X509Certificate certificate, Collection<X509Certificate> presented) {
        return sources.stream()
                .filter(source -> revokes(source, certificate, presented))
                .map(Source::file)
                .findFirst();
    }

    private static boolean revokes(Source source, X509Certificate certificate, Collection<X509Certificate> presented) {
        X509CRLEntry entry = source.list.getRevokedCertificate(certificate);
        if (entry == null || entry.getRevocationReason() == CRLReason.REMOVE_FROM_CRL) {
            return false;
        }
        if (!source.signers.isEmpty()) {
            return source.signers.stream().anyMatch(signer -> Chains.issued(signer, certificate));
        }
        // The issuer of a trust anchor is usually in no file. The list then counts without a check of its signature:
        // the operator has installed it, and it can only remove trust.
        return presented.stream()
                .filter(issuer -> Chains.issued(issuer, certificate))
                .allMatch(issuer -> signed(issuer, source.list));
    }

    /** When the first of the lists is due for replacement; empty if none has such a time. */
    public Optional<Instant> nextUpdate() {
        return sources.stream()
                .flatMap(source -> nextUpdate(source.list).stream())
                .min(Comparator.naturalOrder());
    }

    public static Optional<Instant> nextUpdate(X509CRL list) {
        return list.getNextUpdate() == null
                ? Optional.empty()
                : Optional.of(list.getNextUpdate().toInstant());
    }

    /** One sentence for each list that is stale, or whose signature could not be checked when it was read. */
    public List<String> warnings(Instant now) {
        List<String> warnings = new ArrayList<>();
        for (Source source : sources) {
            String name = "The revocation list of " + source.list.getIssuerX500Principal() + " in " + source.file;
            nextUpdate(source.list)
                    .filter(now::isAfter)
                    .ifPresent(due -> warnings.add(name + " is stale since " + due
                            + ": it stays in force, but later revocations are unknown; replace it"));
            if (source.signers.isEmpty()) {
                warnings.add(name + " has an issuer that is in none of the certificate files: it is applied, but its"
                        + " signature is checked only when a peer presents this issuer");
            }
        }
        return warnings;
    }

    public int size() {
        return sources.size();
    }
}
