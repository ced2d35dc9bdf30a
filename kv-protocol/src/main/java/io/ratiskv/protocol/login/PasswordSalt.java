package io.ratiskv.protocol.login;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;

/**
 * The parameters for deriving keys from a password. The salt gives equal passwords different keys, and the iterations
 * make guessing slow.
 *
 * @param iterations of the key derivation function
 */
public record PasswordSalt(ByteString bytes, int iterations) {
    /** For new passwords: what OWASP recommends for PBKDF2 with SHA-256. */
    public static final int ITERATIONS = 600_000;

    /** RFC 7677, section 4. */
    public static final int ITERATIONS_MIN = 4_096;

    /** Some seconds: no server may keep a client busy for longer. */
    public static final int ITERATIONS_MAX = 10_000_000;

    private static final int BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    public PasswordSalt {
        if (bytes.isEmpty() || iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
            throw new IllegalArgumentException("a password needs a salt and " + ITERATIONS_MIN + " to " + ITERATIONS_MAX
                    + " iterations, not " + bytes.size() + " bytes and " + iterations);
        }
    }

    /** For a new password. */
    public static PasswordSalt random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return new PasswordSalt(ByteString.copyFrom(bytes), ITERATIONS);
    }
}
