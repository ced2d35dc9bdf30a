package io.ratiskv.server.metrics;

/** Metrics of logins with signed tokens. */
public final class JwtMetrics {
    public final GaugesByName keyAges;
    public final CountBy refused;

    JwtMetrics(Meters meters) {
        keyAges = meters.gaugesByName(
                "jwt",
                "keys_age",
                Unit.SECONDS,
                "issuer",
                "Time since the keys of a token issuer were fetched, or since the start if they never were. Members"
                        + " fetch them every minute.");
        refused = meters.countBy(
                "jwt",
                "refused",
                Unit.TOKENS,
                "reason",
                "Signed tokens that were not accepted, or expired while in use, by the reason in the audit log.");
    }
}
