package io.ratiskv.examples.shop;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Grant;
import io.ratiskv.client.Grant.Verb;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.examples.shop.orders.Orders;
import io.ratiskv.examples.shop.orders.OrdersApplication;
import io.ratiskv.examples.shop.shipping.ShippingApplication;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the example on a secured cluster, where each service has only the grants for its own keys and queue. */
class SecuredShopIT {
    private static final TestCertificates MEMBERS = TestCertificates.authority("members");
    private static final TestCertificates USERS = TestCertificates.authority("users");
    private static final KeyRange ORDERS = KeyRange.prefix("orders/");
    private static final KeyRange STOCK = KeyRange.prefix("stock/");
    private static final KeyRange SHIPMENTS = KeyRange.key("shipments");

    @TempDir
    Path directory;

    @Test
    void an_order_is_shipped_by_services_with_least_privilege() throws IOException {
        Path member = write(MEMBERS.localMember("n1"), "n1");
        TestCertificates.writeUsersCa(member, USERS);
        // KvCluster's own client has no certificate, so permissions are required only after the start.
        try (KvCluster cluster = KvCluster.members(1)
                        .setting("security.certificates", member.toString())
                        .setting("security.accept-plaintext", "true")
                        .setting("http.tls-listen", "off")
                        .start();
                KvClient operator = KvClient.builder()
                        .endpoints(cluster.endpoints())
                        .certificates(member)
                        .deadline(TIMEOUT)
                        .build()) {
            secure(operator.accessControl());
            operator.put("stock/apples", "3");

            try (ConfigurableApplicationContext shipping = start(ShippingApplication.class, "shipping", cluster);
                    ConfigurableApplicationContext shop = start(OrdersApplication.class, "orders", cluster)) {
                Orders orders = shop.getBean(Orders.class);
                orders.place("1", "apples");

                await().untilAsserted(() -> assertThat(orders.state("1")).isEqualTo("shipped"));
                assertThatThrownBy(() -> shipping.getBean(KvClient.class).get("stock/apples"))
                        .isInstanceOf(PermissionDeniedException.class);
            }
        }
    }

    private static void secure(AccessControl access) {
        access.grant("admin", List.of(Grant.of(Verb.ADMIN)));
        access.grant(
                "orders",
                List.of(
                        Grant.of(Verb.READ, ORDERS),
                        Grant.of(Verb.WRITE, ORDERS),
                        Grant.of(Verb.READ, STOCK),
                        Grant.of(Verb.WRITE, STOCK),
                        Grant.of(Verb.SEND, SHIPMENTS)));
        access.grant(
                "shipping",
                List.of(
                        Grant.of(Verb.WRITE, ORDERS),
                        Grant.of(Verb.RECEIVE, SHIPMENTS),
                        Grant.of(Verb.MANAGE, SHIPMENTS)));
        List.of("admin", "orders", "shipping").forEach(name -> access.addUser(name, List.of(name)));
        access.require(true);
    }

    private Path write(TestCertificates own, String name) throws IOException {
        Path files = directory.resolve(name);
        own.writeOwn(files);
        TestCertificates.writeMembersCa(files, MEMBERS);
        return files;
    }

    private ConfigurableApplicationContext start(Class<?> service, String user, KvCluster cluster) throws IOException {
        return new SpringApplicationBuilder(service)
                .run(
                        "--server.port=0",
                        "--ratis-kv.deadline=1m",
                        "--ratis-kv.certificates=" + write(USERS.user(user), user),
                        "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()));
    }
}
