package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several processes that run sagas, each with a client of its own. */
@Tag("extended")
final class SagaRunnersTest {

    @TempDir
    static Path directory;

    private static EmbeddedMember store;
    private static KvClient db;

    @BeforeAll
    static void start_store() throws Exception {
        store = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(store.endpoint()).build();
    }

    @AfterAll
    static void stop_store() throws Exception {
        db.close();
        store.close();
    }

    /** Stops a process at one of its calls: of that stage nothing is recorded. */
    private static final class Stop {
        private final int at;
        private final AtomicInteger calls = new AtomicInteger();
        private final CountDownLatch reached = new CountDownLatch(1);

        Stop(int at) {
            this.at = at;
        }

        /** Before and after the effect of each step and undo. */
        StepBody<String> around(StepBody<String> body) {
            return step -> {
                pass();
                body.run(step);
                pass();
            };
        }

        private void pass() throws InterruptedException {
            if (calls.getAndIncrement() == at) {
                reached.countDown();
                new CountDownLatch(1).await();
            }
        }
    }

    private static Saga<String> saga(String name, Services services, Stop stop, int refusals) {
        return Saga.named(name, 1, Codec.TEXT)
                .step("a", stop.around(services.once(0)))
                .undo(stop.around(services::undo))
                .step("b", stop.around(services.once(0)))
                .undo(stop.around(services::undo))
                .pivot("c", stop.around(services.once(refusals)))
                .undo(stop.around(services::undo))
                .step("d", stop.around(services.once(0)))
                .build();
    }

    /** Runs a saga in a process that stops there, and then in another one. */
    private static SagaStatus stopped(String name, Services services, int at, int refusals) throws Exception {
        Stop stop = new Stop(at);
        Saga<String> saga = saga(name, services, stop, refusals);
        try (Sagas first = Sagas.of(db);
                Sagas second = Sagas.of(db)) {
            SagaRunner dying = first.run(saga);
            SagaHandle handle = first.start(saga, name + at, "");
            assertThat(stop.reached.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            dying.close(Duration.ZERO);
            second.run(saga);
            return handle.await(TIMEOUT);
        }
    }

    @Test
    void after_a_process_stops_at_any_call_another_process_finishes_the_saga_with_each_effect_once() throws Exception {
        for (int at = 0; at < 8; at++) {
            Services services = new Services();
            SagaStatus end = stopped("forward", services, at, 0);
            assertThat(end.phase()).as("stopped at call " + at).isEqualTo(Phase.DONE);
            assertThat(services.effects().values()).as("stopped at call " + at).containsExactly(1, 1, 1, 1);
        }
    }

    @Test
    void after_a_process_stops_at_any_undo_call_another_process_completes_the_compensation() throws Exception {
        for (int at = 5; at < 11; at++) {
            Services services = new Services();
            SagaStatus end = stopped("back", services, at, 1);
            assertThat(end.phase()).as("stopped at call " + at).isEqualTo(Phase.UNDONE);
            assertThat(services.effects().values()).as("stopped at call " + at).containsExactly(0, 0);
        }
    }

    private static void inParallel(int count, IntConsumer action) {
        ExecutorService threads = Executors.newFixedThreadPool(32);
        try {
            CompletableFuture<?>[] all = IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> action.accept(i), threads))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(all).join();
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void sagas_of_two_versions_run_side_by_side_each_by_its_own_definition() throws Exception {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        List<Saga<String>> versions = new ArrayList<>();
        for (int version = 1; version <= 2; version++) {
            String own = "v" + version;
            StepBody<String> body = step -> {
                if (!step.input().equals(own)) {
                    wrong.add(step.id() + " by " + own);
                }
            };
            SagaBuilder<String> builder = Saga.named("rolled", version, Codec.TEXT)
                    .step("first", body)
                    .harmless();
            versions.add((version == 1 ? builder : builder.step("new", body).harmless())
                    .signal("go", Duration.ofMinutes(5))
                    .step("last", body)
                    .harmless()
                    .build());
        }
        try (KvClient oldClient = KvClient.builder().endpoints(store.endpoint()).build();
                KvClient newClient =
                        KvClient.builder().endpoints(store.endpoint()).build();
                Sagas oldProcess = Sagas.of(oldClient);
                Sagas newProcess = Sagas.of(newClient)) {
            oldProcess.run(versions.get(0));
            SagaRunner ofNew = newProcess.run(versions.get(1));
            inParallel(200, i -> newProcess.start(versions.get(i % 2), "rolled-" + i, "v" + (i % 2 + 1)));
            // Rolled back: those of the new version wait until it returns.
            ofNew.close();
            inParallel(
                    200,
                    i -> assertThat(oldProcess.signal("rolled-" + i, "go", "")).isTrue());
            assertThat(oldProcess.await("rolled-198", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            assertThat(oldProcess.status("rolled-199").phase()).isEqualTo(Phase.RUNNING);
            newProcess.run(versions.get(1));
            for (int i = 0; i < 200; i++) {
                assertThat(oldProcess.await("rolled-" + i, TIMEOUT).phase()).isEqualTo(Phase.DONE);
            }
            assertThat(wrong).isEmpty();
        }
    }

    @Test
    void sagas_whose_undo_always_fails_do_not_starve_other_sagas_of_threads() throws Exception {
        Set<String> failing = ConcurrentHashMap.newKeySet();
        Saga<String> mixed = Saga.named("mixed", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(step -> {
                    failing.add(step.id());
                    throw new IllegalStateException("always");
                })
                .pivot("pay", step -> {
                    if (step.input().equals("ill")) {
                        throw new StepRefusedException("no");
                    }
                })
                .build();
        try (Sagas sagas = Sagas.of(db)) {
            sagas.run(mixed, 2);
            inParallel(20, i -> sagas.start(mixed, "ill-" + i, "ill"));
            await().until(() -> failing.size() == 20);
            // Two threads that stayed with two of them until their time is over would run nothing else for five
            // minutes.
            inParallel(100, i -> sagas.start(mixed, "well-" + i, "well"));
            for (int i = 0; i < 100; i++) {
                assertThat(sagas.await("well-" + i, TIMEOUT).phase()).isEqualTo(Phase.DONE);
            }
            assertThat(sagas.list().filter(saga -> saga.phase() == Phase.UNDOING))
                    .hasSize(20);
        }
    }
}
