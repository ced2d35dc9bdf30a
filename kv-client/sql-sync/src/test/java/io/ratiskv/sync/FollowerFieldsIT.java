package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.sync.internal.state.JobKeys;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A follower refuses to drop or reinterpret a field, and a check finds the schemas that would
 * block it.
 */
final class FollowerFieldsIT {
    private static final String ORDERS = "CREATE TABLE copies (id INT PRIMARY KEY, customer_id TEXT, total INT)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private SyncedTables tables;

    private void create(Engine engine, String... statements) throws Exception {
        tables = SyncedTables.on(fixture, engine, statements);
    }

    private Follow follow() {
        return tables.follow();
    }

    private Follow ledger() {
        String queue = tables.database().name();
        fixture.db().queues().declare(QueueSpec.of(queue));
        return Follow.of(queue + "-ledger", tables.database().pool())
                .queue(queue)
                .toTable("copies");
    }

    private void send(String... bodies) {
        for (String body : bodies) {
            fixture.db().queues().send(Message.to(tables.database().name()).body(body.replace('\'', '"')));
        }
    }

    /** Returns the reasons of the dead letters. */
    private List<String> consume(SteppedJob follower) {
        String queue = tables.database().name();
        follower.until(
                () -> assertThat(fixture.db().queues().find(queue).orElseThrow().messages())
                        .isZero());
        return fixture.db().queues().find(queue + ".dead").isEmpty()
                ? List.of()
                : fixture.db().queues().peek(queue + ".dead", 0, 100).stream()
                        .map(QueuedMessage::reason)
                        .toList();
    }

    /** Checks the follower together with a capture that need not have run. */
    private List<String> problems(Follow follow) throws SQLException {
        return tables.sync().check(follow, List.of(tables.capture())).problems();
    }

    @Test
    void a_camel_case_field_is_mapped_to_its_column_and_ignored_fields_are_reported() throws Exception {
        create(Engine.POSTGRESQL, ORDERS);
        tables.put("1", "{'customerId':'ann','note':'x'}");
        List<String> notes = List.of("ignored fields: note");
        assertThat(tables.sync().check(follow(), List.of())).isEqualTo(new Readiness(List.of(), notes));

        tables.sync().run(follow());

        eventually(() -> assertThat(tables.copies()).containsExactly("1|ann|null"));
        eventually(() -> assertThat(tables.sync().status(follow()).notes()).isEqualTo(notes));
        assertThat(tables.verify(follow()).notes()).isEqualTo(notes);
    }

    @Test
    void a_listed_column_without_a_field_blocks_unless_it_is_optional() throws Exception {
        create(Engine.POSTGRESQL, ORDERS);
        tables.put("1", "{'customerId':'ann','sum':3}");
        Follow follow = follow().columns("id", "customer_id", "total");

        assertThat(tables.sync().check(follow)).singleElement().asString().contains("column total", "field sum");
        assertThat(tables.stepped(follow).blocked()).contains("column total", "field sum", "optional");
        assertThat(tables.stepped(follow.optional("totl")).blocked()).contains("optional lists totl");

        tables.stepped(follow.optional("total")).load();
        assertThat(tables.copies()).containsExactly("1|ann|null");
    }

    @Test
    void two_fields_for_one_column_block_until_one_is_ignored() throws Exception {
        create(Engine.POSTGRESQL, ORDERS);
        tables.put("1", "{'customerId':'ann','CustomerID':'bob'}");

        assertThat(tables.stepped(follow()).blocked()).contains("ambiguous", "customer_id");

        tables.stepped(follow().ignore("CustomerID")).load();
        assertThat(tables.copies()).containsExactly("1|ann|null");
    }

