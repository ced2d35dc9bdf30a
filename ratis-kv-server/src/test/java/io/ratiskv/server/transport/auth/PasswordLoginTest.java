package io.ratiskv.server.transport.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.protocol.login.ScramClient;
import io.ratiskv.protocol.login.ScramException;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.SomePermissions;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.tls.CertificateDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class PasswordLoginTest {
    @Test
    void failed_logins_back_off_up_to_a_maximum_per_address_and_user_and_reset_on_success() {
        LoginBackoff refusals = new LoginBackoff();
        assertThat(refusals.refused("10.0.0.7", "ann")).isEqualTo(Duration.ofMillis(50));
        assertThat(refusals.refused("10.0.0.7", "ann")).isEqualTo(Duration.ofMillis(100));
        for (int i = 0; i < 100; i++) {
            assertThat(refusals.refused("10.0.0.7", "ann")).isLessThanOrEqualTo(LoginBackoff.DELAY_MAX);
        }
        assertThat(refusals.refused("10.0.0.7", "ann")).isEqualTo(LoginBackoff.DELAY_MAX);
        assertThat(refusals.refused("10.0.0.8", "ann")).as("from elsewhere").isEqualTo(Duration.ofMillis(50));
        assertThat(refusals.refused("10.0.0.7", "bob")).as("somebody else").isEqualTo(Duration.ofMillis(50));
        refusals.accepted("10.0.0.7", "ann");
        assertThat(refusals.refused("10.0.0.7", "ann")).isEqualTo(Duration.ofMillis(50));
    }

    @Test
    @Tag("extended")
    void an_unknown_user_gets_the_same_challenge_from_each_member_as_a_real_user_would() {
        PasswordVerifier ann = PasswordKeys.of("pencil", PasswordSalt.random()).verifier();
        Permissions shared = SomePermissions.withPasswords(Map.of("ann", ann), UserPasswords.newSecret());
        UserPasswords passwords = new UserPasswords(() -> shared, (deadline, ready, refused) -> ready.run());
        UserPasswords elsewhere = new UserPasswords(() -> shared, (deadline, ready, refused) -> ready.run());
        assertThat(passwords.of("ann").get(0).verifier()).isEqualTo(ann);
        PasswordVerifier nobody = passwords.of("nobody").get(0).verifier();
        assertThat(nobody)
                .isEqualTo(elsewhere.of("nobody").get(0).verifier())
                .isNotEqualTo(passwords.of("nobody else").get(0).verifier());
        assertThat(nobody.getSalt().size()).isEqualTo(ann.getSalt().size());
        assertThat(nobody.getIterations()).isEqualTo(ann.getIterations());
    }

    @Test
    void a_member_with_an_outdated_password_responds_unavailable_instead_of_unauthenticated() throws ScramException {
        assertThat(login("new", "old", "new").code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(login("wrong", "old", "old").code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(login("old", "old", "old")).isNull();
    }

    @Test
    void a_login_fails_if_the_password_is_changed_while_it_is_in_progress() throws ScramException {
        Map<String, PasswordVerifier> users = new HashMap<>(Map.of("ann", verifier("old")));
        Session session = new Session();
        Attempt attempt = new Attempt(users, session, () -> {});
        ScramClient.Proof proof = attempt.begin("old");
        users.put("ann", verifier("new"));
        attempt.send(proof.message());
        assertThat(session.opened).isNull();
        assertThat(session.refusal).extracting(Refusal::code).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    /** Returns the refusal, or null if the login succeeded. */
    private static @Nullable Refusal login(String password, String known, String newest) throws ScramException {
        Map<String, PasswordVerifier> users = new HashMap<>(Map.of("ann", verifier(known)));
        Session session = new Session();
        Attempt attempt = new Attempt(users, session, () -> {
            if (!newest.equals(known)) {
                users.put("ann", verifier(newest));
            }
        });
        attempt.send(attempt.begin(password).message());
        assertThat(session.opened == null).isNotEqualTo(session.refusal == null);
        return session.refusal;
    }

    private static PasswordVerifier verifier(String password) {
        return PasswordKeys.of(
                        password,
                        new PasswordSalt(ByteString.copyFromUtf8("0123456789abcdef"), PasswordSalt.ITERATIONS_MIN))
                .verifier();
    }

    private static final class Attempt {
        private static final ChannelBinding HERE =
                ChannelBinding.of(CertificateDirectory.MEMBERS.member("n0").certificate());

        private final Session session;
        private final PasswordLogin login;
        private final UserPasswords passwords;

        /** @param catchUp what this member does before it is up to date */
        Attempt(Map<String, PasswordVerifier> users, Session session, Runnable catchUp) {
            this.session = session;
            this.login = new PasswordLogin(session, "10.0.0.7", new LoginBackoff());
            this.passwords = new UserPasswords(
                    () -> SomePermissions.withPasswords(users, ByteString.EMPTY), (deadline, ready, refused) -> {
                        catchUp.run();
                        ready.run();
                    });
        }

        ScramClient.Proof begin(String password) throws ScramException {
            ScramClient client = new ScramClient("ann", HERE);
            send(client.first());
            ScramClient.Challenge challenge =
                    client.challenge(session.answers.get(0).getLogin().getScram());
            return client.prove(challenge, PasswordKeys.of(password, challenge.salt()));
        }

        void send(String scram) {
            Request request = Request.newBuilder()
                    .setLogin(LoginRequest.newBuilder().setScram(scram))
                    .build();
            login.next(request, HERE, passwords, 0);
        }
    }

    private static final class Session implements PasswordLogin.Session {
        private final List<Response> answers = new ArrayList<>();
        private @Nullable Caller opened;
        private @Nullable Refusal refusal;

        @Override
        public boolean loggedIn(String user, UserPasswords.Password password, long requestId) {
            opened = Caller.password(user);
            return true;
        }

        @Override
        public void answer(long requestId, Response response) {
            answers.add(response);
        }

        @Override
        public void shut(long requestId, Refusal why, Duration after) {
            refusal = why;
        }

        @Override
        public void later(Runnable step) {
            step.run();
        }
    }
}
