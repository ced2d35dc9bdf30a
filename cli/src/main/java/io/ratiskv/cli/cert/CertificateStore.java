package io.ratiskv.cli.cert;

import io.ratiskv.cli.cert.FoundCertificate.Kind;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.Chains;
import io.ratiskv.protocol.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A directory with two authorities and what they have signed:
 *
 * <pre>
 * ca.crt, ca.key                    the members' authority
 * clients-ca.crt, clients-ca.key    the users' authority
 * members/NAME/                     security.certificates of that member, as it is
 * users/NAME/                       what kvctl --certificates and the Java client's certificates(…) take
 * </pre>
 *
 * <p>Thread: the command's.
 */
public final class CertificateStore {
    /** The certificate of a member or a user, and the authorities after it, if any. */
    public static final String CERTIFICATE = "tls.crt";

    public static final String KEY = "tls.key";
    /** Who signs members. */
    public static final String MEMBERS_AUTHORITY = "ca.crt";
    /** Who signs users. */
    public static final String USERS_AUTHORITY = "clients-ca.crt";

    private static final String MEMBERS = "members";
    private static final String USERS = "users";

    /** By these a member is reached from its own host, too. */
    private static final List<String> OWN_HOST = List.of("localhost", "127.0.0.1", "::1");

    private final Path path;
    private final Clock clock;

    public CertificateStore(Path path, Clock clock) {
        this.path = path;
        this.clock = clock;
    }

    /**
     * The certificate that a file is about: that of a member or user wherever it stands in its chain, else the only one.
     *
     * @throws CertificateFileException if the file has several that could be meant
     */
    public static X509Certificate read(Path file) throws IOException {
        List<X509Certificate> all = PemFiles.read(file).certificates();
        List<X509Certificate> leaves =
                all.stream().filter(one -> !Chains.isAuthority(one)).toList();
        List<X509Certificate> candidates = leaves.isEmpty() ? all : leaves;
        if (candidates.size() > 1) {
            throw new CertificateFileException(file + " has " + candidates.size()
                    + " certificates that could be meant; put the one to use into a file of its own");
        }
        return candidates.get(0);
    }

