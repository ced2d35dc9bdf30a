package io.ratiskv.protocol.login;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PasswordVerifier;
import java.text.Normalizer;
import java.util.regex.Pattern;

/**
 * The keys derived from a password and its salt. They are sufficient to log in, so they never leave the client.
 * Immutable.
 *
 * <p>The names follow RFC 5802, section 3.
 */
public final class PasswordKeys {
    private static final Pattern SPACE = Pattern.compile("\\p{Zs}");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private final ScramHash hash;
    private final PasswordSalt salt;
    private final byte[] clientKey;
    private final byte[] storedKey;
    private final byte[] serverKey;

    private PasswordKeys(ScramHash hash, PasswordSalt salt, byte[] saltedPassword) {
        this.hash = hash;
        this.salt = salt;
        this.clientKey = hash.mac(saltedPassword, "Client Key");
        this.storedKey = hash.digest(clientKey);
        this.serverKey = hash.mac(saltedPassword, "Server Key");
    }

    /**
     * Derives the keys. This takes a fraction of a second of CPU time, so do not call it on a latency-sensitive thread.
     *
     * @throws IllegalArgumentException if the password is empty or contains a control character, such as a line break
     */
    public static PasswordKeys of(String password, PasswordSalt salt) {
        return of(ScramHash.SHA_256, password, salt);
    }

    static PasswordKeys of(ScramHash hash, String password, PasswordSalt salt) {
        return new PasswordKeys(
                hash, salt, hash.derive(prepared(password), salt.bytes().toByteArray(), salt.iterations()));
    }

    /** The verifier that the cluster stores. */
    public PasswordVerifier verifier() {
        return PasswordVerifier.newBuilder()
                .setSalt(salt.bytes())
                .setIterations(salt.iterations())
                .setStoredKey(ByteString.copyFrom(storedKey))
                .setServerKey(ByteString.copyFrom(serverKey))
                .build();
    }

    byte[] clientProof(String conversation) {
        return ScramHash.xor(clientKey, hash.mac(storedKey, conversation));
    }

    byte[] serverProof(String conversation) {
        return hash.mac(serverKey, conversation);
    }

    /**
     * Normalizes the password, so that it does not depend on how a keyboard encodes its letters (RFC 8265, section
     * 4.2).
     */
    private static String prepared(String password) {
        if (password.isEmpty()) {
            throw new IllegalArgumentException("the password is empty");
        }
        if (CONTROL.matcher(password).find()) {
            throw new IllegalArgumentException(
                    "the password has a control character: if it is from a file, leave out the end of the line");
        }
        return Normalizer.normalize(SPACE.matcher(password).replaceAll(" "), Normalizer.Form.NFC);
    }
}
