package io.ratiskv.cli.health;

import io.ratiskv.cli.health.Finding.Severity;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.protocol.tls.CertificateTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Finds expired and expiring certificates and stale revocation lists of one member and of its users. */
final class CertificateFindings {
    private static final String REMAINING = "ratiskv_certificate_remaining_seconds";
    private static final String LIST_REMAINING = "ratiskv_certificate_revocation_list_remaining_seconds";
    private static final String LIFETIME = "ratiskv_certificate_lifetime_seconds";
    private static final String USER_REMAINING = "ratiskv_certificate_user_remaining_seconds";
    private static final String USER_LIFETIME = "ratiskv_certificate_user_lifetime_seconds";

    /** Assumed for a member that reports none, so that the longest thresholds apply. */
    private static final double UNKNOWN_LIFETIME_SECONDS = 365 * 86_400;

    private static final String REPLACE =
            "replace the files in its security.certificates directory; it reloads them within ten"
                    + " seconds, and logs the reason if it cannot use them";

    private static final String RENEW = "renew it on every client that uses it; the logins in this member's audit log"
            + " show the certificates and addresses";

    private record Expiry(Severity severity, String when) {}

    private CertificateFindings() {}

    private static Optional<Expiry> expiry(OptionalDouble remainingSeconds, OptionalDouble lifetimeSeconds) {
        Duration lifetime = Duration.ofSeconds((long) lifetimeSeconds.orElse(UNKNOWN_LIFETIME_SECONDS));
        Duration left = Duration.ofSeconds((long) Math.floor(remainingSeconds.orElse(Double.POSITIVE_INFINITY)));
        if (left.compareTo(CertificateTimes.warningPeriod(lifetime)) >= 0) {
            return Optional.empty();
        }
        boolean critical = left.compareTo(CertificateTimes.criticalPeriod(lifetime)) < 0;
        return Optional.of(new Expiry(critical ? Severity.CRITICAL : Severity.WARNING, when(left)));
    }

    private static String when(Duration left) {
        if (left.isNegative()) {
            return "has expired";
        }
        if (left.toDays() >= 2) {
            return "expires in " + left.toDays() + " days";
        }
        return "expires in " + (left.toHours() >= 2 ? left.toHours() + " hours" : left.toMinutes() + " minutes");
    }

    /** Returns a finding if the member is running but cannot be examined because its certificate is rejected. */
    static Optional<Finding> ofRefused(MemberReport report) {
        return report.detail().kind() != ErrorDetail.Kind.MEMBER_CERTIFICATE
                ? Optional.empty()
                : Optional.of(new Finding(
                        Severity.CRITICAL,
                        report.member(),
                        "is running at " + report.endpoint() + ", but "
                                + report.detail().subject().utf8(),
                        "check its files with 'kvctl cert show DIRECTORY', and the ca.crt that kvctl uses;"
                                + " replaced files are reloaded without a restart"));
    }

    static List<Finding> of(String member, MetricsText metrics) {
        List<Finding> findings = new ArrayList<>();
        for (String file : metrics.labels(REMAINING, "file")) {
            expiry(metrics.value(REMAINING, "file", file), metrics.value(LIFETIME, "file", file))
                    .ifPresent(expiry -> findings.add(new Finding(
                            expiry.severity,
                            member,
                            "a certificate in the chain of its " + file + " " + expiry.when,
                            REPLACE)));
        }
        for (String user : metrics.labels(USER_REMAINING, "user")) {
            expiry(metrics.value(USER_REMAINING, "user", user), metrics.value(USER_LIFETIME, "user", user))
                    .ifPresent(expiry -> findings.add(new Finding(
                            expiry.severity,
                            member,
                            "a certificate that user " + user + " has presented " + expiry.when,
                            RENEW)));
        }
        if (metrics.value(LIST_REMAINING).orElse(0) < 0) {
            findings.add(new Finding(
                    Severity.WARNING,
                    member,
                    "one of its certificate revocation lists is stale: later revocations are unknown",
                    REPLACE));
        }
        return findings;
    }
}
