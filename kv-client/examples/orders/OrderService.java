import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.sync.Outbox;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Random;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;

/**
 * An order service with its own database. It stores each order and sends a message about it in one local transaction.
 * It keeps taking orders while the store or the billing service is unavailable.
 *
 * <p>Arguments: database URL, member addresses of the store.
 */
@NullMarked
@SuppressWarnings("DefaultPackage") // a single-file program
public final class OrderService {
    private final DataSource pool;
    private final Outbox outbox;

    private OrderService(DataSource pool, Outbox outbox) {
        this.pool = pool;
        this.outbox = outbox;
    }

    private void placeOrder(int customer, BigDecimal amount) throws SQLException {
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
                Outbox outbox = Outbox.of(store, "orders", pool)) {
            OrderService service = new OrderService(pool, outbox);
            Random random = new Random();
            while (true) { // in place of requests from customers
                service.placeOrder(random.nextInt(1, 101), BigDecimal.valueOf(random.nextInt(100, 10_000), 2));
                Thread.sleep(25);
            }
        }
    }
}
