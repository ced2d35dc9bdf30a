import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.Outbox;
import io.ratiskv.sync.Position;
import io.ratiskv.sync.SyncException;
import io.ratiskv.sync.TableSync;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;

/**
 * An order service with its own database. It stores each order and sends a message about it in one local transaction.
 * It then reads some of its orders back from the billing service. It keeps taking orders while the store or the billing
 * service is unavailable.
 *
 * <p>Arguments: database URL, member addresses of the store, URL of the billing service.
 */
@NullMarked
@SuppressWarnings("DefaultPackage") // a single-file program
public final class OrderService {
    private final HttpClient http = HttpClient.newHttpClient();
    private final DataSource pool;
    private final Outbox outbox;
    private final TableSync sync;
    private final String billing;

    private OrderService(DataSource pool, Outbox outbox, TableSync sync, String billing) {
        this.pool = pool;
        this.outbox = outbox;
        this.sync = sync;
        this.billing = billing;
    }

    private String placeOrder(int customer, BigDecimal amount) throws SQLException {
        String id = UUID.randomUUID().toString();
        String json = "{\"order_id\": \"%s\", \"customer_id\": %s, \"amount\": \"%s\"}".formatted(id, customer, amount);
        try (Connection sql = pool.getConnection()) { // closing it rolls back whatever was not committed
            sql.setAutoCommit(false);
            // Change the customer first: the row's lock keeps concurrent messages about one customer in order.
            execute(sql, "UPDATE customers SET spent = spent + ? WHERE id = ?", amount, customer);
            execute(sql, "INSERT INTO orders (id, customer_id, amount) VALUES (?, ?, ?)", id, customer, amount);
            outbox.send(sql, Message.to("orders").group("customer-" + customer).body(json));
            sql.commit();
        }
        return id;
    }

    /** Asks billing for an order that has just committed. Billing may be unavailable, but must never lack the order. */
    private void readInBilling(String id) throws SQLException, InterruptedException {
        try {
            Position position = sync.position(CaptureSet.of("shop", pool));
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create(billing + "/orders/" + id))
                            .header("Ratis-Kv-Position", position.toString())
                            .timeout(Duration.ofSeconds(30))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200 && response.statusCode() != 503) {
                throw new IllegalStateException("billing has a wrong state for order " + id + ": " + response.body());
            }
            System.out.println((response.statusCode() == 200 ? "read in billing: " : "not read: ") + response.body());
        } catch (SyncException | SQLException | IOException e) { // The order has committed nevertheless.
            System.out.println("not read: " + e);
        }
    }

    private static void execute(Connection sql, String text, Object... parameters) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(text)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            statement.executeUpdate();
        }
    }

    public static void main(String[] arguments) throws SQLException, InterruptedException {
        HikariDataSource pool = new HikariDataSource(); // any connection pool works
        pool.setJdbcUrl(arguments[0]);
        try (pool;
                KvClient store =
                        KvClient.builder().endpoints(arguments[1].split(",")).build();
                Outbox outbox = Outbox.of(store, "orders", pool);
                TableSync sync = TableSync.of(store)) {
            OrderService service = new OrderService(pool, outbox, sync, arguments[2]);
            Random random = new Random();
            while (true) { // in place of requests from customers
                String id =
                        service.placeOrder(random.nextInt(1, 101), BigDecimal.valueOf(random.nextInt(100, 10_000), 2));
                if (random.nextInt(10) == 0) {
                    service.readInBilling(id);
                }
                Thread.sleep(25);
            }
        }
    }
}