    @Test
    void a_message_that_would_lose_a_field_becomes_a_dead_letter() throws Exception {
        create(Engine.POSTGRESQL, ORDERS);
        Follow follow =
                ledger().columns("id", "customer_id", "total").optional("total").ignore("trace");
        send("{'id':2,'customerId':'bob','sum':3}", "{'id':3}");
        assertThat(tables.sync().check(follow)).hasSize(2);
        send("{'id':1,'customerId':'ann','trace':7}");
        assertThat(tables.sync().check(follow)).isEmpty();
        SteppedJob follower = tables.stepped(follow);

        assertThat(consume(follower))
                .satisfiesExactlyInAnyOrder(
                        reason -> assertThat(reason).contains("field sum", "ignore"),
                        reason -> assertThat(reason).contains("column customer_id", "optional"));
        assertThat(tables.copies()).containsExactly("1|ann|null");
        assertThat(follower.notes()).containsExactly("ignored fields: trace");
    }

    @OnEachDialect
    void text_and_binary_columns_are_converted_only_if_the_job_declares_base64(Engine engine) throws Exception {
        String binary = engine.isPostgres() ? "BYTEA" : "VARBINARY(9)";
        create(
                engine,
                "CREATE TABLE items (id INT PRIMARY KEY, a VARCHAR(9), b " + binary + ", c " + binary + ")",
                "CREATE TABLE copies (id INT PRIMARY KEY, a " + binary + ", b VARCHAR(9), c " + binary + ")");
        // The follower starts first, and so does not know the capture's schema yet.
        SteppedJob follower = tables.stepped(follow().base64("a")).load();
        tables.execute("INSERT INTO items VALUES (1, 'YW5u', 'john', 'x')");
        assertThat(problems(follow()))
                .satisfiesExactly(
                        problem -> assertThat(problem).contains("column a", "not binary", "base64"),
                        problem -> assertThat(problem).contains("column b", "is binary", "base64"));

        tables.stepped(tables.capture()).drain();

        assertThat(follower.blocked()).contains("column b", "is binary");
        assertThat(tables.copies()).isEmpty();
        assertThatThrownBy(() -> tables.verify(follow())).hasMessageContaining("column a");
        assertEqual(tables.repair(follow().base64("a", "b")), 1);
        assertThat(tables.database().rows("SELECT b FROM copies WHERE a = 'ann' AND c = 'x'"))
                .containsExactly("am9obg==");
    }

    @Test
    void a_binary_column_without_a_capture_requires_a_base64_declaration() throws Exception {
        create(Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, name BYTEA)");
        assertThat(tables.sync().check(ledger().columns("id", "name")))
                .singleElement()
                .asString()
                .contains("column name", "base64");
        Readiness unlisted = tables.sync().check(ledger(), List.of());
        assertThat(unlisted.problems()).isEmpty();
        assertThat(unlisted.notes()).singleElement().asString().contains("column name", "base64");
        tables.put("1", "{'name':'john'}");
        send("{'id':1,'name':'john'}");

        assertThat(tables.stepped(follow()).blocked()).contains("column name", "base64");
        assertThat(consume(tables.stepped(ledger()))).singleElement().asString().contains("column name", "base64");
        assertThat(tables.copies()).isEmpty();
    }

    @OnEachServer
    void a_number_keeps_its_digits_or_is_rejected(Engine engine) throws Exception {
        create(
                engine,
                "CREATE TABLE copies (id INT PRIMARY KEY, "
                        + (engine.isPostgres() ? "doc JSONB, ratio REAL)" : "doc JSON, ratio FLOAT)"));
        String value = "{'id':1,'doc':{'wei':1234567890.123456789012}}";
        tables.put("1", value);
        Follow ledger = ledger();
        send(value.replace(":1,", ":2,"), "{'id':3,'ratio':0.123456789012}", "{'id':4,'ratio':0.1,'doc':[1e2]}");

        if (engine == Engine.MYSQL) {
            assertThat(tables.sync().check(follow())).singleElement().asString().contains("column doc");
            assertThat(tables.stepped(follow()).blocked()).contains("column doc", "a text column");
        } else {
            assertEqual(tables.repair(follow()), 1);
        }

        assertThat(consume(tables.stepped(ledger)))
                .hasSize(engine == Engine.MYSQL ? 2 : 1)
                .allMatch(reason -> reason.contains("would round"));
        assertThat(tables.database().rows("SELECT doc FROM copies WHERE id < 3"))
                .hasSize(engine == Engine.MYSQL ? 0 : 2)
                .allMatch(doc -> doc.contains("1234567890.123456789012"));
    }

