package io.ratiskv.cli.cert;

import io.ratiskv.cli.cert.FoundCertificate.Kind;
import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.CertificateSet;
import io.ratiskv.protocol.tls.CertificateTimes;
import io.ratiskv.protocol.tls.Chains;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.PemFiles;
import io.ratiskv.protocol.tls.RevocationLists;
import io.ratiskv.protocol.tls.UserNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/**
 * Reads certificates and reports their problems. A member or user directory is read with the same code that members and
 * clients use, so that the results agree. Thread-safe.
 */
public final class CertificateChecker {
    private static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";

    private final Instant now;
    private final UserNames userNames;
    private final Optional<Kind> owner;

    public CertificateChecker(Clock clock) {
        this(clock, UserNames.COMMON_NAME, Optional.empty());
    }

    /**
     * Creates a checker.
     *
     * @param userNames the members' {@code security.user-name}
     * @param owner whether the certificates belong to members or users; if empty, this is inferred from the files
     */
    public CertificateChecker(Clock clock, UserNames userNames, Optional<Kind> owner) {
        this.now = clock.instant();
        this.userNames = userNames;
        this.owner = owner;
    }

    /** Returns one result for a member or user chain, and one for each CA and revocation list in the file. */
    public List<FoundCertificate> examine(Path file) {
        try {
            PemFiles content = PemFiles.read(file);
            if (PemFiles.isRevocationList(file)) {
                return content.revocationLists().stream().map(this::list).toList();
            }
            List<FoundCertificate> found = new ArrayList<>(certificates(file, content.certificates()));
            content.appendedRevocationLists().forEach(list -> found.add(list(list)));
            return found;
        } catch (BadCertificatesException e) {
            return List.of(unreadable(Files.exists(file) ? String.valueOf(e.getMessage()) : "there is no such file"));
        }
    }

    private List<FoundCertificate> certificates(Path file, List<X509Certificate> all) {
        Optional<X509Certificate> leaf =
                all.stream().filter(one -> !Chains.isAuthority(one)).findFirst();
        if (file.endsWith(CertificateStore.CERTIFICATE)) {
            Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
            return List.of(inDirectory(directory, startingWith(leaf.orElse(all.get(0)), all)));
        }
        boolean ofAuthorities =
                file.endsWith(CertificateStore.MEMBERS_AUTHORITY) || file.endsWith(CertificateStore.USERS_AUTHORITY);
        if (leaf.isEmpty() || ofAuthorities) {
            return all.stream().map(one -> authority(one, all)).toList();
        }
        Kind kind = owner.orElse(
                allowsServer(leaf.get()) && !CertificateNames.hosts(leaf.get()).isEmpty() ? Kind.MEMBER : Kind.USER);
        return List.of(found(kind, Chains.path(startingWith(leaf.get(), all), List.of()), List.of()));
    }

    private static List<X509Certificate> startingWith(X509Certificate first, List<X509Certificate> all) {
        List<X509Certificate> ordered = new ArrayList<>(all);
        ordered.remove(first);
        ordered.add(0, first);
        return ordered;
    }

    private FoundCertificate authority(X509Certificate certificate, List<X509Certificate> all) {
        FoundCertificate found = found(
                Kind.AUTHORITY,
                Chains.path(List.of(certificate), all),
                Chains.isAuthority(certificate)
                        ? List.of()
                        : List.of("is not a CA certificate: members and clients reject this file"));
        // An expired CA may stay beside its successor. The expiry date still shows it.
        boolean isSuperseded = Chains.isAuthority(certificate)
                && hasExpired(certificate, all)
                && all.stream()
                        .anyMatch(other ->
                                !Chains.path(List.of(certificate), all).contains(other) && !hasExpired(other, all));
        return isSuperseded
                ? new FoundCertificate(
                        found.kind(), found.name(), found.signer(), found.hosts(), found.end(), List.of())
                : found;
    }

    private boolean hasExpired(X509Certificate authority, List<X509Certificate> all) {
        return now.isAfter(Chains.end(Chains.firstToExpire(Chains.path(List.of(authority), all))));
    }

    /** Reports why a member or client would reject the directory. */
    private FoundCertificate inDirectory(Path directory, List<X509Certificate> chain) {
        List<X509Certificate> trusted = authoritiesIn(directory);
        Kind kind = owner.orElseGet(() -> isMember(directory, chain.get(0), trusted) ? Kind.MEMBER : Kind.USER);
        List<String> problems = new ArrayList<>();
        try {
            if (kind == Kind.MEMBER) {
                LiveCertificates.ofMember(directory, any -> true);
            } else {
                LiveCertificates.ofClient(directory);
            }
            if (isReadableByAll(directory.resolve(CertificateStore.KEY))) {
                problems.add(CertificateStore.KEY + " can be read by every user of this machine: chmod 600");
            }
        } catch (BadCertificatesException refused) {
            problems.add(String.valueOf(refused.getMessage()));
        } catch (IOException e) {
            problems.add("cannot read the permissions of " + CertificateStore.KEY + ": " + FileErrors.reason(e));
        }
        return found(kind, Chains.path(chain, trusted), problems);
    }

