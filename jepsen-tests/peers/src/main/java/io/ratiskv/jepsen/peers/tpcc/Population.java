package io.ratiskv.jepsen.peers.tpcc;

import io.ratiskv.jepsen.peers.tpcc.Row.Customer;
import io.ratiskv.jepsen.peers.tpcc.Row.District;
import io.ratiskv.jepsen.peers.tpcc.Row.Item;
import io.ratiskv.jepsen.peers.tpcc.Row.Line;
import io.ratiskv.jepsen.peers.tpcc.Row.NewOrder;
import io.ratiskv.jepsen.peers.tpcc.Row.Order;
import io.ratiskv.jepsen.peers.tpcc.Row.Payment;
import io.ratiskv.jepsen.peers.tpcc.Row.Stock;
import io.ratiskv.jepsen.peers.tpcc.Row.Warehouse;
import io.ratiskv.jepsen.peers.tpcc.Shop.CustomerQuery;
import io.ratiskv.jepsen.peers.tpcc.Shop.OrderedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Generates the initial rows, and draws the inputs of transactions from them. Not thread-safe. The population is
 * smaller than that of TPC-C, which has 3,000 customers per district and 100,000 items.
 */
final class Population {
    static final int DISTRICTS = 10;

    private static final long FIRST_PAYMENT = 1_000;

    /** The size of a population. Each district has this number of customers, and each of them has one order. */
    record Size(int warehouses, int customers, int items) {
        static final Size TINY = new Size(2, 6, 100);

        int deliveredPerDistrict() {
            return customers * 7 / 10;
        }

        int lastNames() {
            return customers / 3;
        }
    }

    private final Size size;
    private final SplittableRandom random;

    Population(Size size, long seed) {
        this.size = size;
        this.random = new SplittableRandom(seed);
    }

    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (int i = 1; i <= size.items(); i++) {
            rows.add(new Item(i, text(20), uniform(100, 10_000), text(40)));
        }
        long districtYtd = FIRST_PAYMENT * size.customers();
        for (int w = 1; w <= size.warehouses(); w++) {
            rows.add(new Warehouse(w, text(8), uniform(0, 2_000), DISTRICTS * districtYtd));
            for (int i = 1; i <= size.items(); i++) {
                rows.add(new Stock(w, i, uniform(10, 100), 0, 0, 0, text(280)));
            }
            for (int d = 1; d <= DISTRICTS; d++) {
                rows.add(new District(w, d, text(8), uniform(0, 2_000), districtYtd, size.customers() + 1));
                for (int c = 1; c <= size.customers(); c++) {
                    addCustomer(rows, w, d, c);
                }
            }
        }
        return rows;
    }

    private void addCustomer(List<Row> rows, int w, int d, int c) {
        String last = "N" + (c % size.lastNames());
        rows.add(new Customer(
                w,
                d,
                c,
                last,
                text(12),
                percent(10),
                uniform(0, 5_000),
                -FIRST_PAYMENT,
                FIRST_PAYMENT,
                1,
                0,
                text(400)));
        rows.add(new Payment(w, d, w, d, c, FIRST_PAYMENT, text(20)));
        int o = size.customers() + 1 - c;
        boolean isNew = o > size.deliveredPerDistrict();
        int lines = uniform(5, 15);
        rows.add(new Order(w, d, o, c, 1, isNew ? 0 : uniform(1, 10), lines));
        if (isNew) {
            rows.add(new NewOrder(w, d, o));
        }
        for (int n = 1; n <= lines; n++) {
            long amount = isNew ? uniform(1, 999_999) : 0;
            rows.add(new Line(w, d, o, n, uniform(1, size.items()), w, 5, amount, isNew ? 0 : 1, text(24)));
        }
    }

    /** Draws the items of an order. One order in 100 includes an item that does not exist. */
    List<OrderedItem> orderedItems(int w) {
        Set<Integer> items = new TreeSet<>(); // The order avoids deadlocks in PostgreSQL.
        if (percent(1)) {
            items.add(size.items() + 1);
        }
        int count = uniform(5, 15);
        while (items.size() < count) {
            items.add(skewed(1_023, 1, size.items()));
        }
        return items.stream()
                .map(i -> new OrderedItem(i, percent(1) ? otherWarehouse(w) : w, uniform(1, 10)))
                .toList();
    }

    int district() {
        return uniform(1, DISTRICTS);
    }

    int customer() {
        return skewed(31, 1, size.customers());
    }

    CustomerQuery customerOf(int w, int d) {
        return new CustomerQuery(w, d, customer(), percent(60) ? "N" + skewed(7, 0, size.lastNames() - 1) : null);
    }

    CustomerQuery payerAt(int w, int d) {
        return percent(85) ? customerOf(w, d) : customerOf(otherWarehouse(w), district());
    }

    /** Both bounds are inclusive. */
    int uniform(int low, int high) {
        return random.nextInt(low, high + 1);
    }

    private boolean percent(int probability) {
        return random.nextInt(100) < probability;
    }

    /** The non-uniform distribution of TPC-C. */
    private int skewed(int mask, int low, int high) {
        return (uniform(0, mask) | uniform(low, high)) % (high - low + 1) + low;
    }

    private int otherWarehouse(int w) {
        return size.warehouses() == 1 ? w : (w + uniform(0, size.warehouses() - 2)) % size.warehouses() + 1;
    }

    private String text(int length) {
        return new String(random.ints(length, 'a', 'z' + 1).toArray(), 0, length);
    }
}
