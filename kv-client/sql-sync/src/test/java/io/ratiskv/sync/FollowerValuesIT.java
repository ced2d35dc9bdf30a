package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.sync.internal.sql.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** On PostgreSQL, both kinds of follower store a value in any notation, and refuse one that would change. */
final class FollowerValuesIT {
    private static final String ROUNDED = "would round";
    private static final String NO_AMOUNT = "plain number";

    /** @param outcome the stored text, or a part of the reason for the refusal */
    private record Case(String type, Object field, String outcome) {}

    private static final List<Case> FITTING = List.of(
            new Case("money", new Json.Numeral("12.34"), "$12.34"),
            new Case("money", new Json.Numeral("1e2"), "$100.00"),
            new Case("money", "-12.340", "-$12.34"),
            new Case("money", "$1,234.56", "$1,234.56"),
            new Case("money", new Json.Numeral("92233720368547758.07"), "$92,233,720,368,547,758.07"),
            new Case("money[]", "{\"$1,234.56\",-$0.01,NULL,1e3}", "{\"$1,234.56\",-$0.01,NULL,\"$1,000.00\"}"),
            new Case("numeric(5,-2)", new Json.Numeral("1200"), "1200"),
            new Case("numeric(10,2)[]", "{1.5,null,2,NaN}", "{1.50,NULL,2.00,NaN}"),
            new Case("numeric(10,2)[]", "[0:1][1:1]={ {1.500} , {\"2\"} }", "[0:1][1:1]={{1.50},{2.00}}"),
            new Case("price", new Json.Numeral("1.5"), "1.50"),
            new Case("price[]", "{}", "{}"),
            new Case("item", "(\"a,\"\"b\",1.5,1e3)", "(\"a,\"\"b\",1.50,\"$1,000.00\")"),
            new Case("item[]", "{\"(,,1e3)\"}", "{\"(,,\\\"$1,000.00\\\")\"}"),
            new Case("prices", "[1.5,)", "[1.50,)"),
            new Case("real[]", "{0.10, 1e2}", "{0.1,100}"),
            new Case("char(3)[]", "{a,\"b  \"}", "{\"a  \",\"b  \"}"),
            new Case("int4range", "[1,5]", "[1,6)"),
            new Case("interval", "24 hours", "24:00:00"),
            new Case("inet", "10.0.0.1/32", "10.0.0.1"));

    private static final List<Case> CHANGING = List.of(
            new Case("money", new Json.Numeral("12.345"), ROUNDED),
            new Case("money", "1,5", NO_AMOUNT),
            new Case("money", "", NO_AMOUNT),
            new Case("money", "$1,234.567", NO_AMOUNT),
            new Case("money", "ten", "invalid input"),
            new Case("fee[]", "{1.005}", ROUNDED),
            new Case("numeric(5,-2)", new Json.Numeral("1234"), ROUNDED),
            new Case("price", new Json.Numeral("1.005"), ROUNDED),
            new Case("price[]", "{1.005}", ROUNDED),
            new Case("numeric(10,2)[]", "[0:1]={ 2 , 1.00\\5 }", ROUNDED),
            new Case("item", "(\"a)\",1.005,1)", ROUNDED),
            new Case("item[]", "{\"(a,1,\\\"1.005\\\")\"}", ROUNDED),
            new Case("prices", "(,1.005]", ROUNDED),
            new Case("prices_multirange", "{[1,2), [3,4.005)}", ROUNDED),
            new Case("date[]", "{2026-01-01 10:00}", "another value"),
            new Case("name", "n".repeat(64), "another value"));

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private SyncedTables tables;

