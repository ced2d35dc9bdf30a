package io.ratiskv.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives a test a real store and real databases, and closes what the test has opened. The servers are shared by all tests
 * of the JVM, and start when they are first needed.
 */
final class SyncFixture implements BeforeEachCallback, AfterEachCallback {
    private static final AtomicInteger NAMES = new AtomicInteger();

    private static final class Servers implements AutoCloseable {
        private final Map<MysqlServer.Product, MysqlServer> mysql = new EnumMap<>(MysqlServer.Product.class);
        private Path directory;
        private EmbeddedMember member;
        private KvClient client;
        private PostgresServer postgres;

        synchronized KvClient client() throws IOException, InterruptedException {
            if (client == null) {
                directory = Files.createTempDirectory("ratis-kv-sync-");
                member = EmbeddedMember.startAlone(directory);
                client = KvClient.builder().endpoints(member.endpoint()).build();
            }
            return client;
        }

        synchronized PostgresServer postgres() throws IOException, InterruptedException, SQLException {
            if (postgres == null) {
                postgres = PostgresServer.start(1);
                // No test crashes this server.
                postgres.execute("ALTER SYSTEM SET fsync = off", "SELECT pg_reload_conf()");
            }
            return postgres;
        }

        synchronized MysqlServer mysql(MysqlServer.Product product) throws IOException, InterruptedException {
            RequiredTools.require(product.isAvailable(), product.unavailableMessage());
            if (!mysql.containsKey(product)) {
                // MySQL has the binary log on by default, which restricts who may create triggers.
                mysql.put(
                        product,
                        product == MysqlServer.Product.MYSQL
                                ? MysqlServer.start(product, "--log-bin=binlog", "--sync-binlog=0")
                                : MysqlServer.start(product));
            }
            return mysql.get(product);
        }

        @Override
        public synchronized void close() throws IOException, InterruptedException {
            for (MysqlServer server : mysql.values()) {
                server.close();
            }
            if (postgres != null) {
                postgres.close();
            }
            if (client != null) {
                client.close();
                member.close();
                try (Stream<Path> files = Files.walk(directory)) {
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Servers servers;
    private KvClient db;

    @Override
    public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
        servers = context.getRoot()
                .getStore(ExtensionContext.Namespace.create(SyncFixture.class))
                .getOrComputeIfAbsent(Servers.class, type -> new Servers(), Servers.class);
        db = servers.client();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        closeOpened();
    }

    /** Closes what the test has opened so far. */
    void closeOpened() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    KvClient db() {
        return db;
    }

    EmbeddedMember member() {
        return servers.member;
    }

    /** Closes the resource after the test, before those that were registered earlier. */
    <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    TableSync newSync() {
        return closeLater(TableSync.of(db));
    }

    /** Creates an empty database. */
    TestDatabase database(Engine engine) throws IOException, InterruptedException, SQLException {
        return database(engine, "shop" + NAMES.incrementAndGet());
    }

    /** Creates an empty database with this name, which replaces an earlier one. */
    TestDatabase database(Engine engine, String name) throws IOException, InterruptedException, SQLException {
        String limited = name + "_limited";
        if (engine.isPostgres()) {
            PostgresServer server = servers.postgres();
            server.execute(
                    "DROP SCHEMA IF EXISTS " + name + " CASCADE",
                    "DROP USER IF EXISTS " + name + ", " + limited,
                    "CREATE USER " + name,
                    "CREATE USER " + limited,
                    "CREATE SCHEMA " + name + " AUTHORIZATION " + name,
                    "GRANT USAGE ON SCHEMA " + name + " TO " + limited);
            return closeLater(new TestDatabase(
                    engine,
                    name,
                    "postgres",
                    user -> server.url().replace("user=postgres", "user=" + user) + "&currentSchema=" + name));
        }
        MysqlServer server = servers.mysql(engine.product);
        server.execute(
                "DROP DATABASE IF EXISTS " + name,
                "DROP USER IF EXISTS " + name + ", " + limited,
                "CREATE DATABASE " + name,
                "CREATE USER " + name + ", " + limited,
                "GRANT ALL ON " + name + ".* TO " + name,
                // Without any privilege on a database, a user cannot connect to it.
                "GRANT SHOW VIEW ON " + name + ".* TO " + limited);
        return closeLater(new TestDatabase(engine, name, "root", user -> server.url(engine.driver, name, user)));
    }

    /** Retries an assertion until it holds. */
    static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .pollInSameThread()
                .untilAsserted(assertion);
    }
}
