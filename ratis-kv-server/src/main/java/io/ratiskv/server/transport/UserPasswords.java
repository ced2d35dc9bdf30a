package io.ratiskv.server.transport;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.User;
import io.ratiskv.server.consensus.Refusal;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * What proves the passwords of users. Who has none, is disabled or does not exist gets a verifier that no password fits, the
 * same from every member, so that the conversation does not say which.
 *
 * <p>Thread: any.
 */
final class UserPasswords {
    private static final String MAC = "HmacSHA256";
    private static final int SALT_BYTES = 16;

    /** Knows when this member's state has everything that was acknowledged before. */
    @FunctionalInterface
    interface Freshness {
        /** Runs one of both, on any thread. */
        void when(long deadlineNanos, Runnable ready, Consumer<Refusal> refused);
    }

    private final Supplier<Permissions> permissions;
    private final Freshness freshness;

    /** As long as the members share no other, which is before any user has a password. */
    private final ByteString ownSecret = newSecret();

    UserPasswords(Supplier<Permissions> permissions, Freshness freshness) {
        this.permissions = permissions;
        this.freshness = freshness;
    }

    /** For {@link Permissions#loginSecret}. */
    static ByteString newSecret() {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return ByteString.copyFrom(secret);
    }

    PasswordVerifier of(String name) {
        Permissions now = permissions.get();
        User user = now.user(name);
        PasswordVerifier known = user == null || user.isDisabled() ? null : user.password();
        return known == null ? unmatched(now.loginSecret(), name) : known;
    }

    /** Whether there is such a user, with a password or not. */
    boolean isUser(String name) {
        return permissions.get().user(name) != null;
    }

    /** Runs {@code ready} once {@link #of} knows every change that was acknowledged before this call. */
    void whenFresh(long deadlineNanos, Runnable ready, Consumer<Refusal> refused) {
        freshness.when(deadlineNanos, ready, refused);
    }

    /** The same each time, as that of a user would be. */
    private PasswordVerifier unmatched(ByteString shared, String user) {
        byte[] secret = (shared.isEmpty() ? ownSecret : shared).toByteArray();
        return PasswordVerifier.newBuilder()
                .setSalt(ByteString.copyFrom(Arrays.copyOf(derive(secret, "salt", user), SALT_BYTES)))
                .setIterations(PasswordSalt.ITERATIONS)
                .setStoredKey(ByteString.copyFrom(derive(secret, "stored key", user)))
                .setServerKey(ByteString.copyFrom(derive(secret, "server key", user)))
                .build();
    }

    /** An HMAC; {@code what} keeps the values for different purposes apart. */
    static byte[] derive(byte[] secret, String what, String subject) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(secret, MAC));
            return mac.doFinal((what + " of " + subject).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + MAC, e);
        }
    }
}
