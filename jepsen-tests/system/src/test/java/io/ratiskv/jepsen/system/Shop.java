package io.ratiskv.jepsen.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpServer;
import io.ratiskv.jepsen.system.Service.Response;
import io.ratiskv.jepsen.system.services.BillingService;
import io.ratiskv.jepsen.system.services.OrdersService;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.PostgresServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Installs and operates the application: the services {@code orders} on PostgreSQL and {@code billing} on MySQL, each
 * with a copy of the other's tables. {@link Customers} is the load, and {@link Books} has the invariants.
 */
final class Shop implements Application {
    private static final String TEN_BALANCES =
            "(0, 0), (1, 0), (2, 0), (3, 0), (4, 0), (5, 0), (6, 0), (7, 0), (8, 0), (9, 0)";

    private static final String ORDERS_TABLES = """
            CREATE SCHEMA mirror;
            CREATE TABLE inbox (id VARCHAR(255) PRIMARY KEY, state VARCHAR(16) NOT NULL, answer TEXT,
                changed_ms BIGINT NOT NULL);
            CREATE TABLE wallets (id INT PRIMARY KEY, balance INT NOT NULL);
            CREATE TABLE transfers (id INT PRIMARY KEY, amount INT NOT NULL);
            CREATE TABLE orders (id INT PRIMARY KEY, amount INT NOT NULL, state VARCHAR(16) NOT NULL, approved INT);
            CREATE TABLE visits (id INT, month INT, PRIMARY KEY (id, month)) PARTITION BY LIST (month);
            CREATE TABLE visits_1 PARTITION OF visits FOR VALUES IN (1);
            CREATE TABLE visits_2 PARTITION OF visits FOR VALUES IN (2);
            CREATE TABLE visits_3 (LIKE visits INCLUDING ALL);
            INSERT INTO visits VALUES (1, 1), (1, 2);
            INSERT INTO wallets VALUES""" + TEN_BALANCES;

    private static final String BILLING_TABLES = """
            CREATE TABLE inbox (id VARBINARY(1020) PRIMARY KEY, state VARCHAR(16) NOT NULL,
                answer LONGTEXT CHARACTER SET utf8mb4, changed_ms BIGINT NOT NULL);
            CREATE TABLE accounts (id INT PRIMARY KEY, balance INT NOT NULL);
            CREATE TABLE transfers (id INT PRIMARY KEY, amount INT NOT NULL);
            CREATE TABLE payments (id INT AUTO_INCREMENT PRIMARY KEY, order_id INT NOT NULL, amount INT NOT NULL);
            CREATE TABLE shipments (id INT AUTO_INCREMENT PRIMARY KEY, order_id INT NOT NULL);
            INSERT INTO accounts VALUES""" + TEN_BALANCES;

    /** In these templates, SELF is the service, and PEER the other one. */
    private static final String GRANTS = """
            read-write tx/ --prefix
            read-write locks/report/ --prefix
            read-write sync/SELF- --prefix
            read-write tables/SELF-tables/ --prefix
            read tables/PEER-tables/ --prefix
            """;

    private static final String ORDERS_GRANTS = """
            read-write prices/ --prefix
            read-write receipts/ --prefix
            send events
            manage checkouts --prefix
            send checkouts
            receive checkouts
            manage saga. --prefix
            send saga. --prefix
            receive saga. --prefix
            """;

    private static final String BILLING_GRANTS = """
            read prices/ --prefix
            receive events
            manage shipments --prefix
            receive shipments
            """;

    private static final String PROPERTIES = """
            spring.application.name=SELF
            spring.main.banner-mode=off
            spring.datasource.username=SELF
            spring.datasource.hikari.minimum-idle=2
            spring.datasource.hikari.maximum-pool-size=16
            management.endpoints.web.exposure.include=health,prometheus
            management.endpoint.health.show-details=always
            ratis-kv.transactions.group=shop
            ratis-kv.transactions.databases.SELF=dataSource
            ratis-kv.sync.capture-sets.SELF-tables.exclude=inbox,orders,payments,shipments,transfers
            ratis-kv.sync.follow-sets.SELF-mirror.source=PEER-tables
            ratis-kv.sync.follow-sets.SELF-mirror.schema=mirror
            ratis-kv.sync.follow-sets.SELF-mirror.exclude=visits_*,tmp_*
            """;

    private static final String ORDERS_PROPERTIES = """
            ratis-kv.outbox.name=orders-outbox
            ratis-kv.outbox.keep-relayed=1d
            ratis-kv.queues.checkouts.failures-max=100
            ratis-kv.queues.checkouts.backoff.max=10s
            """;

    private static final String BILLING_PROPERTIES = """
            ratis-kv.transactions.join=true
            ratis-kv.queues.shipments.bindings.events=order.paid
            """;

