package io.ratiskv.jepsen.peers.tpcc;

import com.google.gson.Gson;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.OrderedKeys;
import io.ratiskv.client.Page;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TypedKv;
import io.ratiskv.client.TypedTransaction;
import io.ratiskv.jepsen.peers.tpcc.Row.Customer;
import io.ratiskv.jepsen.peers.tpcc.Row.District;
import io.ratiskv.jepsen.peers.tpcc.Row.Item;
import io.ratiskv.jepsen.peers.tpcc.Row.Line;
import io.ratiskv.jepsen.peers.tpcc.Row.NewOrder;
import io.ratiskv.jepsen.peers.tpcc.Row.Order;
import io.ratiskv.jepsen.peers.tpcc.Row.Payment;
import io.ratiskv.jepsen.peers.tpcc.Row.Stock;
import io.ratiskv.jepsen.peers.tpcc.Row.Warehouse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The shop on ratis-kv, modeled as the manual advises: rows as JSON, keys as indexes, and a key of its own for each
 * frequently updated number. A transaction reads together all keys that it can already name.
 */
final class KvShop implements Shop, AutoCloseable {
    private static final Gson JSON = new Gson();

    /** A row has up to three keys, and a transaction up to 4,096 operations. */
    private static final int ROWS_PER_LOAD = 1_000;

    private static final Duration LOAD_DEADLINE = Duration.ofMinutes(1);

    private final KvClient client;
    private final Kv db;

    KvShop(String endpoints) {
        client = KvClient.builder()
                .endpoints(endpoints.split(",", -1))
                .observer(operation -> {
                    CallCost.countRoundTrip();
                    return (attempts, failure) -> {};
                })
                .build();
        db = client.withDeadline(DEADLINE);
    }

    @Override
    public OptionalLong newOrder(int w, int d, int c, List<OrderedItem> items) {
        String next = key("next", w, d);
        List<String> itemKeys =
                items.stream().map(item -> key("Item", item.i())).toList();
        List<String> stockKeys = items.stream()
                .map(item -> key("Stock", item.supplier(), item.i()))
                .toList();
        return db.transact(tx -> {
            CallCost.countAttempt();
            Supplier<Integer> number = start(tx, Integer.class, next);
            Supplier<Warehouse> warehouse = start(tx, Warehouse.class, key("Warehouse", w));
            Supplier<District> district = start(tx, District.class, key("District", w, d));
            // The discount never changes, so a payment by this customer need not conflict.
            Supplier<Customer> customer = start(tx.peeking(), Customer.class, key("Customer", w, d, c));
            List<Supplier<Stock>> stocks =
                    stockKeys.stream().map(key -> start(tx, Stock.class, key)).toList();
            List<Item> catalog = getAll(tx, Item.class, itemKeys);
            if (catalog.size() < items.size()) {
                return OptionalLong.empty();
            }
            int o = number.get();
            view(tx, Integer.class).put(next, o + 1);
            insert(tx, new Order(w, d, o, c, System.currentTimeMillis(), 0, items.size()));
            insert(tx, new NewOrder(w, d, o));
            long total = 0;
            for (int n = 0; n < items.size(); n++) {
                int quantity = items.get(n).quantity();
                long amount = quantity * catalog.get(n).price();
                Stock stock = stocks.get(n).get();
                put(tx, stock.afterOrder(quantity, w));
                insert(tx, new Line(w, d, o, n + 1, stock.i(), stock.w(), quantity, amount, 0, stock.infoFor(d)));
                total += amount;
            }
            int tax = warehouse.get().tax() + district.get().tax();
            return OptionalLong.of(Shop.total(total, customer.get().discount(), tax));
        });
    }

