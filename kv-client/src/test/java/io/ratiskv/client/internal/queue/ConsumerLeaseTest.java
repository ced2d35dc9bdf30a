package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.Consume;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.lease.ClientLeases;
import io.ratiskv.client.simulation.SimulatedThread;
import io.ratiskv.protocol.Request;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Consumers that lose their lease, against a cluster that responds immediately. */
class ConsumerLeaseTest {
    private final List<Long> leases = new ArrayList<>();
    private long granted;

    private final Cluster cluster = (Cluster) Proxy.newProxyInstance(
            Cluster.class.getClassLoader(), new Class<?>[] {Cluster.class}, (proxy, method, arguments) -> {
                Request.Builder request = Request.newBuilder();
                if (method.getName().equals("call") && arguments[0] instanceof Rpc.Write<?, ?> write) {
                    write.body().accept(request);
                }
                return switch (method.getName().equals("call")
                        ? request.getBodyCase().name()
                        : method.getName()) {
                    case "LEASE_GRANT" -> {
                        granted++;
                        // The first lease expires before any consumer gets it.
                        Duration ttl = granted == 1 ? Duration.ofNanos(1) : ConsumerLease.TTL;
                        yield answered(new GrantResult(granted, ttl, granted));
                    }
                    case "CONSUMER" -> {
                        long lease = request.getConsumer().getLease();
                        leases.add(lease);
                        yield lease == 1 ? refused() : answered(new QueueChangeResult(false, 0, 0));
                    }
                    case "after" -> {
                        if ((long) arguments[0] == 0) {
                            ((Runnable) arguments[1]).run();
                        }
                        yield null;
                    }
                    case "scheduler" -> new SimulatedThread(1);
                    case "callbacks" -> (Executor) Runnable::run;
                    default -> new Call<>();
                };
            });

    private static <T> Call<T> answered(T answer) {
        Call<T> call = new Call<>();
        call.complete(answer);
        return call;
    }

    private static Call<QueueChangeResult> refused() {
        Call<QueueChangeResult> call = new Call<>();
        call.completeExceptionally(new LeaseNotFoundException("there is no lease 1", null));
        return call;
    }

    private final CallOptions options =
            new CallOptions(Duration.ofSeconds(1), Consistency.LINEARIZABLE, 0, false, List.of(), () -> null);
    private final ConsumerLease shared = new ConsumerLease(new ClientLeases(cluster, options), options);

    private OpenConsumer consumer() {
        return new OpenConsumer(cluster, options, shared, Consume.from("jobs"), new OpenConsumer.Owner() {
            @Override
            public void ready() {}

            @Override
            public void revoked(long token) {}
        });
    }

    @Test
    void a_consumer_whose_lease_is_lost_while_it_opens_gets_a_new_lease() {
        assertThat(consumer().open()).isCompletedWithValue(true);
        assertThat(leases).startsWith(1L).endsWith(2L);
    }

    @Test
    void a_consumer_that_was_closed_before_it_opened_is_not_counted() {
        OpenConsumer consumer = consumer();
        consumer.close();
        assertThat(consumer.open()).isCompletedExceptionally();
        assertThat(shared.consumers()).isEmpty();
    }
}
