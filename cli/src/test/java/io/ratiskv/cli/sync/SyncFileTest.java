package io.ratiskv.cli.sync;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ratiskv.cli.jdbc.DatabaseUrl;
import io.ratiskv.cli.jdbc.DriverSource;
import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class SyncFileTest {
    private static final String FILE = """
            databases:
              shop: {url: "jdbc:mariadb://127.0.0.1/shop", user: sync, password-file: shop.password}
              billing:
                url: jdbc:postgresql://127.0.0.1/billing
            outboxes:
              orders: {database: shop}
            captures:
              customers:
                database: shop
                columns: [id, name]
                triggers: true
            follows:
              copy: {database: billing, prefix: tables/customers/, table: customers}
            """;

    private static final List<String> JOBS =
            List.of("OUTBOX orders in shop", "CAPTURE customers in shop", "FOLLOW copy in billing");

    @TempDir
    Path directory;

    @Test
    void the_way_a_file_is_saved_does_not_change_its_jobs() throws IOException {
        for (byte[] saved : List.of(
                FILE.getBytes(UTF_8),
                ("\ufeff" + FILE.replace("\n", "\r\n")).getBytes(UTF_8),
                ("\ufeff" + FILE).getBytes(UTF_16LE),
                FILE.getBytes(UTF_16LE),
                FILE.replace("\n", "\r").getBytes(UTF_8),
                FILE.replace(": ", ":\t").replace("\n", "\t\n\t\n").getBytes(UTF_8),
                ("---\n# \u201cquoted\u201d\u00a0text\n" + FILE + "---\n").getBytes(UTF_8))) {
            assertThat(described(read(saved))).isEqualTo(JOBS);
        }
    }

    @Test
    void names_that_yaml_takes_for_booleans_and_numbers_stay_as_written() throws IOException {
        assertThat(described(read("""
                        databases:
                          no: {url: "jdbc:mariadb://127.0.0.1/shop"}
                        captures:
                          on: {database: no, columns: [yes, 1e3, 2026-01-01], triggers: Off}
                          007: {database: no}
                        follows:
                        """))).containsExactly("CAPTURE on in no", "CAPTURE 007 in no");
    }

    @Test
    void a_job_overrides_the_settings_that_it_merges() throws IOException {
        String file = FILE.replace("orders: {", "orders: &o {table: a, ")
                .replace("captures:", "  b: {<<: *o, table: b}\ncaptures:");
        assertThat(described(read(file))).contains("OUTBOX b in shop");
    }

    static Stream<Arguments> mistakes() {
        String url = "jdbc:postgresql://127.0.0.1/billing";
        String copy = "copy: {database: billing, prefix: tables/customers/, table: customers}";
        return Stream.of(
                arguments("captures:", "capture:", 7, "unknown key 'capture'"),
                arguments("columns:", "colums:", 10, "The keys are database, table, columns"),
                arguments(
                        "triggers: true",
                        "database: shop",
                        11,
                        "appears twice in capture 'customers', first in line 9"),
                arguments("triggers: true", "triggers: maybe", 11, "true or false"),
                arguments("triggers: true", "announce:", 11, "has no value"),
                arguments("triggers: true", "announce: null", 11, "has no value"),
                arguments("triggers: true", "announce: false", 11, "name of a topic"),
                arguments("triggers: true", "repair-every: 5", 11, "is not a duration"),
                arguments("triggers: true", "prefix: customers", 11, "must end with a slash"),
                arguments("triggers: true", "table: [a]", 11, "single value"),
                arguments("triggers: true", "table: ${TABLE}", 11, "does not expand"),
                arguments("triggers: true", "table: !env TABLE", 11, "YAML tag"),
                arguments("triggers: true", "table: a\n      b", 11, "continues in the next line"),
                arguments("[id, name]", "[id, cafe\u0301]", 10, "NFC"),
                arguments("databases:", "```yaml\ndatabases:", 1, "code fence"),
                arguments("[id, name]", "id, name", 10, "must be a list"),
                arguments("[id, name]", "[id, id]", 10, "listed twice"),
                arguments("[id, name]", "[id, name", 11, "from line 10"),
                arguments("[id, name]", "[id, \u201cname\u201d]", 10, "typographic"),
                arguments("[id, name]", "[id, na\u200bme]", 10, "U+200B"),
                arguments("    columns", "\u00a0   columns", 10, "U+00A0"),
                arguments("    columns", "\tcolumns", 10, "indent with spaces"),
                arguments("    database: shop\n", "", 8, "has no database"),
                arguments("{database: shop}", "{database: shp}", 6, "use one of shop, billing"),
                arguments("{database: shop}", "{database:shop}", 6, "space after the colon"),
                arguments("{database: shop}", "&o {<<: *o}", 6, "merges itself"),
                arguments("{database: shop}", "{database: shop, keep-relayed: 400d}", 6, "1 second to 365 days"),
                arguments("  orders:", "  - orders:", 6, "no leading hyphens"),
                arguments("orders:", "Orders:", 6, "lower-case"),
                arguments("  billing:", "  \"a\\nDROP TABLE b\":", 3, "not a valid name"),
                arguments("follows:", "---\nfollows:", 13, "second YAML document"),
                arguments("copy:", "orders:", 13, "also used in line 6"),
                arguments("prefix: tables/customers/, ", "", 13, "either a prefix or a queue"),
                arguments("prefix: tables/customers/", "queue: q, key: [id]", 13, "cannot have a prefix or a key"),
                arguments("table: customers}", "optional: [a, a]}", 13, "optional: column a is listed twice"),
                arguments("table: customers}", "base64: []}", 13, "base64: the list of columns is empty"),
                arguments("table: customers}", "ignore: trace}", 13, "ignore must be a list"),
                arguments("table: customers}", "continuous-comparison: 1h}", 13, "must be true or false"),
                arguments("follows:", "  all: {database: shop, prefix: tables/}\nfollows:", 12, "overlaps"),
                arguments("captures:", "  more: {database: shop}\ncaptures:", 7, "same table as orders"),
                arguments(copy, copy + "\n  " + copy.replace("copy", "again"), 14, "same table as copy"),
                arguments("database: billing", "database: shop", 13, "back into its table"),
                arguments(
                        copy, "c: {database: shop, prefix: tables/, table: shop.customers}", 13, "back into its table"),
                arguments(
                        "follows:",
                        "  back: {database: billing, table: customers}\nfollows:\n"
                                + "  customers2: {database: shop, prefix: tables/back/, table: customers}",
                        14,
                        "back into its table"),
                arguments(url, "postgres://127.0.0.1/billing", 4, "write jdbc:postgresql://HOST"),
                arguments(url, "jdbc:postgresql://127.0.0.1:port/billing", 4, "cannot parse"),
                arguments("127.0.0.1/shop", "127.0.0.1/shop?sslMode=maybe", 2, "value of an option"),
                arguments("127.0.0.1/shop", "127.0.0.1/shop?user=other", 2, "also has a user"),
                arguments(url, url + "?user=a&password=hunter2", 4, "password-file"),
                arguments(url, url + ";PWD=hunter2", 4, "password-file"),
                arguments(url, "jdbc:mysql://sync:hunter2@127.0.0.1/shop", 4, "password-file"),
                arguments("password-file: shop.password", "password: hunter2", 2, "password-file"),
                arguments("password-file: shop.password", "password:hunter2", 2, "password-file"),
                arguments("password-file: shop.password", "password: *hunter2", 2, "not valid YAML"),
                arguments("{database: shop}", "{database: \"" + url + "?password=hunter2\"}", 6, "cannot be a URL"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void a_mistake_is_reported_with_its_line_and_without_a_password(
            String right, String wrong, int line, String cause) {
        assertThatThrownBy(() -> read(FILE.replace(right, wrong)))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("sync.yaml, line " + line + ": ")
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void a_file_without_jobs_or_in_a_legacy_encoding_is_rejected() {
        for (String empty : List.of("", "\ufeff", "# nothing\n", "captures:\n")) {
            assertThatThrownBy(() -> read(empty)).hasMessageStartingWith("sync.yaml defines no jobs");
        }
        assertThatThrownBy(() -> read((FILE + "# caf\u00e9\n").getBytes(ISO_8859_1)))
                .hasMessageContainingAll("sync.yaml, line 14", "save it as UTF-8");
    }

    @Test
    void users_with_their_own_schemas_in_one_postgresql_database_can_have_the_same_table_names() throws IOException {
        assertThat(described(read(FILE.replace("mariadb://127.0.0.1/shop", "postgresql://127.0.0.1/billing"))))
                .isEqualTo(JOBS);
    }

    @Test
    void a_password_file_is_next_to_the_yaml_file_and_is_read_each_time() throws IOException {
        DriverSource.Password file =
                read(FILE).get(0).database().source().password().orElseThrow();
        assertThatThrownBy(file::read)
                .hasMessageContainingAll("line 2", "does not exist")
                .hasMessageNotContaining("shop.password");

        Files.writeString(directory.resolve("shop.password"), "\ufeff gr\u00fcn \r\n");
        assertThat(file.read()).isEqualTo(" gr\u00fcn ");
    }

    @Test
    void a_mysql_url_prefers_tls_unless_it_chooses_a_mode() {
        assertThat(DatabaseUrl.parse("jdbc:mysql://h/d")).isEqualTo(new DatabaseUrl("jdbc:mariadb://h/d", true));
        assertThat(DatabaseUrl.parse("jdbc:mysql://h/d?sslMode=PREFERRED&user=a@b"))
                .isEqualTo(new DatabaseUrl("jdbc:mariadb://h/d?user=a@b", true));
        assertThat(DatabaseUrl.parse("jdbc:mysql://h/d?sslMode=VERIFY_IDENTITY").prefersTls())
                .isFalse();
    }

    @Test
    void keys_that_ask_for_the_only_behavior_are_accepted_but_not_suggested() throws IOException {
        String text = FILE.replace("table: customers}", "table: customers, strict: yes}")
                .replace("{database: shop}", "{database: shop, require-binding: true}");

        assertThat(described(read(text + "defaults: \"0.7\""))).isEqualTo(described(read(FILE)));
        assertThatThrownBy(() -> read(text + "default: 1"))
                .hasMessageContaining("The keys are databases")
                .hasMessageNotContaining("defaults");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``            | ``                   | 24
            defaults: 0.4 | ``                   | 24
            ``            | `, keep-relayed: 0`  | 0
            ``            | `, keep-relayed: 2h` | 2
            """)
    void an_outbox_keeps_its_rows_for_a_day_unless_it_has_a_period(String top, String key, int hours)
            throws IOException {
        String text = FILE.replace("{database: shop}", "{database: shop" + key + "}") + top;

        assertThat(read(text).getFirst().job()).extracting("retention").isEqualTo(Duration.ofHours(hours));
    }

    @Test
    void keys_that_ask_for_a_lossy_behavior_are_refused_with_the_alternative() {
        assertThatThrownBy(() -> read(FILE.replace("table: customers}", "table: customers, strict: no}")))
                .isInstanceOf(UsageException.class)
                .hasMessageContainingAll("strict cannot be false", "ignore, optional");
        assertThatThrownBy(() -> read(FILE.replace("{database: shop}", "{database: shop, require-binding: false}")))
                .isInstanceOf(UsageException.class)
                .hasMessageContainingAll("require-binding cannot be false", "--unrouted discard");
    }

    private List<FileJob> read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private List<FileJob> read(byte[] saved) throws IOException {
        return SyncFile.read(Files.write(directory.resolve("sync.yaml"), saved), "sync.yaml")
                .jobs();
    }

    private static List<String> described(List<FileJob> jobs) {
        return jobs.stream()
                .map(job -> job.job().type() + " " + job.name() + " in "
                        + job.database().name())
                .toList();
    }
}
