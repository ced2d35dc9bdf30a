package io.ratiskv.server.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.util.Random;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NativeCryptographyTest {
    private static final byte[] HANDSHAKE = "a handshake".getBytes(UTF_8);

    @ParameterizedTest
    @CsvSource({"secp256r1, SHA256withECDSA", "secp384r1, SHA384withECDSA", "secp521r1, SHA512withECDSA"})
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void java_and_the_library_accept_each_others_signatures_and_none_of_another_key(String curve, String algorithm)
            throws GeneralSecurityException {
        Provider library = NativeCryptography.load("Linux", "amd64").orElseThrow();
        Provider java = Security.getProvider("SunEC");
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        KeyPair keys = generator.generateKeyPair();

        assertThat(accepts(java, algorithm, keys, sign(library, algorithm, keys)))
                .isTrue();
        assertThat(accepts(library, algorithm, keys, sign(java, algorithm, keys)))
                .isTrue();
        assertThat(accepts(library, algorithm, keys, sign(java, algorithm, generator.generateKeyPair())))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"16, 1, false", "16, 16385, false", "16, 16385, true", "32, 300, true"})
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void java_and_the_library_read_each_others_records_and_none_that_was_changed(
            int keyBytes, int bytes, boolean direct) throws GeneralSecurityException {
        Provider library = NativeCryptography.load("Linux", "amd64").orElseThrow();
        Provider java = Security.getProvider("SunJCE");
        byte[] text = new byte[bytes];
        new Random(bytes).nextBytes(text);

        byte[] record = crypt(library, Cipher.ENCRYPT_MODE, keyBytes, text, direct);

        assertThat(record).isEqualTo(crypt(java, Cipher.ENCRYPT_MODE, keyBytes, text, direct));
        assertThat(crypt(library, Cipher.DECRYPT_MODE, keyBytes, record, direct))
                .isEqualTo(text);
        record[0] ^= 1;
        assertThatThrownBy(() -> crypt(library, Cipher.DECRYPT_MODE, keyBytes, record, direct))
                .isInstanceOf(AEADBadTagException.class);
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void the_signed_jar_is_not_run_by_the_loader_whose_lambdas_java_archives() throws GeneralSecurityException {
        Provider.Service service =
                NativeCryptography.load("Linux", "amd64").orElseThrow().getService("Signature", "SHA256withECDSA");

        assertThat(service.newInstance(null).getClass().getClassLoader())
                .isNotSameAs(ClassLoader.getSystemClassLoader());
    }

    @ParameterizedTest
    @CsvSource({"secp256r1, true", "secp384r1, true", "secp521r1, true", "secp256k1, false", "secp224r1, false"})
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void keys_that_tls_cannot_use_are_left_to_java_which_refuses_them(String curve, boolean taken)
            throws GeneralSecurityException {
        AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
        named.init(new ECGenParameterSpec(curve));
        PrivateKey key = KeyFactory.getInstance("EC")
                .generatePrivate(new ECPrivateKeySpec(BigInteger.TEN, named.getParameterSpec(ECParameterSpec.class)));
        Provider library = NativeCryptography.load("Linux", "amd64").orElseThrow();

        assertThat(library.getService("Signature", "SHA256withECDSA").supportsParameter(key))
                .isEqualTo(taken);
    }

    @Test
    void other_machines_do_without_the_library() {
        assertThat(NativeCryptography.load("Linux", "aarch64")).isEmpty();
        assertThat(NativeCryptography.load("Mac OS X", "x86_64")).isEmpty();
    }

    /** In place, as Java's TLS does it. */
    private static byte[] crypt(Provider by, int mode, int keyBytes, byte[] input, boolean direct)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding", by);
        cipher.init(mode, new SecretKeySpec(new byte[keyBytes], "AES"), new GCMParameterSpec(128, new byte[12]));
        cipher.updateAAD(HANDSHAKE);
        int room = input.length + 16;
        ByteBuffer buffer = direct ? ByteBuffer.allocateDirect(room) : ByteBuffer.allocate(room);
        buffer.put(0, input);
        byte[] output = new byte[cipher.doFinal(buffer.duplicate().limit(input.length), buffer)];
        buffer.get(0, output);
        return output;
    }

    private static byte[] sign(Provider by, String algorithm, KeyPair keys) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(algorithm, by);
        signature.initSign(keys.getPrivate());
        signature.update(HANDSHAKE);
        return signature.sign();
    }

    private static boolean accepts(Provider by, String algorithm, KeyPair keys, byte[] signed)
            throws GeneralSecurityException {
        Signature signature = Signature.getInstance(algorithm, by);
        signature.initVerify(keys.getPublic());
        signature.update(HANDSHAKE);
        return signature.verify(signed);
    }
}
