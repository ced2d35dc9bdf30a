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

/** Asks a member which certificate it shows. Nothing else is said to it, so whoever it is may answer. */
final class ShownCertificate {
    private static final X509TrustManager ANYBODY = new X509TrustManager() {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            throw new IllegalStateException("nobody connects to this");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            // Judged afterwards, so that also one that is wrong can be described.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    };

    private ShownCertificate() {}

    static String hostOf(String endpoint) {
        return endpoint.substring(0, endpoint.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }

    /**
     * The member's own certificate first.
     *
     * @param endpoint {@code host:port}
     * @throws IOException if nobody answers there in time, or without TLS
     */
    static X509Certificate[] of(String endpoint, Duration patience) throws IOException {
        int colon = endpoint.lastIndexOf(':');
        String host = hostOf(endpoint);
        int port = Integer.parseInt(endpoint.substring(colon + 1));
        int millis = (int) Math.min(Integer.MAX_VALUE, patience.toMillis());
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(host, port), millis);
            plain.setSoTimeout(millis);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {ANYBODY}, null);
            try (SSLSocket secured = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true)) {
                secured.startHandshake();
                Certificate[] shown = secured.getSession().getPeerCertificates();
                return Arrays.copyOf(shown, shown.length, X509Certificate[].class);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java has no TLS", e);
        }
    }
}
