package io.ratiskv.gateway.etcd;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KvClient;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.users.Caller;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchClientsTest {

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void one_user_cannot_take_the_last_tenth_of_the_watches_from_the_others() {
        WatchClients clients = new WatchClients(vertx, 100);
        User greedy = new User("greedy");
        acquire(clients, greedy, 90);

        assertThatThrownBy(() -> clients.acquire(greedy))
                .isInstanceOf(BusyException.class)
                .hasMessageContaining("last tenth");
        acquire(clients, new User("modest"), 10);
        assertThatThrownBy(() -> clients.acquire(new User("late")))
                .isInstanceOf(BusyException.class)
                .hasMessageContaining("has 100 watches");
    }

    @Test
    void anonymous_callers_can_use_all_watches_and_a_slot_is_returned_only_once() {
        WatchClients clients = new WatchClients(vertx, 100);
        WatchClients.Slot slot = acquire(clients, new User(""), 100).get(0);

        slot.close();
        slot.close();

        assertThat(clients.count()).isEqualTo(99);
    }

    @Test
    void watches_beyond_one_connection_use_an_extra_client_that_closes_with_its_last_watch() {
        WatchClients clients = new WatchClients(vertx, 10_000);
        User user = new User("ann");
        List<WatchClients.Slot> slots = acquire(clients, user, 1000);

        assertThat(slots.get(0).client()).succeedsWithin(TIMEOUT).isSameAs(user.client);
        assertThat(slots.get(999).client()).succeedsWithin(TIMEOUT).isSameAs(user.extra);
        slots.forEach(WatchClients.Slot::close);

        assertThat(user.extraClosed).succeedsWithin(TIMEOUT);
        assertThat(user.clientClosed).isNotDone();
    }

    private static List<WatchClients.Slot> acquire(WatchClients clients, User user, int count) {
        return Stream.generate(() -> clients.acquire(user)).limit(count).toList();
    }

    /** A caller whose clients can only be closed. */
    private static final class User implements Caller {
        final CompletableFuture<Boolean> clientClosed = new CompletableFuture<>();
        final CompletableFuture<Boolean> extraClosed = new CompletableFuture<>();
        final KvClient client = closing(clientClosed);
        final KvClient extra = closing(extraClosed);
        private final String name;

        User(String name) {
            this.name = name;
        }

        private static KvClient closing(CompletableFuture<Boolean> closed) {
            return (KvClient) Proxy.newProxyInstance(
                    User.class.getClassLoader(),
                    new Class<?>[] {KvClient.class},
                    (proxy, method, none) -> method.getName().equals("close") ? closed.complete(true) : null);
        }

        @Override
        public String user() {
            return name;
        }

        @Override
        public KvClient client() {
            return client;
        }

        @Override
        public KvClient newClient() {
            return extra;
        }

        @Override
        public void onInvalid(Consumer<Invalid> action) {}

        @Override
        public void close() {}
    }
}
