package io.ratiskv.examples.shop;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.examples.shop.orders.Orders;
import io.ratiskv.examples.shop.orders.OrdersApplication;
import io.ratiskv.examples.shop.orders.SoldOutException;
import io.ratiskv.examples.shop.shipping.ShippingApplication;
import io.ratiskv.junit.KvCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;

class ShopIT {
    private static final Logger LOG = LoggerFactory.getLogger(ShopIT.class);
    private static final int ITEMS = 8;

    @RegisterExtension
    static final KvCluster db = KvCluster.members(3);

    @Test
    void every_order_is_shipped_once_despite_a_leader_crash_and_a_service_restart(KvClient client) {
        client.put("stock/apples", "3");
        ConfigurableApplicationContext shipping = start(ShippingApplication.class);
        try (ConfigurableApplicationContext shop = start(OrdersApplication.class)) {
            Orders orders = shop.getBean(Orders.class);
            orders.place("1", "apples");
            orders.place("1", "apples"); // as after a lost response
            awaitShipped(orders, "1");

            String leader = db.leader();
            db.kill(leader);
            orders.place("2", "apples");
            awaitShipped(orders, "2");
            db.restart(leader);

            shipping.close();
            orders.place("3", "apples");
            assertThat(orders.state("3")).isEqualTo("placed");
            shipping = start(ShippingApplication.class);
            awaitShipped(orders, "3");

            assertThatThrownBy(() -> orders.place("4", "apples")).isInstanceOf(SoldOutException.class);
            assertThat(client.get("stock/apples").map(KeyValue::valueText)).contains("0");
        } finally {
            shipping.close();
        }
    }

    // Many starts of Spring applications; the test above kills a leader and restarts a service, without load.
    @Test
    @Tag("soak")
    void no_order_fails_while_the_leader_dies_and_every_process_of_both_services_is_replaced(KvClient client)
            throws Exception {
        for (int i = 0; i < ITEMS; i++) {
            client.put("stock/item" + i, "100000");
        }
        List<ServiceProcess> instances = List.of(
                new ServiceProcess(OrdersApplication.class, "orders-1"),
                new ServiceProcess(OrdersApplication.class, "orders-2"),
                new ServiceProcess(ShippingApplication.class, "shipping"));
        try {
            for (ServiceProcess instance : instances) {
                instance.start(db.endpoints());
            }
            Customer customer = new Customer(
                    List.of(instances.get(0).port(), instances.get(1).port()));
            for (ServiceProcess instance : instances) {
                instance.awaitReady(client);
            }
            CompletableFuture<Void> orders = CompletableFuture.runAsync(customer);

            String leader = db.leader();
            db.kill(leader);
            customer.awaitFurther(orders);
            db.restart(leader);
            for (ServiceProcess instance : instances) {
                instance.stop();
                customer.awaitFurther(orders);
                instance.start(db.endpoints());
                instance.awaitReady(client);
            }
            customer.awaitFurther(orders);
            customer.open = false;
            orders.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            await().untilAsserted(() -> assertThat(client.scan(Range.prefix("orders/many-"))
                            .filter(order -> order.valueText().contains("\"shipped\"")))
                    .hasSize(customer.placed.get()));
            System.out.printf(
                    "%d orders placed and shipped, none failed; the slowest took %d ms%n",
                    customer.placed.get(), customer.slowestMillis);
        } finally {
            instances.forEach(ServiceProcess::kill);
        }
    }

    /**
     * Places orders continuously. Like a load balancer, it tries the other instance if one does not respond or rejects
     * the request. A Tomcat that stops between a request line and its headers responds with 400, because the Host
     * header is missing.
     */
    private static final class Customer implements Runnable {
        private final HttpClient http = HttpClient.newHttpClient();
        /** Of the instances that take orders. */
        private final List<Integer> ports;

        private final AtomicInteger placed = new AtomicInteger();
        private volatile boolean open = true;
        private volatile long slowestMillis;

        Customer(List<Integer> ports) {
            this.ports = ports;
        }

        @Override
        public void run() {
            while (open) {
                long begunNanos = System.nanoTime();
                assertThat(place(placed.get()))
                        .as("the status; target/orders-*.log have the reason")
                        .isEqualTo(HttpStatus.OK.value());
                slowestMillis = Math.max(slowestMillis, (System.nanoTime() - begunNanos) / 1_000_000);
                placed.incrementAndGet();
            }
        }

        private int place(int number) {
            for (int i = 0; i < ports.size(); i++) {
                int port = ports.get((number + i) % ports.size());
                URI order = URI.create(
                        "http://127.0.0.1:" + port + "/orders/many-" + number + "?item=item" + number % ITEMS);
                try {
                    int status = http.send(
                                    HttpRequest.newBuilder(order)
                                            .PUT(HttpRequest.BodyPublishers.noBody())
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode();
                    if (status != HttpStatus.BAD_REQUEST.value()) {
                        return status;
                    }
                    LOG.warn("{} refuses {}", port, order);
                } catch (IOException gone) {
                    LOG.debug("{} does not answer", port, gone);
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            }
            throw new AssertionError("no instance takes order " + number);
        }

        void awaitFurther(CompletableFuture<Void> orders) {
            int before = placed.get();
            await().until(() -> orders.isDone() || placed.get() > before + 10);
            assertThat(orders).isNotDone();
        }
    }

    private static void awaitShipped(Orders orders, String id) {
        await().untilAsserted(() -> assertThat(orders.state(id)).isEqualTo("shipped"));
    }

    private static ConfigurableApplicationContext start(Class<?> service) {
        return new SpringApplicationBuilder(service)
                .run(
                        "--server.port=0",
                        "--ratis-kv.deadline=" + TIMEOUT.toSeconds() + "s",
                        "--ratis-kv.endpoints=" + String.join(",", db.endpoints()));
    }
}
