package io.ratiskv.cli.sync;

import io.ratiskv.cli.jdbc.DatabaseUrl;
import io.ratiskv.cli.jdbc.DriverSource;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.TextInput;
import io.ratiskv.cli.yaml.Place;
import io.ratiskv.cli.yaml.YamlMapping;
import io.ratiskv.cli.yaml.YamlText;
import io.ratiskv.protocol.units.Units;
import io.ratiskv.sync.Capture;
import io.ratiskv.sync.Follow;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.OutboxTable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.nodes.Node;

/** Reads the YAML file of databases and jobs. It connects to nothing, and reads no password. */
public final class SyncFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern DATABASE_NAME = Pattern.compile("[\\p{L}\\p{M}\\p{N}_.-]{1,64}");
    private static final Pattern PASSWORD =
            Pattern.compile("(?i)(password[0-9]*|passwd|pwd)\\s*(=|%3D)|^[^?]*@|^[^=]*@");
    private static final String DATABASE = "database";
    private static final String TABLE = "table";
    private static final String COLUMNS = "columns";
    private static final String PREFIX = "prefix";
    private static final String COMPARISON = "continuous-comparison";
    private static final String CREATE_TABLES = "create-tables";
    private static final String PASSWORD_FILE = "password-file";

    private final Path path;
    private final Map<String, DatabasePool> databases = new LinkedHashMap<>();
    private final List<FileJob> jobs = new ArrayList<>();

    private SyncFile(Path path) {
        this.path = path;
    }

    /**
     * Reads and validates the file.
     *
     * @param name the file's name in messages
     * @throws UsageException with the line, cause and remedy of the first mistake
     */
    public static SyncFile read(Path path, String name) throws IOException {
        UsageException empty = new UsageException(name + " defines no jobs; add an entry under outboxes, captures,"
                + " follows, capture-sets or follow-sets. 'kvctl help sync' shows an example");
        Node document = YamlText.parse(name, text(path, name)).orElseThrow(() -> empty);
        YamlMapping root = new YamlMapping(
                        new Place(name, 1),
                        "the file",
                        document,
                        "put the password into a file of its own, and name that in the database's password-file")
                .allowUnlisted("defaults")
                .allow("databases", "outboxes", "captures", "follows", "capture-sets", "follow-sets");
        SyncFile file = new SyncFile(path);
        file.databases(root);
        file.section(root, "outboxes", "outbox", file::outbox);
        file.section(root, "captures", "capture", file::capture);
        file.section(root, "capture-sets", "capture", file::captureSet);
        file.section(root, "follows", "follower", file::follow);
        file.section(root, "follow-sets", "follower", file::followSet);
        if (file.jobs.isEmpty()) {
            throw empty;
        }
        JobConflicts.reject(file.jobs);
        return file;
    }

    /** Returns at least one job: the outboxes, then the captures, then the followers. */
    public List<FileJob> jobs() {
        return List.copyOf(jobs);
    }

    public List<Job> definitions() {
        return jobs.stream().map(FileJob::job).toList();
    }

    private static String text(Path path, String name) throws IOException {
        if (!Files.exists(path) || Files.isDirectory(path)) {
            throw new UsageException("there is no file " + name + "; specify the YAML file before any job names");
        }
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new UsageException(name + " is larger than 1 MiB; specify the YAML file that defines the jobs");
            }
            return TextInput.readAll(new ByteArrayInputStream(bytes), Optional.empty());
        } catch (TextInput.UndecodableException e) {
            throw new UsageException(name + ", " + e.getMessage());
        } catch (AccessDeniedException e) {
            throw new IOException("this user may not read " + name + "; check its owner and mode", e);
        }
    }

    private void databases(YamlMapping root) {
        if (!root.has("databases")) {
            return;
        }
        YamlMapping section = root.mapping("databases", "the section databases");
        for (String name : section.keys()) {
            if (!DATABASE_NAME.matcher(name).matches()) {
                throw section.place(name)
                        .error(YamlMapping.shown(name) + " is not a valid name for a database; use up to 64 letters,"
                                + " digits, dots, hyphens and underscores");
            }
            YamlMapping entry = section.mapping(name, "database " + name).allow("url", "user", PASSWORD_FILE);
            String typed = entry.required("url");
            DatabaseUrl url = YamlMapping.checked(entry.place("url"), "url", () -> url(typed));
            if (url.hasUser() && entry.has("user")) {
                throw entry.place("user").error("the url also has a user; remove one of them");
            }
            Optional<DriverSource.Password> password = entry.text(PASSWORD_FILE)
                    .map(file -> new PasswordFile(path.resolveSibling(file), entry.place(PASSWORD_FILE)));
            databases.put(
                    name, new DatabasePool(name, new DriverSource("kvctl sync", url, entry.text("user"), password)));
        }
    }

    private static DatabaseUrl url(String typed) {
        if (PASSWORD.matcher(typed).find()) {
            throw new IllegalArgumentException(
                    "passwords and USER@HOST are not accepted in a URL; use the keys user and password-file");
        }
        if (typed.contains(" ")) {
            throw new IllegalArgumentException("it contains a space; remove it, or write %20");
        }
        return DatabaseUrl.parse(typed);
    }

    private void section(YamlMapping root, String key, String kind, BiFunction<String, YamlMapping, FileJob> reader) {
        if (!root.has(key)) {
            return;
        }
        YamlMapping section = root.mapping(key, "the section " + key);
        for (String name : section.keys()) {
            jobs.add(reader.apply(name, section.mapping(name, kind + " " + YamlMapping.shown(name))));
        }
    }

    private FileJob outbox(String name, YamlMapping entry) {
        entry.allowUnlisted("require-binding").allow(DATABASE, TABLE, "keep-relayed", CREATE_TABLES);
        DatabasePool database = database(entry);
        OutboxTable named = YamlMapping.checked(entry.place(), "outbox", () -> OutboxTable.of(name, database));
        OutboxTable outbox =
                entry.apply(named, "keep-relayed", entry::text, text -> named.keepRelayed(Units.parseDuration(text)));
        outbox = entry.apply(outbox, "require-binding", entry::flag, outbox::requireBinding);
        String table = entry.text(TABLE).orElse("kv_outbox");
        outbox = entry.apply(outbox, TABLE, entry::text, outbox::table);
        outbox = entry.apply(outbox, CREATE_TABLES, entry::flag, outbox::createTables);
        return new FileJob(outbox, database, entry.place(), FileTables.of(table), Optional.empty());
    }

    private FileJob capture(String name, YamlMapping entry) {
        entry.allow(
                DATABASE, TABLE, COLUMNS, PREFIX, "announce", "triggers", "repair-every", COMPARISON, CREATE_TABLES);
        DatabasePool database = database(entry);
        Capture named = YamlMapping.checked(entry.place(), "capture", () -> Capture.of(name, database));
        Capture capture =
                entry.apply(named, "repair-every", entry::text, text -> named.repairEvery(Units.parseDuration(text)));
        capture = entry.apply(capture, TABLE, entry::text, capture::table);
        capture = entry.apply(capture, COLUMNS, entry::names, capture::columns);
        capture = entry.apply(capture, PREFIX, entry::text, capture::toPrefix);
        capture = entry.apply(capture, "announce", entry::text, capture::announce);
        capture = entry.apply(capture, "triggers", entry::flag, capture::triggers);
        capture = entry.apply(capture, COMPARISON, entry::flag, capture::continuousComparison);
        capture = entry.apply(capture, CREATE_TABLES, entry::flag, capture::createTables);
        if (entry.text("announce")
                .filter(topic -> topic.matches("(?i)true|false"))
                .isPresent()) {
            throw entry.place("announce").error("announce takes the name of a topic; remove it to announce nothing");
        }
        return new FileJob(
                capture,
                database,
                entry.place(),
                FileTables.of(entry.text(TABLE).orElse(name)),
                Optional.of(entry.text(PREFIX).orElse("tables/" + name + "/")));
    }

    private FileJob follow(String name, YamlMapping entry) {
        entry.allowUnlisted("strict")
                .allow(
                        DATABASE,
                        PREFIX,
                        "queue",
                        TABLE,
                        COLUMNS,
                        "key",
                        "optional",
                        "ignore",
                        "base64",
                        COMPARISON,
                        CREATE_TABLES);
        DatabasePool database = database(entry);
        Follow follow = YamlMapping.checked(entry.place(), "follower", () -> Follow.of(name, database));
        if (entry.has(PREFIX) == entry.has("queue")) {
            throw entry.place().error("follower " + name + " needs either a prefix or a queue; specify one of them");
        }
        follow = entry.apply(follow, PREFIX, entry::text, follow::prefix);
        follow = entry.apply(follow, "queue", entry::text, follow::queue);
        follow = entry.apply(follow, TABLE, entry::text, follow::toTable);
        follow = entry.apply(follow, COLUMNS, entry::names, follow::columns);
        follow = entry.apply(follow, "key", entry::names, follow::key);
        follow = entry.apply(follow, "optional", entry::names, follow::optional);
        follow = entry.apply(follow, "ignore", entry::names, follow::ignore);
        follow = entry.apply(follow, "base64", entry::names, follow::base64);
        follow = entry.apply(follow, "strict", entry::flag, follow::strict);
        follow = entry.apply(follow, COMPARISON, entry::flag, follow::continuousComparison);
        follow = entry.apply(follow, CREATE_TABLES, entry::flag, follow::createTables);
        FileTables table = FileTables.of(entry.text(TABLE).orElse(name));
        return new FileJob(follow, database, entry.place(), table, entry.text(PREFIX));
    }

    private FileJob captureSet(String name, YamlMapping entry) {
        return SetEntries.capture(name, entry, database(SetEntries.allowForCapture(entry)));
    }

    private FileJob followSet(String name, YamlMapping entry) {
        return SetEntries.follower(name, entry, database(SetEntries.allowForFollower(entry)));
    }

    private DatabasePool database(YamlMapping entry) {
        String name = entry.required(DATABASE);
        DatabasePool database = databases.get(name);
        if (database == null) {
            throw entry.place(DATABASE)
                    .error("there is no database " + YamlMapping.shown(name) + "; define it under databases"
                            + (databases.isEmpty() ? "" : ", or use one of " + String.join(", ", databases.keySet())));
        }
        return database;
    }
}
