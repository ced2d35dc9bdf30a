package io.ratiskv.cli.command.access;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.TokenSubject;
import picocli.CommandLine.Option;

/** The options that name the subject of signed tokens. */
final class SubjectOptions {
    @Option(
            names = "--service-account",
            paramLabel = "NAMESPACE/NAME",
            description = "A service account of the Kubernetes cluster in which the members run.")
    private String account = "";

    @Option(names = "--issuer", paramLabel = "ISSUER", description = "The claim iss of the tokens.")
    private String issuer = "";

    @Option(names = "--subject", paramLabel = "SUBJECT", description = "The claim sub of the tokens.")
    private String subject = "";

    boolean isGiven() {
        return !(account + issuer + subject).isEmpty();
    }

    TokenSubject subject() {
        if (account.matches("[^/:]+/[^/:]+") && (issuer + subject).isEmpty()) {
            String[] parts = account.split("/");
            return TokenSubject.serviceAccount(parts[0], parts[1]);
        }
        if (!account.isEmpty() || issuer.isEmpty() || subject.isEmpty()) {
            throw new UsageException("give either --service-account NAMESPACE/NAME, or --issuer and --subject");
        }
        return new TokenSubject(issuer, subject);
    }

    static String text(TokenSubject subject) {
        return subject.subject() + " from " + subject.issuer();
    }
}
