package io.ratiskv.cli.console;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.console.http.WebRequest;
import io.ratiskv.cli.console.http.WebResponse;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.memory.MemoryKv;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sessions of browsers at different addresses, at a cluster that takes any password. */
final class ConsoleSiteTest {
    private static final String OFFICE = "192.0.2.1";
    private static final String HOME = "192.0.2.2";

    private final Set<String> validPasswords = new CopyOnWriteArraySet<>(Set.of("secret"));

    private final ClusterAuthenticator.Clients clients = new ClusterAuthenticator.Clients() {
        @Override
        public KvClient login(String user, Supplier<String> password, String address) {
            return new MemoryKv() {
                @Override
                public AccessControl accessControl() {
                    if (!validPasswords.contains(password.get())) {
                        throw new PermissionDeniedException("wrong password", null);
                    }
                    return only(
                            AccessControl.class,
                            "status",
                            none -> new AccessStatus(false, 0, 0, 0, 0, "", true, List.of()));
                }
            };
        }

        @Override
        public KvClient onBehalfOf(String user, String address) {
            return new MemoryKv();
        }
    };

    private final ConsoleSite site = new ConsoleSite(
            new ConsoleSite.Kind("orders", "member n1", true, true),
            new ClusterAuthenticator(clients, List.of()),
            new OriginGuard(Set::of),
            StaticFiles.built());

    @AfterEach
    void close() {
        site.close();
    }

    @Test
    void a_login_from_a_second_address_leaves_the_first_session_open() throws Exception {
        String office = logIn(OFFICE);
        String home = logIn(HOME);

        assertThat(List.of(isLoggedIn(OFFICE, office), isLoggedIn(HOME, home))).containsOnly(true);
    }

    @Test
    void a_change_from_another_address_than_the_login_is_refused_and_ends_the_session() throws Exception {
        String cookie = logIn(OFFICE);
        assertThat(ask("POST", "no-such-change", OFFICE, cookie, "{}").status()).isEqualTo(404);
        assertThat(isLoggedIn(HOME, cookie)).isTrue();

        assertThat(ask("POST", "no-such-change", HOME, cookie, "{}").status()).isEqualTo(401);
        assertThat(isLoggedIn(HOME, cookie)).isFalse();
    }

    @Test
    void a_login_ends_the_sessions_of_another_password_only_if_that_is_no_longer_valid() throws Exception {
        String retained = logIn(OFFICE);
        validPasswords.add("next");
        String current = logIn(HOME, "next");
        logIn(OFFICE);
        assertThat(List.of(isLoggedIn(OFFICE, retained), isLoggedIn(HOME, current)))
                .containsOnly(true);

        validPasswords.remove("secret");
        logIn(HOME, "next");
        assertThat(isLoggedIn(OFFICE, retained)).isFalse();
        assertThat(isLoggedIn(HOME, current)).isTrue();
    }

    private String logIn(String address) throws Exception {
        return logIn(address, "secret");
    }

    /** Returns the cookie. */
    private String logIn(String address, String password) throws Exception {
        return ask("POST", "login", address, "", "{\"user\":\"ann\",\"password\":\"" + password + "\"}")
                .headers()
                .getOrDefault("Set-Cookie", "");
    }

    private boolean isLoggedIn(String address, String cookie) throws Exception {
        return new String(ask("GET", "session", address, cookie, "").body(), UTF_8).contains("\"loggedIn\":true");
    }

    private WebResponse ask(String method, String name, String address, String cookie, String body) throws Exception {
        Map<String, String> headers =
                Map.of("Cookie", cookie, "Sec-Fetch-Site", "same-origin", "Content-Type", "application/json");
        return site.answer(new WebRequest(
                        method, "/console/api/" + name, Map.of(), headers, body.getBytes(UTF_8), address, true, ""))
                .toCompletableFuture()
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
