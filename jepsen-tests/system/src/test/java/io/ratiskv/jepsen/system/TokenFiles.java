package io.ratiskv.jepsen.system;

import io.ratiskv.testing.TestIssuer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Keeps a short-lived token in a file for each subject, as Kubernetes does for a pod. Thread-safe. */
final class TokenFiles implements AutoCloseable {
    static final Duration LIFETIME = Duration.ofSeconds(60);

    private static final int RENEWAL_SECONDS = 10;

    private final Path directory;
    private final Journal journal;
    private final TestIssuer issuer;
    private final Set<String> subjects = new TreeSet<>();
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();

    TokenFiles(Path directory, Journal journal) {
        this.directory = directory;
        this.journal = journal;
        try {
            this.issuer = new TestIssuer(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var _ = renewals.scheduleWithFixedDelay(this::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
    }

    String issuer() {
        return issuer.name();
    }

    Map<String, String> memberSettings() {
        return issuer.settings();
    }

    /** Returns the subject's file, which is renewed from now on. */
    synchronized Path renewed(String subject) {
        subjects.add(subject);
        return write(subject, subject, LIFETIME);
    }

    /** Returns a file whose token is never renewed, and outlasts a procedure. */
    Path longLived(String subject) {
        return write("long-lived", subject, Duration.ofHours(1));
    }

    /** Signs the renewed tokens with a new key, and then withdraws the former one. */
    void rotateKey() {
        journal.note("rotate the key that signs tokens");
        try {
            issuer.rotate();
            renew();
            issuer.withdrawFormerKeys();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void renew() {
        try {
            subjects.forEach(subject -> write(subject, subject, LIFETIME));
        } catch (RuntimeException e) {
            // The judge will only see that the tokens have expired.
            journal.note("the tokens cannot be renewed: " + e);
            throw e;
        }
    }

    private Path write(String name, String subject, Duration lifetime) {
        Path file = directory.resolve(name + ".token");
        TextFiles.publish(file, issuer.token(subject, lifetime));
        return file;
    }

    @Override
    public void close() {
        renewals.shutdown();
    }
}
