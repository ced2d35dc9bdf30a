package io.ratiskv.cli.command.access;

import io.ratiskv.cli.cert.CertificateStore;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.tls.CertificateNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "revoke",
        description = {
            "Revokes a certificate before it expires. The cluster closes its connections and rejects" + " new ones.",
            "To block all certificates and the password of a user, run 'kvctl user disable'."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  kvctl cert revoke certificates/users/ann/tls.crt", "  kvctl cert revoke lost.crt --undo"})
final class CertRevokeCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "Certificate of a user, member or CA. Its private key is not needed.")
    private Path file = Path.of("");

    @Option(names = "--undo", description = "Reinstate a revoked certificate.")
    private boolean undo;

    CertRevokeCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        Path from = session.resolve(file);
        if (!Files.isRegularFile(from)) {
            throw new UsageException("there is no file " + from);
        }
        X509Certificate certificate = CertificateStore.read(from);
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
        return ExitCode.OK;
    }
}