    /** The files with revocation lists that a member's or a user's directory has. */
    public static List<Path> revocationListsIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(PemFiles::isRevocationList).sorted().toList();
        }
    }

    public Path path() {
        return path;
    }

    /** A member's directory, whether it is there or not. */
    public Path ofMember(String name) {
        return path.resolve(MEMBERS).resolve(name);
    }

    /** A user's directory, whether it is there or not. */
    public Path ofUser(String name) {
        return path.resolve(USERS).resolve(name);
    }

    /**
     * Makes both authorities.
     *
     * @param replace whether they may take the place of others: what those have signed is worth nothing then
     * @throws CertificateFileException if there are some
     */
    public void init(Duration validity, boolean replace) throws IOException {
        for (String authority : List.of(MEMBERS_AUTHORITY, USERS_AUTHORITY)) {
            Path key = keyOf(path.resolve(authority));
            if (!replace && Files.exists(key)) {
                throw new CertificateFileException(
                        key + " is there already; --force replaces both authorities, and then no"
                                + " certificate that they have signed is accepted any more");
            }
        }
        write(MEMBERS_AUTHORITY, newAuthority(Kind.MEMBER, clock.instant(), validity));
        write(USERS_AUTHORITY, newAuthority(Kind.USER, clock.instant(), validity));
    }

    static Authority newAuthority(Kind signs, Instant now, Duration validity) {
        return Authority.create(signs == Kind.MEMBER ? "ratis-kv members" : "ratis-kv users", now, validity);
    }

    /**
     * Makes a member's directory.
     *
     * @param hosts by which clients and other members reach it
     * @throws CertificateFileException if there is one, and it may not be replaced
     */
    public Path issueMember(String name, List<String> hosts, Duration validity, boolean replace) throws IOException {
        return write(ofMember(name), replace, member(name, hosts, validity));
    }

    /** As {@link #issueMember}, for a user. */
    public Path issueUser(String name, Duration validity, boolean replace) throws IOException {
        return write(ofUser(name), replace, user(name, validity));
    }

    /** The files of a member's directory, by name; nothing is written. */
    public Map<String, String> member(String name, List<String> hosts, Duration validity) throws IOException {
        return member(authority(MEMBERS_AUTHORITY), name, hosts, validity);
    }

    private Map<String, String> member(Authority authority, String name, List<String> hosts, Duration validity)
            throws IOException {
        List<String> all =
                Stream.concat(hosts.stream(), OWN_HOST.stream()).distinct().toList();
        KeyedCertificate issued;
        try {
            issued = authority.member(name, all, clock.instant(), validity);
        } catch (IllegalArgumentException notOne) {
            throw new CertificateFileException("--host: " + notOne.getMessage());
        }
        Map<String, String> files = files(issued);
        files.put(USERS_AUTHORITY, Files.readString(path.resolve(USERS_AUTHORITY)));
        return files;
    }

    /** The files of a user's directory, by name; nothing is written. */
    public Map<String, String> user(String name, Duration validity) throws IOException {
        return files(authority(USERS_AUTHORITY).user(name, clock.instant(), validity));
    }

    /** Everything that there is, the authorities first; empty if there is nothing. */
    public List<Path> certificates() throws IOException {
        List<Path> found = new ArrayList<>(certificatesIn(path));
        for (Kind kind : List.of(Kind.MEMBER, Kind.USER)) {
            directories(kind).forEach(directory -> found.add(directory.resolve(CERTIFICATE)));
        }
        return found;
    }

    /** Those of all members, or of all users, by name. */
    List<Path> directories(Kind of) throws IOException {
        Path parent = path.resolve(of == Kind.MEMBER ? MEMBERS : USERS);
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(parent)) {
            return all.filter(directory -> Files.exists(directory.resolve(CERTIFICATE)))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Has the authority sign a new key for the same name and hosts; the certificate holds for as long as the present one
     * did.
     */
    void reissue(Path directory, Kind of, Authority authority) throws IOException {
        X509Certificate present =
                PemFiles.read(directory.resolve(CERTIFICATE)).certificates().get(0);
        Duration validity = Duration.between(
                present.getNotBefore().toInstant().plus(Authority.CLOCK_SKEW),
                present.getNotAfter().toInstant());
        String name = String.valueOf(directory.getFileName());
        write(
                directory,
                true,
                of == Kind.MEMBER
                        ? member(authority, name, CertificateNames.hosts(present), validity)
                        : files(authority.user(name, clock.instant(), validity)));
    }

    /** The files with certificates that a member's or a user's directory has. */
    public static List<Path> certificatesIn(Path directory) {
        return Stream.of(CERTIFICATE, MEMBERS_AUTHORITY, USERS_AUTHORITY)
                .map(directory::resolve)
                .filter(Files::exists)
                .toList();
    }

    private Map<String, String> files(KeyedCertificate issued) throws IOException {
        Map<String, String> files = new TreeMap<>();
        files.put(CERTIFICATE, PemWriter.text(issued.certificate()));
        files.put(KEY, PemWriter.text(issued.key()));
        files.put(MEMBERS_AUTHORITY, Files.readString(path.resolve(MEMBERS_AUTHORITY)));
        return files;
    }

    /** A member that reads them meanwhile finds a key that does not fit, and goes on with what it has. */
    private static Path write(Path directory, boolean replace, Map<String, String> files) throws IOException {
        if (!replace && Files.exists(directory.resolve(KEY))) {
            throw new CertificateFileException(directory + " has a key already; --force replaces it");
        }
        for (Map.Entry<String, String> file : files.entrySet()) {
            PemWriter.write(directory.resolve(file.getKey()), file.getValue());
        }
        return directory;
    }

    void requireAuthority(Path key) {
        if (!Files.exists(key)) {
            throw new CertificateFileException("there is no authority in " + path
                    + ": 'kvctl cert init' makes both, --directory" + " names another place");
        }
    }

    private Authority authority(String file) throws IOException {
        Path key = keyOf(path.resolve(file));
        requireAuthority(key);
        return authority(
                        PemFiles.read(path.resolve(file)).certificates(),
                        PemFiles.read(key).key())
                .orElseThrow(() -> new CertificateFileException(
                        key + " is the key of no authority in " + path.resolve(file) + ": restore both from one copy"));
    }

    /** Of several that are trusted the one whose key this is. */
    static Optional<Authority> authority(List<X509Certificate> trusted, PrivateKey key) {
        return trusted.stream()
                .map(one -> new KeyedCertificate(one, key))
                .filter(KeyedCertificate::fits)
                .findFirst()
                .map(Authority::new);
    }

    private void write(String file, Authority authority) throws IOException {
        PemWriter.write(
                keyOf(path.resolve(file)), PemWriter.text(authority.own().key()));
        PemWriter.write(path.resolve(file), PemWriter.text(authority.own().certificate()));
    }

    /** Where an authority's key is. */
    static Path keyOf(Path certificate) {
        return certificate.resolveSibling(
                String.valueOf(certificate.getFileName()).replace(".crt", ".key"));
    }
}
