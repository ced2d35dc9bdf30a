package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.link.LinkRoute;
import io.ratiskv.client.link.LinkStatus;
import io.ratiskv.client.link.QueueLink;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.JdbcFence;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.jepsen.KvctlProcess.Jit;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.Follow;
import io.ratiskv.sync.Outbox;
import io.ratiskv.sync.OutboxTable;
import io.ratiskv.sync.TableSync;
import io.ratiskv.testing.TestSeed;
import io.ratiskv.testing.database.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Takes a cluster through a random sequence of restores and promotions, each from the archive of any earlier cluster.
 * An outbox sends to a topic with two queues: a follower inserts the messages of one, and a link carries those of the
 * other to a second cluster, whose consumer has an inbox. A fenced writer and {@link RestoredOrders} run beside them.
 * Every other cluster keeps the name of its origin. The databases are never restored, so they show the effects of all
 * histories.
 */
class RestoreSequenceIT {
    /** Restores an early point, promotes from the end of the same archive, and then restores the sibling history. */
    private static final long SHORT_SEED = 29;

    private static final String TOPIC = "sales";
    private static final String FOLLOWED = "followed";
    private static final String LINKED = "linked";
    private static final String EFFECTS = "effects/";
    private static final String ROW = "row-";
    private static final int GROUPS = 4;
    private static final int BATCHES = 3;
    private static final Pattern OPTION = Pattern.compile("--accept-(repeats|losses) (\\S+?)\\.( |$)");

    /** A cluster that was lost, and the revisions to which its archive can be restored. */
    private record History(String name, ClusterArchive archive, List<Long> points) {}

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<History> histories = new ArrayList<>();
    private final List<Path> targetBackups = new ArrayList<>();
    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");
    private final JdbcFence fences = JdbcFence.inTable("fences");

    /** The names of the outbox's rows and of the messages that were sent directly, in order. */
    private final List<String> sent = new ArrayList<>();

    /** A restore of the link's target may lose the messages before this index of {@link #sent}. */
    private int firstOwedToTarget;

    private Random random;
    private HikariDataSource pool;
    private OutboxTable outbox;
    private RestoredOrders orders;
    private LocalCluster target;
    private KvClient depot;
    private long lastToken;

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    @Tag("soak")
    void every_row_takes_effect_once_through_a_short_sequence_of_restores_and_promotions() throws Exception {
        run("sequence", SHORT_SEED, 3, false);
    }

    @Test
    @Tag("soak")
    void every_row_takes_effect_once_through_a_long_sequence_that_also_restores_the_target() throws Exception {
        run(
                "sequence-long",
                Long.getLong("archive.seed", TestSeed.get()),
                Integer.getInteger("sequence.restores", 6),
                true);
    }

    private void run(String name, long seed, int restores, boolean restoresTarget) throws Exception {
        random = new Random(seed);
        createTables(seed);
        startTarget(LocalCluster.start(Scenario.spec(name + "-target").members(1)));
        LocalCluster source = closeLater(LocalCluster.start(Scenario.spec(name).members(1)));
        try (KvClient db = Clients.open(source.endpoints(), "setup")) {
            for (String queue : List.of(FOLLOWED, LINKED)) {
                db.queues().declare(QueueSpec.of(queue));
                db.queues().bind(TOPIC, queue);
            }
        }
        for (int restore = 1; restore <= restores; restore++) {
            serve(source, false);
            send(1 + random.nextInt(5));
            source = goBack("restored-" + restore, restore % 2 == 1);
            if (restoresTarget) {
                backUpOrRestoreTarget(name + "-target-" + restore);
            }
        }
        serve(source, true);
    }

    private void createTables(long seed) throws Exception {
        PostgresServer postgres = closeLater(PostgresServer.start(10));
        orders = new RestoredOrders(postgres, seed);
        postgres.execute(
                "CREATE TABLE followed (id SERIAL PRIMARY KEY, name TEXT NOT NULL)",
                "CREATE TABLE linked (id SERIAL PRIMARY KEY, name TEXT NOT NULL)");
        pool = closeLater(new HikariDataSource());
        pool.setJdbcUrl(postgres.url());
        pool.setMaximumPoolSize(20);
        pool.setMinimumIdle(0);
        outbox = OutboxTable.of("orders", pool).keepRelayed(Duration.ofDays(1));
        try (Connection sql = pool.getConnection()) {
            inbox.createTable(sql);
            fences.createTable(sql);
        }
    }

