package io.ratiskv.server.tls;

import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.protocol.tls.CertificateFile;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.CertificateSet;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of this member while it runs.
 *
 * <p>Thread: any; {@link #look} one at a time, and it reads files.
 */
public final class MemberTls {
    /** Of a caller's chain in BoringSSL, as in Java's TLS. The library passes ten certificates at most on to be checked. */
    public static final int CHAIN_BYTES_MAX = 32 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(MemberTls.class);

    private final LiveCertificates certificates;
    private final boolean plaintextIsSet;
    private final Map<Object, Runnable> plainConnections = new ConcurrentHashMap<>();
    private volatile boolean required;
    private volatile NativeTlsLoader nativeTls = new NativeTlsLoader(true);
    private final RefusalLog refusalLog = new RefusalLog(System::nanoTime);
    private volatile Consumer<HandshakeFailure> refusals = reason -> {};
    private final CertificateCheck check;

    private MemberTls(LiveCertificates certificates, boolean acceptsPlaintext) {
        this.certificates = certificates;
        this.plaintextIsSet = acceptsPlaintext;
        this.check = new CertificateCheck(certificates::current);
        certificates.refuse(check::isRevoked);
    }

    /**
     * Reads the files.
     *
     * @param acceptsPlaintext whether connections without TLS are served as well
     * @throws BadCertificatesException naming what is wrong, and how it is mended
     */
    public static MemberTls open(Path directory, Predicate<X509Certificate> memberNames, boolean acceptsPlaintext)
            throws BadCertificatesException {
        return new MemberTls(LiveCertificates.ofMember(directory, memberNames), acceptsPlaintext);
    }

    public LiveCertificates certificates() {
        return certificates;
    }

    /** Makes all ports use the JDK's TLS alone. Must be called before they are opened. */
    public void disableNativeTls() {
        nativeTls = new NativeTlsLoader(false);
    }

    public NativeTlsLoader nativeTls() {
        return nativeTls;
    }

    /** Whether connections without TLS are served: as it is set, until the cluster requires permissions. */
    public boolean acceptsPlaintext() {
        return plaintextIsSet && !required;
    }

    /**
     * Whether connections without TLS are served until the cluster requires permissions. That may be known only after Raft
     * has begun to dial.
     */
    public boolean plaintextIsSet() {
        return plaintextIsSet;
    }

    /** Whether the cluster requires permissions. From then on no plain connection is accepted, and those open are closed. */
    public void require(boolean permissions) {
        required = permissions;
        if (permissions) {
            plainConnections.values().forEach(Runnable::run);
        }
    }

    /**
     * Lets a connection without TLS in, until {@link #closed}, if that is still done.
     *
     * @param connection names it
     * @param close ends it
     */
    public boolean admitPlain(Object connection, Runnable close) {
        plainConnections.put(connection, close);
        // Looked at afterwards: whoever requires TLS meanwhile finds the connection, or this finds that out.
        if (!acceptsPlaintext()) {
            plainConnections.remove(connection);
            return false;
        }
        return true;
    }

    /** From now on this is called for each connection that is refused; on any thread, and must not block. */
    public void whenRefused(Consumer<HandshakeFailure> listener) {
        refusals = listener;
    }

    /**
     * A connection to one of this member's ports was refused.
     *
     * @param address of its other side
     * @param why for people
     */
    public void refused(HandshakeFailure reason, String address, String why) {
        refusals.accept(reason);
        refusalLog.refused(reason.word(), address, why);
    }

    /** For those who are refused after their handshake, or have none, and are still unknown. */
    public RefusalLog refusalLog() {
        return refusalLog;
    }

    /** This connection without TLS has ended. */
    public void closed(Object connection) {
        plainConnections.remove(connection);
    }

    /** Whether this member uses the certificate with this {@link CertificateFingerprint}. */
    public boolean isOwn(byte[] fingerprint) {
        return certificates
                .current()
                .certificate()
                .filter(own -> Arrays.equals(CertificateFingerprint.of(own), fingerprint))
                .isPresent();
    }

    public CertificateCheck check() {
        return check;
    }

    /** How long the certificate of this file is still valid; NaN if there is none. */
    public double remainingSeconds(CertificateFile file) {
        Instant end = certificates.current().ends().get(file);
        return end == null ? Double.NaN : Duration.between(Instant.now(), end).toMillis() / 1000.0;
    }

    /** Takes files that were replaced, and closes connections that would not be accepted any more. */
    public void look() {
        certificates.look(
                MemberTls::log,
                problem -> LOG.error("The replaced certificate files cannot be used, those before stay: {}", problem));
        check.look();
    }

    private static void log(CertificateSet now) {
        LOG.info("Replaced certificate files are in use; the certificates end at {}", now.ends());
    }
}
