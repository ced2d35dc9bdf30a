package io.ratiskv.cli.session;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One of several clusters of a command, with credentials of its own. Those of the global options, the environment and
 * the config file are never used, so that a password cannot reach the wrong cluster.
 *
 * @param option the option that gave the endpoints, which is also the prefix of the other options
 */
public record NamedCluster(
        String option,
        List<String> endpoints,
        @Nullable Path certificates,
        @Nullable String user,
        @Nullable Path passwordFile,
        @Nullable Path tokenFile) {

    /**
     * Returns the connection settings.
     *
     * @throws UsageException if they are incomplete, or a global option selects a cluster or a user
     */
    public Access access(Session session) throws IOException {
        for (String global : List.of(
                "--endpoints", "--cluster-id", "--certificates", "--user", PasswordLogin.FILE_OPTION, "--token-file")) {
            if (session.givenOptions().containsKey(global)) {
                throw new UsageException(
                        global + " does not apply to this command, which has options for each cluster, such as "
                                + option + " and " + option + "-certificates");
            }
        }
        List<String> checked = Configuration.checked(endpoints, option);
        Optional<Path> place = Optional.ofNullable(certificates).map(session::resolve);
        Optional<Path> token = Optional.ofNullable(tokenFile).map(session::resolve);
        if (token.isPresent() && (user != null || place.isEmpty())) {
            throw new UsageException(option + "-token-file needs ca.crt as " + option + "-certificates, and no user");
        }
        if (user == null && passwordFile == null) {
            Optional<Path> used = token.isPresent() ? Optional.of(Session.authorities(option, place)) : place;
            return new Access(checked, session.timeout(), Optional.empty(), used, Optional.empty(), token);
        }
        if (user == null || passwordFile == null || place.isEmpty()) {
            throw new UsageException("a login needs " + option + "-user, " + option
                    + "-password-file, and the members' ca.crt as " + option + "-certificates");
        }
        Path file = session.resolve(passwordFile);
        Passwords.ofFile(option + "-password-file", file);
        Duration timeout = session.givenOptions().containsKey("--timeout")
                ? session.timeout()
                : Collections.max(List.of(session.timeout(), Configuration.TIMEOUT_WITH_PASSWORD));
        PasswordLogin login = new PasswordLogin(user, Optional.of(file));
        Optional<Path> trusted = Optional.of(Session.authorities(user, place));
        return new Access(checked, timeout, Optional.empty(), trusted, Optional.of(login), Optional.empty());
    }
}