    @Test
    void swapped_key_columns_are_refused_although_the_values_do_not_contain_them() throws Exception {
        create(
                Engine.POSTGRESQL,
                "CREATE TABLE items (user_id INT, group_id INT, role TEXT, PRIMARY KEY (user_id, group_id))",
                "CREATE TABLE copies (user_id INT, group_id INT, role TEXT, PRIMARY KEY (group_id, user_id))",
                "CREATE TABLE renamed (u INT, g INT, role TEXT, PRIMARY KEY (g, u))",
                "INSERT INTO items VALUES (1, 2, 'owner')");
        String prefix = "elsewhere/" + tables.prefix();
        tables.stepped(tables.capture().columns("role").toPrefix(prefix)).drain();
        Follow follow = follow().prefix(prefix);

        assertThat(tables.stepped(follow).blocked()).contains("[user_id, group_id]", "set the job's key");
        assertThat(tables.stepped(follow.toTable("renamed")).blocked()).contains("set the job's key");
        // A capture of release 0.3 does not publish its schema.
        fixture.db().delete(JobKeys.schemaKey(tables.capture().name()));
        assertThat(tables.stepped(follow).blocked()).contains("set the job's key");

        assertEqual(tables.repair(follow.key("user_id", "group_id")), 1);
        assertThat(tables.copies()).containsExactly("1|2|owner");
    }

    @Test
    void verification_of_an_empty_prefix_is_incomplete_unless_a_capture_writes_it() throws Exception {
        create(Engine.POSTGRESQL, ORDERS, ORDERS.replace("copies", "items"));
        SteppedJob follower = tables.stepped(follow()).load();

        assertThat(tables.verify(follow()).incomplete().orElse("")).contains("no capture writes it");
        assertThat(follower.notes()).singleElement().asString().contains("no capture writes it");
        assertThat(tables.sync().check(follow(), List.of()).notes()).isEqualTo(follower.notes());

        tables.stepped(tables.capture()).drain();
        assertEqual(tables.verify(follow()), 0);
    }

    @Test
    void an_identity_column_outside_the_key_is_refused_with_a_remedy_that_works() throws Exception {
        create(Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, seq INT GENERATED ALWAYS AS IDENTITY)");

        String problem = String.join("", tables.sync().check(follow()));
        assertThat(tables.stepped(follow()).blocked()).isEqualTo(problem);
        assertThat(tables.sync().check(follow().columns("id"))).isEmpty();
        tables.execute(problem.substring(problem.indexOf("ALTER TABLE")));

        tables.put("1", "{'seq':5}");
        assertEqual(tables.repair(follow()), 1);
    }

    @Test
    void a_uuid_is_refused_for_a_binary_column_before_anything_runs() throws Exception {
        create(Engine.POSTGRESQL, "CREATE TABLE items (id UUID PRIMARY KEY, other UUID)");
        SyncedTables target = SyncedTables.on(
                fixture, Engine.MYSQL, "CREATE TABLE copies (id BINARY(16) PRIMARY KEY, other BINARY(16))");

        assertThat(problems(target.follow().prefix(tables.prefix())))
                .hasSize(2)
                .allMatch(problem -> problem.contains("CHAR(36)"));
    }

