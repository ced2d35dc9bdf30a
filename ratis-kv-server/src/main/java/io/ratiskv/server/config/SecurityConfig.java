package io.ratiskv.server.config;

import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.ValueType;
import io.ratiskv.protocol.tls.UserNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Settings for TLS, authentication and the audit log. */
public final class SecurityConfig {
    /** The events that are written to the audit log. Each level includes the previous one. */
    public enum Audit {
        OFF,
        CHANGES,
        WRITES
    }

    public static final Setting<Optional<Path>> CERTIFICATES = Setting.optional(
            "security.certificates",
            ValueType.PATH,
            "none: no encryption and no access control",
            "Directory with this member's tls.crt and tls.key, the certificate of the CA that signs"
                    + " member certificates (ca.crt), the certificate of a separate CA that signs user"
                    + " certificates (clients-ca.crt), and revocation lists (crl.pem or *.crl). Replaced files"
                    + " are reloaded within ten seconds.");

    public static final Setting<Boolean> ACCEPT_PLAINTEXT = Setting.of(
            "security.accept-plaintext",
            ValueType.BOOLEAN,
            "false",
            "Whether connections without TLS are also accepted. Use this while enabling TLS on a"
                    + " running cluster.");

    public static final Setting<Optional<NamePatterns>> MEMBER_NAMES = Setting.optional(
            "security.member-names",
            ValueType.of("names, with * as a wildcard", NamePatterns::parse),
            "the hosts of cluster.peers and of the current members",
            "Names that identify member certificates, for example *.kv.example.org,10.0.0.*. A"
                    + " certificate issued under ca.crt that has none of these names is not accepted as a"
                    + " member's.");

    public static final Setting<Optional<UserNames>> USER_NAME = Setting.optional(
            "security.user-name",
            ValueType.of("subject attributes or SPIFFE prefixes", UserNames::parse),
            "CN",
            "Which part of a certificate contains the user name, for example UID, last:CN or"
                    + " spiffe://example.org/. In a comma-separated list, the first rule that yields a name is"
                    + " used. Must be the same on every member.");

    public static final Setting<Audit> AUDIT = Setting.of(
            "security.audit",
            ValueType.choice(Audit.class),
            "changes",
            "Which events are written to audit/ in the data directory: logins, denied requests and"
                    + " administration (changes), those and every write (writes), or none (off). Applies only"
                    + " with security.certificates.");

    static final List<Setting<?>> SETTINGS = List.of(CERTIFICATES, ACCEPT_PLAINTEXT, MEMBER_NAMES, USER_NAME, AUDIT);

    private SecurityConfig() {}
}
