package io.ratiskv.spring.internal.support;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.RequestId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ManagedResourcesTest {
    @Test
    void a_registration_whose_response_is_lost_is_retried_and_does_not_fail_the_startup() {
        AtomicInteger attempts = new AtomicInteger();
        ManagedResources resources = new ManagedResources("test");
        resources.start(
                List.of(new ManagedResources.Resource("listener", () -> {
                    if (attempts.incrementAndGet() == 1) {
                        throw new OutcomeUnknownException(
                                "no majority", new RequestId("test", 1, 1, 1), List.of(), null);
                    }
                    return null;
                })),
                new StartupOutage());
        try {
            await().until(() -> attempts.get() == 2);
        } finally {
            resources.stop();
        }
    }

    @Test
    void after_one_resource_fails_to_reach_the_cluster_the_others_start_in_the_background() {
        StartupOutage outage = new StartupOutage();
        ManagedResources declarations = new ManagedResources("declarations");
        ManagedResources listeners = new ManagedResources("listeners");
        List<String> threads = new CopyOnWriteArrayList<>();
        try {
            declarations.start(
                    List.of(new ManagedResources.Resource("queue", () -> {
                        throw new OutcomeUnknownException(
                                "no majority", new RequestId("test", 1, 1, 1), List.of(), null);
                    })),
                    outage);
            listeners.start(
                    List.of(new ManagedResources.Resource("listener", () -> {
                        threads.add(Thread.currentThread().getName());
                        return null;
                    })),
                    outage);

            await().untilAsserted(() -> assertThat(threads).containsExactly("kv-listeners"));
        } finally {
            declarations.stop();
            listeners.stop();
        }
    }

    @Test
    void resources_are_closed_in_parallel() {
        CountDownLatch closing = new CountDownLatch(2);
        AtomicInteger met = new AtomicInteger();
        Supplier<AutoCloseable> open = () -> () -> {
            closing.countDown();
            if (closing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                met.incrementAndGet();
            }
        };
        ManagedResources resources = new ManagedResources("test");
        resources.start(
                List.of(new ManagedResources.Resource("one", open), new ManagedResources.Resource("other", open)),
                new StartupOutage());

        resources.stop();

        assertThat(met).hasValue(2);
    }
}
