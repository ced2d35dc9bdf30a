package io.ratiskv.rabbitmq;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class RouteRunnerTest {
    private final CountDownLatch never = new CountDownLatch(1);

    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    /**
     * Returns a connection whose socket buffer is full, as when RabbitMQ stops reading from publishers during a memory
     * alarm.
     */
    private Connection blocked() {
        Channel channel = fake(Channel.class, (proxy, method, arguments) -> null);
        return fake(Connection.class, (proxy, method, arguments) -> {
            if (method.getName().equals("close") || method.getName().equals("abort")) {
                never.await();
            }
            return method.getName().equals("createChannel") ? channel : null;
        });
    }

    @Test
    void a_route_stops_even_if_the_broker_does_not_respond() throws InterruptedException {
        ConnectionFactory broker = new ConnectionFactory() {
            @Override
            public Connection newConnection(String name) {
                return blocked();
            }
        };
        CountDownLatch running = new CountDownLatch(1);
        Forwarder forwarder = new Forwarder() {
            @Override
            public void run(Connection connection) throws InterruptedException {
                running.countDown();
                never.await();
            }
        };
        CountDownLatch closing = new CountDownLatch(1);
        Route route = InboundRoute.from("orders");
        Thread thread = new Thread(
                new RouteRunner(broker, route, forwarder, new RouteMonitor(route, System::nanoTime), closing));
        thread.setDaemon(true);
        thread.start();
        running.await();
        closing.countDown();
        thread.interrupt();
        thread.join(TIMEOUT.toMillis());
        boolean hangs = thread.isAlive();
        never.countDown();
        assertThat(hangs).isFalse();
    }
}
