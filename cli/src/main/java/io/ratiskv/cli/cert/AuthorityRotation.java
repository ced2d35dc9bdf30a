package io.ratiskv.cli.cert;

import io.ratiskv.cli.cert.FoundCertificate.Kind;
import io.ratiskv.protocol.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces one of the authorities of a {@link CertificateStore} while members and clients go on. Everybody must have the
 * files of a step before the next one is made: else some would meet certificates that they do not trust yet.
 *
 * <p>Thread: the command's.
 */
public final class AuthorityRotation {
    /** What the files are like after a step. */
    public enum Step {
        /** Everybody trusts both authorities; the old one has signed all certificates. */
        BOTH_TRUSTED,
        /** The new one has signed all certificates. */
        NEW_CERTIFICATES,
        /** The old one is trusted no more. */
        OLD_REMOVED
    }

    private final CertificateStore store;
    private final Clock clock;
    private final Kind signs;
    private final Path bundle;
    private final Path key;
    private final Path nextKey;

    /** @param signs members or users */
    public AuthorityRotation(CertificateStore store, Clock clock, Kind signs) {
        this.store = store;
        this.clock = clock;
        this.signs = signs;
        this.bundle = store.path()
                .resolve(signs == Kind.MEMBER ? CertificateStore.MEMBERS_AUTHORITY : CertificateStore.USERS_AUTHORITY);
        this.key = CertificateStore.keyOf(bundle);
        this.nextKey = key.resolveSibling(key.getFileName() + ".next");
    }

    /**
     * Makes the next step, in all directories of the store; one that was interrupted is made again. After the last one comes
     * the first one again, for yet another authority.
     *
     * @param validity of a new authority
     */
    public Step advance(Duration validity) throws IOException {
        store.requireAuthority(key);
        List<X509Certificate> trusted = PemFiles.read(bundle).certificates();
        if (Files.exists(nextKey)) {
            Optional<Authority> next =
                    CertificateStore.authority(trusted, PemFiles.read(nextKey).key());
            if (next.isPresent()) {
                for (Path directory : store.directories(signs)) {
                    store.reissue(directory, signs, next.get());
                }
                // The step is made once this has happened.
                Files.move(nextKey, key, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                return Step.NEW_CERTIFICATES;
            }
        }
        Authority present = CertificateStore.authority(
                        trusted, PemFiles.read(key).key())
                .orElseThrow(() -> new CertificateFileException(
                        key + " is the key of no authority in " + bundle + ": restore both from one copy"));
        if (trusted.size() > 1) {
            trust(List.of(present.own().certificate()));
            return Step.OLD_REMOVED;
        }
        Authority next = CertificateStore.newAuthority(signs, clock.instant(), validity);
        PemWriter.write(nextKey, PemWriter.text(next.own().key()));
        trust(List.of(present.own().certificate(), next.own().certificate()));
        return Step.BOTH_TRUSTED;
    }

    /** The store's own bundle comes last: by that the step is made. */
    private void trust(List<X509Certificate> authorities) throws IOException {
        String text = authorities.stream().map(PemWriter::text).collect(Collectors.joining());
        // Users need not know who signs users.
        Stream<Path> everybody = signs == Kind.MEMBER
                ? Stream.concat(store.directories(Kind.MEMBER).stream(), store.directories(Kind.USER).stream())
                : store.directories(Kind.MEMBER).stream();
        for (Path directory : everybody.toList()) {
            PemWriter.write(directory.resolve(bundle.getFileName()), text);
        }
        PemWriter.write(bundle, text);
    }
}
