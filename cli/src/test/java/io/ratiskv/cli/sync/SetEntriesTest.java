package io.ratiskv.cli.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class SetEntriesTest {
    private static final String DATABASES = """
            databases:
              shop: {url: "jdbc:postgresql://127.0.0.1/shop"}
              billing: {url: "jdbc:mariadb://127.0.0.1/billing"}
            """;

    private static final String FILE = DATABASES + """
            capture-sets:
              shop:
                database: shop
                exclude: [sessions, "tmp_*"]
                keys: {customers: [mail]}
            follow-sets:
              copy:
                database: billing
                source: shop
                columns: {customers: [name, mail]}
                to-tables: {customers: buyers}
                to-columns:
                  customers: {mail: email}
                convert: [round-times]
                convert-columns:
                  orders:
                    shipped: [zero-dates-to-null]
            """;

    @TempDir
    Path directory;

    @Test
    void the_file_of_the_manual_defines_a_capture_and_its_follower() throws IOException {
        String manual =
                Files.readString(Path.of("../docs/develop/table-sets.md")).split("```yaml\n|```\n", -1)[1];

        assertThat(read(manual)).extracting(FileJob::name).containsExactly("shop", "billing-shop");
        assertThat(read(FILE)).hasSize(2).allMatch(FileJob::keepsCopy);
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("exclude:", "excludes:", 7, "The keys are database, schema, tables"),
                arguments("exclude: [sessions, \"tmp_*\"]", "tables: []", 7, "the list of tables is empty"),
                arguments("exclude: [sessions, \"tmp_*\"]", "exclude: sessions", 7, "must be a list"),
                arguments("{customers: [mail]}", "[mail]", 8, "'key: value' entries"),
                arguments("{customers: [mail]}", "", 8, "has no entries"),
                arguments("{customers: [mail]}", "{customers: mail}", 8, "must be a list"),
                arguments("{customers: [mail]}", "{\"${TABLE}\": [mail]}", 8, "does not expand"),
                arguments("    source: shop\n", "", 10, "has no source"),
                arguments("source: shop", "source: Shop", 12, "lower-case"),
                arguments("source: shop", "source: copy", 12, "name of its source"),
                arguments("[name, mail]", "[name, name]", 13, "listed twice"),
                arguments("keys: {customers: [mail]}", "exclude-columns: {customers: []}", 8, "columns is empty"),
                arguments("columns: {customers: [name, mail]}", "exclude-columns: {a: [b, b]}", 13, "listed twice"),
                arguments("{customers: buyers}", "{customers:buyers}", 14, "space after the colon"),
                arguments("{customers: buyers}", "{customers: buyers, users: buyers}", 14, "two tables"),
                arguments("{mail: email}", "{mail: }", 16, "has no value"),
                arguments("{mail: email}", "{mail: a, mail: b}", 16, "appears twice"),
                arguments("round-times", "round", 17, "the conversions are round-times, zero-dates-to-null"),
                arguments("zero-dates-to-null", "ZERO_DATES_TO_NULL", 20, "unknown conversion"),
                arguments("keys: {customers: [mail]}", "prefix: sets/shop/", 10, "another prefix than its source"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void a_mistake_is_reported_with_its_line(String right, String wrong, int line, String cause) {
        assertRejected(FILE.replace(right, wrong), line, cause);
    }

    static Stream<Arguments> conflicts() {
        String shop = "capture-sets: {shop: {database: shop, exclude: [sessions]}}\n";
        String copy = "follow-sets: {copy: {database: billing, source: shop%s}}\n";
        String two = "follow-sets: {a: {database: billing, source: shop%s}, b: {database: billing, source: %s}}";
        return Stream.of(
                arguments("captures: {shop: {database: shop}}\n" + copy.formatted(""), 5, "not under capture-sets"),
                arguments("captures: {a: {database: shop, prefix: tables/shop/a/}}\n" + shop, 5, "overlaps"),
                arguments(two.formatted("", "shop, exclude: [a]"), 4, "same table as a"),
                arguments(two.formatted(", tables: [x]", "shop"), 4, "same table as a"),
                arguments(two.formatted(", tables: [x]", "crm, to-tables: {y: x}"), 4, "same table as a"),
                arguments(
                        "follows: {x: {database: billing, prefix: tables/shop/x/}}\n" + copy.formatted(""),
                        5,
                        "same table as x"),
                arguments(shop + "follow-sets: {copy: {database: shop, source: shop}}", 5, "back into its table"),
                arguments(shop + "follows: {x: {database: shop, prefix: tables/shop/x/}}", 5, "back into its table"),
                arguments("""
                        capture-sets: {shop: {database: shop}, billing: {database: billing}}
                        follow-sets:
                          a: {database: billing, source: shop, tables: [x]}
                          b: {database: shop, source: billing}""", 7, "back into its table"));
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void jobs_that_would_overwrite_each_other_are_rejected(String jobs, int line, String cause) {
        assertRejected(DATABASES + jobs, line, cause);
    }

    static Stream<String> harmless() {
        return Stream.of(
                // Each service follows the other's tables, and does not capture its copies.
                """
                capture-sets:
                  shop: {database: shop, exclude: [invoices]}
                  billing: {database: billing, exclude: [customers, "order*"]}
                follow-sets: {a: {database: billing, source: shop}, b: {database: shop, source: billing}}
                """, """
                capture-sets: {shop: {database: shop}}
                follow-sets:
                  a: {database: shop, source: shop, schema: reports}
                  b: {database: shop, source: shop, tables: [x], to-tables: {x: x_copy}}
                """, """
                follows: {payments: {database: billing, queue: payments}}
                follow-sets:
                  a: {database: billing, source: shop, tables: [x]}
                  b: {database: billing, source: shop, exclude: [x]}
                  c: {database: billing, source: crm}
                """);
    }

    @ParameterizedTest
    @MethodSource("harmless")
    void sets_can_share_a_database_if_the_file_shows_no_shared_table(String jobs) throws IOException {
        assertThat(read(DATABASES + jobs)).isNotEmpty();
    }

    private void assertRejected(String file, int line, String cause) {
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("sync.yaml, line " + line + ": ")
                .hasMessageContaining(cause);
    }

    private List<FileJob> read(String text) throws IOException {
        return SyncFile.read(Files.writeString(directory.resolve("sync.yaml"), text), "sync.yaml")
                .jobs();
    }
}
