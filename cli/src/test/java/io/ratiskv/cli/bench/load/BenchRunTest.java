package io.ratiskv.cli.bench.load;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BenchRunTest {
    private static final Duration SHORT = Duration.ofMillis(100);

    private final Data data = new Data("b/", 500, 8, 16, 1);
    private final FakeTarget target = new FakeTarget(data);

    /** How long a run waits for its last responses. It is short only where they never arrive. */
    private Duration drain = TIMEOUT;

    @AfterEach
    void stop() {
        target.close();
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void each_workload_completes_operations_without_errors_in_a_closed_loop(Kind kind) throws Exception {
        BenchRun.load(target, settings(Duration.ZERO, SHORT), Progress.NONE);
        Result result = runUntilSomeEnd(kind.typed() + "@4");
        assertThat(result.counts().operations()).isPositive();
        assertThat(result.latency().getTotalCount()).isPositive();
        assertThat(result.counts().failed()).isZero();
        assertThat(result.counts().refused()).isZero();
        assertThat(result.counts().notFound()).isZero();
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void each_workload_completes_operations_without_errors_in_an_open_loop(Kind kind) throws Exception {
        BenchRun.load(target, settings(Duration.ZERO, SHORT), Progress.NONE);
        Result result = runUntilSomeEnd(kind.typed() + ":500/s");
        assertThat(result.counts().operations()).isPositive();
        assertThat(result.counts().failed()).isZero();
        assertThat(result.counts().refused()).isZero();
        assertThat(result.counts().notFound()).isZero();
    }

    @Test
    void a_redelivered_earlier_message_does_not_complete_the_operation_of_a_lost_message() throws Exception {
        target.losesMessages = true;
        drain = SHORT;
        Result result = run("queue@1", settings(Duration.ZERO, SHORT));
        assertThat(result.counts().operations()).isZero();
        assertThat(result.counts().errors()).containsOnlyKeys(BenchRun.NO_ANSWER);
    }

    @Test
    @Tag("real-time")
    void an_open_loop_measures_latency_from_the_scheduled_time_so_that_stalls_are_included() throws Exception {
        // With one operation in flight, the 200 that become due during the stall are sent after it and complete
        // immediately.
        Settings settings = settings(Duration.ZERO, Duration.ofMillis(600), 1);
        Result result;
        int runs = 0;
        do {
            target.asked = new CompletableFuture<>();
            target.held =
                    target.asked.thenRunAsync(() -> {}, CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS));
            result = run("get:1000/s", settings);
            // On a busy machine the window can be over before they were sent.
        } while (result.counts().unsent() > 200 && ++runs < 20);
        long slow = result.latency()
                .getCountBetweenValues(
                        TimeUnit.MILLISECONDS.toNanos(50), result.latency().getMaxValue());
        assertThat(slow).isGreaterThanOrEqualTo(100);
        assertThat(result.latency().getTotalCount()).isLessThanOrEqualTo(601);
    }

    @Test
    void an_open_loop_keeps_its_rate_when_operations_are_scheduled_in_bursts() throws Exception {
        target.held = new CompletableFuture<>();
        drain = SHORT;
        Workload together = new Workload(Kind.GET, new Workload.Open(1_000, 20, false));
        Result result = BenchRun.run(target, together, settings(Duration.ZERO, Duration.ofMillis(190), 10_000));
        // The operations due at 0, 20 ... 180 ms; the window may start after the first.
        assertThat(result.counts().failed() + result.counts().unsent()).isIn(180L, 200L);
    }

    @Test
    void operations_that_an_open_loop_could_not_send_are_reported() throws Exception {
        target.held = new CompletableFuture<>();
        drain = SHORT;
        Settings settings = settings(Duration.ofMillis(20), Duration.ofMillis(100), 10);
        Result result = run("get:1000/s", settings);
        assertThat(result.counts().unsent()).isPositive();
        assertThat(result.counts().unsent() + result.counts().failed()).isBetween(99L, 101L);
        assertThat(result.counts().operations()).isZero();
    }

    @Test
    @Tag("real-time")
    void an_operation_scheduled_in_the_window_that_gets_no_response_counts_as_an_error() throws Exception {
        target.held = new CompletableFuture<>();
        drain = SHORT;
        Result result = run("get:1000/s", settings(Duration.ZERO, Duration.ofMillis(50), 10_000));
        assertThat(result.counts().errors()).containsOnlyKeys(BenchRun.NO_ANSWER);
        assertThat(result.counts().failed() + result.counts().unsent()).isBetween(49L, 51L);
        assertThat(result.everythingFailed()).isTrue();
    }

    @Test
    void errors_are_counted_by_type_and_the_first_is_reported() throws Exception {
        target.failure = new IllegalStateException("no room");
        Result result = BenchRun.run(target, Workload.parse("put@2"), settings(Duration.ZERO, SHORT), moment -> {
            // Keeps the window open until one of the two lanes has begun an operation, failed, and begun another.
            if (moment.phase() == Progress.Phase.MEASURING) {
                long before = target.requests.get();
                await().until(() -> target.requests.get() > before + 2);
            }
        });
        assertThat(result.everythingFailed()).isTrue();
        assertThat(result.counts().errors()).containsOnlyKeys("IllegalStateException");
        assertThat(result.counts().firstError()).contains("no room");
    }

    @Test
    void keys_are_preloaded_once_and_again_only_if_the_value_size_changes() throws Exception {
        Settings settings = settings(Duration.ZERO, SHORT);
        assertThat(BenchRun.load(target, settings, Progress.NONE)).isEqualTo(500);
        assertThat(BenchRun.load(target, settings, Progress.NONE)).isZero();
        assertThat(target.loaded).hasValue(500);
        Data longer = new Data("b/", 500, 8, 17, 1);
        assertThat(BenchRun.load(target, settings(longer, Duration.ZERO, SHORT, 10), Progress.NONE))
                .isEqualTo(500);
    }

    @Test
    void preloading_retries_rejected_keys() throws Exception {
        target.refusing.set(20);
        assertThat(BenchRun.load(target, settings(Duration.ZERO, SHORT), Progress.NONE))
                .isEqualTo(500);
        assertThat(target.loaded).hasValue(500);
        assertThat(target.count().join()).isEqualTo(500);
    }

    @Test
    void preloading_keeps_fewer_writes_in_flight_for_larger_values() {
        assertThat(Preloader.outstanding(0)).isEqualTo(256);
        assertThat(Preloader.outstanding(16 << 10)).isEqualTo(256);
        assertThat(Preloader.outstanding(1 << 20)).isEqualTo(4);
        assertThat(Preloader.outstanding(8 << 20)).isEqualTo(1);
    }

    @Test
    void a_conflicting_compare_and_set_is_counted_as_refused_and_the_next_attempt_succeeds() throws Exception {
        Settings settings = settings(Duration.ZERO, SHORT);
        BenchRun.load(target, settings, Progress.NONE);
        SwapOperation swaps = new SwapOperation(target, settings);
        swaps.readVersions();
        BenchRun.load(target, settings(new Data("b/", 500, 8, 17, 1), Duration.ZERO, SHORT, 10), Progress.NONE);
        Phases phases = new Phases();
        ClosedLoop loop = new ClosedLoop(new Work(target, swaps, phases), 1, 1);
        Lane lane = new Lane(loop, 0, 1);
        for (int i = 0; i < 5_000; i++) {
            CompletableFuture<?> swap = lane.issue(System.nanoTime());
            swap.join();
            lane.note(swap);
        }
        assertThat(phases.warmup().completedCount()).isEqualTo(5_000);
        // Each key once.
        assertThat(phases.warmup().refusedCount()).isBetween(490L, 500L);
    }

    @Test
    void every_watcher_gets_every_put_and_all_watches_are_closed() throws Exception {
        Result result = runUntilSomeEnd("watch@2");
        assertThat(result.counts().missing()).hasValue(0);
        assertThat(result.counts().writes().orElseThrow()).isPositive();
        assertThat(result.counts().operations())
                .isBetween(
                        (result.counts().writes().getAsLong() - 2) * 3,
                        (result.counts().writes().getAsLong() + 2) * 3);
        assertThat(target.watches()).isZero();
    }

    @Test
    void a_workload_that_needs_more_keys_than_exist_is_rejected_with_the_cause() {
        Settings settings = settings(new Data("b/", 5, 8, 16, 1), Duration.ZERO, SHORT, 10);
        assertThatThrownBy(() -> run("txn@1", settings)).hasMessageContaining("8 --txn-keys need as many keys");
        assertThatThrownBy(() -> run("cas@6", settings)).hasMessageContaining("6 operations in flight");
        assertThatThrownBy(() -> run("range@1", settings)).hasMessageContaining("--range-keys");
    }

    /** On a busy machine a short window can be over before the other threads had their turn. */
    private Result runUntilSomeEnd(String workload) throws InterruptedException {
        Result result;
        int runs = 0;
        do {
            result = run(workload, settings(Duration.ofMillis(10), SHORT));
        } while (result.everythingFailed() && ++runs < 20);
        return result;
    }

    private Result run(String workload, Settings settings) throws InterruptedException {
        return BenchRun.run(target, Workload.parse(workload), settings);
    }

    private Settings settings(Duration warmup, Duration measured) {
        return settings(warmup, measured, 100);
    }

    private Settings settings(Duration warmup, Duration measured, int outstandingMax) {
        return settings(data, warmup, measured, outstandingMax);
    }

    private Settings settings(Data keys, Duration warmup, Duration measured, int outstandingMax) {
        return new Settings(
                keys,
                new Settings.Window(warmup, measured, drain),
                new Settings.Mix(Settings.Distribution.UNIFORM, 50, 8, 10, 3, outstandingMax),
                java.util.List.of(),
                1);
    }
}