    /** The key that the consumer writes has no inbox, so its version counts the messages that the link has carried. */
    private void startTarget(LocalCluster cluster) {
        target = closeLater(cluster);
        depot = closeLater(Clients.open(target.endpoints(), "depot"));
        depot.admin().acceptRestore();
        depot.queues().declare(QueueSpec.of(LINKED));
        depot.queues().consume(Consume.from(LINKED), (message, tx) -> {
            String name = message.header("name").orElseThrow();
            try (Connection sql = pool.getConnection();
                    PreparedStatement insert = sql.prepareStatement("INSERT INTO linked (name) VALUES (?)")) {
                sql.setAutoCommit(false);
                if (inbox.receive(sql, message)) {
                    insert.setString(1, name);
                    insert.executeUpdate();
                }
                sql.commit();
            }
            tx.put(EFFECTS + name, "");
        });
    }

    /** Runs all clients until everything has taken effect. Then, unless it is the last, the cluster is lost in use. */
    private void serve(LocalCluster source, boolean isLast) throws Exception {
        History history = new History(source.clusterId(), new ClusterArchive(source, Jit.QUICK), new ArrayList<>());
        if (!isLast) {
            history.archive().addBase();
        }
        try (KvClient db = Clients.open(source.endpoints(), "shop");
                RestoredOrders.Services services = orders.new Services(db);
                TableSync sync = TableSync.of(db)) {
            history.points().add(db.put("point", "").revision() - 1);
            sync.run(outbox);
            sync.run(Follow.of("ledger", pool).queue(FOLLOWED).toTable(FOLLOWED));
            try (QueueLink link = startLink(db)) {
                for (int batch = 0; batch < BATCHES; batch++) {
                    send(1 + random.nextInt(10));
                    sendDirectly(db);
                    writeFenced(db);
                    services.advance();
                    services.transfer(false);
                    history.points().add(db.put("point", "").revision() - 1);
                }
                assertEffects(db, sync, link);
                if (isLast) {
                    services.endOpenOrders();
                    services.assertConserved();
                } else {
                    services.transfer(true);
                    history.archive().addBase();
                    // No archive has these.
                    services.advance();
                    services.transfer(true);
                    send(1 + random.nextInt(10));
                    writeFenced(db);
                    eventually(
                            "the relay",
                            () -> assertThat(sync.status(outbox).waiting()).isZero());
                    send(1 + random.nextInt(10));
                    source.members().forEach(Member::kill);
                    db.close(Duration.ZERO);
                    histories.add(history);
                }
            }
        }
    }

    private LocalCluster goBack(String name, boolean keepsName) {
        History from = histories.get(random.nextInt(histories.size()));
        LocalCluster successor = closeLater(from.archive().prepareSuccessor(name, keepsName));
        if (random.nextInt(3) == 0) {
            System.out.printf("%s: promoted from %s%n", name, from.name());
            try (KvctlProcess standby = from.archive().startStandby(successor)) {
                standby.awaitMetric("ratiskv_standby_index", 1);
                from.archive().promote(successor);
            }
        } else {
            int point = random.nextInt(from.points().size());
            System.out.printf("%s: restored from point %d of %s%n", name, point, from.name());
            from.archive().restore(successor, from.points().get(point));
        }
        ClusterArchive.start(successor);
        return successor;
    }

    private void backUpOrRestoreTarget(String name) throws Exception {
        Path backup = target.directory().resolve(name + ".backup");
        depot.admin().backup(backup, progress -> {});
        targetBackups.add(backup);
        if (random.nextInt(3) == 0) {
            int index = random.nextInt(targetBackups.size());
            System.out.printf("%s: restored from backup %d%n", name, index);
            depot.close();
            target.members().forEach(Member::kill);
            startTarget(LocalCluster.start(Scenario.spec(name).members(1).restoredFrom(targetBackups.get(index))));
            firstOwedToTarget = sent.size();
        }
    }