    /** Describes the services' jobs for {@code kvctl sync}. */
    private static final String SYNC_FILE = """
            databases:
              orders: {url: "%s", user: orders}
              billing: {url: "%s", user: billing}
            outboxes:
              orders-outbox: {database: orders, keep-relayed: 1d}
            capture-sets:
              orders-tables: {database: orders, exclude: &own [inbox, orders, payments, shipments, transfers]}
              billing-tables: {database: billing, exclude: *own}
            follow-sets:
              orders-mirror: {database: orders, source: billing-tables, schema: mirror, exclude: ["visits_*", "tmp_*"]}
              billing-mirror: {database: billing, source: orders-tables, schema: mirror, exclude: ["visits_*", "tmp_*"]}
            """;

    private final Cluster cluster;
    private final Journal journal;
    private final Path syncFile;
    private final Path reportFile;
    private final Service orders;
    private final Service billing;
    private final Customers customers;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<Service, List<String>> properties = new HashMap<>();
    private final Map<Service, Path> certificates = new HashMap<>();
    private final Map<Service, Path> tokenFiles = new HashMap<>();
    private final Map<String, String> metrics = new HashMap<>();
    private final List<Schema> schemas = new ArrayList<>();
    private @Nullable Books books;
    private @Nullable Remedies remedies;
    private Release release;

    Shop(Cluster cluster, Path directory, Journal journal) {
        this.cluster = cluster;
        this.journal = journal;
        this.release = cluster.release();
        this.syncFile = directory.resolve("sync.yaml").toAbsolutePath();
        this.reportFile = directory.resolve("reports.txt").toAbsolutePath();
        this.orders = new Service("orders", OrdersService.class, directory.toAbsolutePath());
        this.billing = new Service("billing", BillingService.class, directory.toAbsolutePath());
        this.customers = new Customers(orders, billing);
    }

    @Override
    public void start() {
        try {
            install(startPostgres(), startMysql());
        } catch (IOException | SQLException | InterruptedException e) {
            throw new IllegalStateException("the shop cannot be installed", e);
        }
        if (release.needsDefaults()) {
            selectDefaults();
        }
        tokenFiles.put(billing, cluster.addTokenLogin(billing.name()));
        deployBoth();
        resources.push(customers);
        customers.start(schemas);
    }

    private Database startPostgres() throws IOException, InterruptedException, SQLException {
        PostgresServer server = PostgresServer.start(50);
        resources.push(server);
        server.execute("CREATE USER orders", "CREATE DATABASE orders OWNER orders");
        return Database.open("orders", "jdbc:postgresql://127.0.0.1:" + server.port() + "/orders");
    }

    private Database startMysql() throws IOException, InterruptedException, SQLException {
        MysqlServer server = MysqlServer.start(
                MysqlServer.Product.MYSQL, "--innodb-flush-log-at-trx-commit=1", "--innodb-buffer-pool-size=32M");
        resources.push(server);
        server.execute(
                "CREATE DATABASE billing",
                "CREATE DATABASE mirror",
                "CREATE USER billing",
                "GRANT ALL ON billing.* TO billing",
                "GRANT ALL ON mirror.* TO billing WITH GRANT OPTION",
                "GRANT PROCESS, XA_RECOVER_ADMIN ON *.* TO billing");
        return Database.open("billing", "jdbc:mysql://127.0.0.1:" + server.port() + "/billing");
    }

    private void install(Database postgres, Database mysql) throws IOException {
        postgres.migrate(ORDERS_TABLES);
        mysql.migrate(BILLING_TABLES);
        TextFiles.write(syncFile, SYNC_FILE.formatted(postgres.url(), mysql.url()));
        TextFiles.write(reportFile, "");
        configure(orders, billing, postgres, ORDERS_GRANTS, ORDERS_PROPERTIES);
        configure(billing, orders, mysql, BILLING_GRANTS, BILLING_PROPERTIES);
        addSchema(orders, postgres, mysql, Map.of("wallets", "*", "visits", "*"));
        addSchema(billing, mysql, postgres, Map.of("accounts", "*"));
        books = new Books(schemas, customers, orders, reportFile);
        remedies = new Remedies(cluster, syncFile, postgres, mysql);
    }

