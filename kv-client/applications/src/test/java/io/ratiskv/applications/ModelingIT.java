package io.ratiskv.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.applications.ModelingGuide.Customer;
import io.ratiskv.applications.ModelingGuide.Order;
import io.ratiskv.client.Add;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Page;
import io.ratiskv.client.Put;
import io.ratiskv.client.recipes.AtomicCounter;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvTemplate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the examples of docs/develop/modeling.md with the mapper of this module's Boot. */
class ModelingIT extends SharedCluster {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class, JacksonAutoConfiguration.class))
            .withPropertyValues("ratis-kv.endpoints=" + String.join(",", cluster.endpoints()))
            .withPropertyValues("spring.jackson.deserialization.use-big-decimal-for-floats=true");

    private void withGuide(KvClient db, Consumer<ModelingGuide> test) {
        application.run(context -> test.accept(new ModelingGuide(db, context.getBean(KvJson.class))));
    }

    @Test
    void indexes_follow_their_record_and_a_duplicate_changes_nothing(KvClient db) {
        withGuide(db, shop -> {
            Customer ann = new Customer("1", "ann@example.com", "Biel/Bienne", Map.of());
            shop.register(ann);
            assertThatThrownBy(() -> shop.register(new Customer("2", ann.email(), "Bern", Map.of())))
                    .hasMessage("the email address is taken");
            assertThat(db.get("customers/2")).isEmpty();
            assertThat(shop.inCity("Biel", null).items()).isEmpty();
            assertThat(shop.inCity("Biel/Bienne", null).items()).containsExactly(ann);

            Customer moved = shop.update("1", customer -> customer.movedTo("Bern"));

            assertThat(shop.inCity("Biel/Bienne", null).items()).isEmpty();
            assertThat(shop.inCity("Bern", null).items()).containsExactly(moved);
            assertThat(shop.withEmail(ann.email())).contains(moved);
        });
    }

    @Test
    void an_older_instance_keeps_the_fields_of_a_newer_one(KvClient db) {
        String tier = "\"tier\":{\"level\":2,\"credit\":12345678901234567.89,\"rate\":1.10}";
        db.put("customers/3", "{\"id\":\"3\",\"email\":\"c@example.com\",\"city\":\"Rome\"," + tier + "}");

        withGuide(db, shop -> shop.update("3", customer -> customer.movedTo("Pisa")));

        assertThat(db.get("customers/3").orElseThrow().valueText())
                .contains("\"city\":\"Pisa\"", tier)
                .doesNotContain("otherFields");
    }

    @Test
    void concurrent_buyers_get_exactly_the_stock_and_their_orders_are_listed_newest_first(KvClient db) {
        db.add("stock/pear", 12);
        withGuide(db, shop -> {
            shop.declareQueues();
            assertThat(IntStream.range(0, 20).parallel().filter(i -> shop.buy("4", "pear")))
                    .hasSize(12);

            assertThat(db.queues().peek("shipping", 0, 20)).hasSize(12);
            Page<Order> first = shop.newestOrders("4", null);
            Page<Order> second = shop.newestOrders("4", first.nextCursor().orElseThrow());
            assertThat(first.items()).hasSize(10).map(order -> -order.number()).isSorted();
            assertThat(second.items())
                    .hasSize(2)
                    .allMatch(order -> order.number() < first.items().get(9).number());
            assertThat(second.nextCursor()).isEmpty();
        });
    }

    @Test
    void sessions_and_attempts_have_a_time_to_live(KvClient db) {
        withGuide(db, shop -> {
            shop.logIn("token", "5");
            Instant due = expiry(db, "sessions/token");
            assertThat(shop.resume("token", Instant.now())).contains("5");
            assertThat(db.get("sessions/token").orElseThrow().version()).isEqualTo(1);
            assertThat(shop.resume("token", due.minusSeconds(60))).contains("5");
            assertThat(db.get("sessions/token").orElseThrow().version()).isEqualTo(2);
            assertThat(shop.resume("unknown", Instant.now())).isEmpty();
            db.put("attempts/5", "0");
            assertThat(IntStream.range(0, 7).filter(i -> shop.mayTryPassword("5")))
                    .containsExactly(0, 1, 2, 3, 4);
        });
        application.run(context -> context.getBean(KvTemplate.class).put("offer", 1, Duration.ofHours(1)));

        assertThat(db.get("sessions/token").orElseThrow().expiresAt()).isPresent();
        assertThat(db.get("attempts/5").orElseThrow().expiresAt()).isPresent();
        assertThat(db.get("offer").orElseThrow().expiresAt()).isPresent();
    }

    @Test
    void an_update_keeps_the_expiry_of_a_record_and_gives_it_to_the_indexes(KvClient db) {
        String guest = "{\"id\":\"6\",\"email\":\"g@example.com\",\"city\":\"Oslo\"}";
        db.put(Put.of("customers/6", guest).withTtl(Duration.ofHours(1)));
        Instant end = expiry(db, "customers/6");

        withGuide(db, shop -> shop.update("6", customer -> customer.movedTo("Bergen")));

        assertThat(expiry(db, "customers/6")).isEqualTo(end);
        for (String key : List.of("by-email/g@example.com", "by-city#Bergen#6")) {
            assertThat(expiry(db, key)).isBetween(end.minusSeconds(60), end.plusSeconds(60));
        }
    }

    @Test
    void every_update_of_a_counter_keeps_its_expiry_and_detaches_it_from_a_lease(KvClient db) {
        db.add(Add.of("limit", 1).withTtl(Duration.ofHours(1)));
        Instant end = expiry(db, "limit");
        long lease = db.leases().grantOnce(Duration.ofMinutes(1));
        List<Consumer<AtomicCounter>> updates = List.of(
                counter -> counter.set(2),
                counter -> counter.compareAndSet(1, 2),
                counter -> counter.updateAndGet(value -> value + 1),
                AtomicCounter::incrementAndGet);
        for (Consumer<AtomicCounter> update : updates) {
            db.put(Put.of("limit", "1").keepingLease());
            db.put(Put.of("leased", "1").withLease(lease));
            for (String key : List.of("limit", "leased")) {
                update.accept(AtomicCounter.of(db, key));
                assertThat(db.get(key).orElseThrow().valueText()).isEqualTo("2");
            }
            assertThat(db.get("limit").orElseThrow().expiresAt()).contains(end);
            assertThat(db.get("leased").orElseThrow().lease()).isZero();
        }
        AtomicCounter.of(db, "absent").set(3);
        assertThat(db.get("absent").orElseThrow().valueText()).isEqualTo("3");
    }

    private static Instant expiry(KvClient db, String key) {
        return db.get(key).orElseThrow().expiresAt().orElseThrow();
    }
}
