package io.ratiskv.transactions.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * A text file in {@code src/test/resources/compat/RELEASE} with what that release stored. Each entry is a kind, a space
 * and a text, whose further lines start with a tab.
 */
public final class Recording {
    private static final Path RELEASES = Path.of("src", "test", "resources", "compat");

    private final List<String> entries = new ArrayList<>();

    /** Returns the release as which {@code deploy/release/record-compat} is recording this build, if it is running. */
    public static Optional<String> requestedRelease() {
        return Optional.of(System.getProperty("ratiskv.record", "")).filter(release -> !release.isEmpty());
    }

    /** Returns the file of this name of each release that has one, and fails if there is none. */
    public static List<Path> files(String name) throws IOException {
        try (Stream<Path> releases = Files.list(RELEASES)) {
            List<Path> files = releases.map(release -> release.resolve(name))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
            assertThat(files).as("recordings named %s", name).isNotEmpty();
            return files;
        }
    }

    public static Recording read(Path file) throws IOException {
        Recording recording = new Recording();
        Stream.of(Files.readString(file).split("\n(?!\t)", -1))
                .forEach(entry -> recording.entries.add(entry.replace("\n\t", "\n")));
        return recording;
    }

    public void write(String release, String name) throws IOException {
        Files.write(
                Files.createDirectories(RELEASES.resolve(release)).resolve(name),
                entries.stream().map(entry -> entry.replace("\n", "\n\t")).toList());
    }

    public void add(String kind, String text) {
        entries.add(kind + " " + text);
    }

    public void addAll(String kind, List<String> texts) {
        texts.forEach(text -> add(kind, text));
    }

    /** Returns the texts of one kind, in order. */
    public List<String> get(String kind) {
        return entries.stream()
                .filter(entry -> entry.startsWith(kind + " "))
                .map(entry -> entry.substring(kind.length() + 1))
                .toList();
    }

    /** Returns the bytes as one word: printable ASCII as it is, and anything else percent-encoded. */
    public static String encode(Bytes bytes) {
        StringBuilder word = new StringBuilder();
        for (byte b : bytes.toArray()) {
            boolean isPlain = b > ' ' && b <= '~' && b != '%' && b != '+';
            word.append(isPlain ? Character.toString(b) : String.format("%%%02x", b));
        }
        return word.toString();
    }

    public static Bytes decode(String word) {
        return Bytes.of(URLDecoder.decode(word, ISO_8859_1).getBytes(ISO_8859_1));
    }

    /** Returns an INSERT for each row of the table, ordered by its first column. */
    public static List<String> inserts(DataSource source, String table) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT * FROM " + table + " ORDER BY 1")) {
            boolean isPostgres =
                    connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
            String start = "INSERT INTO " + table + (isPostgres ? " OVERRIDING SYSTEM VALUE" : "") + " VALUES (";
            List<String> inserts = new ArrayList<>();
            while (rows.next()) {
                StringJoiner insert = new StringJoiner(", ", start, ")");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    insert.add(literal(rows.getObject(i)));
                }
                inserts.add(insert.toString());
            }
            return inserts;
        }
    }

    private static String literal(Object value) {
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return String.valueOf(value);
        }
        String text = value instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : value.toString();
        assertThat(text).as("a value that no server needs escaped").matches("[ -~&&[^'\\\\]]*");
        return "'" + text + "'";
    }
}
