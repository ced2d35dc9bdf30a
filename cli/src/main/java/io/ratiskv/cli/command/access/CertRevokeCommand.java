package io.ratiskv.cli.command.access;

import io.ratiskv.cli.cert.CertificateStore;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.Chains;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "revoke",
        description = {
            "Revokes a certificate before it expires. The cluster closes its connections and rejects" + " new ones.",
            "To revoke all certificates of a user without their files, run 'kvctl user revoke-certificates'."
        },
        footer = {"  kvctl cert revoke certificates/users/ann/tls.crt", "  kvctl cert revoke lost.crt --undo"})
final class CertRevokeCommand extends SessionCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "Certificate of a user, member or CA. Its private key is not needed.")
    private @Nullable Path file;

    @Option(
            names = "--fingerprint",
            paramLabel = "HEX",
            description = "Instead of a file, the certificate's fingerprint as the audit log shows it.")
    private @Nullable String fingerprint;

    @Option(names = "--undo", description = "Reinstate a revoked certificate.")
    private boolean undo;

    @Override
    public Integer call() throws IOException {
        if (file != null && fingerprint == null) {
            return ofFile(read(session, file));
        }
        if (file == null && fingerprint != null) {
            return ofFingerprint(fingerprint);
        }
        throw new UsageException("give either a FILE or --fingerprint");
    }

    static X509Certificate read(Session session, Path file) throws IOException {
        Path from = session.resolve(file);
        if (!Files.isRegularFile(from)) {
            throw UsageException.notAFile(from);
        }
        return CertificateStore.read(from);
    }

    private int ofFingerprint(String hex) {
        if (!hex.matches("[0-9a-fA-F]{64}")) {
            throw new UsageException("--fingerprint must be the 64 hexadecimal digits of the audit log's field"
                    + " 'fingerprint'; it differs from the fingerprint that openssl prints");
        }
        Bytes bytes = Bytes.of(HexFormat.of().parseHex(hex));
        try (KvClient db = session.connect()) {
            if (undo) {
                db.accessControl().reinstateFingerprint(bytes);
            } else {
                db.accessControl().revokeFingerprint(bytes);
            }
        }
        session.output(Format.SIMPLE)
                .one(new Row().text("fingerprint", hex), (undo ? "reinstated " : "revoked ") + hex);
        return ExitCode.OK;
    }

    private int ofFile(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        try (KvClient db = session.connect()) {
            if (undo) {
                db.accessControl().reinstateCertificate(certificate);
            } else {
                db.accessControl().revokeCertificate(certificate);
            }
        }
        session.output(Format.SIMPLE)
                .one(
                        new Row().text("subject", subject),
                        (undo ? "reinstated " : "revoked ") + CertificateNames.display(certificate));
        if (!undo
                && !Chains.isAuthority(certificate)
                && CertificateNames.hosts(certificate).isEmpty()) {
            session.console()
                    .note("other certificates of this user, including those that this one has replaced, stay valid;"
                            + " 'kvctl user revoke-certificates NAME' revokes them all");
        }
        return ExitCode.OK;
    }
}
