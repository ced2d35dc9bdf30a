package io.ratiskv.cli.cert;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Fetches the certificate that a member presents. Any certificate is accepted, which is safe because no data is sent
 * after the handshake.
 */
final class PresentedCertificate {
    private static final X509TrustManager TRUST_ALL = new X509TrustManager() {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            throw new IllegalStateException("this trust manager is for clients only");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            // The caller verifies the chain afterwards, so that an invalid certificate can be described too.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    };

    private PresentedCertificate() {}

    static String hostOf(String endpoint) {
        return endpoint.substring(0, endpoint.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }

    /**
     * Returns the chain, starting with the member's own certificate.
     *
     * @param endpoint {@code host:port}
     * @throws IOException if the endpoint does not respond in time or does not use TLS
     */
    static X509Certificate[] of(String endpoint, Duration timeout) throws IOException {
        int colon = endpoint.lastIndexOf(':');
        String host = hostOf(endpoint);
        int port = Integer.parseInt(endpoint.substring(colon + 1));
        int millis = (int) Math.min(Integer.MAX_VALUE, timeout.toMillis());
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(host, port), millis);
            plain.setSoTimeout(millis);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {TRUST_ALL}, null);
            try (SSLSocket secured = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true)) {
                secured.startHandshake();
                Certificate[] shown = secured.getSession().getPeerCertificates();
                return Arrays.copyOf(shown, shown.length, X509Certificate[].class);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java runtime does not support TLS", e);
        }
    }
}
