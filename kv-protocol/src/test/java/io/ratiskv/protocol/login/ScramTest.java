package io.ratiskv.protocol.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PasswordVerifier;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ScramTest {
    private static final ChannelBinding NONE = ChannelBinding.of("n,,", new byte[0]);
    private static final ChannelBinding HERE = certificate("of this member");
    private static final PasswordSalt SALT = salt("W22ZaJ0SNY7soEsUEjb6gQ==");
    private static final PasswordKeys KEYS = PasswordKeys.of("pencil", SALT);

    /** A conversation as it is written in an RFC; user and password are "user" and "pencil". */
    record Example(
            String rfc, ScramHash hash, String nonce, String continued, String salt, String proof, String answer) {
        @Override
        public String toString() {
            return rfc;
        }
    }

    static List<Example> examples() {
        return List.of(
                new Example(
                        "RFC 7677, section 3",
                        ScramHash.SHA_256,
                        "rOprNGfwEbeRWgbNEkqO",
                        "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0",
                        "W22ZaJ0SNY7soEsUEjb6gQ==",
                        "dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=",
                        "6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="),
                new Example(
                        "RFC 5802, section 5",
                        new ScramHash("SHA-1", "HmacSHA1", "PBKDF2WithHmacSHA1", 20),
                        "fyko+d2lbbFgONRv9qkxdawL",
                        "3rfcNHYJY1ZVvWVs7j",
                        "QSXCR+Q6sek8bf92",
                        "v0X8v3Bz2T0CJGbJQyF0X+HI4Ts=",
                        "rmF9pqV8S7suAoZWja4dJRkFsKQ="));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void client_and_server_messages_match_the_rfc_examples(Example example) throws ScramException {
        PasswordKeys keys = PasswordKeys.of(example.hash(), "pencil", salt(example.salt()));
        String nonce = example.nonce() + example.continued();

        ScramClient client = new ScramClient("user", NONE, example.nonce());
        assertThat(client.first()).isEqualTo("n,,n=user,r=" + example.nonce());

        ScramServer.Challenge asked = ScramServer.begin(example.hash(), client.first(), NONE, example.continued())
                .challenge(keys.verifier());
        assertThat(asked.message()).isEqualTo("r=" + nonce + ",s=" + example.salt() + ",i=4096");

        ScramClient.Proof proof = client.prove(client.challenge(asked.message()), keys);
        assertThat(proof.message()).isEqualTo("c=biws,r=" + nonce + ",p=" + example.proof());

        assertThat(asked.check(proof.message())).contains("v=" + example.answer());
        proof.check("v=" + example.answer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "a,b=c", "=2C", "Zoë", "n=x,r=y"})
    void the_server_reads_the_name_that_the_client_was_given(String user) throws ScramException {
        assertThat(ScramServer.begin(new ScramClient(user, HERE).first(), HERE).user())
                .isEqualTo(user);
    }

    @Test
    void a_wrong_password_is_refused() throws ScramException {
        assertThat(login(PasswordKeys.of("pencils", SALT), KEYS.verifier(), HERE))
                .isFalse();
        assertThat(login(KEYS, KEYS.verifier(), HERE)).isTrue();
    }

    @Test
    void the_stored_verifier_is_not_enough_to_log_in() throws ScramException {
        ScramClient client = new ScramClient("ann", HERE);
        ScramServer.Challenge asked = ScramServer.begin(client.first(), HERE).challenge(KEYS.verifier());
        String withoutProof =
                client.prove(client.challenge(asked.message()), KEYS).message().replaceFirst(",p=.*", "");
        for (ByteString known :
                List.of(KEYS.verifier().getStoredKey(), KEYS.verifier().getServerKey())) {
            String proof = Base64.getEncoder().encodeToString(known.toByteArray());
            assertThat(asked.check(withoutProof + ",p=" + proof)).isEmpty();
        }
        assertThat(asked.check(withoutProof + ",p=")).isEmpty();
        assertThat(asked.check(withoutProof + ",p=AAAA")).isEmpty();
    }

    @Test
    void a_login_relayed_by_a_man_in_the_middle_is_refused() {
        assertThatThrownBy(() -> login(KEYS, KEYS.verifier(), certificate("of somebody in between")))
                .isInstanceOf(ScramException.class)
                .hasMessageContaining("another certificate");
    }

    @Test
    void a_login_without_channel_binding_is_refused() {
        assertThatThrownBy(() -> ScramServer.begin(new ScramClient("ann", NONE).first(), HERE))
                .isInstanceOf(ScramException.class)
                .hasMessageContaining("SCRAM-SHA-256-PLUS");
    }

    @Test
    void a_recorded_login_cannot_be_replayed() throws ScramException {
        ScramClient client = new ScramClient("ann", HERE);
        ScramServer.Challenge first = ScramServer.begin(client.first(), HERE).challenge(KEYS.verifier());
        String recorded = client.prove(client.challenge(first.message()), KEYS).message();
        assertThat(first.check(recorded)).isPresent();

        ScramServer.Challenge second = ScramServer.begin(client.first(), HERE).challenge(KEYS.verifier());
        assertThatThrownBy(() -> second.check(recorded))
                .isInstanceOf(ScramException.class)
                .hasMessageContaining("another login");
    }

    @ParameterizedTest
    @ValueSource(strings = {"r=abc", "r=other,s=AAAA,i=4096", "r=abc,s=AAAA,i=4096"})
    void the_client_responds_only_to_a_server_that_extends_its_nonce(String message) {
        assertThatThrownBy(() -> new ScramClient("ann", HERE, "abc").challenge(message))
                .isInstanceOf(ScramException.class);
    }

    @ParameterizedTest
    @CsvSource({"4095", "10000001", "-1", "many", "99999999999"})
    void the_client_rejects_an_iteration_count_that_is_too_low_or_too_high(String iterations) {
        assertThatThrownBy(() -> new ScramClient("ann", HERE, "abc").challenge("r=abcdef,s=AAAA,i=" + iterations))
                .isInstanceOf(ScramException.class);
    }

    @Test
    void the_client_rejects_an_invalid_server_signature_or_a_server_error() throws ScramException {
        ScramClient client = new ScramClient("ann", HERE, "abc");
        ScramClient.Proof proof = client.prove(client.challenge("r=abcdef,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096"), KEYS);
        assertThatThrownBy(() -> proof.check("v=AAAA")).isInstanceOf(ScramException.class);
        assertThatThrownBy(() -> proof.check("e=other-error")).isInstanceOf(ScramException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "n=ann", "r=x,n=ann", "m=new,n=ann,r=x", "n=,r=x", "n=a=b,r=x", "n=ann,r=", "n=ann,,r=x"})
    void a_malformed_client_first_message_is_rejected(String first) {
        assertThatThrownBy(() -> ScramServer.begin(HERE.header() + first, HERE)).isInstanceOf(ScramException.class);
    }

    @Test
    void an_overlong_user_name_is_rejected() {
        String name = "x".repeat(3 * 255);
        assertThatThrownBy(() -> ScramServer.begin(HERE.header() + "n=" + name + "x,r=x", HERE))
                .isInstanceOf(ScramException.class)
                .hasMessageContaining("user name");
    }

    @Test
    void an_oversized_message_is_rejected() {
        assertThatThrownBy(() -> ScramServer.begin(HERE.header() + "n=" + "x".repeat(60_000) + ",r=x", HERE))
                .isInstanceOf(ScramException.class)
                .hasMessageContaining("at most");
    }

    @Test
    void passwords_are_unicode_normalized() {
        assertThat(PasswordKeys.of("Zoe\u0308\u00a0x", SALT).verifier())
                .isEqualTo(PasswordKeys.of("Zo\u00eb x", SALT).verifier())
                .isNotEqualTo(PasswordKeys.of("Zoe x", SALT).verifier());
    }

    @Test
    void an_empty_password_and_a_trailing_newline_are_rejected_with_the_reason() {
        assertThatThrownBy(() -> PasswordKeys.of("pencil\n", SALT)).hasMessageContaining("the end of the line");
        assertThatThrownBy(() -> PasswordKeys.of("", SALT)).hasMessageContaining("empty");
    }

    @Test
    void salts_are_random_and_use_600000_iterations() {
        assertThat(PasswordSalt.random()).isNotEqualTo(PasswordSalt.random());
        assertThat(PasswordSalt.random().iterations()).isEqualTo(600_000);
    }

    @ParameterizedTest
    @CsvSource({
        "SHA256withECDSA,SHA-256",
        "SHA384withECDSA,SHA-384",
        "SHA512withRSA,SHA-512",
        "SHA1withRSA,SHA-256",
        "MD5withRSA,SHA-256",
        "Ed25519,SHA-256"
    })
    void channel_binding_uses_the_hash_of_the_certificate_signature_unless_it_is_weak(String signature, String hash) {
        assertThat(ChannelBinding.hashOf(signature)).isEqualTo(hash);
    }

    private static boolean login(PasswordKeys keys, PasswordVerifier verifier, ChannelBinding seenByServer)
            throws ScramException {
        ScramClient client = new ScramClient("ann", HERE);
        ScramServer.Challenge asked =
                ScramServer.begin(client.first(), seenByServer).challenge(verifier);
        ScramClient.Proof proof = client.prove(client.challenge(asked.message()), keys);
        var answer = asked.check(proof.message());
        if (answer.isPresent()) {
            proof.check(answer.get());
        }
        return answer.isPresent();
    }

    private static ChannelBinding certificate(String encoded) {
        return ChannelBinding.of("p=tls-server-end-point,,", encoded.getBytes(StandardCharsets.UTF_8));
    }

    private static PasswordSalt salt(String base64) {
        return new PasswordSalt(ByteString.copyFrom(Base64.getDecoder().decode(base64)), 4_096);
    }
}
