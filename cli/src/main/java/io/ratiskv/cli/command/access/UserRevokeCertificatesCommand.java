package io.ratiskv.cli.command.access;

import io.ratiskv.cli.cert.CertificateStore;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.UserRevocation;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.CertificateTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "revoke-certificates",
        description = {
            "Revokes all certificates that were issued for a user name until now, without their files, and closes"
                    + " their connections. The password is not affected.",
            "A certificate that kvctl issues afterwards is valid. If another CA backdates a later certificate, repeat"
                    + " the command with --except."
        },
        footer = {
            "  kvctl user revoke-certificates ann",
            "  kvctl user revoke-certificates shop --except certificates/users/shop/tls.crt"
        })
final class UserRevokeCertificatesCommand extends UserCommand.OfOne {
    /** A smaller difference passes before the next command has started. */
    private static final Duration NOTED_SKEW = Duration.ofMillis(500);

    @Option(
            names = "--except",
            paramLabel = "FILE",
            description = "A certificate that stays valid. Repeatable; replaces the exceptions of an earlier run.")
    private List<Path> except = List.of();

    @Option(
            names = "--clock-skew",
            paramLabel = "DURATION",
            description = "How far the CA's clock may be ahead of this machine's and the leader's. Certificates that"
                    + " are issued within this time from now are revoked too. Default: 0.")
    private Duration clockSkew = Duration.ZERO;

    @Option(names = "--undo", description = "Reinstate the certificates that this command has revoked.")
    private boolean undo;

    @Override
    String change(AccessControl access) throws IOException {
        if (undo) {
            if (!except.isEmpty() || !clockSkew.isZero()) {
                throw new UsageException("--undo takes neither --except nor --clock-skew");
            }
            access.reinstateCertificatesOf(name);
            return "reinstated the certificates of " + name + ", except those revoked with 'kvctl cert revoke'";
        }
        List<X509Certificate> kept = new ArrayList<>();
        for (Path file : except) {
            X509Certificate certificate = CertRevokeCommand.read(session, file);
            if (!CertificateNames.mayName(certificate, name)) {
                throw new UsageException(file + " (" + CertificateNames.display(certificate)
                        + ") is not a certificate of user " + name + "; nothing was changed");
            }
            kept.add(certificate);
        }
        if (access.users().stream().noneMatch(user -> user.name().equals(name))) {
            session.console().note("there is no user " + name + "; the revocation applies if one is added");
        }
        List<UserRevocation> earlier = kept.isEmpty() ? List.of() : access.userRevocations();
        String done = revoke(session, access, name, kept, clockSkew);
        for (X509Certificate certificate : kept) {
            if (earlier.stream().anyMatch(revocation -> revokes(revocation, certificate))) {
                session.console()
                        .note("the certificate with the serial number "
                                + certificate.getSerialNumber().toString(16)
                                + " was revoked, and is valid again unless 'kvctl cert revoke' has revoked it too."
                                + " If that is a mistake, repeat the command without it");
            }
        }
        return done;
    }

    private boolean revokes(UserRevocation revocation, X509Certificate certificate) {
        return revocation.user().equals(name)
                && revocation
                        .issuedUntil()
                        .filter(until -> !CertificateTimes.issued(certificate).isAfter(until))
                        .isPresent()
                && revocation.except().stream()
                        .noneMatch(kept -> Arrays.equals(kept.toArray(), CertificateFingerprint.of(certificate)));
    }

    /** Revokes the certificates of a user, and returns the confirmation to print. */
    static String revoke(Session session, AccessControl access, String name, List<X509Certificate> kept, Duration skew)
            throws IOException {
        refuseLockout(session, access.status(), name, kept);
        Instant until =
                access.revokeCertificatesOf(name, kept, skew).issuedUntil().orElseThrow();
        if (until.isAfter(Instant.now().plus(NOTED_SKEW))) {
            session.console()
                    .note("by this machine's clock, " + until + " is in the future: a certificate that is issued here"
                            + " before then is revoked too, unless you repeat the command with --except");
        }
        return "revoked all certificates of " + name + " that were issued until " + until
                + kept.stream()
                        .map(one -> ", except " + CertificateNames.display(one) + " with the serial number "
                                + one.getSerialNumber().toString(16))
                        .collect(Collectors.joining());
    }

    private static void refuseLockout(Session session, AccessStatus status, String name, List<X509Certificate> kept)
            throws IOException {
        Optional<Path> own = session.access()
                .certificates()
                .map(directory -> directory.resolve(CertificateStore.CERTIFICATE))
                .filter(Files::isRegularFile);
        if (status.self().equals(name)
                && !status.isMember()
                && own.isPresent()
                && !kept.contains(CertificateStore.read(own.get()))) {
            throw new UsageException("this would revoke the certificate that kvctl is using; nothing was changed. Keep"
                    + " it with 'kvctl user revoke-certificates --except " + own.get() + "', or use another identity");
        }
    }
}
