package io.ratiskv.server.transport;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginResponse;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.protocol.login.ScramException;
import io.ratiskv.protocol.login.ScramServer;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One connection's login by password: two requests, each answered. Whoever fails is refused and has to connect again.
 *
 * <p>Thread: the channel's loop.
 */
final class PasswordLogin {
    /** Whose login it is. */
    interface Door {
        /**
         * The login has succeeded: whatever follows is this caller's.
         *
         * @return false if there are too many connections; the request has been refused then
         */
        boolean opened(Caller caller, long requestId);

        void answer(long requestId, Response response);

        /** Ends the connection after so long, with this as the last word. */
        void shut(long requestId, Refusal refusal, Duration after);

        /** Runs this on the channel's loop. */
        void later(Runnable step);
    }

    private final Door door;
    private final String address;
    private final RefusedLogins refusals;
    private @Nullable ScramServer client;
    private @Nullable PasswordVerifier verifier;
    private ScramServer.@Nullable Challenge asked;
    private @Nullable UserPasswords passwords;
    private boolean answered;

    /** @param address of the client's machine */
    PasswordLogin(Door door, String address, RefusedLogins refusals) {
        this.door = door;
        this.address = address;
        this.refusals = refusals;
    }

    /** Who tries; empty before the first request. */
    String user() {
        return client == null ? "" : client.user();
    }

    /** Whether the one who tries is a user, as far as this member knows. */
    boolean isUser() {
        return passwords != null && passwords.isUser(user());
    }

    /**
     * @param binding of the connection; null: it has no TLS
     * @param now null: this member does not know the users yet
     * @param deadlineNanos until when this member may take to find out whether its passwords are the newest
     */
    void next(Request request, @Nullable ChannelBinding binding, @Nullable UserPasswords now, long deadlineNanos) {
        if (answered) {
            return;
        }
        long id = request.getRequestId();
        if (binding == null) {
            shut(id, "tls", "passwords are taken over TLS only");
            return;
        }
        passwords = now;
        if (now == null) {
            unavailable(id, "this member is starting");
            return;
        }
        String message = request.getLogin().getScram();
        try {
            if (client == null || verifier == null || asked == null) {
                client = ScramServer.begin(message, binding);
                verifier = now.of(client.user());
                asked = client.challenge(verifier);
                answer(id, asked.message());
            } else {
                answered = true;
                finish(id, new Attempt(client.user(), verifier, now), asked.check(message), deadlineNanos);
            }
        } catch (ScramException e) {
            shut(id, "login", String.valueOf(e.getMessage()));
        }
    }

    /** @param verifier what the password was compared with */
    private record Attempt(String user, PasswordVerifier verifier, UserPasswords passwords) {
        boolean isOutdated() {
            return !passwords.of(user).equals(verifier);
        }
    }

    private void finish(long id, Attempt attempt, Optional<String> proof, long deadlineNanos) {
        if (proof.isPresent() && !attempt.isOutdated()) {
            refusals.accepted(address, attempt.user());
            if (door.opened(Caller.password(attempt.user()), id)) {
                answer(id, proof.get());
            }
            return;
        }
        // Perhaps it is this member that does not know the newest password.
        attempt.passwords()
                .whenFresh(
                        deadlineNanos,
                        () -> door.later(() -> refuse(id, attempt)),
                        refusal -> door.later(() -> unavailable(
                                id,
                                "this member cannot find out whether the password is right: " + refusal.message())));
    }

    private void refuse(long id, Attempt attempt) {
        String user = attempt.user();
        if (attempt.isOutdated()) {
            unavailable(id, "the password of '" + user + "' has just changed: log in again");
        } else {
            door.shut(
                    id,
                    refusal("credentials", "wrong password, or user '" + user + "' cannot log in with one"),
                    refusals.refused(address, user));
        }
    }

    private void unavailable(long id, String message) {
        door.shut(id, Refusal.of(ErrorCode.UNAVAILABLE, message), Duration.ZERO);
    }

    private void answer(long id, String scram) {
        door.answer(
                id,
                Response.newBuilder()
                        .setLogin(LoginResponse.newBuilder().setScram(scram))
                        .build());
    }

    private void shut(long id, String field, String message) {
        door.shut(id, refusal(field, message), Duration.ZERO);
    }

    private static Refusal refusal(String field, String message) {
        return new Refusal(ErrorCode.UNAUTHENTICATED, message, field, 0, 0, 0, 0, null, null);
    }
}
