package io.ratiskv.jepsen.peers.tpcc;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.ratiskv.jepsen.peers.tpcc.Row.District;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import io.ratiskv.testing.database.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The shop on PostgreSQL. Statements are prepared, work on sets of rows, and travel together with the commit, so an
 * order takes two round trips and every other transaction one. As in {@link KvShop}, orders and payments share no
 * frequently updated row.
 */
final class SqlShop implements Shop, AutoCloseable {
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(1), Duration.ofMillis(64));
    private static final Gson JSON = new GsonBuilder()
            .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
            .create();

    private static final String TABLES = """
            CREATE TABLE warehouses (w int PRIMARY KEY, name text, tax int, ytd bigint);
            CREATE TABLE districts (w int, d int, name text, tax int, ytd bigint, next int, PRIMARY KEY (w, d));
            CREATE TABLE customers (w int, d int, c int, last text, first text, bad_credit boolean, discount int,
                balance bigint, paid bigint, payments int, deliveries int, data text, PRIMARY KEY (w, d, c))
                WITH (fillfactor = 80);
            CREATE TABLE payments (w int, d int, customer_w int, customer_d int, c int, amount bigint, data text);
            CREATE TABLE orders (w int, d int, o int, c int, entered bigint, carrier int, lines int,
                PRIMARY KEY (w, d, o)) WITH (fillfactor = 80);
            CREATE TABLE neworders (w int, d int, o int, PRIMARY KEY (w, d, o));
            CREATE TABLE lines (w int, d int, o int, n int, i int, supplier int, quantity int, amount bigint,
                delivered bigint, info text, PRIMARY KEY (w, d, o, n)) WITH (fillfactor = 80);
            CREATE TABLE items (i int PRIMARY KEY, name text, price bigint, data text);
            CREATE TABLE stocks (w int, i int, quantity int, ytd int, orders int, remote int, info text,
                PRIMARY KEY (w, i)) WITH (fillfactor = 80);
            CREATE INDEX ON customers (last, w, d, first, c);
            CREATE INDEX ON orders (c, w, d, o)""";

    private static final String SEPARATE_ORDER_NUMBERS = """
            CREATE TABLE numbers AS
                SELECT w, d, districts.tax + warehouses.tax AS taxes, next FROM districts JOIN warehouses USING (w);
            ALTER TABLE numbers ADD PRIMARY KEY (w, d);
            ALTER TABLE districts DROP next""";

    private static final String BEGIN_ORDER = """
            UPDATE numbers SET next = next + 1 WHERE w = ? AND d = ? RETURNING next - 1, taxes;
            SELECT discount FROM customers WHERE w = ? AND d = ? AND c = ?;
            SELECT price, name, data FROM items WHERE i = ANY (?) ORDER BY i""";

    private static final String FINISH_ORDER = """
            WITH head AS (INSERT INTO orders VALUES (?, ?, ?, ?, ?, 0, ?) RETURNING w, d, o),
            marked AS (INSERT INTO neworders SELECT * FROM head),
            supplied AS (
                UPDATE stocks SET quantity = quantity - taken + CASE WHEN quantity - taken < 10 THEN 91 ELSE 0 END,
                    ytd = ytd + taken, orders = orders + 1, remote = remote + (w <> ?)::int
                FROM unnest(?, ?, ?, ?) WITH ORDINALITY AS ordered (item, supplier, taken, amount, n)
                WHERE w = supplier AND i = item RETURNING ordered.*, info)
            INSERT INTO lines
                SELECT w, d, o, n, item, supplier, taken, amount, 0, substr(info, 24 * d + 1, 24) FROM head, supplied;
            COMMIT""";

    /** The condition for a {@link CustomerQuery}. The subquery runs only if the number is 0. */
    private static final String IS_CUSTOMER = """
            w = ? AND d = ? AND c = coalesce(nullif(?, 0), (SELECT (array_agg(c ORDER BY first))[(count(*) + 1) / 2]
                FROM customers WHERE w = ? AND d = ? AND last = ?))""";

    private static final String PAYMENT = """
            WITH warehouse AS (UPDATE warehouses SET ytd = ytd + ? WHERE w = ? RETURNING w, name),
            district AS (UPDATE districts SET ytd = ytd + ? WHERE w = (SELECT w FROM warehouse) AND d = ?
                RETURNING w, d, name, ? AS amount),
            payer AS (
                UPDATE customers SET balance = balance - amount, paid = paid + amount, payments = payments + 1,
                    data = CASE WHEN bad_credit THEN left(amount || ' ' || data, length(data)) ELSE data END
                FROM (SELECT amount FROM district) AS input WHERE %s RETURNING w, d, c, balance),
            recorded AS (INSERT INTO payments SELECT district.w, district.d, payer.w, payer.d, c, amount,
                warehouse.name || ' ' || district.name FROM warehouse, district, payer)
            SELECT balance FROM payer;
            COMMIT""".formatted(IS_CUSTOMER);

    private static final String ORDER_STATUS = """
            SET TRANSACTION READ ONLY;
            SELECT carrier, first, last, balance, line.* FROM (SELECT * FROM customers WHERE %s) AS buyer,
                LATERAL (SELECT o, carrier FROM orders WHERE w = buyer.w AND d = buyer.d AND c = buyer.c
                    ORDER BY o DESC LIMIT 1) AS latest,
                LATERAL (SELECT * FROM lines WHERE w = buyer.w AND d = buyer.d AND o = latest.o ORDER BY n) AS line;
            COMMIT""".formatted(IS_CUSTOMER);

    private static final String DELIVERY = """
            WITH oldest AS (SELECT head.* FROM generate_series(1, 10) AS district,
                LATERAL (SELECT * FROM neworders WHERE w = ? AND d = district ORDER BY o LIMIT 1 FOR UPDATE) AS head),
            removed AS (DELETE FROM neworders t USING oldest x WHERE (t.w, t.d, t.o) = (x.w, x.d, x.o)),
            shipped AS (UPDATE orders t SET carrier = ? FROM oldest x WHERE (t.w, t.d, t.o) = (x.w, x.d, x.o)
                RETURNING x.*, c),
            billed AS (UPDATE lines t SET delivered = ? FROM shipped x WHERE (t.w, t.d, t.o) = (x.w, x.d, x.o)
                RETURNING x.*, amount)
            UPDATE customers t SET balance = balance + total, deliveries = deliveries + 1
                FROM (SELECT w, d, c, sum(amount) AS total FROM billed GROUP BY w, d, c) x
                WHERE (t.w, t.d, t.c) = (x.w, x.d, x.c) RETURNING t.c;
            COMMIT""";

    private static final String STOCK_LEVEL = """
            SET TRANSACTION READ ONLY;
            SELECT (SELECT count(*) FROM stocks WHERE w = x.w AND quantity < ?
                AND i = ANY (ARRAY(SELECT i FROM lines WHERE w = x.w AND d = x.d AND o >= next - ? AND o < next)))
            FROM numbers x WHERE w = ? AND d = ?;
            COMMIT""";

    private interface Body<T> {
        T run(Connection connection) throws SQLException;
    }

    private final PostgresServer server;
    private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();

    /** Opens a connection for each thread, with an isolation level of {@link Connection}. */
    SqlShop(PostgresServer server, int isolation, int threads) throws SQLException {
        this.server = server;
        for (int i = 0; i < threads; i++) {
            Connection connection = server.dataSource().getConnection();
            connection.setTransactionIsolation(isolation);
            connection.setAutoCommit(false);
            idle.push(connection);
        }
    }

    @Override
    public OptionalLong newOrder(int w, int d, int c, List<OrderedItem> items) throws SQLException {
        int[] ids = items.stream().mapToInt(OrderedItem::i).toArray();
        int[] suppliers = items.stream().mapToInt(OrderedItem::supplier).toArray();
        int[] quantities = items.stream().mapToInt(OrderedItem::quantity).toArray();
        return transact(connection -> {
            List<Object[]> rows = send(connection, BEGIN_ORDER, List.of(w, d, w, d, c, ids));
            int o = (int) rows.get(0)[0];
            int tax = (int) rows.get(0)[1];
            int discount = (int) rows.get(1)[0];
            List<Object[]> prices = rows.subList(2, rows.size());
            if (prices.size() < ids.length) {
                rollBack(connection);
                return OptionalLong.empty();
            }
            long[] amounts = new long[ids.length];
            Arrays.setAll(amounts, n -> quantities[n] * (long) prices.get(n)[0]);
            long now = System.currentTimeMillis();
            send(
                    connection,
                    FINISH_ORDER,
                    List.of(w, d, o, c, now, ids.length, w, ids, suppliers, quantities, amounts));
            return OptionalLong.of(Shop.total(Arrays.stream(amounts).sum(), discount, tax));
        });
    }

    @Override
    public long payment(int w, int d, CustomerQuery customer, long amount) throws SQLException {
        List<Object> values = new ArrayList<>(List.of(amount, w, amount, d, amount));
        values.addAll(valuesOf(customer));
        return (long) transact(PAYMENT, values).get(0)[0];
    }

    @Override
    public long orderStatus(CustomerQuery customer) throws SQLException {
        List<Object[]> lines = transact(ORDER_STATUS, valuesOf(customer));
        long carrier = (int) lines.get(0)[0];
        return carrier + lines.size();
    }

    @Override
    public long delivery(int w, int carrier) throws SQLException {
        return transact(DELIVERY, List.of(w, carrier, System.currentTimeMillis()))
                .size();
    }

    @Override
    public long stockLevel(int w, int d, int threshold) throws SQLException {
        return (long)
                transact(STOCK_LEVEL, List.of(threshold, RECENT_ORDERS, w, d)).get(0)[0];
    }

    private static List<Object> valuesOf(CustomerQuery query) {
        String last = query.last();
        return List.of(
                query.w(), query.d(), last == null ? query.c() : 0, query.w(), query.d(), last == null ? "" : last);
    }

    @Override
    public void load(List<Row> rows) throws SQLException {
        server.execute(TABLES);
        Map<String, List<Row>> tables = rows.stream().collect(Collectors.groupingBy(row -> nameOf(row.getClass())));
        for (Map.Entry<String, List<Row>> table : tables.entrySet()) {
            transact(
                    "INSERT INTO %1$s SELECT * FROM json_populate_recordset(NULL::%1$s, ?::json); COMMIT"
                            .formatted(table.getKey()),
                    List.of(JSON.toJson(table.getValue())));
        }
        server.execute(SEPARATE_ORDER_NUMBERS, "VACUUM ANALYZE");
    }

    @Override
    public <T extends Row> List<T> all(Class<T> table) throws SQLException {
        String source = table == District.class ? "(districts JOIN numbers USING (w, d))" : nameOf(table);
        return transact("SELECT row_to_json(t)::text FROM " + source + " t; COMMIT", List.of()).stream()
                .map(row -> JSON.fromJson((String) row[0], table))
                .toList();
    }

    private static String nameOf(Class<?> table) {
        return table.getSimpleName() + "s";
    }

    private List<Object[]> transact(String statements, List<Object> values) throws SQLException {
        return transact(connection -> send(connection, statements, values));
    }

    /** Runs a body that ends its transaction, and retries it after serialization failures and deadlocks. */
    private <T> T transact(Body<T> body) throws SQLException {
        long endNanos = System.nanoTime() + DEADLINE.toNanos();
        Connection connection = idle.pop();
        try {
            for (int attempt = 1; ; attempt++) {
                CallCost.countAttempt();
                try {
                    return body.run(connection);
                } catch (SQLException e) {
                    rollBack(connection);
                    if (!isConflict(e) || System.nanoTime() - endNanos > 0) {
                        throw e;
                    }
                }
                LockSupport.parkNanos(BACKOFF.fullJitterNanos(attempt, ThreadLocalRandom.current()));
            }
        } finally {
            idle.push(connection);
        }
    }

    private static boolean isConflict(SQLException e) {
        return "40001".equals(e.getSQLState()) || "40P01".equals(e.getSQLState());
    }

    private static void rollBack(Connection connection) throws SQLException {
        send(connection, "ROLLBACK", List.of());
    }

    /** Sends statements in one round trip, and returns the rows of all their results. */
    private static List<Object[]> send(Connection connection, String statements, List<Object> values)
            throws SQLException {
        CallCost.countRoundTrip();
        try (PreparedStatement batch = connection.prepareStatement(statements)) {
            for (int i = 0; i < values.size(); i++) {
                batch.setObject(i + 1, values.get(i));
            }
            List<Object[]> rows = new ArrayList<>();
            boolean hasRows = batch.execute();
            while (hasRows || batch.getUpdateCount() >= 0) {
                if (hasRows) {
                    addRows(batch.getResultSet(), rows);
                }
                hasRows = batch.getMoreResults();
            }
            return rows;
        }
    }

    private static void addRows(ResultSet result, List<Object[]> rows) throws SQLException {
        while (result.next()) {
            Object[] row = new Object[result.getMetaData().getColumnCount()];
            for (int i = 0; i < row.length; i++) {
                row[i] = result.getObject(i + 1);
            }
            rows.add(row);
        }
    }

    @Override
    public void close() throws SQLException {
        for (Connection connection : idle) {
            connection.close();
        }
    }
}