    @OnEachServer
    void a_check_finds_the_columns_that_would_reject_the_first_row(Engine engine) throws Exception {
        create(
                engine,
                "CREATE TABLE items (id INT PRIMARY KEY, due DATE, n INT)",
                "CREATE TABLE typed (id INT PRIMARY KEY, due INT)",
                "CREATE TABLE demanding (id INT PRIMARY KEY, extra INT NOT NULL)",
                "CREATE TABLE copies (id INT PRIMARY KEY, n INT, CONSTRAINT positive CHECK (n > 0))");

        assertThat(problems(follow().toTable("typed")))
                .singleElement()
                .asString()
                .contains("column due");
        assertThat(problems(follow().toTable("demanding")))
                .singleElement()
                .asString()
                .contains("column extra", "NOT NULL");
        assertThat(tables.sync().check(ledger().toTable("demanding").columns("id")))
                .singleElement()
                .asString()
                .contains("column extra", "NOT NULL");
        assertThat(problems(follow())).isEmpty();

        tables.execute("INSERT INTO items VALUES (1, NULL, 1), (2, NULL, 0)");
        assertThat(problems(follow())).singleElement().asString().contains("positive");
        assertThat(tables.copies()).isEmpty();
    }

    @Test
    void a_message_whose_money_or_array_would_be_rounded_becomes_a_dead_letter() throws Exception {
        create(Engine.POSTGRESQL, "CREATE TABLE copies (id INT, m MONEY, n NUMERIC(5, 2)[], r REAL[], d FLOAT8[])");
        Follow follow = ledger();
        send(
                "{'id':1,'m':1200.5,'n':'{{1.250,NULL},{1e1,NaN}}','r':'{0.1}','d':'{0.10000000000000001}'}",
                "{'id':2,'m':'$1,200.50','n':'{}'}",
                "{'id':3,'m':1.255}",
                "{'id':4,'n':'{1,1.255}'}",
                "{'id':5,'r':'{0.1234567890123}'}",
                "{'id':6,'d':'{0.12345678901234567890123}'}");

        assertThat(consume(tables.stepped(follow))).hasSize(4).allMatch(reason -> reason.contains("would round"));
        assertThat(tables.database().count("copies")).isEqualTo(2);
    }

    @Test
    void text_becomes_a_number_only_if_its_notation_is_kept() throws Exception {
        create(
                Engine.POSTGRESQL,
                "CREATE TABLE items (id INT PRIMARY KEY, zip TEXT, total TEXT)",
                "CREATE TABLE copies (id INT PRIMARY KEY, zip INT, total DECIMAL(9, 2))",
                "INSERT INTO items VALUES (1, '1234', '12.50')");
        assertThat(problems(follow())).isEmpty();
        tables.execute("UPDATE items SET total = '1e3'");
        assertThat(problems(follow())).singleElement().asString().contains("column total", "notation");
        tables.execute("UPDATE items SET zip = '01234', total = '1'");
        tables.stepped(tables.capture()).drain();
        assertThat(tables.stepped(follow()).blocked()).contains("column zip", "notation");
    }

    @OnMysqlDialect
    void keys_that_differ_only_in_trailing_spaces_are_named_as_the_cause(Engine engine) throws Exception {
        String exact = SyncedTables.exactText(engine);
        create(
                engine,
                "CREATE TABLE items (id " + exact + " PRIMARY KEY, n INT)",
                "CREATE TABLE copies (id VARCHAR(9) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin PRIMARY KEY, n INT)",
                "INSERT INTO items VALUES ('a', 1)");
        assertThat(problems(follow())).isEmpty();

        tables.execute("INSERT INTO items VALUES ('a ', 2)");

        assertThat(problems(follow())).singleElement().asString().contains("ignores trailing spaces");
        tables.stepped(tables.capture()).drain();
        SteppedJob follower = tables.stepped(follow());
        assertThat(follower.blocked()).contains("ignores trailing spaces");
        tables.execute("ALTER TABLE copies MODIFY id " + exact + " NOT NULL");
        follower.until(() -> assertThat(tables.copies()).containsExactly("a|1", "a |2"));
    }
}
