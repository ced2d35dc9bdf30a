package io.ratiskv.transactions;

import static io.ratiskv.transactions.Databases.column;
import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.transactions.RecoveredBranch.State;
import io.ratiskv.transactions.testing.Recording;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Recovers the prepared branches of each release from its decisions and its inbox table; see
 * {@code src/test/resources/compat}. Each branch inserts one account:
 *
 * <pre>
 * database    decided to commit    undecided    committed, but still listed in the store
 * NAME        2                    3
 * LONG_NAME   4                    5            6
 * </pre>
 *
 * <p>These are branches of called services. A second recording has the accounts 2 and 3 in branches of the root itself.
 */
final class RecordedBranchesIT extends DatabaseFixture {
    private static final String GROUP = "g".repeat(40);
    private static final String NAME = "bank";

    /** The names of this database's branches are too long for an xid, and are packed. */
    private static final String LONG_NAME = "d".repeat(40);

    /** Stands for PostgreSQL's system identifier, which is part of a database's registration. */
    private static final String SERVER = "${server}";

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final JdbcInbox INBOX = JdbcInbox.inTable("inbox");
    private static final ReceivedMessage MESSAGE =
            new ReceivedMessage(Message.to("orders"), 7, 1, 1, 0, "", 1, Optional.empty(), Optional.empty());

