package io.ratiskv.server.jwt;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.ratiskv.server.config.JwtConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the keys of issuers from files and over HTTPS. Each fetch reads its files again, so they can be replaced. */
final class KeySources {
    private static final Logger LOG = LoggerFactory.getLogger(KeySources.class);
    private static final String DISCOVERY = "/.well-known/openid-configuration";
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int DOCUMENT_BYTES_MAX = 1024 * 1024;

    /** @param issuer the claim {@code iss} of the tokens that these keys sign */
    record Keys(String issuer, List<JWK> list) {
        static Keys parse(String issuer, Map<String, Object> set) throws ParseException {
            Map<String, Object>[] entries = JSONObjectUtils.getJSONObjectArray(set, "keys");
            if (entries == null) {
                throw new ParseException("a document lacks the field keys", 0);
            }
            List<JWK> usable = new ArrayList<>();
            for (Map<String, Object> entry : entries) {
                try {
                    usable.add(JWK.parse(entry));
                } catch (ParseException | RuntimeException e) {
                    // It must not stop the rotation of the others (RFC 7517, section 5).
                    LOG.debug("A key of token issuer {} is ignored: {}", issuer, e.toString());
                }
            }
            return new Keys(issuer, new JWKSet(usable).toPublicJWKSet().getKeys());
        }
    }

    /** Fetches the current keys of one issuer, and may block. */
    interface Source {
        Keys fetch() throws IOException, ParseException;
    }

    private KeySources() {}

    static Keys fetch(JwtConfig.Issuer issuer, @Nullable Path ca) throws IOException, ParseException {
        String keys = issuer.keys();
        if (keys.isEmpty()) {
            Map<String, Object> discovery = get(below(issuer.name(), DISCOVERY), ca, null);
            if (!text(discovery, "issuer").equals(issuer.name())) {
                throw new IOException("its discovery document names another issuer: " + text(discovery, "issuer"));
            }
            keys = text(discovery, "jwks_uri");
        } else if (!issuer.hasAddress()) {
            return Keys.parse(issuer.name(), JSONObjectUtils.parse(Files.readString(Path.of(keys))));
        }
        return Keys.parse(issuer.name(), get(keys, ca, null));
    }

    /** Ignores {@code jwks_uri}: on a managed cluster it names another host, which must not receive the token. */
    static Keys fetchFromKubernetes(URI api, Path account) throws IOException, ParseException {
        Path ca = account.resolve("ca.crt");
        String token = Files.readString(account.resolve("token")).strip();
        if (!token.matches("\\p{Graph}+")) { // The JDK's exception would quote an invalid header.
            throw new IOException(account.resolve("token") + " does not contain one token");
        }
        String issuer = text(get(below(api.toString(), DISCOVERY), ca, token), "issuer");
        return Keys.parse(issuer, get(below(api.toString(), "/openid/v1/jwks"), ca, token));
    }

    private static String below(String address, String path) {
        return address.replaceFirst("/$", "") + path;
    }

    static String text(Map<String, Object> document, String field) throws IOException {
        if (document.get(field) instanceof String value) {
            return value;
        }
        throw new IOException("a document lacks the field " + field);
    }

    private static Map<String, Object> get(String address, @Nullable Path ca, @Nullable String bearer)
            throws IOException {
        if (!address.startsWith("https://")) {
            throw new IOException(address + " is not an HTTPS address");
        }
        URL url = URI.create(address).toURL();
        HttpsURLConnection https =
                (HttpsURLConnection) (bearer == null ? url.openConnection() : url.openConnection(Proxy.NO_PROXY));
        // The timeouts apply to each read, and a fetch that never ends would keep withdrawn keys valid.
        Future<?> abort = CompletableFuture.runAsync(
                https::disconnect, CompletableFuture.delayedExecutor(3L * TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
        try {
            https.setInstanceFollowRedirects(false);
            https.setConnectTimeout(TIMEOUT_MILLIS);
            https.setReadTimeout(TIMEOUT_MILLIS);
            https.setRequestProperty("Accept", "application/json, application/jwk-set+json");
            if (ca != null) {
                https.setSSLSocketFactory(trusting(ca));
            }
            if (bearer != null) {
                https.setRequestProperty("Authorization", "Bearer " + bearer);
            }
            if (https.getResponseCode() != HttpsURLConnection.HTTP_OK) {
                throw new IOException("status " + https.getResponseCode());
            }
            return JSONObjectUtils.parse(read(https.getInputStream()));
        } catch (IOException | ParseException | GeneralSecurityException e) {
            throw new IOException(address + ": " + e, e);
        } finally {
            abort.cancel(false);
            https.disconnect();
        }
    }

    private static String read(InputStream in) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] chunk = new byte[8192];
        for (int bytes = in.read(chunk); bytes >= 0; bytes = in.read(chunk)) {
            body.write(chunk, 0, bytes);
            if (body.size() > DOCUMENT_BYTES_MAX || System.nanoTime() - deadline > 0) {
                throw new IOException("the response is too large or too slow");
            }
        }
        return body.toString(StandardCharsets.UTF_8);
    }

    private static SSLSocketFactory trusting(Path ca) throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(ca)) {
            for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                authorities.setCertificateEntry("ca" + authorities.size(), one);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