    @Override
    public long payment(int w, int d, CustomerQuery customer, long amount) {
        return db.transact(tx -> {
            CallCost.countAttempt();
            Supplier<Warehouse> warehouse = start(tx, Warehouse.class, key("Warehouse", w));
            Supplier<District> district = start(tx, District.class, key("District", w, d));
            Customer payer = find(tx, customer).afterPayment(amount);
            put(tx, payer);
            tx.add(key("ytd", w), amount);
            tx.add(key("ytd", w, d), amount);
            String names = warehouse.get().name() + " " + district.get().name();
            insert(tx, new Payment(w, d, payer.w(), payer.d(), payer.c(), amount, names));
            return payer.balance();
        });
    }

    @Override
    public long orderStatus(CustomerQuery customer) {
        int w = customer.w();
        int d = customer.d();
        return db.transact(tx -> {
            CallCost.countAttempt();
            Range latest = below("by-customer", w, d, find(tx, customer).c())
                    .descending()
                    .limit(1);
            int o = list(tx, Integer.class, latest).get(0);
            Supplier<List<Line>> lines = startList(tx, Line.class, below("Line", w, d, o));
            return get(tx, Order.class, key("Order", w, d, o)).carrier()
                    + lines.get().size();
        });
    }

    @Override
    public long delivery(int w, int carrier) {
        return db.transact(tx -> {
            CallCost.countAttempt();
            List<Supplier<List<NewOrder>>> heads = IntStream.rangeClosed(1, Population.DISTRICTS)
                    .mapToObj(d -> startList(
                            tx, NewOrder.class, below("NewOrder", w, d).limit(1)))
                    .toList();
            List<NewOrder> oldest =
                    heads.stream().flatMap(head -> head.get().stream()).toList();
            List<String> orderKeys = oldest.stream()
                    .map(row -> key("Order", w, row.d(), row.o()))
                    .toList();
            List<Supplier<List<Line>>> lines = oldest.stream()
                    .map(row -> startList(tx, Line.class, below("Line", w, row.d(), row.o())))
                    .toList();
            List<Order> orders = getAll(tx, Order.class, orderKeys);
            List<String> customerKeys = orders.stream()
                    .map(row -> key("Customer", w, row.d(), row.c()))
                    .toList();
            List<Customer> customers = getAll(tx, Customer.class, customerKeys);
            long now = System.currentTimeMillis();
            for (int n = 0; n < oldest.size(); n++) {
                tx.delete(keyOf(oldest.get(n)));
                put(tx, orders.get(n).deliveredBy(carrier));
                long total = 0;
                for (Line line : lines.get(n).get()) {
                    put(tx, line.deliveredAt(now));
                    total += line.amount();
                }
                put(tx, customers.get(n).afterDelivery(total));
            }
            return oldest.size();
        });
    }

    @Override
    public long stockLevel(int w, int d, int threshold) {
        return db.transact(tx -> {
            CallCost.countAttempt();
            int next = get(tx, Integer.class, key("next", w, d));
            Range recent = Range.between(key("Line", w, d, next - RECENT_ORDERS), key("Line", w, d, next));
            List<String> keys = list(tx, Line.class, recent).stream()
                    .map(line -> key("Stock", w, line.i()))
                    .toList();
            return getAll(tx, Stock.class, keys).stream()
                    .filter(stock -> stock.quantity() < threshold)
                    .count();
        });
    }

    private static Customer find(Transaction tx, CustomerQuery query) {
        int c = query.c();
        String last = query.last();
        if (last != null) {
            List<Integer> named = list(tx, Integer.class, below("by-name", query.w(), query.d(), last));
            c = named.get((named.size() - 1) / 2);
        }
        return get(tx, Customer.class, key("Customer", query.w(), query.d(), c));
    }

    @Override
    public void load(List<Row> rows) {
        for (int from = 0; from < rows.size(); from += ROWS_PER_LOAD) {
            List<Row> part = rows.subList(from, Math.min(rows.size(), from + ROWS_PER_LOAD));
            client.withDeadline(LOAD_DEADLINE).transactWithoutResult(tx -> part.forEach(row -> insert(tx, row)));
        }
    }

