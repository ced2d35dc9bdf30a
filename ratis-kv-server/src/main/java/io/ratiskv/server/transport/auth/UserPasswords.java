package io.ratiskv.server.transport.auth;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.User;
import io.ratiskv.server.consensus.Refusal;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Provides the password verifiers of users. For a user that has no password, is disabled or does not exist, it returns
 * a fake verifier that no password matches. That verifier is the same on every member, so a login attempt does not
 * reveal which case applies.
 *
 * <p>Thread-safe.
 */
public final class UserPasswords {
    private static final String MAC = "HmacSHA256";
    private static final int SALT_BYTES = 16;

    /** A read barrier: waits until this member has applied everything that was acknowledged earlier. */
    @FunctionalInterface
    public interface Freshness {
        /** Runs exactly one of the two callbacks, on any thread. */
        void when(long deadlineNanos, Runnable ready, Consumer<Refusal> refused);
    }

    private final Supplier<Permissions> permissions;
    private final Freshness freshness;

    /** Used until the members share a secret, which is before any user has a password. */
    private final ByteString ownSecret = newSecret();

    public UserPasswords(Supplier<Permissions> permissions, Freshness freshness) {
        this.permissions = permissions;
        this.freshness = freshness;
    }

    /** Generates a value for {@link Permissions#loginSecret}. */
    public static ByteString newSecret() {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return ByteString.copyFrom(secret);
    }

    /** A valid password of a user. */
    record Password(PasswordVerifier verifier, boolean retained) {}

    /** Returns the current password, followed by the retained one if there is one. They have the same salt. */
    List<Password> of(String name) {
        Permissions now = permissions.get();
        User user = now.user(name);
        PasswordVerifier current = user == null || user.isDisabled() ? null : user.password();
        if (user == null || current == null) {
            return List.of(new Password(unmatched(now.loginSecret(), name), false));
        }
        PasswordVerifier retained = user.retainedPassword();
        return retained == null
                ? List.of(new Password(current, false))
                : List.of(new Password(current, false), new Password(retained, true));
    }

    /** Returns the user's verifier, or the fake one, without its keys. */
    public PasswordVerifier saltOf(String name) {
        return of(name).get(0).verifier().toBuilder()
                .clearStoredKey()
                .clearServerKey()
                .build();
    }

    /** Returns a value that changes with the verifier, and does not reveal its keys. */
    static ByteString digest(String name, PasswordVerifier verifier) {
        return ByteString.copyFrom(derive(verifier.getStoredKey().toByteArray(), "verifier digest", name));
    }

    /** Returns the user's valid password that has this {@link #digest}. */
    Optional<Password> withDigest(String name, ByteString digest) {
        return of(name).stream()
                .filter(password ->
                        MessageDigest.isEqual(digest(name, password.verifier()).toByteArray(), digest.toByteArray()))
                .findFirst();
    }

    Permissions permissions() {
        return permissions.get();
    }

    /** Whether there is such a user, with a password or not. */
    boolean isUser(String name) {
        return permissions.get().user(name) != null;
    }

    /** Runs {@code ready} once {@link #of} knows every change that was acknowledged before this call. */
    void whenFresh(long deadlineNanos, Runnable ready, Consumer<Refusal> refused) {
        freshness.when(deadlineNanos, ready, refused);
    }

    /** Returns a fake verifier, which is stable for a name, as a real one would be. */
    private PasswordVerifier unmatched(ByteString shared, String user) {
        byte[] secret = (shared.isEmpty() ? ownSecret : shared).toByteArray();
        return PasswordVerifier.newBuilder()
                .setSalt(ByteString.copyFrom(Arrays.copyOf(derive(secret, "salt", user), SALT_BYTES)))
                .setIterations(PasswordSalt.ITERATIONS)
                .setStoredKey(ByteString.copyFrom(derive(secret, "stored key", user)))
                .setServerKey(ByteString.copyFrom(derive(secret, "server key", user)))
                .build();
    }

    /** Computes an HMAC; {@code what} separates the values for different purposes. */
    static byte[] derive(byte[] secret, String what, String subject) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(secret, MAC));
            return mac.doFinal((what + " of " + subject).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK must support " + MAC, e);
        }
    }
}