    /** After a restore, the link must stop, and continue with the options that it prints. */
    private QueueLink startLink(KvClient db) {
        LinkRoute route = LinkRoute.from(LINKED);
        if (!histories.isEmpty()) {
            try (QueueLink stopped = QueueLink.start(db, depot, List.of(route))) {
                eventually(
                        "the link to stop",
                        () -> assertThat(stopped.status())
                                .allMatch(status -> status.state() == LinkStatus.State.STOPPED));
                Matcher option =
                        OPTION.matcher(stopped.status().get(0).problem().orElseThrow());
                while (option.find()) {
                    route = option.group(1).equals("repeats")
                            ? route.acceptingRepeats(option.group(2))
                            : route.acceptingLosses(option.group(2));
                }
            }
        }
        return QueueLink.start(db, depot, List.of(route));
    }

    private Message next(String kind) {
        String name = kind + sent.size();
        sent.add(name);
        return Message.toTopic(TOPIC).group(groupOf(name)).header("name", name).body("{\"name\":\"" + name + "\"}");
    }

    private static String groupOf(String name) {
        return name.startsWith(ROW) ? "group " + Integer.parseInt(name.substring(ROW.length())) % GROUPS : "";
    }

    private void send(int rows) throws SQLException {
        try (Outbox sender = Outbox.withoutRelay(outbox);
                Connection sql = pool.getConnection()) {
            sql.setAutoCommit(false);
            for (int i = 0; i < rows; i++) {
                sender.send(sql, next(ROW));
            }
            sql.commit();
        }
    }

    /** These messages have only their ids, which must differ from those of every other history. */
    private void sendDirectly(KvClient db) {
        for (int i = 0; i < 5; i++) {
            db.queues().send(next("direct-"));
        }
    }

    private void writeFenced(KvClient db) throws Exception {
        FencedLock lock = FencedLock.of(db, "locks/writer", TIMEOUT);
        long token = lock.tryLock(TIMEOUT).orElseThrow();
        assertThat(token).as("the fencing token").isGreaterThan(lastToken);
        lastToken = token;
        try (Connection sql = pool.getConnection()) {
            sql.setAutoCommit(false);
            fences.check(sql, "ledger", token);
            sql.commit();
        }
        lock.unlock();
    }

    private void assertEffects(KvClient db, TableSync sync, QueueLink link) throws SQLException {
        // In this order, no message is between two of them.
        eventually("the outbox and the queues to drain", () -> {
            assertThat(sync.status(outbox).waiting())
                    .as("%s", sync.status("orders"))
                    .isZero();
            assertThat(messages(db, FOLLOWED)).as("%s", sync.status("ledger")).isZero();
            assertThat(messages(db, LINKED)).as("%s", link.status()).isZero();
            assertThat(messages(depot, LINKED)).isZero();
        });
        assertThat(sync.status(outbox).notes()).isEmpty();

        List<String> followed = names(FOLLOWED);
        assertThat(followed).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(rowsByGroup(followed)).isEqualTo(rowsByGroup(sent));

        // The link may repeat a direct message, which its option has accepted.
        List<String> linked = names(LINKED);
        assertThat(linked).containsAll(sent.subList(firstOwedToTarget, sent.size()));
        assertThat(rowsByGroup(linked)).doesNotHaveDuplicates();
        if (firstOwedToTarget == 0) {
            assertThat(rowsByGroup(linked)).isEqualTo(rowsByGroup(sent));
        }
        assertThat(ClusterArchive.read(depot, Range.prefix(EFFECTS + ROW)))
                .allSatisfy(effect ->
                        assertThat(effect.version()).as(effect.keyText()).isOne());
    }

    private static long messages(KvClient db, String queue) {
        return db.queues().find(queue).orElseThrow().messages();
    }

    /** Keeps the order within each group. */
    private static List<String> rowsByGroup(List<String> names) {
        return names.stream()
                .filter(name -> name.startsWith(ROW))
                .sorted(Comparator.comparing(RestoreSequenceIT::groupOf))
                .toList();
    }

    private List<String> names(String table) throws SQLException {
        return column(pool, "SELECT name FROM " + table + " ORDER BY id");
    }

    static List<String> column(DataSource database, String query) throws SQLException {
        try (Connection sql = database.getConnection();
                Statement statement = sql.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> names = new ArrayList<>();
            while (rows.next()) {
                names.add(rows.getString(1));
            }
            return names;
        }
    }

    static void eventually(String what, ThrowingRunnable assertion) {
        await(what)
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .untilAsserted(assertion);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }
}
