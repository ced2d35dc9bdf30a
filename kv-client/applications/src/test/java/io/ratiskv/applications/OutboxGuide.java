package io.ratiskv.applications;

import io.ratiskv.client.Message;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvPositionInterceptor;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.spring.KvReadYourWrites;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** The examples of docs/develop/spring-outbox.md. */
@SuppressWarnings("ClassCanBeStatic") // the manual shows them as separate files
final class OutboxGuide {
    private OutboxGuide() {}

    interface Order {
        void confirm();

        String customer();
    }

    interface OrderRepository {
        Order getReferenceById(long id);
    }

    record OrderConfirmed(long id, String customer) {}

    @Service
    class Orders {
        private final OrderRepository repository;
        private final KvOutbox outbox;

        Orders(OrderRepository repository, KvOutbox outbox) {
            this.repository = repository;
            this.outbox = outbox;
        }

        @Transactional
        public void confirm(long id) {
            Order order = repository.getReferenceById(id);
            order.confirm();
            outbox.send(Message.to("points").group(order.customer()), new OrderConfirmed(id, order.customer()));
        }
    }

    @Component
    class Points { // in another service
        @KvListener(queue = "points", declare = true)
        void award(OrderConfirmed order) {
            System.out.println("points for " + order.customer());
        }
    }

    @RestController
    class Checkout { // in the shop
        private final Orders orders;
        private final RestClient billing;

        Checkout(Orders orders, KvPositions positions) {
            this.orders = orders;
            this.billing = RestClient.builder()
                    .baseUrl("http://billing")
                    .requestInterceptor(new KvPositionInterceptor(positions))
                    .build();
        }

        @PostMapping("/orders/{id}/confirm")
        void confirm(@PathVariable("id") long id) {
            orders.confirm(id); // commits
            billing.post().uri("/invoices/{id}", id).retrieve().toBodilessEntity();
        }
    }

    @RestController
    class Invoices { // in billing
        private final JdbcTemplate sql;

        Invoices(JdbcTemplate sql) {
            this.sql = sql;
        }

        @PostMapping("/invoices/{id}")
        @KvReadYourWrites(timeout = "2s")
        @Transactional
        public void create(@PathVariable("id") long id) {
            sql.update("INSERT INTO invoices SELECT id, amount FROM orders WHERE id = ? AND confirmed", id);
        }
    }
}
