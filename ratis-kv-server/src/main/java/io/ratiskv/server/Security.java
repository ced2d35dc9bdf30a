package io.ratiskv.server;

import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.config.SecurityConfig;
import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.runtime.Stops;
import io.ratiskv.server.runtime.Threads;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.transport.ChannelTls;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's certificates, for all its ports; there is none of these without {@code security.certificates}. */
record Security(MemberTls tls, ChannelTls channels) {
    private static final Logger LOG = LoggerFactory.getLogger(Security.class);

    /**
     * Reads the files, and looks at them from now on, on a thread of its own: a disk may take its time.
     *
     * @return null: this member is insecure
     * @throws BadCertificatesException if they cannot be used
     */
    static @Nullable Security open(SecurityConfig config, Stops stops) throws BadCertificatesException {
        if (config.certificates().isEmpty()) {
            LOG.warn("This member is insecure: nothing is encrypted, and whoever reaches its ports may do everything."
                    + " Give it certificates with security.certificates.");
            return null;
        }
        MemberTls tls = MemberTls.open(
                config.certificates().get(),
                certificate -> config.memberNames().matchesAny(CertificateNames.of(certificate)),
                config.acceptPlaintext());
        if (config.acceptPlaintext()) {
            LOG.warn("Connections without TLS are served as well, and may do everything: security.accept-plaintext.");
        }
        ScheduledExecutorService files = Executors.newSingleThreadScheduledExecutor(Threads.named("certificates"));
        stops.push(files::shutdownNow);
        PeriodicTask.every(files, LiveCertificates.LOOK_EVERY.toMillis(), "look at the certificate files", tls::look);
        if (config.tlsProvider() == SecurityConfig.TlsProvider.JDK) {
            tls.disableNativeTls();
        }
        ChannelTls channels = new ChannelTls(tls);
        stops.push(channels::close);
        return new Security(tls, channels);
    }
}
