package io.ratiskv.protocol.login;

import java.security.SecureRandom;
import java.util.Base64;

/** Generates the random nonces that make each login unique and prevent replay. */
final class Nonce {
    private static final int BYTES = 18;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Nonce() {}

    static String random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
