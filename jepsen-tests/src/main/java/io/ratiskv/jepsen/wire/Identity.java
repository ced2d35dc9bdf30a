package io.ratiskv.jepsen.wire;

import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Holds the certificates that this process presents to secured members. The client library uses a user's certificate.
 * Direct wire connections use a member's, as do the proxies, which also carry traffic between members. The identity is
 * global and inherited by child processes, because they all use one cluster.
 *
 * <p>Thread-safe.
 */
public final class Identity {
    /** The directory; without it members have no certificates. */
    private static final String PROPERTY = "jepsen.certificates";

    private static volatile @Nullable LiveCertificates member;

    private Identity() {}

    /** Uses the certificates in this directory's {@link #userIn} and {@link #memberIn} from now on. */
    public static void use(Path directory) throws IOException {
        member = LiveCertificates.ofMember(memberIn(directory), anybody -> true);
        System.setProperty(PROPERTY, directory.toAbsolutePath().toString());
    }

    /** Members have no certificates any more. */
    public static void forget() {
        member = null;
        System.clearProperty(PROPERTY);
    }

    public static Path userIn(Path directory) {
        return directory.resolve("user");
    }

    public static Path memberIn(Path directory) {
        return directory.resolve("member");
    }

    /** Returns the directory of the user's certificate, if the members have certificates. */
    public static Optional<Path> user() {
        return Optional.ofNullable(System.getProperty(PROPERTY)).map(Path::of).map(Identity::userIn);
    }

    /** Returns the flags that give a child process the same identity. */
    public static List<String> jvmFlags() {
        String directory = System.getProperty(PROPERTY);
        return directory == null ? List.of() : List.of("-D" + PROPERTY + "=" + directory);
    }

    /** A client that speaks as the user. */
    public static KvClientBuilder of(KvClientBuilder client) {
        String directory = System.getProperty(PROPERTY);
        return directory == null ? client : client.certificates(userIn(Path.of(directory)));
    }

    /** Wraps a connection to a member in TLS, if the members have certificates. */
    public static Socket to(Socket plain) throws IOException {
        LiveCertificates own = member;
        if (own == null) {
            return plain;
        }
        SSLSocket secured = (SSLSocket) own.context(Callers.MEMBERS)
                .getSocketFactory()
                .createSocket(plain, plain.getInetAddress().getHostAddress(), plain.getPort(), true);
        SSLParameters parameters = parameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secured.setSSLParameters(parameters);
        return new SecureSocket(plain, secured);
    }

    /** Wraps a connection that a proxy accepted in TLS, if the members have certificates. */
    public static Socket from(Socket plain) throws IOException {
        LiveCertificates own = member;
        if (own == null) {
            return plain;
        }
        SSLSocket secured =
                (SSLSocket) own.context(Callers.ANYBODY).getSocketFactory().createSocket(plain, null, true);
        SSLParameters parameters = parameters();
        parameters.setWantClientAuth(true);
        secured.setSSLParameters(parameters);
        return new SecureSocket(plain, secured);
    }

    private static SSLParameters parameters() {
        return new SSLParameters(
                LiveCertificates.ciphers().toArray(String[]::new),
                LiveCertificates.protocols().toArray(String[]::new));
    }
}
