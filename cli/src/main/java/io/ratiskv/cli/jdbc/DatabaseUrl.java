package io.ratiskv.cli.jdbc;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.mariadb.jdbc.Configuration;

/**
 * A JDBC URL for one of the two drivers that kvctl includes.
 *
 * @param text the URL that the driver receives
 * @param prefersTls whether to use TLS if the server offers it. MySQL's driver does so by default, but MariaDB's, which
 *     replaces it here, would require TLS and verify the certificate
 */
public record DatabaseUrl(String text, boolean prefersTls) {
    private static final String POSTGRES = "jdbc:postgresql:";
    private static final String MARIADB = "jdbc:mariadb:";
    private static final String MYSQL = "jdbc:mysql:";

    /** The remedy for a malformed URL. */
    public static final String FORM = "write jdbc:postgresql://HOST:PORT/DATABASE, or the same with jdbc:mariadb or"
            + " jdbc:mysql, and any options as ?NAME=VALUE&NAME=VALUE";

    private static final Pattern USER = Pattern.compile("(?i)[?&]user=");
    private static final Pattern TLS_OPTION = Pattern.compile("(?i)[?&](sslMode|useSSL)=");
    private static final Pattern TLS_PREFERRED = Pattern.compile("(?i)(?<=[?&])sslMode=PREFERRED(&|$)");

    /** The driver logs what it cannot parse. The field keeps the logger, and with it its level. */
    private static final Logger POSTGRES_LOG = Logger.getLogger("org.postgresql");

    /** @throws IllegalArgumentException with a message that does not quote the URL */
    public static DatabaseUrl parse(String typed) {
        DatabaseUrl url = new DatabaseUrl(typed, false);
        if (typed.startsWith(MYSQL)) {
            String rest = TLS_PREFERRED.matcher(typed.substring(MYSQL.length())).replaceFirst("");
            url = new DatabaseUrl(MARIADB + rest, !TLS_OPTION.matcher(rest).find());
        }
        if (url.isPostgres()) {
            POSTGRES_LOG.setLevel(Level.OFF);
            try {
                DriverManager.getDriver(url.text);
            } catch (SQLException e) {
                throw new IllegalArgumentException("PostgreSQL's driver cannot parse it; " + FORM, e);
            }
        } else if (url.text.startsWith(MARIADB)) {
            try {
                Configuration.parse(url.text);
            } catch (SQLException | RuntimeException e) {
                throw new IllegalArgumentException(
                        "MariaDB's driver rejects its form or the value of an option; " + FORM, e);
            }
        } else {
            throw new IllegalArgumentException("it is not the JDBC URL of a supported database; " + FORM);
        }
        return url;
    }

    public boolean isPostgres() {
        return text.startsWith(POSTGRES);
    }

    public boolean hasUser() {
        return USER.matcher(text).find();
    }

    /** Returns the usual schema of a table whose name has none. */
    public String defaultSchema() {
        if (isPostgres()) {
            return text.contains("currentSchema=") ? text.replaceFirst(".*currentSchema=([^&,]*).*", "$1") : "public";
        }
        String path = text.replaceFirst("\\?.*", "");
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
