package io.ratiskv.applications;

import io.ratiskv.client.Binding;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.spring.KvChange;
import io.ratiskv.spring.KvErrorHandler;
import io.ratiskv.spring.KvErrorHandler.Action;
import io.ratiskv.spring.KvFeignConfiguration;
import io.ratiskv.spring.KvHeader;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvQueueRecreatedEvent;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactional;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** The examples of docs/develop/spring.md. */
@SuppressWarnings("ClassCanBeStatic") // the manual shows them as separate files
final class SpringGuide {
    private SpringGuide() {}

    record Order(String id, String item) {}

    @Component
    class Shipping {
        @KvListener(queue = "orders", declare = true)
        void ship(Order order) {
            System.out.println("shipping " + order.item());
        }
    }

    @Service
    class Shop {
        private final KvClient db;
        private final KvTemplate kv;

        Shop(KvClient db, KvTemplate kv) {
            this.db = db;
            this.kv = kv;
        }

        void place(Order order) {
            kv.send("orders", order);
        }

        void placeAndStore(Order order) {
            db.transact(tx -> {
                kv.in(tx).put("orders/" + order.id(), order);
                kv.in(tx).send(Message.to("orders").group(order.item()), order);
                return order;
            });
        }
    }

    @Component
    class Invoicing {
        private final Billing billing;

        Invoicing(Billing billing) {
            this.billing = billing;
        }

        @KvListener(queue = "invoices", workers = 8, errorHandler = "invoiceErrors")
        CompletableFuture<Void> bill(Order order, @KvHeader("tenant") String tenant) {
            if (billing.isClosed()) {
                throw new RetryLaterException(Duration.ofHours(1));
            }
            return billing.charge(order, tenant);
        }

        @Bean
        static KvErrorHandler invoiceErrors() {
            return (message, failure) -> message.failures() >= 3 ? Action.DEAD_LETTER : Action.DEFAULT;
        }

        @KvListener(watch = "prices/")
        void changed(KvChange<BigDecimal> price) {
            System.out.println(price.key() + " " + price.value());
        }
    }

    @Configuration
    class Topology {
        @Bean
        QueueSpec invoices() {
            return QueueSpec.of("invoices").failuresMax(5);
        }

        @Bean
        Binding paidOrders() {
            return new Binding("shop", "invoices", "order.paid");
        }
    }

    @FeignClient(name = "stock", configuration = KvFeignConfiguration.class)
    interface Stock {
        @PostMapping("/take/{item}")
        void take(@PathVariable("item") String item);
    }

    @Service
    class Checkout {
        private final Orders orders;
        private final Stock stock;
        private final KvTemplate kv;

        Checkout(Orders orders, Stock stock, KvTemplate kv) {
            this.orders = orders;
            this.stock = stock;
            this.kv = kv;
        }

        @KvTransactional
        public void buy(Order order) {
            orders.add(order); // @Transactional
            stock.take(order.item()); // another service, with its own database
            kv.send("orders", order); // sent if and only if the transaction commits
        }
    }

    @RestController
    class StockController {
        private final JdbcTemplate sql;

        StockController(JdbcTemplate sql) {
            this.sql = sql;
        }

        @KvTransactional
        @PostMapping("/take/{item}")
        public void take(@PathVariable("item") String item) {
            sql.update("UPDATE stock SET amount = amount - 1 WHERE item = ?", item);
        }
    }

    @SpringBootTest
    class ShippingTest {
        @RegisterExtension
        static final KvCluster cluster = KvCluster.members(1);

        @Test
        void keeps_what_was_written(KvClient db) {
            db.put("prices/apples", "3");
        }
    }

    interface Billing {
        boolean isClosed();

        CompletableFuture<Void> charge(Order order, String tenant);
    }

    interface Orders {
        void add(Order order);
    }

    static class Broadcasts {
        private final Map<String, String> cached = new ConcurrentHashMap<>();

        @KvListener(queue = "prices.${random.uuid}", temporary = true, topic = "prices")
        void priceChanged(String product) {
            cached.remove(product);
        }

        @EventListener(KvQueueRecreatedEvent.class)
        void missedChanges() {
            cached.clear();
        }
    }
}
