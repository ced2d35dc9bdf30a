package io.ratiskv.applications;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.OrderedKeys;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.Page;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TypedKv;
import io.ratiskv.spring.KvJson;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The examples of docs/develop/modeling.md. {@link ModelingIT} runs them with Jackson 2 and 3. */
final class ModelingGuide {
    record Customer(
            String id,
            String email,
            String city,
            @JsonAnySetter @JsonAnyGetter Map<String, Object> otherFields) {
        Customer movedTo(String newCity) {
            return new Customer(id, email, newCity, otherFields);
        }
    }

    record Order(long number, String item) {}

    private final KvClient db;
    private final KvJson mapper;
    private final TypedKv<String, Customer> customers;
    private final TypedKv<String, String> ids;
    private final TypedKv<String, Order> orders;

    ModelingGuide(KvClient db, KvJson mapper) {
        this.db = db;
        this.mapper = mapper;
        customers = db.view(Codec.TEXT, json(Customer.class)).withPrefix("customers/");
        ids = db.view(Codec.TEXT, Codec.TEXT);
        orders = db.view(Codec.TEXT, json(Order.class));
    }

    private <T> Codec<T> json(Class<T> type) {
        return mapper.codec(type);
    }

    void register(Customer customer) {
        db.transactWithoutResult(tx -> {
            if (!customers.in(tx).putIfAbsent(customer.id(), customer)) {
                throw new IllegalArgumentException("the ID is taken");
            }
            index(tx, customer, Optional.empty());
        });
    }

    Customer update(String id, UnaryOperator<Customer> change) {
        return db.transact(tx -> {
            TypedKv.Entry<String, Customer> before = customers.in(tx).entry(id).orElseThrow();
            Customer after = change.apply(before.value());
            unindex(tx, before.value());
            index(tx, after, before.expiresAt());
            customers.in(tx).putKeepingLease(id, after);
            return after;
        });
    }

    private void index(Transaction tx, Customer customer, Optional<Instant> expiry) {
        String byEmail = "by-email/" + customer.email();
        if (tx.get(byEmail).isPresent()) {
            throw new IllegalArgumentException("the email address is taken");
        }
        for (String key : List.of(byEmail, cityKey(customer))) {
            Put put = Put.of(key, customer.id());
            tx.put(expiry.map(end -> put.withTtl(timeUntil(end))).orElse(put));
        }
    }

    private static Duration timeUntil(Instant end) {
        return Duration.ofMillis(Math.max(1, Instant.now().until(end, ChronoUnit.MILLIS)));
    }

    private void unindex(Transaction tx, Customer customer) {
        tx.delete("by-email/" + customer.email());
        tx.delete(cityKey(customer));
    }

    private static String cityKey(Customer customer) {
        return OrderedKeys.of("by-city", customer.city(), customer.id());
    }

    Optional<Customer> withEmail(String email) {
        return db.transact(tx -> ids.in(tx).get("by-email/" + email).flatMap(customers.in(tx)::get));
    }

    Page<Customer> inCity(String city, @Nullable String cursor) {
        Range range = Range.prefix(OrderedKeys.prefix("by-city", city)).limit(20);
        return db.transact(tx -> {
            Page<String> page = ids.in(tx).page(range.afterCursor(cursor)).map(TypedKv.Entry::value);
            Map<String, Customer> found = customers.in(tx).getAll(page.items());
            return new Page<>(List.copyOf(found.values()), page.nextCursor());
        });
    }

    static String orderKey(String customerId, long number) {
        return OrderedKeys.of("orders", customerId, number);
    }

    Page<Order> newestOrders(String customerId, @Nullable String cursor) {
        String prefix = OrderedKeys.prefix("orders", customerId);
        Range newest = Range.prefix(prefix).descending().limit(10);
        return orders.page(newest.afterCursor(cursor)).map(TypedKv.Entry::value);
    }

    void declareQueues() {
        db.queues().declare(QueueSpec.of("shipping"));
    }

    boolean buy(String customerId, String item) {
        Order order = new Order(db.add("counters/orders", 1).value(), item);
        try {
            return db.transact(tx -> {
                tx.add(Add.of("stock/" + item, -1).atLeast(0));
                orders.in(tx).put(orderKey(customerId, order.number()), order);
                tx.send(Message.to("shipping").body(orderKey(customerId, order.number())));
                return true;
            });
        } catch (OutOfBoundsException soldOut) {
            return false;
        }
    }

    void logIn(String token, String customerId) {
        ids.put("sessions/" + token, customerId, Duration.ofMinutes(30));
    }

    Optional<String> resume(String token, Instant now) {
        String key = "sessions/" + token;
        Optional<KeyValue> session = db.get(key);
        if (session.isPresent() && !outlives(session.get(), now.plus(Duration.ofMinutes(25)))) {
            long seen = session.get().modRevision();
            Put renewal = Put.touch(Bytes.of(key)).withTtl(Duration.ofMinutes(30));
            db.txn(Txn.when(Compare.modRevision(key).equalTo(seen)).then(renewal));
        }
        return session.map(KeyValue::valueText);
    }

    private static boolean outlives(KeyValue session, Instant time) {
        return session.expiresAt().filter(time::isBefore).isPresent();
    }

    boolean mayTryPassword(String customerId) {
        Add attempt = Add.of("attempts/" + customerId, 1).withWindow(Duration.ofMinutes(1));
        return db.add(attempt).value() <= 5;
    }
}
