package io.ratiskv.server.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.RevisionTimesResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FairReadsTest extends ServedReads {
    private static final RangeRequest SCAN = request(Consistency.LOCAL).toBuilder()
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();

    /** The tasks that {@link #loop} has completed. */
    private int heavyTurns;

    @BeforeEach
    void slowDown() {
        state.beforeEachPage(() -> clock.advance(Duration.ofMillis(50)));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1_000})
    void a_neighbor_does_not_wait_for_a_thousand_scans_of_other_connections(int connections) {
        List<Answer<RangeResponse>> scans = scans(1_000, connections);
        run(30);

        Answer<RangeResponse> neighbor = scans(1, 1).get(0);
        run(2);

        assertThat(neighbor.continued).containsExactly(false);
        pool.runAll();
        assertThat(scans).allMatch(scan -> scan.continued.contains(false));
    }

    @Test
    void the_first_of_many_long_scans_finishes_before_all_have_started() {
        state.become(1, 12, 1);
        List<Answer<RangeResponse>> scans = scans(1_000, 1);

        run(200);

        assertThat(scans.get(0).continued).endsWith(false);
    }

    @Test
    void queries_and_keys_do_not_queue_behind_the_scans_of_their_own_connection() {
        Object connection = scans(1_000, 1).get(0).connection;
        run(30);
        Answer<RevisionTimesResponse> query = new Answer<>(1);
        Answer<RangeResponse> key = new Answer<>(1);
        query.connection = connection;
        key.connection = connection;

        reads.serve(respond -> respond.accept(RevisionTimesResponse.getDefaultInstance()), deadline(), query);
        reads.range(request(Consistency.LOCAL), deadline(), key);
        run(3);

        assertThat(List.of(query.parts.size(), key.parts.size())).containsExactly(1, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void a_hundred_light_tasks_wait_less_than_two_rounds_of_sixty_connections(int connections) {
        IntStream.range(0, 60).forEach(i -> loop(owner(), Duration.ofMillis(2)));
        run(600);
        List<ReadOwner> askers =
                Stream.generate(FairReadsTest::owner).limit(connections).toList();

        assertThat(heavyTurnsDuring(100, askers, Duration.ofNanos(20_000))).isLessThan(120);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_caller_that_sends_one_light_task_after_another_does_not_wait_for_rounds_of_long_turns(boolean isMember) {
        IntStream.range(0, 500).forEach(i -> loop(owner(), Duration.ofMillis(15)));
        run(1_200);
        List<ReadOwner> caller = List.of(new ReadOwner(new Object(), "query", isMember));

        int turns = IntStream.range(0, 100)
                .map(i -> heavyTurnsDuring(1, caller, Duration.ofNanos(50_000)))
                .sum();

        assertThat(turns).isLessThan(10);
    }

    @Test
    void a_pause_during_a_task_costs_its_flow_no_more_than_a_quantum() {
        IntStream.range(0, 10).forEach(i -> loop(owner(), Duration.ofMillis(10)));
        ReadOwner paused = owner();
        heavyTurnsDuring(1, List.of(paused), Duration.ofSeconds(5));

        assertThat(heavyTurnsDuring(100, List.of(paused), Duration.ofNanos(20_000)))
                .isLessThan(25);
    }

    @Test
    void callers_that_connect_for_each_scan_do_not_starve_an_old_connection() {
        ReadOwner old = owner();
        heavyTurnsDuring(1, List.of(old), Duration.ofNanos(20_000));
        IntStream.range(0, 10).forEach(i -> reconnectingLoop());

        assertThat(heavyTurnsDuring(100, List.of(old), Duration.ofNanos(20_000)))
                .isLessThan(100);
    }

    @Test
    void another_member_gets_about_half_of_the_time_beside_a_thousand_connections() {
        IntStream.range(0, 1_000).forEach(i -> loop(owner(), Duration.ofMillis(1)));
        run(3_000);
        ReadOwner member = new ReadOwner(new Object(), "hash", true);

        assertThat(heavyTurnsDuring(QUEUE_MAX / 2, List.of(member), Duration.ofMillis(1)))
                .isLessThan(QUEUE_MAX);
    }

    @Test
    void a_full_queue_rejects_only_the_flows_that_have_their_share() {
        ReadOwner heavy = owner();
        IntStream.range(0, QUEUE_MAX).forEach(i -> fair.execute(heavy, () -> {}));

        fair.execute(owner(), () -> {});
        fair.execute(heavy.as("another kind"), () -> {});

        assertThatThrownBy(() -> fair.execute(heavy, () -> {})).isInstanceOf(RejectedExecutionException.class);
        assertThat(fair.queued()).isEqualTo(QUEUE_MAX + 2);
    }

    private static ReadOwner owner() {
        return new ReadOwner(new Object(), "kind", false);
    }

    private void loop(ReadOwner owner, Duration cost) {
        fair.execute(owner, () -> {
            clock.advance(cost);
            heavyTurns++;
            loop(owner, cost);
        });
    }

    private void reconnectingLoop() {
        fair.execute(owner(), () -> {
            clock.advance(Duration.ofMillis(10));
            heavyTurns++;
            reconnectingLoop();
        });
    }

    /** Submits tasks at once, and returns how many heavy turns end before all have run. */
    private int heavyTurnsDuring(int tasks, List<ReadOwner> owners, Duration cost) {
        int before = heavyTurns;
        AtomicInteger left = new AtomicInteger(tasks);
        for (int i = 0; i < tasks; i++) {
            fair.execute(owners.get(i % owners.size()), () -> {
                clock.advance(cost);
                left.decrementAndGet();
            });
        }
        while (left.get() > 0 && heavyTurns - before < 100_000) {
            pool.runNext();
        }
        return heavyTurns - before;
    }

    private List<Answer<RangeResponse>> scans(int count, int connections) {
        List<Answer<RangeResponse>> scans = IntStream.range(0, count)
                .mapToObj(i -> new Answer<RangeResponse>(100))
                .toList();
        for (int i = 0; i < count; i++) {
            scans.get(i).connection = scans.get(i % connections);
            reads.range(SCAN, clock.in(Duration.ofHours(1)), scans.get(i));
        }
        return scans;
    }

    private void run(int count) {
        IntStream.range(0, count).forEach(i -> pool.runNext());
    }
}