    private static List<X509Certificate> authoritiesIn(Path directory) {
        try {
            return PemFiles.read(directory.resolve(CertificateStore.MEMBERS_AUTHORITY))
                    .certificates();
        } catch (BadCertificatesException reportedWithTheDirectory) {
            return List.of();
        }
    }

    /**
     * Infers whether a certificate is a member's. Some CAs allow server use in user certificates too, and repeat the
     * user name as a DNS name.
     */
    private static boolean isMember(Path directory, X509Certificate certificate, List<X509Certificate> trusted) {
        String commonName = CertificateNames.commonName(certificate).orElse("");
        return allowsServer(certificate)
                && (Files.exists(directory.resolve(CertificateStore.USERS_AUTHORITY))
                        || CertificateNames.hosts(certificate).stream().anyMatch(host -> !host.equals(commonName))
                        || trusted.stream().anyMatch(authority -> Chains.issued(authority, certificate)));
    }

    /**
     * Checks the certificate that a member presents to clients.
     *
     * @param endpoint the member's client address
     * @param trusted location of the CAs to verify against; if empty, the certificate is only described
     */
    public FoundCertificate examine(String endpoint, Duration timeout, Optional<Path> trusted) throws IOException {
        X509Certificate[] shown;
        try {
            shown = PresentedCertificate.of(endpoint, timeout);
        } catch (IOException e) {
            return unreadable("presents no certificate: " + e.getMessage());
        }
        List<String> problems = new ArrayList<>();
        List<X509Certificate> authorities = List.of();
        if (trusted.isPresent()) {
            CertificateSet set = LiveCertificates.ofClient(trusted.get()).current();
            authorities = set.authorities();
            try {
                set.checkMember(shown);
            } catch (CertificateException refused) {
                problems.add("is not trusted by " + trusted.get() + ": " + refused.getMessage());
            }
        }
        String host = PresentedCertificate.hostOf(endpoint);
        if (!CertificateNames.isValidFor(shown[0], host)) {
            problems.add("is not valid for " + host);
        }
        return found(Kind.MEMBER, Chains.path(List.of(shown), authorities), problems);
    }

    private static FoundCertificate unreadable(String reason) {
        return new FoundCertificate(Kind.UNREADABLE, "", "", List.of(), null, List.of(reason));
    }

    private FoundCertificate list(X509CRL list) {
        Optional<Instant> due = RevocationLists.nextUpdate(list);
        int entries = list.getRevokedCertificates() == null
                ? 0
                : list.getRevokedCertificates().size();
        return new FoundCertificate(
                Kind.REVOCATION_LIST,
                "CRL, " + entries + " revoked",
                shortName(list.getIssuerX500Principal()),
                List.of(),
                due.orElse(null),
                due.filter(now::isAfter).isPresent()
                        ? List.of("is stale: it stays in force, but later revocations are unknown")
                        : List.of());
    }

    /**
     * Builds the result for a certificate.
     *
     * @param path the certificate, followed by its issuers
     */
    private FoundCertificate found(Kind kind, List<X509Certificate> path, List<String> refusals) {
        X509Certificate certificate = path.get(0);
        X509Certificate first = Chains.firstToExpire(path);
        Instant end = Chains.end(first);
        String which = first.equals(certificate) ? "" : "its CA " + shortName(first.getSubjectX500Principal()) + " ";
        List<String> problems = new ArrayList<>(refusals);
        if (problems.isEmpty() && now.isAfter(end)) {
            problems.add(which + "has expired");
        } else if (!now.isAfter(end)
                && now.plus(CertificateTimes.warningPeriod(CertificateTimes.lifetime(first)))
                        .isAfter(end)) {
            problems.add(which + "expires in " + Duration.between(now, end).toDays() + " days");
        }
        Optional<String> name =
                kind == Kind.USER ? userNames.of(certificate) : CertificateNames.commonName(certificate);
        if (kind == Kind.USER && name.isEmpty()) {
            problems.add(userNames.whyNone(certificate)
                    + " (if the members use a different setting, specify it with --user-name)");
        }
        return new FoundCertificate(
                kind,
                name.orElseGet(() -> certificate.getSubjectX500Principal().getName()),
                shortName(certificate.getIssuerX500Principal()),
                CertificateNames.hosts(certificate),
                end,
                List.copyOf(problems));
    }

    private static boolean isReadableByAll(Path file) throws IOException {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix")
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    private static String shortName(X500Principal principal) {
        String name = principal.getName();
        return name.startsWith("CN=") && name.indexOf(',') < 0 ? name.substring("CN=".length()) : name;
    }

    private static boolean allowsServer(X509Certificate certificate) {
        try {
            List<String> uses = certificate.getExtendedKeyUsage();
            return uses == null || uses.contains(SERVER_USE);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }
}