    /** Each case has a column and a row of its own. */
    private void create(List<Case> cases) throws Exception {
        tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE DOMAIN cents AS numeric(10,2)",
                "CREATE DOMAIN price AS cents",
                "CREATE DOMAIN fee AS money",
                "CREATE TYPE item AS (label text, gone int, net price, tax money)",
                "ALTER TYPE item DROP ATTRIBUTE gone",
                "CREATE TYPE prices AS RANGE (subtype = cents)",
                IntStream.range(0, cases.size())
                        .mapToObj(i -> ", v" + i + " " + cases.get(i).type())
                        .collect(Collectors.joining("", "CREATE TABLE copies (id INT PRIMARY KEY", ")")));
    }

    private static String value(List<Case> cases, int i) {
        return Json.write(Map.of(
                        "id",
                        new Json.Numeral(Integer.toString(i)),
                        "v" + i,
                        cases.get(i).field()))
                .utf8();
    }

    private void assertStored(List<Case> cases) throws Exception {
        for (int i = 0; i < cases.size(); i++) {
            assertThat(tables.database().rows("SELECT format('%s', v" + i + ") FROM copies WHERE id = " + i))
                    .as("%s", cases.get(i))
                    .containsExactly(cases.get(i).outcome());
        }
    }

    /** Returns the reasons of the dead letters. */
    private List<String> followQueue(List<Case> cases) {
        String queue = tables.database().name();
        fixture.db().queues().declare(QueueSpec.of(queue));
        for (int i = 0; i < cases.size(); i++) {
            fixture.db().queues().send(Message.to(queue).body(value(cases, i)));
        }
        tables.stepped(Follow.of(queue + "-ledger", tables.database().pool())
                        .queue(queue)
                        .toTable("copies"))
                .until(() -> assertThat(
                                fixture.db().queues().find(queue).orElseThrow().messages())
                        .isZero())
                .close();
        return fixture.db().queues().find(queue + ".dead").isEmpty()
                ? List.of()
                : fixture.db().queues().peek(queue + ".dead", 0, 100).stream()
                        .map(QueuedMessage::reason)
                        .toList();
    }

    private void followPrefix(List<Case> cases) throws Exception {
        for (int i = 0; i < cases.size(); i++) {
            fixture.db().put(tables.prefix() + i, value(cases, i));
        }
        tables.stepped(tables.follow()).load().close();
    }

    @Test
    void a_queue_follower_stores_values_in_any_notation() throws Exception {
        create(FITTING);

        assertThat(followQueue(FITTING)).isEmpty();

        assertStored(FITTING);
    }

    @Test
    void a_prefix_follower_stores_and_verifies_values_in_any_notation() throws Exception {
        create(FITTING);

        followPrefix(FITTING);

        assertStored(FITTING);
        assertEqual(tables.verify(tables.follow()), FITTING.size());
    }

    @Test
    void a_queue_follower_refuses_values_that_would_change() throws Exception {
        create(CHANGING);

        List<String> reasons = followQueue(CHANGING);

        assertThat(tables.copies()).isEmpty();
        for (int i = 0; i < CHANGING.size(); i++) {
            String column = "column v" + i + " ";
            assertThat(reasons)
                    .filteredOn(reason -> reason.contains(column))
                    .singleElement()
                    .asString()
                    .contains(CHANGING.get(i).outcome());
        }
    }

    @Test
    void a_prefix_follower_refuses_values_that_would_change() throws Exception {
        create(CHANGING);

        for (int i = 0; i < CHANGING.size(); i++) {
            fixture.db().put(tables.prefix() + i, value(CHANGING, i));
            assertThatThrownBy(() -> tables.repair(tables.follow()))
                    .hasMessageContainingAll(
                            "column v" + i + " ", CHANGING.get(i).outcome());
            tables.delete(Integer.toString(i));
        }
    }

    @Test
    void only_a_queue_follower_rounds_times() throws Exception {
        List<Case> cases = List.of(new Case("time(0)[]", "{10:00:00.4}", "{10:00:00}"));
        create(cases);
        fixture.db().put(tables.prefix() + 0, value(cases, 0));

        assertThat(tables.stepped(tables.follow()).blocked()).contains("column v0 ");
        assertThat(followQueue(cases)).isEmpty();
        assertStored(cases);
    }

    @Test
    void a_verification_finds_other_rounded_and_malformed_values_among_equal_ones() throws Exception {
        tables = SyncedTables.on(
                fixture, Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, m money, n numeric(5,2)[])");
        for (int id = 1; id <= 4; id++) {
            tables.put(Integer.toString(id), "{'m':1.5,'n':'{1}'}");
        }
        tables.stepped(tables.follow()).load().close();
        tables.put("2", "{'m':1.5,'n':'{1.001}'}");
        tables.put("3", "{'m':'ten','n':'{1}'}");
        tables.execute(
                "UPDATE copies SET m = 15 WHERE id = 1",
                "UPDATE kv_bookmarks SET revision = "
                        + fixture.db().get(tables.prefix() + 3).orElseThrow().modRevision());

        assertThat(tables.verify(tables.follow()))
                .returns(1L, Differences::equal)
                .returns(3L, Differences::different);
    }

    @Test
    void captured_numbers_fill_money_and_narrower_arrays_and_stay_intact() throws Exception {
        tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (id INT PRIMARY KEY, m numeric, n numeric[])",
                "CREATE TABLE copies (id INT PRIMARY KEY, m money, n numeric(10,2)[])",
                "INSERT INTO items VALUES (1, 1.5, '{1.5,NULL}')");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        SteppedJob follower = tables.stepped(tables.follow()).load();

        tables.execute("INSERT INTO items VALUES (2, 2, '{2}')");
        capture.drain();

        follower.until(() -> {
            if (follower.condition().state() != JobStatus.State.RUNNING) {
                throw new IllegalStateException("the follower has taken its last row for damaged");
            }
            assertThat(tables.database().rows("SELECT concat(m, n) FROM copies ORDER BY id"))
                    .containsExactly("$1.50{1.50,NULL}", "$2.00{2.00}");
        });
    }

    /** The server needs the locale from the operating system. */
    private void useMonetaryLocale(String locale) throws Exception {
        tables.execute("""
                CREATE FUNCTION has_locale(name text) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
                    RETURN set_config('lc_monetary', name, TRUE) IS NOT NULL;
                EXCEPTION WHEN invalid_parameter_value THEN RETURN FALSE; END $$\
                """);
        assumeTrue(
                tables.database().rows("SELECT has_locale('" + locale + "')").contains("t"),
                "the locale " + locale + " is not installed");
        tables.execute("ALTER ROLE CURRENT_USER SET lc_monetary = '" + locale + "'");
        ((HikariDataSource) tables.database().pool()).getHikariPoolMXBean().softEvictConnections();
    }

    private void assertBothFollowersStore(List<Case> cases) throws Exception {
        assertThat(followQueue(cases)).isEmpty();
        assertStored(cases);
        tables.execute("DELETE FROM copies");
        followPrefix(cases);
        assertStored(cases);
        assertEqual(tables.verify(tables.follow()), cases.size());
    }

    @Test
    void a_number_keeps_its_value_as_money_with_a_decimal_comma() throws Exception {
        List<Case> cases = List.of(
                new Case("money", new Json.Numeral("12.34"), "12,34 €"),
                new Case("money", "12.34", "12,34 €"),
                new Case("money", "1.234,50 €", "1.234,50 €"),
                new Case("fee[]", "{-1.5}", "{\"-1,50 €\"}"));
        create(cases);
        useMonetaryLocale("de_DE.UTF-8");

        assertBothFollowersStore(cases);
    }

    @Test
    void a_number_keeps_its_value_as_money_without_fractional_digits() throws Exception {
        List<Case> cases = List.of(new Case("money", new Json.Numeral("1200"), "￥1,200"));
        create(cases);
        useMonetaryLocale("ja_JP.UTF-8");

        assertBothFollowersStore(cases);
    }
}
