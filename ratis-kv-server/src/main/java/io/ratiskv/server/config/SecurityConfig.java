package io.ratiskv.server.config;

import io.ratiskv.protocol.tls.UserNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * By what this member and those who connect to it know each other.
 *
 * @param certificates directory of the certificate files; empty = nobody is known, and everybody may do everything
 * @param acceptPlaintext whether connections without TLS are served as well
 * @param memberNames which certificates, of all that the members' authority has signed, are those of members;
 *     empty = those for a host of the cluster
 * @param userNames which part of a certificate names its user
 * @param audit what is written into the audit log
 * @param tlsProvider which TLS implementations the ports use
 */
public record SecurityConfig(
        Optional<Path> certificates,
        boolean acceptPlaintext,
        Optional<NamePatterns> memberNames,
        UserNames userNames,
        Audit audit,
        TlsProvider tlsProvider) {
    /** What is written into the audit log; each has what the one before has. */
    public enum Audit {
        OFF,
        CHANGES,
        WRITES
    }

    /** Which TLS implementations the ports use. */
    public enum TlsProvider {
        /** BoringSSL where it can be used, otherwise the JDK's. */
        AUTO,
        /** The JDK's alone. */
        JDK
    }

    static final Setting<Optional<Path>> CERTIFICATES = Setting.optional(
            "security.certificates",
            Setting::toPath,
            "none: no encryption, and everybody may do everything",
            "path",
            "Directory with tls.crt and tls.key of this member, ca.crt of the authority that signs members, and"
                    + " clients-ca.crt of another one that signs users; revocation lists in crl.pem or *.crl. Replaced files are used within ten seconds.");

    static final Setting<Boolean> ACCEPT_PLAINTEXT = Setting.flag(
            "security.accept-plaintext",
            false,
            "Serves connections without TLS as well, while a running cluster is given certificates.");

    static final Setting<Optional<NamePatterns>> MEMBER_NAMES = Setting.optional(
            "security.member-names",
            NamePatterns::parse,
            "the hosts of cluster.peers and of the current members",
            "names, with * for any part",
            "Names that members' certificates have, for instance *.kv.example.org,10.0.0.*. A certificate under ca.crt"
                    + " that has none of them is not a member's.");

    static final Setting<Optional<UserNames>> USER_NAME = Setting.optional(
            "security.user-name",
            SecurityConfig::parseUserNames,
            "CN",
            "subject attributes or SPIFFE prefixes",
            "Which part of a certificate is the user name, for instance UID, last:CN or spiffe://example.org/. Of several,"
                    + " separated by commas, the first that yields a name is used. The same on every member.");

    static final Setting<Audit> AUDIT = Setting.choice(
            "security.audit",
            Audit.CHANGES,
            Audit.class,
            "With certificates: what is written into audit/ of the data directory: logins, refusals and administration"
                    + " (changes), also every write (writes), or nothing.");

    static final Setting<TlsProvider> TLS_PROVIDER = Setting.choice(
            "security.tls-provider",
            TlsProvider.AUTO,
            TlsProvider.class,
            "With auto, the client and Raft ports use BoringSSL where it can be loaded, and the JDK's TLS otherwise. With"
                    + " jdk, the member loads no native cryptographic library. Members of one cluster may differ.");

    static final List<Setting<?>> SETTINGS =
            List.of(CERTIFICATES, ACCEPT_PLAINTEXT, MEMBER_NAMES, USER_NAME, AUDIT, TLS_PROVIDER);

    private static UserNames parseUserNames(String text) throws InvalidValue {
        try {
            return UserNames.parse(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidValue(String.valueOf(e.getMessage()));
        }
    }

    static SecurityConfig from(Settings settings) {
        return new SecurityConfig(
                settings.get(CERTIFICATES),
                settings.get(ACCEPT_PLAINTEXT),
                settings.get(MEMBER_NAMES),
                settings.get(USER_NAME).orElse(UserNames.COMMON_NAME),
                settings.get(AUDIT),
                settings.get(TLS_PROVIDER));
    }
}
