package io.ratiskv.server.tls;

import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.protocol.tls.CertificateFile;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.CertificateSet;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.MemberNames;
import io.ratiskv.protocol.tls.UserNames;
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
    private final MemberNames memberNames;
    private final UserNames userNames;
    private final CertificateWarnings warnings = new CertificateWarnings();

    private MemberTls(
            LiveCertificates certificates, MemberNames memberNames, UserNames userNames, boolean acceptsPlaintext) {
        this.certificates = certificates;
        this.memberNames = memberNames;
        this.userNames = userNames;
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
    public static MemberTls open(Path directory, MemberNames memberNames, UserNames userNames, boolean acceptsPlaintext)
            throws BadCertificatesException {
        MemberTls tls = new MemberTls(
                LiveCertificates.ofMember(directory, memberNames), memberNames, userNames, acceptsPlaintext);
        int lists = tls.certificates.current().revocations().size();
        if (lists > 0) {
            LOG.info("Certificate revocation lists in use: {}", lists);
        }
        tls.logWarnings();
        return tls;
    }

    /** As above, with a fixed test for members and with common names as user names. */
    public static MemberTls open(Path directory, Predicate<X509Certificate> memberNames, boolean acceptsPlaintext)
            throws BadCertificatesException {
        return open(directory, MemberNames.of(memberNames), UserNames.COMMON_NAME, acceptsPlaintext);
    }

    public UserNames userNames() {
        return userNames;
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

    /** Whether the certificate with this {@link CertificateFingerprint} is in this member's own chain. */
    public boolean isOwn(byte[] fingerprint) {
        return certificates.current().ownPath().stream()
                .anyMatch(own -> Arrays.equals(CertificateFingerprint.of(own), fingerprint));
    }

    public CertificateCheck check() {
        return check;
    }

    /** How long the certificates of this file are still valid, as in {@link CertificateSet#ends}; NaN if there are none. */
    public double remainingSeconds(CertificateFile file) {
        Instant end = certificates.current().ends().get(file);
        return end == null ? Double.NaN : secondsUntil(end);
    }

    /** How long until the first revocation list is stale; NaN if there is none. */
    public double revocationListRemainingSeconds() {
        return certificates
                .current()
                .revocations()
                .nextUpdate()
                .map(MemberTls::secondsUntil)
                .orElse(Double.NaN);
    }

    private static double secondsUntil(Instant time) {
        return Duration.between(Instant.now(), time).toMillis() / 1000.0;
    }

    /** Takes files that were replaced, and closes connections that would not be accepted any more. */
    public void look() {
        certificates.look(
                MemberTls::log,
                problem -> LOG.error("The replaced certificate files cannot be used, those before stay: {}", problem));
        check.look();
        logWarnings();
    }

    private void logWarnings() {
        for (CertificateWarnings.Warning warning :
                warnings.due(certificates.current(), memberNames.ownHosts(), Instant.now())) {
            if (warning.isError()) {
                LOG.error("{}", warning.message());
            } else {
                LOG.warn("{}", warning.message());
            }
        }
    }

    private static void log(CertificateSet now) {
        LOG.info(
                "Replaced certificate files are in use; the certificates expire at {}; revocation lists: {}",
                now.ends(),
                now.revocations().size());
    }
}
