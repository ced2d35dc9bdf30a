package io.ratiskv.cli.jdbc;

import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;

/** Thrown when a database is unreachable or rejects the login. The message names the database, cause and remedy. */
public final class ConnectionFailedException extends SQLException {
    private static final long serialVersionUID = 1;

    /** The standard state for a failed connection, which jobs retry. */
    private static final String UNABLE_TO_CONNECT = "08001";

    /**
     * The driver or the server lacks the user's authentication plugin. MySQL picks a random one for an unknown user, to
     * conceal which users exist.
     */
    private static final Set<Integer> PLUGIN_ERRORS = Set.of(1251, 1524);

    /** Rejections that have a generic SQL state: no user for this host, an expired password, a locked account. */
    private static final Set<Integer> ACCOUNT_ERRORS = Set.of(1130, 1820, 1862, 3118, 3955, 4151);

    /** MariaDB's driver has no error codes for these. */
    static final String NO_TLS = "ssl not enabled in the server";

    private static final String UNTRUSTED = "Self signed certificates";

    private final boolean isRejected;

    private ConnectionFailedException(String message, boolean isRejected, SQLException cause) {
        super(message, UNABLE_TO_CONNECT);
        // A job's status would repeat the message of a cause.
        addSuppressed(cause);
        this.isRejected = isRejected;
    }

    public static ConnectionFailedException of(String database, SQLException cause) {
        // MariaDB's connection id would make each attempt look like a new problem.
        String reason = String.valueOf(cause.getMessage())
                .lines()
                .findFirst()
                .orElse("")
                .replaceFirst("^\\(conn=-?[0-9]+\\) ", "")
                .replaceFirst("\\.$", "");
        String state = Objects.requireNonNullElse(cause.getSQLState(), "");
        boolean needsKey = reason.contains("RSA public key");
        boolean lacksPlugin = PLUGIN_ERRORS.contains(cause.getErrorCode());
        boolean lacksTls = reason.contains(NO_TLS);
        boolean isUntrusted = reason.contains(UNTRUSTED);
        // Invalid authorization, unknown database, no access to it, and PostgreSQL's demand for a password.
        boolean isRejected = needsKey
                || lacksPlugin
                || lacksTls
                || isUntrusted
                || ACCOUNT_ERRORS.contains(cause.getErrorCode())
                || state.matches("28...|3D...|42...|08004");
        String remedy;
        if (needsKey) {
            remedy = "check that its user exists; if so, MySQL needs TLS or its public key for this login: add"
                    + " sslMode=verify-full or serverRsaPublicKeyFile=FILE to the url, or allowPublicKeyRetrieval=true"
                    + " on a trusted network";
        } else if (lacksPlugin) {
            remedy = "check that its user exists, because MySQL also responds like this to an unknown user; if so, give"
                    + " the user the server's default authentication plugin";
        } else if (lacksTls) {
            remedy = "enable TLS on the server, or add sslMode=disable to the url on a trusted network";
        } else if (isUntrusted) {
            remedy = "add serverSslCert=FILE to the url, with the certificate of the server's authority, or"
                    + " sslMode=trust to encrypt without verifying the server";
        } else if (isRejected) {
            remedy = "check its user, its password-file and the database name in its url";
        } else {
            remedy = "check its url, and that the server is running";
        }
        return new ConnectionFailedException(
                "cannot connect to database " + database + ": " + reason + "; " + remedy, isRejected, cause);
    }

    /** Returns whether the server rejected the login, so that retrying it unchanged does not help. */
    public boolean isRejected() {
        return isRejected;
    }
}