    @Override
    public <T extends Row> List<T> all(Class<T> table) {
        try (Stream<TypedKv.Entry<String, T>> entries =
                db.view(Codec.TEXT, json(table)).scan(below(table.getSimpleName()))) {
            return entries.map(entry -> table.cast(withCurrentNumbers(entry.value())))
                    .toList();
        }
    }

    private Row withCurrentNumbers(Row row) {
        if (row instanceof Warehouse r) {
            return new Warehouse(r.w(), r.name(), r.tax(), number("ytd", r.w()));
        }
        if (row instanceof District r) {
            int next = (int) number("next", r.w(), r.d());
            return new District(r.w(), r.d(), r.name(), r.tax(), number("ytd", r.w(), r.d()), next);
        }
        return row;
    }

    private long number(Object... parts) {
        return db.view(Codec.TEXT, Codec.DECIMAL).get(key(parts)).orElseThrow();
    }

    /** Writes a new row with its index keys and its separate numbers. */
    private static void insert(Transaction tx, Row row) {
        put(tx, row);
        if (row instanceof Warehouse r) {
            tx.add(key("ytd", r.w()), r.ytd());
        } else if (row instanceof District r) {
            tx.add(key("ytd", r.w(), r.d()), r.ytd());
            tx.add(key("next", r.w(), r.d()), r.next());
        } else if (row instanceof Customer r) {
            view(tx, Integer.class).put(key("by-name", r.w(), r.d(), r.last(), r.first(), r.c()), r.c());
        } else if (row instanceof Order r) {
            view(tx, Integer.class).put(key("by-customer", r.w(), r.d(), r.c(), r.o()), r.o());
        }
    }

    private static String keyOf(Row row) {
        return switch (row) {
            case Line r -> key("Line", r.w(), r.d(), r.o(), r.n());
            case Stock r -> key("Stock", r.w(), r.i());
            case Customer r -> key("Customer", r.w(), r.d(), r.c());
            case Order r -> key("Order", r.w(), r.d(), r.o());
            case NewOrder r -> key("NewOrder", r.w(), r.d(), r.o());
            case Item r -> key("Item", r.i());
            case District r -> key("District", r.w(), r.d());
            case Warehouse r -> key("Warehouse", r.w());
            default -> key("Payment", UUID.randomUUID().toString());
        };
    }

    private static String key(Object... parts) {
        return OrderedKeys.of(parts);
    }

    private static Range below(Object... parts) {
        return Range.prefix(OrderedKeys.prefix(parts));
    }

    private static void put(Transaction tx, Row row) {
        view(tx, Row.class).put(keyOf(row), row);
    }

    private static <T> T get(Transaction tx, Class<T> type, String key) {
        return view(tx, type).get(key).orElseThrow();
    }

    private static <T> List<T> getAll(Transaction tx, Class<T> type, List<String> keys) {
        return List.copyOf(view(tx, type).getAll(keys).values());
    }

    private static <T> List<T> list(Transaction tx, Class<T> type, Range range) {
        return view(tx, type).page(range).map(TypedKv.Entry::value).items();
    }

    /** Starts a read, which shares the round trip of the next one that the transaction waits for. */
    private static <T> Supplier<T> start(Transaction tx, Class<T> type, String key) {
        CompletableFuture<Optional<T>> read = view(tx, type).getAsync(key);
        return () -> read.join().orElseThrow();
    }

    private static <T> Supplier<List<T>> startList(Transaction tx, Class<T> type, Range range) {
        CompletableFuture<Page<TypedKv.Entry<String, T>>> read = view(tx, type).pageAsync(range);
        return () -> read.join().map(TypedKv.Entry::value).items();
    }

    private static <T> TypedTransaction<String, T> view(Transaction tx, Class<T> type) {
        return tx.view(Codec.TEXT, json(type));
    }

    private static <T> Codec<T> json(Class<T> type) {
        return Codec.of(
                value -> Codec.TEXT.encode(JSON.toJson(value)), bytes -> JSON.fromJson(Codec.TEXT.decode(bytes), type));
    }

    @Override
    public void close() {
        client.close();
    }
}