    private static final String POSTGRES_INBOX_DDL = """
            SELECT ddl FROM (
                SELECT 1 AS n, 'CREATE TABLE inbox (' || string_agg(attname || ' ' || format_type(atttypid, atttypmod)
                    || CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END, ', ' ORDER BY attnum) || ')' AS ddl
                FROM pg_attribute WHERE attrelid = 'inbox'::regclass AND attnum > 0
                UNION SELECT 2, 'ALTER TABLE inbox ADD ' || pg_get_constraintdef(oid)
                FROM pg_constraint WHERE conrelid = 'inbox'::regclass AND contype <> 'n'
                UNION SELECT 3, pg_get_indexdef(indexrelid)
                FROM pg_index WHERE indrelid = 'inbox'::regclass AND NOT indisprimary) statements ORDER BY n""";

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void recovery_commits_the_decided_branches_of_a_release_and_rolls_back_the_undecided(DatabaseTarget server)
            throws Exception {
        String name = "branches-" + server.name().toLowerCase(Locale.ROOT) + ".txt";
        Optional<String> release = Recording.requestedRelease();
        if (release.isPresent()) {
            try (Databases bank = new Databases(server, NAME)) {
                record(server, bank).write(release.get(), name);
            }
        }
        for (Path file : Recording.files(name)) {
            try (Databases bank = new Databases(server, NAME)) {
                restore(server, bank, Recording.read(file));
                assertThat(bank.prepared()).isEqualTo(4);
                assertRecovers(bank);
                assertInboxSkipsRepeats(bank);
            } catch (AssertionError e) {
                throw new AssertionError("cannot continue from " + file, e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB", "MYSQL"})
    void recovery_finishes_the_branches_that_a_crashed_root_of_a_release_has_prepared(DatabaseTarget server)
            throws Exception {
        String name = "root-branches-" + server.name().toLowerCase(Locale.ROOT) + ".txt";
        Optional<String> release = Recording.requestedRelease();
        if (release.isPresent()) {
            try (Databases bank = new Databases(server, NAME)) {
                recordRoot(server, bank).write(release.get(), name);
            }
        }
        for (Path file : Recording.files(name)) {
            try (Databases bank = new Databases(server, NAME)) {
                restore(server, bank, Recording.read(file));
                assertThat(bank.prepared()).as("%s", file).isEqualTo(2);

                try (Transactions restarted = Transactions.of(db, GROUP)) {
                    JtaTransactions.of(restarted).database(NAME, bank.pool(NAME));
                    await().alias(file.toString()).until(() -> bank.prepared() == 0);
                    assertThat(column(bank.pool(NAME), "SELECT id FROM account ORDER BY id"))
                            .as("%s", file)
                            .containsExactly("1", "2");
                }
            }
        }
    }

    private void restore(DatabaseTarget server, Databases bank, Recording recording) throws SQLException {
        db.deleteRange(KeyRange.all());
        // A process is identified by its lease, whose ID the original cluster would never grant again.
        long lastLease = Long.parseLong(recording.get("lease").get(0));
        await().pollInterval(Duration.ofMillis(1)).until(() -> db.leases().grantOnce(LONG) > lastLease);
        String serverId = serverId(server, bank);
        for (String entry : recording.get("key")) {
            String[] words = entry.replace(SERVER, serverId).split(" ", -1);
            db.put(Recording.decode(words[0]), Recording.decode(words[1]));
        }
        execute(bank.pool(NAME), recording.get("sql").toArray(String[]::new));
        for (String branch : recording.get("branch")) {
            execute(bank.pool(NAME), branch.lines().toArray(String[]::new));
        }
    }

    private void assertRecovers(Databases bank) throws SQLException {
        DataSource pool = bank.pool(NAME);
        List<RecoveredBranch> recovered = new ArrayList<>();
        TransactionRecovery.of(db, LONG_NAME, pool).finish(recovered::add);
        assertThat(recovered)
                .extracting(RecoveredBranch::decision, RecoveredBranch::state)
                .containsExactlyInAnyOrder(
                        tuple(TransactionOutcome.COMMITTED, State.FINISHED),
                        tuple(TransactionOutcome.COMMITTED, State.FINISHED),
                        tuple(TransactionOutcome.ROLLED_BACK, State.FINISHED));

        try (Transactions service = Transactions.of(db, GROUP)) {
            DataSource source = JtaTransactions.of(service).database(NAME, pool);
            await().until(() -> bank.prepared() == 0);
            assertThat(column(pool, "SELECT id FROM account ORDER BY id")).containsExactly("1", "2", "4", "6");

            service.run(t -> {
                execute(source, "INSERT INTO account VALUES (7, 1)");
                t.put("after", "the upgrade");
            });
            await().until(() -> TransactionAdmin.of(db).unfinished().isEmpty());
            assertThat(column(pool, "SELECT id FROM account WHERE id = 7")).hasSize(1);
        }
    }

    private static void assertInboxSkipsRepeats(Databases bank) throws SQLException {
        try (Connection sql = bank.asSuperuser(NAME).getConnection()) {
            sql.setAutoCommit(false);
            assertThat(INBOX.receive(sql, MESSAGE)).isFalse();
            assertThat(INBOX.once(sql, "order-1/pay", () -> "second receipt")).isEqualTo("receipt");
            sql.rollback();
        }
    }

    private Recording record(DatabaseTarget server, Databases bank) throws SQLException {
        db.deleteRange(KeyRange.all());
        Recording recording = new Recording();
        DataSource pool = bank.pool(NAME);
        DataSource superuser = bank.asSuperuser(NAME);
        String serverId = serverId(server, bank);
        try (Transactions root = Transactions.of(withoutWaiting(db), GROUP)) {
            root.run(LONG, t -> prepareAndStop(t, LONG_NAME, pool, 6));
            execute(superuser, branches(server, superuser).get(0).commit());
            root.run(LONG, t -> {
                prepareAndStop(t, NAME, pool, 2);
                prepareAndStop(t, LONG_NAME, pool, 4);
            });
            root.run(LONG, t -> {
                prepareAndStop(t, NAME, pool, 3);
                prepareAndStop(t, LONG_NAME, pool, 5);
                // This is the store after the root has crashed here, and its lease has expired.
                recordKeys(recording, serverId);
            });
        }
        try (Connection sql = superuser.getConnection()) {
            sql.setAutoCommit(false);
            INBOX.receive(sql, MESSAGE);
            INBOX.once(sql, "order-1/pay", () -> "receipt");
            sql.commit();
        }
        recording.add("lease", Long.toString(db.leases().grantOnce(LONG)));
        recording.addAll("sql", inboxDdl(server, superuser));
        recording.add("sql", "DELETE FROM account");
        List<String> known = rows(superuser);
        recording.addAll("sql", known);
        for (PreparedSql branch : branches(server, superuser)) {
            // The rows that a branch has written become visible only when it commits.
            execute(superuser, branch.commit());
            List<String> written = rows(superuser);
            written.removeAll(known);
            known.addAll(written);
            recording.add("branch", branch.writing(written));
        }
        return recording;
    }

    /** Records the store just after the first decision, and both branches while they are prepared. */
    private Recording recordRoot(DatabaseTarget server, Databases bank) throws SQLException {
        db.deleteRange(KeyRange.all());
        Recording recording = new Recording();
        DataSource superuser = bank.asSuperuser(NAME);
        String serverId = serverId(server, bank);
        List<PreparedSql> prepared = new ArrayList<>();
        List<String> known = new ArrayList<>();
        KvClient observed = afterEachTxn(db, Thread.currentThread(), () -> {
            if (prepared.addAll(branches(server, superuser)) && prepared.size() == 1) {
                recordKeys(recording, serverId);
                known.addAll(rows(superuser));
                recording.addAll("sql", inboxDdl(server, superuser));
                recording.add("sql", "DELETE FROM account");
                recording.addAll("sql", known);
            }
        });
        try (Transactions root = new Transactions(
                observed, Namespace.DEFAULT, GROUP, TransactionMetrics.NONE, new Transactions.Timing(LONG, LONG))) {
            DataSource source = JtaTransactions.of(root).database(NAME, bank.pool(NAME));
            for (int account : List.of(2, 3)) {
                root.run(LONG, t -> {
                    execute(source, "INSERT INTO account VALUES (" + account + ", 1)");
                    t.put("opened/" + account, "");
                });
                List<String> written = rows(superuser);
                written.removeAll(known);
                known.addAll(written);
                recording.add("branch", prepared.get(account - 2).writing(written));
            }
        }
        recording.add("lease", Long.toString(db.leases().grantOnce(LONG)));
        return recording;
    }

    private static KvClient afterEachTxn(Object client, Thread caller, Executable observer) {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    Object result;
                    try {
                        result = method.invoke(client, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (method.getName().equals("txn") && Thread.currentThread().equals(caller)) {
                        observer.execute();
                    }
                    return method.getName().equals("withDeadline") ? afterEachTxn(result, caller, observer) : result;
                });
    }

    private void recordKeys(Recording recording, String serverId) {
        db.range(Range.all()).entries().stream()
                .filter(entry -> entry.lease() == 0)
                .sorted(Comparator.comparingLong(KeyValue::modRevision))
                .map(entry -> Recording.encode(entry.key()) + " " + Recording.encode(entry.value()))
                .forEach(entry -> recording.add("key", entry.replace(serverId, SERVER)));
    }

    /** A called service prepares a branch and stops. Its recovery does not get to run. */
    private void prepareAndStop(GlobalTransaction t, String name, DataSource pool, int account) throws SQLException {
        try (Transactions service = new Transactions(
                db, Namespace.DEFAULT, GROUP, TransactionMetrics.NONE, new Transactions.Timing(LONG, LONG))) {
            DataSource source = JtaTransactions.of(service).database(name, pool);
            String insert = "INSERT INTO account VALUES (" + account + ", 1)";
            t.vote(service.join(t.header(), joined -> RecoveryFixture.update(source, insert))
                    .vote());
        }
    }

    private static String serverId(DatabaseTarget server, Databases bank) throws SQLException {
        return server == DatabaseTarget.POSTGRESQL
                ? Databases.one(bank.asSuperuser(NAME), "SELECT system_identifier FROM pg_control_system()")
                : SERVER;
    }

    private static List<String> rows(DataSource source) throws SQLException {
        List<String> rows = new ArrayList<>(Recording.inserts(source, "account"));
        rows.addAll(Recording.inserts(source, "inbox"));
        return rows;
    }

    private static List<String> inboxDdl(DatabaseTarget server, DataSource source) throws SQLException {
        if (server == DatabaseTarget.POSTGRESQL) {
            return column(source, POSTGRES_INBOX_DDL);
        }
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SHOW CREATE TABLE inbox")) {
            rows.next();
            return List.of(rows.getString(2));
        }
    }

    /** The statements that start, prepare and commit a branch under the identifier that the server lists. */
    private record PreparedSql(String start, String prepare, String commit) {
        String writing(List<String> inserts) {
            return start + "\n" + String.join("\n", inserts) + "\n" + prepare;
        }
    }

    private static List<PreparedSql> branches(DatabaseTarget server, DataSource source) throws SQLException {
        if (server == DatabaseTarget.POSTGRESQL) {
            return column(source, "SELECT quote_literal(gid) FROM pg_prepared_xacts").stream()
                    .map(gid -> new PreparedSql("BEGIN", "PREPARE TRANSACTION " + gid, "COMMIT PREPARED " + gid))
                    .toList();
        }
        // MariaDB otherwise keeps a prepared branch attached to its session until it notices the disconnect.
        String detaching = server == DatabaseTarget.MARIADB ? "SET STATEMENT pseudo_slave_mode = 1 FOR " : "";
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("XA RECOVER")) {
            List<PreparedSql> branches = new ArrayList<>();
            while (rows.next()) {
                String data = new String(rows.getBytes("data"), ISO_8859_1);
                int split = rows.getInt("gtrid_length");
                String xid = literal(data.substring(0, split)) + "," + literal(data.substring(split)) + ","
                        + rows.getLong("formatID");
                branches.add(new PreparedSql(
                        "XA START " + xid,
                        "XA END " + xid + "\n" + detaching + "XA PREPARE " + xid,
                        "XA COMMIT " + xid));
            }
            return branches;
        }
    }

    private static String literal(String part) {
        return part.matches("[\\w .:/-]*")
                ? "'" + part + "'"
                : "X'" + HexFormat.of().formatHex(part.getBytes(ISO_8859_1)) + "'";
    }
}
