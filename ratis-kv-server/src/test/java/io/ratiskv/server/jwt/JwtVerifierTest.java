package io.ratiskv.server.jwt;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ratiskv.server.config.JwtConfig;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.testing.tls.TestCertificates;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tokens and keys of an issuer on loopback. A manual clock controls when the verifier may fetch again. */
@Tag("extended")
class JwtVerifierTest {
    private static final String DISCOVERY = "/.well-known/openid-configuration";

    @TempDir
    Path root;

    private final TestCertificates ca = TestCertificates.authority("issuer");
    private final Map<String, String> pages = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<JwtVerifier> verifiers = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private HttpsServer server;
    private String address;
    private ECKey key;

    @BeforeEach
    void start() throws Exception {
        TestCertificates.writeMembersCa(root, ca);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(ca.member("issuer", "127.0.0.1").ordinaryContext(ca)));
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().add("Location", address + "/keys");
            exchange.sendResponseHeaders(path.equals("/moved") ? 302 : pages.containsKey(path) ? 200 : 503, 0);
            exchange.getResponseBody().write(pages.getOrDefault(path, "").getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        address = "https://127.0.0.1:" + server.getAddress().getPort();
        key = key("1");
        discovery(address, address + "/keys");
        publish(key);
    }

    @AfterEach
    void stop() {
        verifiers.forEach(JwtVerifier::close);
        server.stop(0);
    }

    @Test
    void each_kind_of_invalid_token_is_refused_with_its_reason() throws Exception {
        JwtVerifier verifier = discovering();
        SignedJWT symmetric = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims().build());
        symmetric.sign(new MACSigner(new byte[32]));
        long now = Instant.now().getEpochSecond();
        Map<String, JwtOutcome> tokens = new LinkedHashMap<>();
        tokens.put(new PlainJWT(claims().build()).serialize(), JwtOutcome.ALGORITHM);
        tokens.put(symmetric.serialize(), JwtOutcome.ALGORITHM);
        tokens.put("a password", JwtOutcome.MALFORMED);
        tokens.put(with("groups", "g".repeat(16_384)), JwtOutcome.TOO_LARGE);
        tokens.put(with("exp", null), JwtOutcome.MALFORMED);
        tokens.put(with("sub", null), JwtOutcome.MALFORMED);
        tokens.put(with("exp", now - 1), JwtOutcome.EXPIRED);
        tokens.put(with("nbf", now + 3_000), JwtOutcome.NOT_YET_VALID);
        tokens.put(with("nbf", now + 30), JwtOutcome.OK);
        tokens.put(with("events", Map.of("logout", Map.of())), JwtOutcome.TYPE);
        tokens.put(with("aud", null), JwtOutcome.AUDIENCE);
        tokens.put(with("aud", "other"), JwtOutcome.AUDIENCE);
        tokens.put(with("aud", List.of("other", "kv")), JwtOutcome.OK);
        tokens.put(with("iss", address + "/other"), JwtOutcome.ISSUER);
        tokens.put(token(key("1")), JwtOutcome.SIGNATURE);
        tokens.put(sign(key, header(key).keyID(null), claims()), JwtOutcome.OK);
        tokens.put(sign(key, header(key).type(new JOSEObjectType("at+jwt")), claims()), JwtOutcome.OK);
        tokens.put(sign(key, header(key).type(new JOSEObjectType("logout+jwt")), claims()), JwtOutcome.TYPE);

