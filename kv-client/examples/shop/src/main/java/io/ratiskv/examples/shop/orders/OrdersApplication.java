package io.ratiskv.examples.shop.orders;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The service that accepts orders. */
@SpringBootApplication
public class OrdersApplication {
    public static void main(String[] args) {
        new SpringApplicationBuilder(OrdersApplication.class)
                .properties("spring.application.name=orders", "server.port=8081")
                .run(args);
    }
}
