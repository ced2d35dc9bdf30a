package io.ratiskv.gateway.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Credentials;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoginsTest {
    private static final String RIGHT = "right";

    private final List<Runnable> hashing = new ArrayList<>();
    private final Map<String, Long> expiries = new HashMap<>();
    private String password = RIGHT;
    private long nanos;
    private int issued;
    private final Logins logins = new Logins(
            new FakeMembers(),
            () -> new AccessStatus(true, 1, 1, 1, 0, "n1", true, List.of()),
            hashing::add,
            Runnable::run,
            () -> nanos);

    @Test
    void repeated_wrong_passwords_disable_the_fast_path_for_their_address_until_the_failures_expire() {
        logIn("a");
        logIn("b");
        for (int i = 0; i < Logins.MISSES_MAX; i++) {
            assertThat(logins.login(attempt(RIGHT, "a"))).isCompleted();
            assertThat(logins.unconfirmedToken(attempt("guess " + i, "a"))).isNotDone();
        }

        assertThat(logins.login(attempt(RIGHT, "a"))).isNotDone();
        assertThat(logins.unconfirmedToken(attempt(RIGHT, "a"))).isNotDone();
        assertThat(logins.login(attempt(RIGHT, "b"))).isCompleted();

        logIn("a");
        assertThat(logins.unconfirmedToken(attempt(RIGHT, "a"))).isNotDone();
        nanos += Logins.MISSES_EXPIRE_AFTER.toNanos() + 1;
        assertThat(logins.unconfirmedToken(attempt(RIGHT, "a"))).isCompleted();
    }

    @Test
    void cancelled_wrong_passwords_also_count_as_failed_attempts() {
        logIn("a");
        for (int i = 0; i < Logins.MISSES_MAX; i++) {
            logins.login(new Logins.Attempt("ann", "guess " + i, "a", () -> true));
        }
        hash();

        assertThat(logins.login(attempt(RIGHT, "a"))).isNotDone();
    }

    @Test
    void a_correct_password_from_a_new_address_does_not_take_the_fast_path() {
        logIn("a");

        assertThat(logins.login(attempt(RIGHT, "b"))).isNotDone();
        assertThat(logins.unconfirmedToken(attempt(RIGHT, "c"))).isNotDone();
    }

    @Test
    void repeated_logins_reuse_a_token_while_it_is_valid_for_five_more_minutes() {
        String first = logIn("a");
        nanos += Duration.ofMinutes(2).toNanos();
        assertThat(logIn("a")).isEqualTo(first);
        assertThat(issued).isEqualTo(1);

        nanos++;
        assertThat(logIn("a")).isNotEqualTo(first);
    }

    @Test
    void neither_a_wrong_nor_a_replaced_password_gets_the_previous_token() {
        logIn("a");
        CompletableFuture<String> wrong = logins.login(attempt("wrong", "a"));
        hash();
        password = "another";
        expiries.clear();
        CompletableFuture<String> replaced = logins.login(attempt(RIGHT, "a"));
        hash();

        assertThat(wrong).isCompletedExceptionally();
        assertThat(replaced).isCompletedExceptionally();
    }

    private String logIn(String address) {
        CompletableFuture<String> token = logins.login(attempt(RIGHT, address));
        hash();
        assertThat(token).isCompleted();
        return token.join();
    }

    private void hash() {
        hashing.forEach(Runnable::run);
        hashing.clear();
    }

    private static Logins.Attempt attempt(String password, String address) {
        return new Logins.Attempt("ann", password, address, () -> false);
    }

    private final class FakeMembers implements Credentials {
        @Override
        public Optional<String> issueToken(String user, String presented, String address) {
            if (!presented.equals(password)) {
                return Optional.empty();
            }
            String token = "token " + ++issued;
            expiries.put(token, nanos + Duration.ofMinutes(7).toNanos());
            return Optional.of(token);
        }

        @Override
        public boolean remembers(String user, String presented) {
            return issued > 0 && presented.equals(RIGHT);
        }

        @Override
        public List<Identity> identifyTokens(List<String> tokens) {
            return tokens.stream()
                    .map(token -> expiries.getOrDefault(token, 0L) - nanos)
                    .map(left -> left > 0
                            ? new Identity(Optional.of("ann"), false, Duration.ofNanos(left))
                            : new Identity(Optional.empty(), true, Duration.ZERO))
                    .toList();
        }

        @Override
        public List<Identity> identifyJwts(List<String> tokens, List<String> addresses) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void renewTokens(List<String> tokens) {}

        @Override
        public List<Identity> identifyCertificates(List<List<X509Certificate>> chains) {
            return List.of();
        }
    }
}