        assertThat(tokens.keySet())
                .map(token -> verdict(verifier, token).outcome())
                .containsExactlyElementsOf(tokens.values());
        assertThat(verdict(verifier, token(key("1"))).message()).isEqualTo("the token has an invalid signature");
    }

    @Test
    void a_refusal_quotes_the_received_issuer_or_audience_as_bounded_text() throws Exception {
        JwtVerifier verifier = discovering();

        assertThat(verdict(verifier, with("aud", List.of("account", "web"))).message())
                .endsWith("its aud is \"account, web\"");
        assertThat(verdict(verifier, with("iss", "a\n\"b" + "c".repeat(5_000))).message())
                .endsWith("its iss is \"a?\\\"b" + "c".repeat(196) + "...\"");
    }

    @Test
    void a_token_without_an_audience_needs_a_configured_client_id() throws Exception {
        JWTClaimsSet.Builder claims = claims().claim("aud", null).claim("client_id", "kv");
        String token = sign(key, header(key), claims);
        assertThat(verdict(discovering(), token).message()).endsWith("its aud is missing; its client_id is \"kv\"");

        JwtVerifier verifier = verifier("issuers=" + address, "client-ids=kv");

        awaitOutcome(verifier, token, JwtOutcome.OK);
        awaitOutcome(verifier, with("aud", null), JwtOutcome.AUDIENCE);
        awaitOutcome(verifier, sign(key, header(key), claims.claim("exp", 1)), JwtOutcome.EXPIRED);
        awaitOutcome(verifier, sign(key, header(key), claims.audience("other")), JwtOutcome.AUDIENCE);
    }

    @Test
    void only_the_token_keys_of_a_spiffe_bundle_verify_tokens() throws Exception {
        ECKey tokens =
                new ECKey.Builder(key("2")).keyUse(new KeyUse("jwt-svid")).build();
        ECKey certificates =
                new ECKey.Builder(key("3")).keyUse(new KeyUse("x509-svid")).build();
        pages.put("/keys", new JWKSet(List.of(key, tokens, certificates)).toString());
        JwtVerifier verifier = discovering();

        assertThat(verdict(verifier, token(tokens)).isValid()).isTrue();
        assertThat(verdict(verifier, token(certificates)).isValid()).isFalse();
    }

    @Test
    void an_rsa_key_needs_2048_bits() throws Exception {
        RSAKey weak = new RSAKeyGenerator(2040, true).generate();
        RSAKey strong = new RSAKeyGenerator(2048).generate();
        pages.put("/keys", new JWKSet(List.of(key, weak, strong)).toString());
        JwtVerifier verifier = discovering();

        for (RSAKey rsa : List.of(weak, strong)) {
            SignedJWT jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims().build());
            jwt.sign(new RSASSASigner(rsa.toPrivateKey(), Set.of(AllowWeakRSAKey.getInstance())));
            assertThat(verdict(verifier, jwt.serialize()).isValid()).isEqualTo(rsa.equals(strong));
        }
    }

    @Test
    void an_unusable_key_does_not_hide_the_others() throws Exception {
        pages.put("/keys", "{\"keys\":[{\"kty\":\"RSA\"}," + key.toPublicJWK() + "]}");
        assertThat(fetch(address + "/keys").list()).containsExactly(key.toPublicJWK());
        pages.put("/keys", "{\"keys\":[]}");
        assertThat(fetch(address + "/keys").list()).isEmpty();
    }

    @Test
    void an_rsa_key_verifies_only_one_algorithm() throws Exception {
        RSAKey rsa = new RSAKeyGenerator(2048).generate();
        pages.put("/keys", new JWKSet(List.of(key, rsa)).toString());
        JwtVerifier verifier = discovering();

        for (JWSAlgorithm algorithm : JWSAlgorithm.Family.RSA) {
            SignedJWT jwt = new SignedJWT(new JWSHeader(algorithm), claims().build());
            jwt.sign(new RSASSASigner(rsa));
            assertThat(verdict(verifier, jwt.serialize()).isValid()).isEqualTo(algorithm.equals(JWSAlgorithm.RS256));
        }
    }

    @Test
    void unknown_keys_cause_one_fetch_per_interval_and_only_from_the_configured_address() throws Exception {
        JwtVerifier verifier = discovering();
        ECKey other = key("2");
        String token =
                sign(other, header(other).jwkURL(URI.create(address + "/other")).jwk(other.toPublicJWK()), claims());
        requests.clear();

        for (int i = 0; i < 20; i++) {
            assertThat(verifier.verify(token)
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .outcome())
                    .isEqualTo(JwtOutcome.NO_KEY);
        }
        assertThat(requests).isEmpty();
        awaitOutcomeAfterFetch(verifier, token, JwtOutcome.UNKNOWN_KEY);

        assertThat(requests).containsExactly(DISCOVERY + " null", "/keys null");
    }

    @Test
    void keys_rotate_and_outlast_an_outage_of_their_issuer_and_a_restart() throws Exception {
        JwtVerifier verifier = discovering();
        String old = token(key);
        awaitOutcome(verifier, old, JwtOutcome.OK);
        ECKey next = key("2");
        String renewed = token(next);
        awaitOutcome(verifier, renewed, JwtOutcome.NO_KEY);
        publish(next);
        awaitOutcomeAfterFetch(verifier, renewed, JwtOutcome.OK);
        awaitOutcome(verifier, old, JwtOutcome.UNKNOWN_KEY);

        pages.clear();
        requests.clear();
        String unknown = token(key("3"));
        await().until(() -> {
            allowFetch();
            return verdict(verifier, unknown).outcome() == JwtOutcome.NO_KEY && requests.size() > 1;
        });

        assertThat(verdict(verifier, token(next)).outcome()).isEqualTo(JwtOutcome.OK);
        assertThat(verifier.keyAges().get(address)).isGreaterThan(5);
        awaitOutcome(verifier("issuers=" + address), renewed, JwtOutcome.OK);
    }

    @Test
    void only_the_api_server_is_asked_for_the_keys_of_a_managed_kubernetes_cluster() throws Exception {
        discovery(address + "/managed", address + "/keys");
        pages.put("/openid/v1/jwks", pages.get("/keys"));
        Files.writeString(root.resolve("token"), "own\n");
        JwtVerifier verifier = verifier("kubernetes=true", "kubernetes-api=" + address, "kubernetes-account=" + root);
        String token = with("iss", address + "/managed");

        awaitOutcome(verifier, token, JwtOutcome.OK);

        assertThat(verdict(verifier, token).subject().getIssuer()).isEqualTo("kubernetes");
        assertThat(verdict(verifier, with("iss", "kubernetes")).message())
                .contains("is not configured", "its iss is \"kubernetes\"");
        assertThat(requests).containsExactly(DISCOVERY + " Bearer own", "/openid/v1/jwks Bearer own");
    }

    @Test
    void keys_come_only_over_verified_https_and_from_the_configured_issuer() throws Exception {
        assertThat(fetch(address + "/keys").list()).hasSize(1);
        assertThatThrownBy(() -> fetch(address + "/moved")).hasMessageContaining("status 302");
        assertThatThrownBy(() -> fetch(address.replace("127.0.0.1", "localhost") + "/keys"))
                .hasMessageContaining("SSLHandshakeException");
        discovery(address, address.replace("https", "http") + "/keys");
        assertThatThrownBy(() -> fetch("")).hasMessageContaining("not an HTTPS address");
        discovery(address + "/other", address + "/keys");
        assertThatThrownBy(() -> fetch("")).hasMessageContaining("another issuer");
        TestCertificates.writeMembersCa(root, TestCertificates.authority("other"));
        assertThatThrownBy(() -> fetch(address + "/keys")).hasMessageContaining("SSLHandshakeException");
    }

    @Test
    void an_issuer_needs_https_an_audience_and_certificates() {
        assertThatThrownBy(() -> verifier("issuers=" + address.replace("https", "http")))
                .hasMessageContaining("begins with https");
        assertThatThrownBy(() -> ServerConfig.parse(new String[] {"--security.jwt.issuers=" + address}, Map.of()))
                .hasMessageContainingAll("needs security.jwt.audience", "needs security.certificates");
        String[] withoutAudience = {"--security.jwt.issuers=" + address, "--security.jwt.client-ids=shop"};
        assertThatThrownBy(() -> ServerConfig.parse(withoutAudience, Map.of()))
                .hasMessageContaining("needs security.certificates")
                .hasMessageNotContaining("needs security.jwt.audience");
    }

    private KeySources.Keys fetch(String keys) throws Exception {
        return KeySources.fetch(new JwtConfig.Issuer(address, keys), root.resolve("ca.crt"));
    }

    private JwtVerifier discovering() throws JOSEException {
        JwtVerifier verifier = verifier("issuers=" + address);
        awaitOutcome(verifier, token(key), JwtOutcome.OK);
        return verifier;
    }

    private JwtVerifier verifier(String... settings) {
        List<String> flags = new ArrayList<>(List.of(
                "--member.id=n1",
                "--cluster.id=test",
                "--cluster.peers=n1=127.0.0.1:7200/127.0.0.1:7100",
                "--member.data-directory=" + root,
                "--security.certificates=" + root,
                "--security.jwt.audience=kv",
                "--security.jwt.ca=" + root.resolve("ca.crt")));
        for (String setting : settings) {
            flags.add("--security.jwt." + setting);
        }
        JwtConfig config =
                ServerConfig.parse(flags.toArray(String[]::new), Map.of()).jwt();
        JwtVerifier verifier = new JwtVerifier(config, root.resolve("issuers"), nanos::get);
        verifiers.add(verifier);
        return verifier;
    }

    private static JwtVerdict verdict(JwtVerifier verifier, String token) {
        return verifier.verifyWithKnownKeys(token)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private void allowFetch() {
        nanos.addAndGet(IssuerKeys.FETCH_INTERVAL_MIN.toNanos());
    }

    /** Waits for less than the minute after which the verifier fetches the keys without being asked. */
    private void awaitOutcomeAfterFetch(JwtVerifier verifier, String token, JwtOutcome expected) {
        allowFetch();
        await().atMost(Duration.ofSeconds(45))
                .until(() -> verifier.verify(token).join().outcome(), expected::equals);
    }

    private static void awaitOutcome(JwtVerifier verifier, String token, JwtOutcome expected) {
        await().until(() -> verifier.verify(token).join().outcome(), expected::equals);
    }

    private void discovery(String issuer, String keys) {
        pages.put(DISCOVERY, JSONObjectUtils.toJSONString(Map.of("issuer", issuer, "jwks_uri", keys)));
    }

    private void publish(ECKey only) {
        pages.put("/keys", new JWKSet(only).toString());
    }

    private static ECKey key(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(address)
                .subject("shop")
                .audience("kv")
                .claim("exp", Instant.now().getEpochSecond() + 3_600);
    }

    private static JWSHeader.Builder header(ECKey signer) {
        return new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(signer.getKeyID());
    }

    private String with(String claim, Object value) throws JOSEException {
        return sign(key, header(key), claims().claim(claim, value));
    }

    private String token(ECKey signer) throws JOSEException {
        return sign(signer, header(signer), claims());
    }

    private static String sign(ECKey signer, JWSHeader.Builder header, JWTClaimsSet.Builder claims)
            throws JOSEException {
        SignedJWT jwt = new SignedJWT(header.build(), claims.build());
        jwt.sign(new ECDSASigner(signer));
        return jwt.serialize();
    }
}
