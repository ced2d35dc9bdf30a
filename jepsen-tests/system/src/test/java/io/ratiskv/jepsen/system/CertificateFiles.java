package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.OptionalInt;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Copies, reads and shortens the certificate directories that {@code kvctl cert} writes. */
final class CertificateFiles {
    private static final DateTimeFormatter OPENSSL_TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private CertificateFiles() {}

    /** Copies a directory over the old files, one file at a time. */
    static Path copy(Path from, Path to) {
        for (Path file : Directories.files(from)) {
            TextFiles.publish(to.resolve(file.getFileName()), TextFiles.read(file));
        }
        return to;
    }

    /**
     * Replaces the directory's certificate by one that expires soon; {@code kvctl} issues none for less than a day.
     *
     * @param authority the path of the CA's files, without {@code .crt} or {@code .key}
     * @param extensions those of the certificate, in the syntax of OpenSSL
     */
    static void shorten(Path directory, Path authority, Instant end, String... extensions) {
        Path work = directory.resolveSibling("openssl");
        Directories.delete(work);
        TextFiles.write(work.resolve("index"), "");
        TextFiles.write(work.resolve("ca.cnf"), """
                [ca]
                default_ca = own
                [own]
                database = index
                new_certs_dir = .
                rand_serial = yes
                default_md = sha256
                policy = names
                x509_extensions = extensions
                [names]
                commonName = supplied
                [extensions]
                keyUsage = digitalSignature
                """ + String.join("\n", extensions) + "\n");
        String script = """
                openssl x509 -x509toreq -in "$1/tls.crt" -signkey "$1/tls.key" -out request &&
                openssl ca -batch -notext -config ca.cnf -cert "$2.crt" -keyfile "$2.key" -in request \
                    -enddate "$3" -out tls.crt
                """;
        try (ServerProcess openssl = new ServerProcess("openssl", work)) {
            openssl.start(List.of("sh", "-c", script, "sh", "" + directory, "" + authority, OPENSSL_TIME.format(end)));
            if (!openssl.awaitExit(Await.LIMIT).equals(OptionalInt.of(0))) {
                throw new IllegalStateException("cannot issue a certificate: " + openssl.log());
            }
        }
        TextFiles.replace(work.resolve("tls.crt"), directory.resolve("tls.crt"));
    }

    /** Returns the TLS context of a program that knows nothing of ratis-kv, with the directory's current files. */
    static SSLContext context(Path directory) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        Certificate[] chain = certificates(directory.resolve("tls.crt")).toArray(Certificate[]::new);
        store.setKeyEntry("own", key(directory.resolve("tls.key")), new char[0], chain);
        for (Certificate authority : certificates(directory.resolve("ca.crt"))) {
            store.setCertificateEntry("authority-" + store.size(), authority);
        }
        KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(store, new char[0]);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
        return context;
    }

    private static List<Certificate> certificates(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            return List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(in));
        }
    }

    private static PrivateKey key(Path file) throws IOException, GeneralSecurityException {
        byte[] der = Base64.getMimeDecoder().decode(Files.readString(file).replaceAll("-----.*-----", ""));
        return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der));
    }
}
