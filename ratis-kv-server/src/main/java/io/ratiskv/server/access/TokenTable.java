package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.CredentialIdentity;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.NewToken;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the SHA-256 digests of the tokens that gateways have issued to users who presented a password. It is
 * replicated. A token ends when it expires, when its user is disabled or removed or when its password is no longer
 * valid, or when the cluster is restored.
 *
 * <p>A full table never refuses a token. It drops the oldest token of the user who has the most, so a user who
 * authenticates for every request displaces only its own. Expired tokens are removed when the next one is issued.
 *
 * <p>Thread: the writer, or a holder of its lock.
 */
public final class TokenTable {
    public static final int TOKENS_MAX = 10_000;

    /** Five minutes as in etcd, and two more, so that a gateway renews a token in use only every two minutes. */
    public static final Duration LIFETIME = Duration.ofMinutes(7);

    /** Sorts before the rows of queues, where no other table reads. */
    private static final byte ROW = '@';

    private static final Comparator<ByteString> BY_BYTES = ByteString.unsignedLexicographicalComparator();
    private static final Comparator<Token> BY_EXPIRY =
            Comparator.comparingLong(Token::expiryMillis).thenComparing(Token::digest, BY_BYTES);

    /** @param retained whether it was issued for the password that is now retained; stored as an additional byte */
    private record Token(ByteString digest, long user, long expiryMillis, boolean retained) {
        byte[] row() {
            return ByteBuffer.allocate(2 * Long.BYTES + (retained ? 1 : 0))
                    .putLong(user)
                    .putLong(expiryMillis)
                    .array();
        }
    }

    private final Map<ByteString, Token> byDigest = new TreeMap<>(BY_BYTES);
    private final NavigableSet<Token> byExpiry = new TreeSet<>(BY_EXPIRY);
    private final Map<Long, NavigableSet<Token>> byUser = new TreeMap<>();
    private final Set<ByteString> unsaved = new LinkedHashSet<>();

    private TokenTable() {}

