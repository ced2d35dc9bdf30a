package io.ratiskv.jepsen.peers.tpcc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The five transactions of TPC-C on one store. Each is retried after conflicts for up to {@link #DEADLINE}, and counts
 * its work in the calling thread's {@link CallCost}. Thread-safe.
 */
interface Shop {
    Duration DEADLINE = Duration.ofSeconds(10);

    /** The number of a district's latest orders that {@link #stockLevel} examines. */
    int RECENT_ORDERS = 20;

    record OrderedItem(int i, int supplier, int quantity) {}

    /** Selects the middle one of the customers with a last name, or customer {@code c} if the name is null. */
    record CustomerQuery(int w, int d, int c, @Nullable String last) {}

    /**
     * Enters an order of distinct items, which are in ascending order. Returns its total, or nothing if an item does not
     * exist and the order has no effect.
     */
    OptionalLong newOrder(int w, int d, int c, List<OrderedItem> items) throws SQLException;

    /** Records a payment, and returns the customer's new balance. */
    long payment(int w, int d, CustomerQuery customer, long amount) throws SQLException;

    /** Reads a customer and the latest order with its lines, and returns its carrier plus the number of lines. */
    long orderStatus(CustomerQuery customer) throws SQLException;

    /** Delivers the oldest new order of each district, and returns their number. */
    long delivery(int w, int carrier) throws SQLException;

    /** Counts the recently ordered items whose stock is below the threshold. */
    long stockLevel(int w, int d, int threshold) throws SQLException;

    /** Fills the empty store. */
    void load(List<Row> rows) throws SQLException;

    /** Reads a whole table, while no transaction runs. */
    <T extends Row> List<T> all(Class<T> table) throws SQLException;

    static long total(long amount, int discount, int tax) {
        return amount * (Row.RATE_SCALE - discount) * (Row.RATE_SCALE + tax) / Row.RATE_SCALE / Row.RATE_SCALE;
    }
}
