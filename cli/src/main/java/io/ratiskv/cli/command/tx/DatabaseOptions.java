package io.ratiskv.cli.command.tx;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.jdbc.DatabaseUrl;
import io.ratiskv.cli.jdbc.DriverSource;
import io.ratiskv.cli.session.Passwords;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The databases that a command connects to. No message repeats a URL, which may contain a password. */
final class DatabaseOptions {
    private static final String DATABASE = "--database";
    private static final String PASSWORD_FILE = "--database-password-file";
    private static final String POSTGRES_VARIABLE = "PGPASSWORD";
    private static final String MYSQL_VARIABLE = "MYSQL_PWD";
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9_.-]+)=(.+)", Pattern.DOTALL);

    /** A driver would take these for part of a host, database or user name, and repeat them in its errors. */
    private static final Pattern MISPLACED_PASSWORD =
            Pattern.compile("(?i)^[^?]*@|^[^=]*@|(^[^?]*|=[^&]*)(password[0-9]*|passwd|pwd)\\s*(=|%3D)");

    private static final Pattern PASSWORD_OPTION = Pattern.compile("(?i)(?<=[?&])password=([^&]*)&?");

    @Option(
            names = DATABASE,
            paramLabel = "NAME=JDBC-URL",
            description = "A database: its name in transactions, and the URL of its primary, which begins with"
                    + " jdbc:postgresql, jdbc:mysql or jdbc:mariadb. May be repeated.")
    private List<String> databases = new ArrayList<>();

    @Option(
            names = PASSWORD_FILE,
            paramLabel = "NAME=FILE",
            description =
                    "File with the password of a database. Default: the password in the URL, then $" + POSTGRES_VARIABLE
                            + " and ~/.pgpass for PostgreSQL, or $" + MYSQL_VARIABLE + " for MySQL and MariaDB.")
    private List<String> passwordFiles = new ArrayList<>();

    /** Returns the data sources by name, in the order given. Does not connect. */
    Map<String, DataSource> sources(Session session) throws IOException {
        if (databases.isEmpty()) {
            throw new UsageException("specify each database with " + DATABASE + " NAME=JDBC-URL");
        }
        Map<String, String> urls = byName(DATABASE, "JDBC-URL", databases);
        Map<String, String> files = byName(PASSWORD_FILE, "FILE", passwordFiles);
        if (!urls.keySet().containsAll(files.keySet())) {
            throw new UsageException(PASSWORD_FILE + " refers to a database that is not specified with " + DATABASE);
        }
        Map<String, DataSource> sources = new LinkedHashMap<>();
        for (Map.Entry<String, String> url : urls.entrySet()) {
            sources.put(url.getKey(), source(session, url.getKey(), url.getValue(), files.get(url.getKey())));
        }
        return sources;
    }

    private static Map<String, String> byName(String option, String value, List<String> arguments) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String argument : arguments) {
            Matcher parts = NAMED.matcher(argument);
            if (!parts.matches()) {
                throw new UsageException(option + " must be NAME=" + value);
            }
            if (values.put(parts.group(1), parts.group(2)) != null) {
                throw new UsageException(option + " names '" + parts.group(1) + "' twice");
            }
        }
        return values;
    }

    private static DataSource source(Session session, String name, String typed, @Nullable String passwordFile)
            throws IOException {
        DatabaseUrl url = withoutPassword(name, typed);
        // Each server gets only the variable that its own clients read.
        String variable = url.isPostgres() ? POSTGRES_VARIABLE : MYSQL_VARIABLE;
        Optional<String> password = passwordFile != null
                ? Optional.of(Passwords.ofFile(PASSWORD_FILE, session.resolve(Path.of(passwordFile))))
                : passwordInUrl(name, typed)
                        .or(() -> Optional.ofNullable(
                                session.console().environment().get(variable)));
        return new DriverSource("kvctl tx recover", url, Optional.empty(), password.map(text -> () -> text));
    }

    /** The drivers would prefer a password in the URL to that of the file. */
    private static DatabaseUrl withoutPassword(String name, String typed) {
        if (MISPLACED_PASSWORD.matcher(typed).find()) {
            throw malformed(name, "a password or USER@HOST is in the wrong place; " + DatabaseUrl.FORM);
        }
        try {
            return DatabaseUrl.parse(PASSWORD_OPTION.matcher(typed).replaceAll(""));
        } catch (IllegalArgumentException causeMayQuoteTheUrl) {
            throw malformed(name, String.valueOf(causeMayQuoteTheUrl.getMessage()));
        }
    }

    /** Reads it like the driver that the URL was written for: only MariaDB's does not decode percent signs. */
    private static Optional<String> passwordInUrl(String name, String typed) {
        Matcher option = PASSWORD_OPTION.matcher(typed);
        if (!option.find()) {
            return Optional.empty();
        }
        try {
            String text = option.group(1);
            return Optional.of(typed.startsWith("jdbc:mariadb:") ? text : URLDecoder.decode(text, UTF_8));
        } catch (IllegalArgumentException quotesThePassword) {
            throw malformed(name, "its password is not percent-encoded; write %25 for %, or use " + PASSWORD_FILE);
        }
    }

    private static UsageException malformed(String name, String problem) {
        return new UsageException("the URL of database '" + name + "' is invalid: " + problem);
    }
}
