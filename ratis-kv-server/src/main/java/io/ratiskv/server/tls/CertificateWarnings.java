package io.ratiskv.server.tls;

import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.CertificateSet;
import io.ratiskv.protocol.tls.Chains;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Detects problems with the certificate files in use, and reports each when it appears and then once an hour. Not
 * thread-safe.
 */
final class CertificateWarnings {
    static final Duration REPEAT = Duration.ofHours(1);

    /** @param isError whether peers cannot connect because of it */
    record Warning(boolean isError, String message) {}

    private final Map<Warning, Instant> reported = new HashMap<>();

    /** The warnings to log now. */
    List<Warning> due(CertificateSet set, Set<String> ownHosts, Instant now) {
        List<Warning> present = find(set, ownHosts, now);
        reported.entrySet()
                .removeIf(last -> !present.contains(last.getKey())
                        || !now.isBefore(last.getValue().plus(REPEAT)));
        return present.stream()
                .filter(warning -> reported.putIfAbsent(warning, now) == null)
                .toList();
    }

    private static List<Warning> find(CertificateSet set, Set<String> ownHosts, Instant now) {
        List<Warning> warnings = new ArrayList<>();
        X509Certificate first = Chains.firstToExpire(set.ownPath());
        if (now.isAfter(Chains.end(first))) {
            warnings.add(new Warning(
                    true,
                    "This member's certificate chain has expired: " + first.getSubjectX500Principal()
                            + " was valid until " + Chains.end(first) + ". Clients and other members refuse this"
                            + " member; replace the files in security.certificates."));
        }
        X509Certificate own = set.ownPath().get(0);
        ownHosts.stream()
                .filter(host -> !CertificateNames.isValidFor(own, host))
                .sorted()
                .forEach(host -> warnings.add(new Warning(
                        false,
                        "This member's certificate is for " + CertificateNames.of(own) + " and not for " + host
                                + ", its address in the cluster. Connections to that address fail.")));
        set.revocations().warnings(now).forEach(message -> warnings.add(new Warning(false, message + ".")));
        return warnings;
    }
}
