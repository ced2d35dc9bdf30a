package io.ratiskv.jepsen.peers.tpcc;

/**
 * A row of one of the nine tables. As in TPC-C, {@code w}, {@code d}, {@code c}, {@code o} and {@code i} are the numbers
 * of a warehouse, district, customer, order and item, and {@code ytd} is a total for the year to date. Money is in
 * cents, and rates are in parts of {@link #RATE_SCALE}.
 */
sealed interface Row {
    int RATE_SCALE = 10_000;

    record Warehouse(int w, String name, int tax, long ytd) implements Row {}

    record District(int w, int d, String name, int tax, long ytd, int next) implements Row {}

    record Customer(
            int w,
            int d,
            int c,
            String last,
            String first,
            boolean badCredit,
            int discount,
            long balance,
            long paid,
            int payments,
            int deliveries,
            String data)
            implements Row {
        Customer afterPayment(long amount) {
            String noted = badCredit ? (amount + " " + data).substring(0, data.length()) : data;
            return new Customer(
                    w,
                    d,
                    c,
                    last,
                    first,
                    badCredit,
                    discount,
                    balance - amount,
                    paid + amount,
                    payments + 1,
                    deliveries,
                    noted);
        }

        Customer afterDelivery(long amount) {
            return new Customer(
                    w, d, c, last, first, badCredit, discount, balance + amount, paid, payments, deliveries + 1, data);
        }
    }

    /** A payment at one district, by a customer who may belong to another. */
    record Payment(int w, int d, int customerW, int customerD, int c, long amount, String data) implements Row {}

    /** An order, whose carrier is 0 until it is delivered. */
    record Order(int w, int d, int o, int c, long entered, int carrier, int lines) implements Row {
        Order deliveredBy(int newCarrier) {
            return new Order(w, d, o, c, entered, newCarrier, lines);
        }
    }

    /** Marks an order that is not delivered yet. */
    record NewOrder(int w, int d, int o) implements Row {}

    /** Line {@code n} of an order, whose time of delivery is 0 until then. */
    record Line(int w, int d, int o, int n, int i, int supplier, int quantity, long amount, long delivered, String info)
            implements Row {
        Line deliveredAt(long millis) {
            return new Line(w, d, o, n, i, supplier, quantity, amount, millis, info);
        }
    }

    record Item(int i, String name, long price, String data) implements Row {}

    record Stock(int w, int i, int quantity, int ytd, int orders, int remote, String info) implements Row {
        /** Takes items, and restocks by the rule of TPC-C. */
        Stock afterOrder(int taken, int orderingWarehouse) {
            int left = quantity - taken;
            return new Stock(
                    w,
                    i,
                    left < 10 ? left + 91 : left,
                    ytd + taken,
                    orders + 1,
                    remote + (orderingWarehouse == w ? 0 : 1),
                    info);
        }

        String infoFor(int d) {
            return info.substring(24 * d, 24 * (d + 1));
        }
    }
}
