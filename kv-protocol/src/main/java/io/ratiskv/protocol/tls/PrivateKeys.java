package io.ratiskv.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes private keys in PKCS#8 (RFC 5208), PKCS#1 (RFC 8017) and SEC 1 (RFC 5915). The structure decides, not the
 * label.
 */
final class PrivateKeys {
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");
    private static final int PKCS1_FIELDS = 9;
    private static final Der VERSION_0 = new Der(Der.INTEGER, new byte[1]);
    private static final Der NULL = new Der(0x05, new byte[0]);
    private static final Der RSA = identifier("2a864886f70d010101");
    private static final Der EC = identifier("2a8648ce3d0201");

    private PrivateKeys() {}

    private static Der identifier(String hex) {
        return new Der(Der.OBJECT_IDENTIFIER, HexFormat.of().parseHex(hex));
    }

    static PrivateKey decode(String file, byte[] der) throws BadCertificatesException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(toPkcs8(file, der));
        GeneralSecurityException last = null;
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (GeneralSecurityException anotherAlgorithm) {
                last = anotherAlgorithm;
            }
        }
        throw new BadCertificatesException(
                file + " is damaged, or its key is not an RSA key, an EC key with a named curve or an EdDSA key", last);
    }

    private static byte[] toPkcs8(String file, byte[] der) throws BadCertificatesException {
        List<Der> fields = Der.fieldsOf(der);
        if (fields.size() < 2) {
            return der;
        }
        if (fields.get(0).is(Der.SEQUENCE) && fields.get(1).is(Der.OCTET_STRING)) {
            throw encrypted(file);
        }
        if (fields.size() >= PKCS1_FIELDS && fields.get(1).is(Der.INTEGER)) {
            return wrap(Der.sequence(RSA, NULL), der);
        }
        return fields.get(1).is(Der.OCTET_STRING) ? wrap(Der.sequence(EC, curve(file, fields)), der) : der;
    }

    private static Der curve(String file, List<Der> sec1) throws BadCertificatesException {
        return sec1.stream()
                .filter(field -> field.is(Der.CONTEXT_0))
                .flatMap(parameters -> parameters.children().stream())
                .filter(parameter -> parameter.is(Der.OBJECT_IDENTIFIER))
                .findFirst()
                .orElseThrow(() -> new BadCertificatesException(file + " has an EC key that does not name its curve;"
                        + " convert it: openssl ec -param_enc named_curve -in " + file + " -out " + file + ".pem"));
    }

    private static byte[] wrap(Der algorithm, byte[] key) {
        return Der.sequence(VERSION_0, algorithm, new Der(Der.OCTET_STRING, key))
                .encoded();
    }

    static BadCertificatesException encrypted(String file) {
        return new BadCertificatesException(file + " is encrypted with a password; decrypt it and make the result"
                + " readable by this user only: openssl pkcs8 -topk8 -nocrypt -in " + file + " -out " + file + ".pem");
    }
}
