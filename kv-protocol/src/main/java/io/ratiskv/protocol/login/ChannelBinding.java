package io.ratiskv.protocol.login;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Locale;

/**
 * Binds a login to its TLS connection through the server's certificate ({@code tls-server-end-point}, RFC 5929). A man
 * in the middle who presents another certificate cannot relay the login.
 *
 * @param header the start of the client's first message
 * @param proof the attribute in the client's final message
 */
public record ChannelBinding(String header, String proof) {
    private static final String SERVER_CERTIFICATE = "p=tls-server-end-point,,";

    /** @param server the certificate that the server has shown in this connection's handshake */
    public static ChannelBinding of(X509Certificate server) {
        try {
            return of(
                    SERVER_CERTIFICATE,
                    MessageDigest.getInstance(hashOf(server.getSigAlgName())).digest(server.getEncoded()));
        } catch (NoSuchAlgorithmException | CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that served for TLS cannot be hashed", e);
        }
    }

    static ChannelBinding of(String header, byte[] data) {
        byte[] start = header.getBytes(StandardCharsets.UTF_8);
        byte[] all = new byte[start.length + data.length];
        System.arraycopy(start, 0, all, 0, start.length);
        System.arraycopy(data, 0, all, start.length, data.length);
        return new ChannelBinding(header, Base64.getEncoder().encodeToString(all));
    }

    /**
     * That of the signature, but none weaker than SHA-256 (RFC 5929, section 4.1), which is also for signatures without
     * one.
     */
    static String hashOf(String signature) {
        String name = signature.toUpperCase(Locale.ROOT);
        if (name.startsWith("SHA384WITH")) {
            return "SHA-384";
        }
        return name.startsWith("SHA512WITH") ? "SHA-512" : "SHA-256";
    }
}
