package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.connection.threads.ClientThreads;
import io.ratiskv.protocol.Request;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow callbacks and slow application executors must not delay the client. */
class CallersCodeTest {
    private final FakeMember member = FakeMember.start(new FakeStore());
    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void close() {
        end.countDown();
        member.close();
    }

    private KvClientBuilder client() {
        // By name: it has to be looked up.
        return untimed().endpoints(member.address().replace("127.0.0.1", "localhost"));
    }

    @Test
    void a_blocking_executor_does_not_block_synchronous_calls() {
        // Otherwise the calling thread might submit the result to the executor itself.
        CountDownLatch asked = new CountDownLatch(1);
        try (KvClient db = client().executor(task -> awaitEnd()).build()) {
            db.put("a", "1");
            member.next(Request.BodyCase.RANGE, (server, request, out) -> {
                await(asked);
                Action.SERVE.run(server, request, out);
            });
            CompletableFuture<?> answered = db.async().get("a");
            asked.countDown();
            assertThat(db.get("a")).isPresent();
            assertThat(answered).isNotDone();
            end.countDown();
        }
    }

    @Test
    void slow_callbacks_do_not_prevent_a_reconnect() {
        try (KvClient db = client().build()) {
            holdUpAThreadForEachProcessor(db);
            member.breakConnections();
            Awaitility.await().untilAsserted(() -> assertThat(db.get("a0")).isPresent());
            end.countDown();
        }
    }

    @Test
    void slow_callbacks_on_every_processor_do_not_block_other_asynchronous_calls() {
        try (KvClient db = client().build()) {
            holdUpAThreadForEachProcessor(db);
            assertThat(db.async().get("a0")).succeedsWithin(TIMEOUT);
            end.countDown();
        }
    }

    @Tag("extended")
    @Test
    void full_pools_of_listeners_and_transactions_delay_neither_futures_nor_lease_listeners() {
        try (KvClient db = client().build()) {
            Lease lease = db.leases().grant(BEYOND_TIMEOUT);
            CompletableFuture<Lease.State> closed = new CompletableFuture<>();
            lease.onState(state -> {
                if (state == Lease.State.CLOSED) {
                    closed.complete(state);
                }
            });
            AtomicInteger blocked = new AtomicInteger();
            Runnable block = () -> {
                blocked.incrementAndGet();
                awaitEnd();
            };
            long revision = db.put("a", "1").revision();
            for (int i = 0; i <= ClientThreads.POOL_MAX; i++) {
                db.watch(Watch.key("a").from(revision), new WatchListener() {
                    @Override
                    public void told(WatchItem item) {
                        block.run();
                    }

                    @Override
                    public void ended(Optional<Throwable> reason) {}
                });
                db.async().transact(tx -> {
                    block.run();
                    return true;
                });
            }
            Awaitility.await().until(() -> blocked.get() == 2 * ClientThreads.POOL_MAX);

            lease.close();
            assertThat(closed).succeedsWithin(TIMEOUT);
            assertThat(db.async().get("a")).succeedsWithin(TIMEOUT);
            end.countDown();
        }
    }

    private void holdUpAThreadForEachProcessor(KvClient db) {
        Thread caller = Thread.currentThread();
        int held = 0;
        while (held < Runtime.getRuntime().availableProcessors()) {
            CompletableFuture<Boolean> holdsUp = new CompletableFuture<>();
            db.async().put("a0", "1").thenAccept(done -> {
                // A result that has already arrived is handled on the calling thread.
                boolean byClient = !Thread.currentThread().equals(caller);
                holdsUp.complete(byClient);
                if (byClient) {
                    awaitEnd();
                }
            });
            held += holdsUp.join() ? 1 : 0;
        }
    }

    private void awaitEnd() {
        await(end);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
