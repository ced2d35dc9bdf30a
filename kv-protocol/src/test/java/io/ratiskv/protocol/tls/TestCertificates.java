package io.ratiskv.protocol.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A test certificate with its key: a CA, or a certificate that one issued. Files are written as members and clients
 * read them.
 */
public final class TestCertificates {
    private static final AtomicLong SERIAL = new AtomicLong(1);

    private final KeyPair keys;
    private final X509Certificate certificate;

    private TestCertificates(KeyPair keys, X509Certificate certificate) {
        this.keys = keys;
        this.certificate = certificate;
    }

    /** A new authority, which signs itself. */
    public static TestCertificates authority(String name) {
        return authority(name, ecKeys());
    }

    public static TestCertificates authority(String name, KeyPair keys) {
        return new TestCertificates(
                keys, sign(keys, new X500Name("CN=" + name), keys, "CN=" + name, true, Duration.ofDays(365)));
    }

    /** This self-signed authority with the same key and another end; negative: it ended so long ago. */
    public TestCertificates renewed(Duration valid) {
        return issue(keys, certificate.getSubjectX500Principal().getName(), true, valid);
    }

    /** A revocation list of this authority in PEM format; negative {@code valid}: it is stale. */
    public String revocationList(Duration valid, TestCertificates... revoked) {
        Date issued = Date.from(Instant.now().minus(Duration.ofDays(10)));
        X509v2CRLBuilder list = new JcaX509v2CRLBuilder(certificate, issued)
                .setNextUpdate(Date.from(Instant.now().plus(valid)));
        for (TestCertificates one : revoked) {
            list.addCRLEntry(one.certificate.getSerialNumber(), issued, CRLReason.keyCompromise);
        }
        try {
            return pem(
                    "X509 CRL",
                    list.build(new JcaContentSignerBuilder(signature(keys.getPrivate())).build(keys.getPrivate()))
                            .getEncoded());
        } catch (IOException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** This certificate followed by these, as a peer presents them. */
    public X509Certificate[] chain(TestCertificates... issuers) {
        return Stream.concat(Stream.of(this), Stream.of(issuers))
                .map(TestCertificates::certificate)
                .toArray(X509Certificate[]::new);
    }

    public PrivateKey key() {
        return keys.getPrivate();
    }

    /** An authority that this one signs. */
    public TestCertificates subordinate(String name) {
        return issue(ecKeys(), "CN=" + name, true, Duration.ofDays(30));
    }

    /** For a member at these hosts: names, or addresses. */
    public TestCertificates member(String name, String... hosts) {
        return issue(ecKeys(), "CN=" + name, false, Duration.ofDays(30), hosts);
    }

    /** For a member on this machine. */
    public TestCertificates localMember(String name) {
        return localMember(name, ecKeys());
    }

    public TestCertificates localMember(String name, KeyPair keys) {
        return issue(keys, "CN=" + name, false, Duration.ofDays(30), "localhost", "127.0.0.1");
    }

    /** For clients alone. */
    public TestCertificates user(String name) {
        return issue(ecKeys(), "CN=" + name, false, Duration.ofDays(30));
    }

    /**
     * Any certificate.
     *
     * @param subject as in {@code CN=ann,O=shop}
     * @param valid how long from now on; negative: it ended so long ago
     */
    public TestCertificates issue(KeyPair forKeys, String subject, boolean authority, Duration valid, String... hosts) {
        X500Name issuer =
                X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        return new TestCertificates(forKeys, sign(keys, issuer, forKeys, subject, authority, valid, hosts));
    }

    public static KeyPair ecKeys() {
        return keys("secp256r1");
    }

    public static KeyPair rsaKeys() {
        return keys("RSA");
    }

    /** @param kind RSA, Ed25519, Ed448, or an elliptic curve's name */
    public static KeyPair keys(String kind) {
        boolean curve = kind.startsWith("secp");
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(curve ? "EC" : kind);
            if (curve) {
                generator.initialize(new ECGenParameterSpec(kind));
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static X509Certificate sign(
            KeyPair issuer,
            X500Name issuerName,
            KeyPair keys,
            String subject,
            boolean authority,
            Duration valid,
            String... hosts) {
        Instant now = Instant.now();
        Instant end = now.plus(valid);
        Instant begin = (end.isBefore(now) ? end : now).minus(Duration.ofHours(1));
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                issuerName,
                BigInteger.valueOf(SERIAL.getAndIncrement()),
                Date.from(begin),
                Date.from(end),
                new X500Name(subject),
                keys.getPublic());
        try {
            if (authority) {
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
            }
            if (!authority && hosts.length == 0) {
                builder.addExtension(
                        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
            }
            if (hosts.length > 0) {
                GeneralName[] names =
                        Arrays.stream(hosts).map(TestCertificates::host).toArray(GeneralName[]::new);
                builder.addExtension(Extension.subjectAlternativeName, subject.isEmpty(), new GeneralNames(names));
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(
                            new JcaContentSignerBuilder(signature(issuer.getPrivate())).build(issuer.getPrivate())));
        } catch (CertIOException | OperatorCreationException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String signature(PrivateKey key) {
        return key instanceof EdECKey edwards
                ? edwards.getParams().getName()
                : key instanceof ECKey ? "SHA256withECDSA" : "SHA256withRSA";
    }

    private static GeneralName host(String host) {
        if (host.contains("://")) {
            return new GeneralName(GeneralName.uniformResourceIdentifier, host);
        }
        boolean address = Character.isDigit(host.charAt(0)) || host.contains(":");
        return new GeneralName(address ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    public X509Certificate certificate() {
        return certificate;
    }

    public String certificatePem() {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public String keyPem() {
        return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    static String pem(String label, byte[] der) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    /**
     * Shows this certificate, whatever is wrong with it, as programs do that know nothing of ours: they resume sessions
     * if they may.
     *
     * @param authority whose certificates it trusts
     */
    public SSLContext ordinaryContext(TestCertificates authority) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("own", keys.getPrivate(), new char[0], new Certificate[] {certificate});
            store.setCertificateEntry("authority", authority.certificate);
            KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            own.init(store, new char[0]);
            TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trusted.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes {@code tls.crt} and {@code tls.key}. */
    public TestCertificates writeOwn(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("tls.crt"), certificatePem());
        Files.writeString(directory.resolve("tls.key"), keyPem());
        return this;
    }

    /** Writes {@code tls.crt}, with these intermediate authorities, and {@code tls.key}. */
    public void writeChain(Path directory, TestCertificates... issuers) throws IOException {
        writeOwn(directory);
        for (TestCertificates issuer : issuers) {
            Files.writeString(directory.resolve("tls.crt"), issuer.certificatePem(), StandardOpenOption.APPEND);
        }
    }

    /** Writes {@code ca.crt}, with these who sign members. */
    public static void writeMembersCa(Path directory, TestCertificates... authorities) throws IOException {
        writeCa(directory.resolve("ca.crt"), authorities);
    }

    /** Writes {@code clients-ca.crt}, with these who sign users. */
    public static void writeUsersCa(Path directory, TestCertificates... authorities) throws IOException {
        writeCa(directory.resolve("clients-ca.crt"), authorities);
    }

    private static void writeCa(Path file, TestCertificates... authorities) throws IOException {
        Files.createDirectories(file.getParent());
        StringBuilder pem = new StringBuilder();
        for (TestCertificates authority : authorities) {
            pem.append(authority.certificatePem());
        }
        Files.writeString(file, pem);
    }
}
