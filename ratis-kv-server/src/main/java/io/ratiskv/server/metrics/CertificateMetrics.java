package io.ratiskv.server.metrics;

import io.ratiskv.protocol.tls.CertificateFile;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The certificates that a member uses. */
public final class CertificateMetrics {
    /** Those with certificates; a key has no end. */
    private static final List<CertificateFile> FILES =
            List.of(CertificateFile.CERTIFICATE, CertificateFile.MEMBERS_CA, CertificateFile.USERS_CA);

    /** By file. */
    public final Map<CertificateFile, SampledGauge> remaining = new EnumMap<>(CertificateFile.class);

    public final SampledGauge revocationListRemaining;
    public final CountBy refusedHandshakes;

    CertificateMetrics(Meters meters) {
        Map<String, SampledGauge> gauges = meters.gaugeBy(
                "certificate",
                "remaining",
                Unit.SECONDS,
                "file",
                FILES.stream().map(CertificateFile::fileName).toList(),
                "How long the certificates in each file of security.certificates are still valid. For tls.crt the"
                        + " certificate of its chain that expires first counts, the trust anchor included.");
        FILES.forEach(file -> remaining.put(file, gauges.get(file.fileName())));
        revocationListRemaining = meters.gauge(
                "certificate",
                "revocation_list_remaining",
                Unit.SECONDS,
                "Time until the first certificate revocation list is due for replacement; negative if one is stale.");
        refusedHandshakes = meters.countBy(
                "certificate",
                "refused",
                Unit.HANDSHAKES,
                "reason",
                "Connections to any port that came to nothing before it was known who connects, by reason: certificate"
                        + " (missing, not trusted or not valid), revoked, alert (the other side refused; mostly it does not"
                        + " trust this member), protocol (no TLS 1.3), unfinished (it left or was too slow).");
    }
}
