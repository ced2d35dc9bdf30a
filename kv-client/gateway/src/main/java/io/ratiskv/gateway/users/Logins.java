package io.ratiskv.gateway.users;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Credentials;
import io.ratiskv.gateway.users.AuthenticationException.Reason;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Exchanges passwords for tokens. Passwords that must be hashed have their own threads, so they delay neither other
 * requests nor the logins with a password that was recently accepted. Thread-safe.
 */
final class Logins {
    /** Leaves half of the processors to the member. */
    private static final int HASHING_THREADS =
            Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

    /** These only wait for the leader. */
    private static final int ISSUING_THREADS = 8;

    /** Bounds the memory of waiting logins. */
    private static final int NAME_AND_PASSWORD_LENGTH_MAX = 2_048;

    private static final int BASIC_TOKENS_MAX = 1_024;

    private final Credentials members;
    private final Supplier<AccessStatus> status;
    private final ExecutorService hashingThreads =
            Executors.newFixedThreadPool(HASHING_THREADS, Threads.named("password-hash"));
    private final ExecutorService issuingThreads =
            Executors.newFixedThreadPool(ISSUING_THREADS, Threads.named("login"));
    private final LoginQueue hashing = new LoginQueue(hashingThreads, System::nanoTime);
    private final LoginQueue issuing = new LoginQueue(issuingThreads, System::nanoTime);
    private final String pepper = UUID.randomUUID().toString();
    /** By a digest of name and password; the least recently used first. */
    private final Map<String, String> basicTokens = new LinkedHashMap<>(16, 0.75f, true);

    Logins(Credentials members, Supplier<AccessStatus> status) {
        this.members = members;
        this.status = status;
    }

    /** Returns a new token, or fails with {@link AuthenticationException}. */
    CompletableFuture<String> login(String user, String password, String address) {
        if (user.length() + password.length() > NAME_AND_PASSWORD_LENGTH_MAX) {
            return CompletableFuture.failedFuture(wrongPassword());
        }
        boolean isKnown = members.remembers(user, password);
        return (isKnown ? issuing : hashing).submit(address, user, () -> {
            if (!isKnown && status.get().users() == 0) {
                throw new AuthenticationException(Reason.NOT_ENABLED, "the cluster has no users");
            }
            return members.issueToken(user, password, address).orElseThrow(Logins::wrongPassword);
        });
    }

    private static AuthenticationException wrongPassword() {
        return new AuthenticationException(Reason.WRONG_PASSWORD, "wrong password, or the user cannot log in with one");
    }

    /**
     * Returns a token for a caller that sends its password with every request.
     *
     * @param ended a token that this method has returned and that is no longer valid; empty for none
     */
    CompletableFuture<String> reusedToken(RequestCredentials.Password basic, String address, String ended) {
        String key = digest(pepper + basic.user() + ":" + basic.password());
        synchronized (basicTokens) {
            basicTokens.remove(key, ended);
            String known = basicTokens.get(key);
            if (known != null) {
                return CompletableFuture.completedFuture(known);
            }
        }
        return login(basic.user(), basic.password(), address).thenApply(token -> {
            synchronized (basicTokens) {
                basicTokens.put(key, token);
                if (basicTokens.size() > BASIC_TOKENS_MAX) {
                    basicTokens.remove(basicTokens.keySet().iterator().next());
                }
            }
            return token;
        });
    }

    private static String digest(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK must provide SHA-256", e);
        }
    }

    void close() {
        hashingThreads.shutdownNow();
        issuingThreads.shutdownNow();
    }
}
