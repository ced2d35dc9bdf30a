package io.ratiskv.jepsen.peers.tpcc;

import io.ratiskv.jepsen.peers.tpcc.Row.Customer;
import io.ratiskv.jepsen.peers.tpcc.Row.District;
import io.ratiskv.jepsen.peers.tpcc.Row.Line;
import io.ratiskv.jepsen.peers.tpcc.Row.NewOrder;
import io.ratiskv.jepsen.peers.tpcc.Row.Order;
import io.ratiskv.jepsen.peers.tpcc.Row.Payment;
import io.ratiskv.jepsen.peers.tpcc.Row.Stock;
import io.ratiskv.jepsen.peers.tpcc.Row.Warehouse;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Checks the consistency conditions of TPC-C, and that the stock and the number of rows agree with the calls. */
final class Conditions {
    private final Population.Size size;
    private final List<District> districts;
    private final List<Customer> customers;
    private final List<Payment> payments;
    private final List<Order> orders;
    private final List<NewOrder> newOrders;
    private final List<Line> lines;
    private final Set<String> violated = new TreeSet<>();

    private Conditions(Shop shop, Population.Size size) throws SQLException {
        this.size = size;
        districts = shop.all(District.class);
        customers = shop.all(Customer.class);
        payments = shop.all(Payment.class);
        orders = shop.all(Order.class);
        newOrders = shop.all(NewOrder.class);
        lines = shop.all(Line.class);
    }

    /** Returns the conditions that do not hold after the calls of the terminals. */
    static Set<String> violated(Shop shop, Population.Size size, Terminals terminals) throws SQLException {
        Conditions conditions = new Conditions(shop, size);
        conditions.checkWarehouses(shop.all(Warehouse.class));
        conditions.checkDistricts();
        conditions.checkOrders();
        conditions.checkCustomers();
        conditions.checkStock(shop.all(Stock.class));
        conditions.checkCalls(terminals);
        return conditions.violated;
    }

    private void checkWarehouses(List<Warehouse> warehouses) {
        Groups totals = group(districts, row -> List.of(row.w()), District::ytd);
        Groups paid = group(payments, row -> List.of(row.w()), Payment::amount);
        for (Warehouse warehouse : warehouses) {
            List<Integer> id = List.of(warehouse.w());
            check("a warehouse's total is that of its districts", warehouse.ytd() == totals.sum(id));
            check("a warehouse's total is that of its payments", warehouse.ytd() == paid.sum(id));
        }
    }

    private void checkDistricts() {
        Groups paid = group(payments, row -> List.of(row.w(), row.d()), Payment::amount);
        Groups numbers = group(orders, row -> List.of(row.w(), row.d()), Order::o);
        Groups newNumbers = group(newOrders, row -> List.of(row.w(), row.d()), NewOrder::o);
        Groups orderedLines = group(orders, row -> List.of(row.w(), row.d()), Order::lines);
        Groups storedLines = group(lines, row -> List.of(row.w(), row.d()), row -> 1);
        Groups deliveries = group(customers, row -> List.of(row.w(), row.d()), Customer::deliveries);
        for (District district : districts) {
            List<Integer> id = List.of(district.w(), district.d());
            LongSummaryStatistics all = numbers.of(id);
            LongSummaryStatistics open = newNumbers.of(id);
            check("a district's total is that of its payments", district.ytd() == paid.sum(id));
            check("the next order number follows the last", district.next() == all.getMax() + 1);
            check(
                    "the new orders are the latest, without gaps",
                    open.getCount() == 0
                            || (open.getMax() == all.getMax() && open.getMax() - open.getMin() + 1 == open.getCount()));
            check("a district has the lines of its orders", orderedLines.sum(id) == storedLines.sum(id));
            check(
                    "customers have counted each delivery",
                    all.getCount() - open.getCount() == size.deliveredPerDistrict() + deliveries.sum(id));
        }
    }

    private void checkOrders() {
        Set<NewOrder> open = new HashSet<>(newOrders);
        Groups delivered = group(lines, Conditions::orderOf, row -> row.delivered() == 0 ? 0 : 1);
        for (Order order : orders) {
            LongSummaryStatistics own = delivered.of(List.of(order.w(), order.d(), order.o()));
            boolean isNew = order.carrier() == 0;
            check(
                    "an order is new until it has a carrier",
                    isNew == open.contains(new NewOrder(order.w(), order.d(), order.o())));
            check("an order has all its lines", own.getCount() == order.lines());
            check("lines are delivered with their order", own.getSum() == (isNew ? 0 : order.lines()));
        }
    }

    private void checkCustomers() {
        Groups delivered = group(lines, Conditions::orderOf, row -> row.delivered() == 0 ? 0 : row.amount());
        Groups billed = group(
                orders,
                row -> List.of(row.w(), row.d(), row.c()),
                row -> delivered.sum(List.of(row.w(), row.d(), row.o())));
        Groups paid = group(payments, row -> List.of(row.customerW(), row.customerD(), row.c()), Payment::amount);
        for (Customer customer : customers) {
            List<Integer> id = List.of(customer.w(), customer.d(), customer.c());
            check("a balance is deliveries minus payments", customer.balance() == billed.sum(id) - paid.sum(id));
            check("a customer's total is that of the payments", customer.paid() == paid.sum(id));
        }
    }

    private void checkStock(List<Stock> stock) {
        long taken = stock.stream().mapToLong(Stock::ytd).sum();
        long ordered = lines.stream()
                .filter(line -> line.o() > size.customers())
                .mapToLong(Line::quantity)
                .sum();
        check("the stock has supplied what was ordered", taken == ordered);
    }

    /** A failed call may have taken effect. */
    private void checkCalls(Terminals terminals) {
        long initial = 2L * size.warehouses() * Population.DISTRICTS * size.customers();
        long surplus = (long) orders.size() + payments.size() - initial - terminals.acknowledged();
        check("each acknowledged call took effect once", surplus >= 0 && surplus <= terminals.failed());
    }

    private void check(String condition, boolean holds) {
        if (!holds) {
            violated.add(condition);
        }
    }

    private static List<Integer> orderOf(Line line) {
        return List.of(line.w(), line.d(), line.o());
    }

    private static <T> Groups group(List<T> rows, Function<T, List<Integer>> id, ToLongFunction<T> value) {
        return new Groups(rows.stream().collect(Collectors.groupingBy(id, Collectors.summarizingLong(value))));
    }

    private record Groups(Map<List<Integer>, LongSummaryStatistics> byId) {
        LongSummaryStatistics of(List<Integer> id) {
            return byId.getOrDefault(id, new LongSummaryStatistics());
        }

        long sum(List<Integer> id) {
            return of(id).getSum();
        }
    }
}
