package io.ratiskv.cli.console;

import io.ratiskv.cli.console.api.ClusterView;
import io.ratiskv.cli.console.api.Elections;
import io.ratiskv.cli.console.api.Form;
import io.ratiskv.cli.console.api.Refused;
import io.ratiskv.cli.console.http.WebRequest;
import io.ratiskv.client.KvClient;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/** Everybody is the same user: in an insecure cluster, or behind a token that only the user knows. */
final class OneUser implements Entrance {
    private final KvClient db;
    private final Optional<String> token;
    private final Visitor visitor;

    /** @param token empty: nobody has to log in */
    OneUser(String user, KvClient db, List<String> endpoints, Optional<String> token) {
        this.db = db;
        this.token = token;
        this.visitor = Visitor.of(user, false, "", 0, ClusterView.of(db, endpoints, new Elections()));
    }

    @Override
    public String login() {
        return token.isPresent() ? "token" : "none";
    }

    @Override
    public Optional<Visitor> anybody() {
        return token.isPresent() ? Optional.empty() : Optional.of(visitor);
    }

    @Override
    public Visitor enter(Form login, WebRequest from) {
        // In the same time, wherever they differ.
        boolean isRight = token.isEmpty() || MessageDigest.isEqual(bytes(token.get()), bytes(login.text("token")));
        if (!isRight) {
            throw new Refused(401, "login", "the token is of another run of 'kvctl console'");
        }
        return visitor;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void leave(Visitor leaving) {}

    @Override
    public void close() {
        db.close();
    }
}