    private void configure(Service service, Service peer, Database database, String grants, String settings)
            throws IOException {
        resources.push(service);
        certificates.put(service, cluster.addUser(service.name(), fill(GRANTS + grants, service, peer)));
        List<String> all = new ArrayList<>(fill(PROPERTIES + settings, service, peer));
        all.add("spring.datasource.url=" + database.url());
        all.add("shop.peer-file=" + peer.addressFile());
        all.add("shop.report-file=" + reportFile);
        properties.put(service, all);

        // Every instance has another port, whereas the monitoring needs one address for the service.
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            Response response = service.get("/actuator/prometheus");
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(response.isOk() ? 200 : 503, 0);
            exchange.getResponseBody().write(response.body().getBytes(UTF_8));
            exchange.close();
        });
        proxy.start();
        resources.push(() -> proxy.stop(0));
        metrics.put(service.name(), "http://127.0.0.1:" + proxy.getAddress().getPort() + "/metrics");
    }

    private static List<String> fill(String template, Service service, Service peer) {
        return template.replace("SELF", service.name())
                .replace("PEER", peer.name())
                .lines()
                .toList();
    }

    private void addSchema(Service service, Database source, Database target, Map<String, String> fixedTables) {
        Runnable createCopies = () -> target.migrate(
                cluster.kvctl().run("sync", "ddl", syncFile.toString(), target.name() + "-mirror", "--tables"));
        Schema schema = new Schema(service, source, target, fixedTables, createCopies, journal);
        schema.create();
        schemas.add(schema);
    }

    @Override
    public List<Procedure> deployments() {
        return List.of(
                new Procedure("redeploy-service", random -> deploy(random.nextBoolean() ? orders : billing)),
                new Procedure("close-service", random -> closeAndStart()));
    }

    @Override
    public List<Procedure> migrations() {
        return List.of(
                migration("add-column", Schema::addColumn),
                migration("drop-column", Schema::dropColumn),
                migration("rename-column", Schema::renameColumn),
                migration("change-type", Schema::changeType),
                migration("add-table", Schema::addTable),
                migration("rename-table", Schema::renameTable),
                migration("recreate-table", Schema::recreateTable),
                migration("drop-table", Schema::dropTable),
                new Procedure("rotate-partitions", random -> schemas.get(0).rotatePartitions(random)));
    }

    /** Applies a migration to both schemas. */
    private Procedure migration(String name, BiConsumer<Schema, Random> steps) {
        return new Procedure(name, random -> schemas.forEach(schema -> steps.accept(schema, random)));
    }

    /** Stops the service that works under the lock, without a replacement, and then starts it again. */
    private void closeAndStart() {
        String earlier = lastReportLine();
        Await.until("the next report to begin", () -> !lastReportLine().equals(earlier));
        Service service = lastReportLine().endsWith(" orders") ? orders : billing;
        journal.note("stop " + service.name());
        try {
            service.stop();
        } finally {
            deploy(service);
        }
    }

    private String lastReportLine() {
        return TextFiles.read(reportFile).lines().reduce("", (earlier, later) -> later);
    }

    /** Billing comes first, because it binds the queue of the topic to which orders sends. */
    private void deployBoth() {
        deploy(billing);
        deploy(orders);
    }

    private void deploy(Service service) {
        journal.note("deploy " + service.name() + " with the libraries of " + release.version());
        List<String> all = new ArrayList<>(requireNonNull(properties.get(service)));
        all.add("ratis-kv.endpoints=" + cluster.endpoints());
        Path tls = requireNonNull(certificates.get(service)).toAbsolutePath();
        if (tokenFiles.containsKey(service)) {
            all.add("ratis-kv.authorities=" + tls.resolve("ca.crt"));
            all.add("ratis-kv.token-file=" + tokenFiles.get(service));
        } else {
            all.add("ratis-kv.certificates=" + tls);
        }
        service.deploy(release, all);
    }

    @Override
    public void upgrade(Release next) {
        release = next;
        deployBoth();
    }

    /** The settings remain after an upgrade, because one configuration must serve both releases. */
    private void selectDefaults() {
        properties.values().forEach(all -> all.add("ratis-kv.defaults=0.7"));
        TextFiles.write(syncFile, "defaults: \"0.7\"\n" + TextFiles.read(syncFile));
    }

    @Override
    public Map<String, String> metrics() {
        return metrics;
    }

    @Override
    public List<String> red() {
        List<String> red = new ArrayList<>();
        for (Service service : List.of(orders, billing)) {
            Response health = service.get("/actuator/health");
            if (!health.isOk()) {
                red.add("service " + service.name() + " is not healthy: " + health);
            }
            if (health.status() != 0) {
                for (JsonNode job : JsonMapper.shared().readTree(health.body()).findParents("state")) {
                    if (job.path("state").asString().matches("(?i)blocked|holding|stopped")) {
                        red.add("a job of " + service.name() + " is "
                                + job.path("state").asString() + ": "
                                + job.path("problem").asString(""));
                    }
                }
            }
        }
        return red;
    }

    @Override
    public List<Violation> violations(Instant time) {
        return requireNonNull(books).violations(time);
    }

    @Override
    public boolean remedy(String message) {
        return requireNonNull(remedies).apply(message);
    }

    @Override
    public void stopForRestore() {
        customers.suspend();
        journal.note("stop the services");
        Stream.of(orders, billing).parallel().forEach(Service::stop);
    }

    @Override
    public void reconnect(Instant restored) {
        requireNonNull(books).admitRestore(restored);
        Remedies operator = requireNonNull(remedies);
        Set<String> reportedCommits = customers.transfers.values().stream()
                .map(Customers.Call::response)
                .filter(Response::isOk)
                .map(Response::body)
                .collect(Collectors.toSet());
        deployBoth();
        operator.finishBranches(reportedCommits);
        operator.repeatSignals();
        // The outbox starts and signals the forgotten sagas again once the pause ends.
        journal.note(operator.traces("forgotten").size() + " steps belong to forgotten sagas");
        customers.resume();
    }

    @Override
    public void finishRestore() {
        Await.until(
                "kvctl saga traces to list no forgotten or contradicted step",
                () -> requireNonNull(remedies).traces("forgotten|contradicts").isEmpty());
    }

    @Override
    public void close() {
        IllegalStateException failure = new IllegalStateException("the shop cannot be closed");
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                failure.addSuppressed(e);
            }
        }
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
