package io.ratiskv.examples.shop.shipping;

import io.ratiskv.client.Transaction;
import io.ratiskv.examples.shop.Order;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvTemplate;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The service that ships accepted orders. It serves no requests, so it needs no port. */
@SpringBootApplication
public class ShippingApplication {
    private final KvTemplate kv;

    ShippingApplication(KvTemplate kv) {
        this.kv = kv;
    }

    /**
     * Commits the order's new state together with the message's acknowledgement, so each order is shipped exactly once.
     */
    @KvListener(queue = "shipments", workers = 4)
    void ship(Order order, Transaction tx) {
        kv.in(tx).put("orders/" + order.id(), order.shipped());
    }

    public static void main(String[] args) {
        new SpringApplicationBuilder(ShippingApplication.class)
                .web(WebApplicationType.NONE)
                .properties("spring.application.name=shipping")
                .run(args);
    }
}
