package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.TokenTable;
import io.ratiskv.server.command.Command;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tokens that gateways issue for passwords. */
class TokenStateTest {
    private static final String KEY = "k".repeat(32);
    private static final String NEW_KEY = "n".repeat(32);
    private static final long LIFETIME = TokenTable.LIFETIME.toMillis();

    @TempDir
    Path parent;

    private ReplicatedState state;
    private long nowMillis;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        apply(access("begin: true"));
        for (String user : List.of("ann", "bob")) {
            apply(access(
                    "add_user { name: '%s' password { salt: '%s' iterations: 4096 stored_key: '%2$s' server_key: '%2$s' } }"
                            .formatted(user, KEY)));
        }
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void a_token_survives_a_restart_and_expires_unless_it_is_renewed() {
        long revision = state.access().permissions().revision();
        apply(issue("ann", KEY, 1));
        apply(issue("ann", KEY, 2));
        nowMillis = LIFETIME - 1;
        apply(renew(1));
        state.close();
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        assertThat(userOf(2)).isEqualTo("ann");

        nowMillis = LIFETIME;
        apply(renew(2));

        assertThat(userOf(1)).isEqualTo("ann");
        assertThat(userOf(2)).isEmpty();
        assertThat(state.access().permissions().revision()).isEqualTo(revision);
    }

    @Test
    void no_token_is_issued_without_the_password_of_an_enabled_user() {
        apply(access("disable_user: 'bob'"));

        for (Command wrong : List.of(
                issue("ann", "x".repeat(32), 1), issue("bob", KEY, 1), issue("admin", KEY, 1), issue("eve", KEY, 1))) {
            assertThat(apply(wrong).getError().getCode()).isEqualTo(ErrorCode.ACCESS_REFUSED);
        }
        assertThat(userOf(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"REQUIRED", "PERMISSIVE"})
    void only_members_issue_tokens_or_ask_about_credentials(String mode) throws TextFormat.ParseException {
        apply(access("mode: " + mode));
        Caller admin = Caller.certificate("admin");
        Command byAdmin = issue("ann", KEY, 1).toBuilder()
                .setUser(state.access().permissions().idOf(admin))
                .build();

        assertThat(apply(byAdmin).getError().getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        for (String question : List.of("salt_of: 'ann'", "identities {}")) {
            Request request = TextFormat.parse("access_query { " + question + " }", Request.class);
            assertThat(state.access().refusal(admin, request)).isNotNull();
            assertThat(state.access().refusal(Caller.member("n1"), request)).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"set_password { user: 'ann' }", "disable_user: 'ann'", "remove_user: 'ann'"})
    void a_change_of_a_user_other_than_of_roles_ends_the_tokens_of_that_user_only(String change) {
        apply(issue("ann", KEY, 1));
        apply(issue("bob", KEY, 2));

        apply(access("add_roles { user: 'bob' roles: 'admin' }"));
        apply(access(change));
        apply(access("enable_user: 'ann'"));

        assertThat(userOf(1)).isEmpty();
        assertThat(userOf(2)).isEqualTo("bob");
    }

    @Test
    void tokens_of_a_retained_password_survive_a_restart_and_end_when_it_is_discarded() {
        apply(issue("ann", KEY, 1));
        apply(retain(KEY, NEW_KEY));
        apply(retain(KEY, NEW_KEY));
        assertThat(apply(issue("ann", KEY, 2)).getAccess().getRetainedPassword())
                .isTrue();
        assertThat(apply(issue("ann", NEW_KEY, 3)).getAccess().getRetainedPassword())
                .isFalse();
        apply(renew(2));
        state.close();
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        assertThat(List.of(userOf(1), userOf(2), userOf(3))).containsOnly("ann");
        assertThat(state.access().tokensOfRetainedPassword("ann", nowMillis)).isEqualTo(2);

        apply(access("discard_retained_password: 'ann'"));

        assertThat(List.of(userOf(1), userOf(2), userOf(3))).containsExactly("", "", "ann");
        assertThat(apply(issue("ann", KEY, 4)).hasError()).isTrue();
    }

    @Test
    void only_one_password_with_the_same_salt_is_retained_and_a_plain_change_discards_it() {
        assertThat(apply(retain(NEW_KEY, NEW_KEY)).getError().getField()).isEqualTo("not-ready");
        apply(retain(KEY, NEW_KEY));
        assertThat(apply(retain(KEY, "x".repeat(32))).getError().getField()).isEqualTo("exists");
        apply(issue("ann", KEY, 1));

        Command.Builder plain = retain(KEY, "x".repeat(32)).toBuilder();
        plain.getAccessBuilder().getSetPasswordBuilder().clearRetainCurrent();
        apply(plain.build());

        assertThat(userOf(1)).isEmpty();
        assertThat(apply(issue("ann", KEY, 2)).hasError()).isTrue();
        assertThat(apply(issue("ann", NEW_KEY, 3)).hasError()).isTrue();
    }

    private static Command retain(String salt, String key) {
        return access(("set_password { user: 'ann' retain_current: true"
                        + " password { salt: '%s' iterations: 4096 stored_key: '%s' server_key: '%2$s' } }")
                .formatted(salt, key));
    }

    @Test
    @Tag("extended")
    void a_user_who_fills_the_table_displaces_only_its_own_tokens() {
        apply(issue("bob", KEY, 0));
        state.apply(
                1,
                state.applied().index() + 1,
                entry(
                        1,
                        IntStream.rangeClosed(1, TokenTable.TOKENS_MAX)
                                .mapToObj(i -> issue("ann", KEY, i))
                                .toList()));
        apply(issue("bob", KEY, -1));

        assertThat(List.of(userOf(0), userOf(-1), userOf(1), userOf(2), userOf(3)))
                .containsExactly("bob", "bob", "", "", "ann");
    }

    @Test
    void a_restore_ends_all_tokens() {
        apply(issue("ann", KEY, 1));
        state.close();

        RestoredStateInit.make(parent.resolve("db"), parent.resolve("new"), Requests.SMALL, 1_000);
        state = ReplicatedState.open(parent.resolve("new"), Requests.SMALL);

        assertThat(userOf(1)).isEmpty();
    }

    @Test
    void members_whose_tokens_differ_have_different_hashes() {
        state.checkpoint(parent.resolve("copy"));
        try (ReplicatedState other = ReplicatedState.open(parent.resolve("copy"), Requests.SMALL)) {
            other.apply(1, other.applied().index() + 1, entry(issue("ann", KEY, 1)));
            apply(issue("ann", KEY, 2));

            assertThat(other.stateHash()).isNotEqualTo(state.stateHash());
        }
    }

    private String userOf(int token) {
        return state.access()
                .identify(ByteString.copyFromUtf8(digest(token)), nowMillis)
                .getUser();
    }

    private Response apply(Command command) {
        return Requests.parse(state.apply(1, state.applied().index() + 1, entry(nowMillis, List.of(command)))
                .get(0));
    }

    private static String digest(int token) {
        return "%032d".formatted(token);
    }

    private static Command issue(String user, String key, int token) {
        return access("issue_token { user: '%s' stored_key: '%s' digest: '%s' }".formatted(user, key, digest(token)));
    }

    private static Command renew(int token) {
        return access("renew_tokens { digests: '" + digest(token) + "' }");
    }

    private static Command access(String change) {
        try {
            return TextFormat.parse("user: " + Permissions.MEMBER + " access { " + change + " }", Command.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(change, e);
        }
    }
}