    static TokenTable load(RocksStore store) {
        TokenTable table = new TokenTable();
        try (StoreCursor cursor = store.cursor(Family.LEASES, new byte[] {ROW}, new byte[] {ROW + 1})) {
            for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                ByteBuffer row = ByteBuffer.wrap(cursor.row());
                table.index(new Token(
                        ByteString.copyFrom(cursor.key()).substring(1),
                        row.getLong(),
                        row.getLong(),
                        row.hasRemaining()));
            }
        }
        return table;
    }

    /**
     * Adds the removal of all tokens to the batch of a restore: one that has ended since the backup must not return.
     */
    public static void removeAll(StoreBatch batch) {
        batch.deleteRange(Family.LEASES, new byte[] {ROW}, new byte[] {ROW + 1});
    }

    /** Whether the request concerns tokens, and so leaves the permissions as they are. */
    public static boolean handles(AccessRequest request) {
        return request.hasIssueToken() || request.hasRenewTokens();
    }

    /** Why this token is not issued; null if its user is enabled and has the password. */
    public static @Nullable Error refusal(Permissions now, NewToken token) {
        User user = now.user(token.getUser());
        if (user != null
                && !user.isDisabled()
                && (matches(user.password(), token) || matches(user.retainedPassword(), token))) {
            return null;
        }
        return Error.newBuilder()
                .setCode(ErrorCode.ACCESS_REFUSED)
                .setField(AccessRefusedException.Reason.NOT_FOUND.label())
                .setKey(user == null ? ByteString.EMPTY : token.getUserBytes())
                .setMessage("wrong password, or user '" + token.getUser() + "' cannot log in with one")
                .build();
    }

    public static boolean isForRetainedPassword(Permissions now, NewToken token) {
        User user = now.user(token.getUser());
        return user != null && matches(user.retainedPassword(), token);
    }

    private static boolean matches(@Nullable PasswordVerifier password, NewToken token) {
        return password != null
                && MessageDigest.isEqual(
                        password.getStoredKey().toByteArray(),
                        token.getStoredKey().toByteArray());
    }

    /** Counts the valid tokens that were issued for the retained password of a user. */
    public int ofRetainedPassword(long user, long nowMillis) {
        return (int) byUser.getOrDefault(user, Collections.emptyNavigableSet()).stream()
                .filter(token -> token.retained() && token.expiryMillis() > nowMillis)
                .count();
    }

    /**
     * Stores a token, or renews it if the request is a retry.
     *
     * @param effects gets each token that is added or removed
     */
    public void issue(NewToken token, Permissions now, long nowMillis, Consumer<byte[]> effects) {
        long user = now.idOf(Caller.password(token.getUser()));
        ByteString digest = token.getDigest();
        while (!byExpiry.isEmpty() && byExpiry.first().expiryMillis() <= nowMillis) {
            remove(byExpiry.first(), effects);
        }
        if (byDigest.size() >= TOKENS_MAX && !byDigest.containsKey(digest)) {
            remove(
                    Collections.max(byUser.values(), Comparator.comparingInt(Set::size))
                            .first(),
                    effects);
        }
        put(new Token(digest, user, nowMillis + LIFETIME.toMillis(), isForRetainedPassword(now, token)), effects);
    }

    /** Renews the token for its whole lifetime, unless it has ended. */
    public void renew(ByteString digest, long nowMillis, Consumer<byte[]> effects) {
        Token token = byDigest.get(digest);
        if (token != null && token.expiryMillis() > nowMillis) {
            put(new Token(digest, token.user(), nowMillis + LIFETIME.toMillis(), token.retained()), effects);
        }
    }

    /** Returns the user of a token, or that it is refused. */
    public CredentialIdentity identify(ByteString digest, Permissions now, long nowMillis) {
        Token token = byDigest.get(digest);
        User user = token == null ? null : now.user(token.user());
        return token == null || user == null || token.expiryMillis() <= nowMillis
                ? CredentialIdentity.newBuilder().setRefused(true).build()
                : CredentialIdentity.newBuilder()
                        .setUser(user.name())
                        .setRemainingMs(token.expiryMillis() - nowMillis)
                        .build();
    }

    /**
     * Ends the tokens of the users who were disabled or removed, and those whose password is no longer valid. Roles are checked for each
     * request instead: jetcd does not replace the token of its keep-alive stream, and would lose its leases with a
     * grant.
     */
    void usersChanged(Permissions before, Permissions after, Consumer<byte[]> effects) {
        for (Map.Entry<Long, NavigableSet<Token>> tokens : new TreeMap<>(byUser).entrySet()) {
            User was = before.user(tokens.getKey());
            User is = after.user(tokens.getKey());
            for (Token token : List.copyOf(tokens.getValue())) {
                PasswordVerifier password =
                        was == null ? null : token.retained() ? was.retainedPassword() : was.password();
                if (password == null || is == null || is.isDisabled()) {
                    remove(token, effects);
                } else if (Objects.equals(password, is.retainedPassword())) {
                    if (!token.retained()) {
                        put(new Token(token.digest(), token.user(), token.expiryMillis(), true), effects);
                    }
                } else if (token.retained() || !Objects.equals(password, is.password())) {
                    remove(token, effects);
                }
            }
        }
    }

    void save(StoreBatch batch) {
        for (ByteString digest : unsaved) {
            byte[] key = ByteBuffer.allocate(1 + digest.size())
                    .put(ROW)
                    .put(digest.toByteArray())
                    .array();
            Token token = byDigest.get(digest);
            if (token == null) {
                batch.delete(Family.LEASES, key);
            } else {
                batch.put(Family.LEASES, key, token.row());
            }
        }
        unsaved.clear();
    }

    private void put(Token wanted, Consumer<byte[]> effects) {
        ByteString digest = wanted.digest();
        Token old = byDigest.get(digest);
        if (old != null) {
            remove(old, effects);
        }
        // Copied, so that it does not keep the whole entry in memory.
        Token token = new Token(
                ByteString.copyFrom(digest.toByteArray()), wanted.user(), wanted.expiryMillis(), wanted.retained());
        index(token);
        unsaved.add(digest);
        effects.accept(digest.toByteArray());
        effects.accept(token.row());
    }

    private void index(Token token) {
        byDigest.put(token.digest(), token);
        byExpiry.add(token);
        byUser.computeIfAbsent(token.user(), id -> new TreeSet<>(BY_EXPIRY)).add(token);
    }

    private void remove(Token token, Consumer<byte[]> effects) {
        byDigest.remove(token.digest());
        byExpiry.remove(token);
        byUser.computeIfPresent(token.user(), (id, own) -> own.remove(token) && own.isEmpty() ? null : own);
        unsaved.add(token.digest());
        effects.accept(token.digest().toByteArray());
    }

    public Map<Long, Long> countsByUser() {
        Map<Long, Long> counts = new TreeMap<>();
        byUser.forEach((user, tokens) -> counts.put(user, (long) tokens.size()));
        return counts;
    }
}
