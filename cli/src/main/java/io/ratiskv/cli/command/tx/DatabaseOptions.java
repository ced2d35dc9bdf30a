package io.ratiskv.cli.command.tx;

import io.ratiskv.cli.session.Passwords;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;
import picocli.CommandLine.Option;

/** The PostgreSQL databases that a command connects to. No message repeats a URL, which may contain a password. */
final class DatabaseOptions {
    private static final String DATABASE = "--database";
    private static final String PASSWORD_FILE = "--database-password-file";
    private static final String PASSWORD_VARIABLE = "PGPASSWORD";
    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9_.-]+)=(.+)", Pattern.DOTALL);

    /** The driver would take these for part of a host or user name, and repeat them in its errors. */
    private static final Pattern MISPLACED_PASSWORD =
            Pattern.compile("(?is)[^?]*(@|password=).*|.*(?<![?&]|[?&]ssl)password=.*|[^?]*\\?.*\\?password=.*");

    @Option(
            names = DATABASE,
            paramLabel = "NAME=JDBC-URL",
            description = "A database: its name in transactions, and the JDBC URL of its primary. May be repeated.")
    private List<String> databases = new ArrayList<>();

    @Option(
            names = PASSWORD_FILE,
            paramLabel = "NAME=FILE",
            description = "File with the password of a database. Default: the password in the URL, then $"
                    + PASSWORD_VARIABLE + ", then ~/.pgpass.")
    private List<String> passwordFiles = new ArrayList<>();

    /** Loaded on first use. Keeps the logger, whose level would otherwise be garbage collected with it. */
    private static final class DriverLog {
        private static final Logger LOGGER = Logger.getLogger("org.postgresql");

        /** The driver logs a URL that it cannot parse. */
        static void disable() {
            LOGGER.setLevel(Level.OFF);
        }
    }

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
            PGSimpleDataSource source = source(url.getKey(), url.getValue());
            String file = files.get(url.getKey());
            if (file != null) {
                source.setPassword(Passwords.ofFile(PASSWORD_FILE, session.resolve(Path.of(file))));
            } else if (source.getPassword() == null) {
                source.setPassword(session.console().environment().get(PASSWORD_VARIABLE));
            }
            sources.put(url.getKey(), source);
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

    private static PGSimpleDataSource source(String name, String url) {
        UsageException malformed = new UsageException(
                "the URL of database '" + name + "' must be jdbc:postgresql://HOST:PORT/DATABASE?user=USER&...");
        if (MISPLACED_PASSWORD.matcher(url).matches()) {
            throw malformed;
        }
        DriverLog.disable();
        PGSimpleDataSource source = new PGSimpleDataSource();
        try {
            source.setUrl(url);
        } catch (IllegalArgumentException repeatsTheUrl) {
            throw malformed;
        }
        return source;
    }
}
