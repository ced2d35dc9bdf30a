package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.MILLI;
import static io.ratiskv.client.simulation.SimulatedThread.SECOND;
import static io.ratiskv.client.simulation.Simulation.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Lease;
import io.ratiskv.client.simulation.SimulatedMember.Failure;
import io.ratiskv.testing.TestSeed;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the client through seeded schedules in simulated time. Each also has the checks of {@link Simulation}. A failure
 * names its seed, which {@code -Dtests.seed} repeats first; {@code -Dschedules} sets the number for each test.
 */
@Tag("extended")
class ClientSimulationTest {
    private static final int SMALL = 10;
    private static final int LARGE = 100_000;

    private static void simulate(int inCi, Consumer<Simulation> schedule) {
        for (int i = 0; i < Integer.getInteger("schedules", TestSeed.tries(inCi)); i++) {
            long seed = TestSeed.get() + i;
            try {
                Simulation run = new Simulation(seed);
                schedule.accept(run);
                run.finish();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void calls_and_leases_keep_their_promises_when_the_client_is_closed_during_any_faults() {
        simulate(300, ClientSimulationTest::mixFaults);
    }

    @Test
    void outcomes_can_be_resolved_and_a_watch_catches_up_after_any_faults() {
        simulate(200, run -> {
            mixFaults(run);
            run.cluster.heal();
            run.time.run(40 * SECOND);

            run.resolve();
            run.await(run.put(SMALL, DEADLINE));
            run.time.run(SECOND);

            assertThat(run.watchedRevision()).isEqualTo(run.cluster.store.revision());
        });
    }

    @Test
    void writes_that_overfill_the_session_are_applied_once_and_their_responses_freed_after_any_faults() {
        simulate(200, run -> {
            run.cluster.store.sessions().windowBytes(run.random.nextInt(1, 2 * LARGE));
            run.await(run.put(LARGE / 4, DEADLINE));
            for (int steps = run.random.nextInt(12); steps > 0; steps--) {
                for (int i = run.random.nextInt(20); i > 0; i--) {
                    run.putAndRead(run.millis(1, 10_000));
                    run.time.run(run.millis(0, 3));
                }
                injectFault(run);
                run.time.run(run.millis(0, run.random.nextBoolean() ? 20 : 1_500));
            }
            if (run.random.nextBoolean()) {
                run.cluster.heal();
                run.time.run(40 * SECOND);
                run.resolve();
                run.time.run(40 * SECOND);

                assertThat(run.cluster.store.sessions().keptBytes()).isLessThan(66 * 1024);
            }
        });
    }

    @Test
    void writes_that_overfill_the_session_all_succeed_although_connections_and_the_leader_are_lost() {
        simulate(100, run -> {
            run.cluster.store.sessions().windowBytes(LARGE / 5);
            run.await(run.put(LARGE / 20, DEADLINE));
            int failover = run.random.nextInt(120);

            for (int i = 0; i < 60; i++) {
                run.putAndRead(DEADLINE);
                run.time.run(run.millis(0, 2));
                if (i == failover) {
                    run.cluster.fail(run.cluster.leader(), Failure.KILLED, run.millis(50, 500), 60 * SECOND);
                } else if (run.random.nextInt(20) == 0) {
                    run.cluster.leader().resetConnections();
                }
            }

            run.awaitSuccess();
        });
    }

    @Test
    void a_seed_determines_the_whole_run() {
        for (int i = 0; i < 10; i++) {
            assertThat(summary(TestSeed.get() + i)).isEqualTo(summary(TestSeed.get() + i));
        }
    }

    private static List<Long> summary(long seed) {
        Simulation run = new Simulation(seed);
        mixFaults(run);
        run.finish();
        return List.of(run.time.now(), run.cluster.bytes, run.time.random().nextLong());
    }

    private static void mixFaults(Simulation run) {
        run.cluster.store.sessions().window(run.random.nextInt(8, 64));
        run.watch();
        for (int steps = run.random.nextInt(100); steps > 0; steps--) {
            run.time.run(run.millis(0, run.random.nextBoolean() ? 5 : 1_500));
            switch (run.random.nextInt(10)) {
                case 0, 1 -> injectFault(run);
                case 2 -> run.grant(run.millis(1_000, 30_000));
                case 3 ->
                    run.leases.values().stream()
                            .skip(run.random.nextInt(8))
                            .findFirst()
                            .ifPresent(run::release);
                case 4, 5 -> run.get(run.millis(1, 10_000));
                default -> run.put(run.random.nextInt(10) == 0 ? LARGE / 5 : SMALL, run.millis(1, 10_000));
            }
        }
    }

    private static void injectFault(Simulation run) {
        SimulatedCluster cluster = run.cluster;
        Failure how = List.of(Failure.values()).get(run.random.nextInt(Failure.values().length));
        switch (run.random.nextInt(13)) {
            case 0 -> cluster.commitNanos = run.millis(100, 7_000);
            case 1 -> cluster.readNanos = run.millis(100, 3_000);
            case 2 -> cluster.bytesPerSecond = run.random.nextLong(20_000, 200_000);
            case 3 -> cluster.lostShare = run.random.nextDouble(0.4);
            case 4 -> cluster.lateShare = run.random.nextDouble();
            case 5 -> cluster.refusedShare = run.random.nextDouble(0.5);
            case 6 -> cluster.anyMember().resetConnections();
            case 7 -> cluster.fail(cluster.leader(), how, run.millis(50, 6_000), run.millis(1, 10_000));
            case 8 -> cluster.fail(cluster.anyMember(), how, run.millis(50, 6_000), run.millis(1, 10_000));
            case 9 -> run.pause(run.millis(1, 12_000), run.random.nextBoolean());
            default -> cluster.heal();
        }
    }

    @Test
    void a_lease_survives_while_renewals_take_less_than_two_thirds_of_its_time_to_live() {
        simulate(50, run -> {
            long ttl = run.millis(2_000, 60_000);
            Lease lease = run.await(run.grant(ttl));
            run.cluster.commitNanos = run.random.nextLong(ttl * 64 / 100);

            run.time.run(3 * ttl);

            assertThat(lease.state()).isNotEqualTo(Lease.State.LOST);
        });
    }

    @Test
    void an_abandoned_lease_is_not_renewed_after_a_long_failover() {
        simulate(10, run -> {
            Lease lease = run.await(run.grant(9 * SECOND));
            run.cluster.fail(run.cluster.leader(), Failure.FROZEN, run.millis(6_100, 8_000), 60 * SECOND);
            run.time.run(4 * SECOND);

            lease.abandon();
            run.time.run(5 * SECOND);

            assertThat(run.cluster.hasLease(lease.id())).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource
    void a_release_outlasts_a_failover(Failure how) {
        simulate(20, run -> {
            Lease lease = run.await(run.grant(30 * SECOND));
            long election = run.millis(500, 15_000);
            long elected = run.time.now() + election;
            run.cluster.fail(run.cluster.leader(), how, election, 60 * SECOND);
            run.time.run(run.millis(0, 500));

            run.release(lease);
            run.time.run(elected + 3 * SECOND - run.time.now());

            assertThat(run.cluster.hasLease(lease.id()))
                    .as("the store has the lease")
                    .isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"KILLED, 300", "FROZEN, 850", "CUT_OFF, 1100", "DISK_HANGS, 1400"})
    void writes_leave_a_failed_leader_soon_after_the_election(Failure how, long millisMax) {
        simulate(30, run -> {
            // The leader may have been slow before it fails.
            run.cluster.commitNanos = run.millis(1, run.random.nextBoolean() ? 5 : 3_000);
            run.await(run.put(SMALL, DEADLINE));
            run.cluster.heal();
            long election = run.millis(1_000, 4_000);
            long elected = run.time.now() + election;
            run.cluster.fail(run.cluster.leader(), how, election, 60 * SECOND);

            for (int i = run.random.nextInt(5); i >= 0; i--) {
                run.time.run(run.millis(0, 100));
                run.put(run.random.nextBoolean() ? SMALL : LARGE, DEADLINE);
            }
            run.awaitSuccess();

            assertThat((run.time.now() - elected) / MILLI).isLessThan(millisMax);
        });
    }

    @Test
    void a_call_with_a_short_deadline_leaves_a_silent_leader_and_the_next_call_avoids_it() {
        simulate(10, run -> {
            run.await(run.put(SMALL, DEADLINE));
            run.cluster.fail(run.cluster.leader(), Failure.FROZEN, MILLI, 60 * SECOND);

            run.await(run.put(SMALL, 400 * MILLI));
            run.await(run.put(SMALL, 40 * MILLI));

            assertThat(run.cluster.store.applied()).isEqualTo(3);
        });
    }

    @Test
    void calls_succeed_although_single_requests_and_responses_are_lost() {
        simulate(50, run -> {
            run.await(run.put(SMALL, DEADLINE));
            run.cluster.lostShare = run.random.nextDouble();
            for (int i = run.random.nextInt(20); i >= 0; i--) {
                run.put(run.random.nextInt(5) == 0 ? LARGE : SMALL, DEADLINE);
                run.get(DEADLINE);
            }
            run.time.run(400 * MILLI);

            run.cluster.heal();
            run.time.run(DEADLINE);

            assertThat(run.calls).noneMatch(CompletableFuture::isCompletedExceptionally);
        });
    }

    @Test
    void the_retry_budget_limits_repetitions_when_a_member_behind_a_lossy_proxy_stalls() {
        simulate(2, run -> {
            run.cluster.store.sessions().window(1_000);
            run.await(run.put(SMALL, DEADLINE));
            run.cluster.lostShare = 1;
            run.put(SMALL, DEADLINE);
            run.time.run(100 * MILLI);
            run.cluster.heal();
            run.awaitSuccess();
            run.cluster.commitNanos = 5 * SECOND;
            run.cluster.proposedPuts = 0;

            for (int i = 0; i < 200; i++) {
                run.put(SMALL, DEADLINE);
            }
            run.awaitSuccess();

            assertThat(run.cluster.proposedPuts).isBetween(200 + 100, 200 + 100 + 5);
        });
    }

    @Test
    void a_large_write_is_sent_although_no_member_says_in_time_who_leads() {
        simulate(10, run -> {
            run.await(run.put(SMALL, DEADLINE));
            run.cluster.withholdsStatus = true;
            run.cluster.fail(run.cluster.leader(), Failure.FROZEN, MILLI, 60 * SECOND);

            run.await(run.put(LARGE, 3 * DEADLINE));

            assertThat(run.cluster.store.applied()).isEqualTo(2);
        });
    }

    @Test
    void slow_members_receive_each_request_about_once() {
        simulate(50, run -> {
            run.await(run.put(SMALL, DEADLINE));
            run.cluster.commitNanos = run.millis(600, 7_000);
            run.cluster.readNanos = run.random.nextBoolean() ? MILLI : run.cluster.commitNanos;
            int together = run.random.nextInt(1, 12);

            for (int i = 1; i <= 30; i++) {
                run.put(SMALL, DEADLINE);
                run.get(DEADLINE);
                run.time.run(run.millis(0, 200));
                if (i % together == 0) {
                    run.awaitSuccess();
                }
            }
            run.awaitSuccess();

            // Until the first late response, one call tests whether the connection loses requests.
            assertThat(run.cluster.proposedPuts).as("puts").isLessThanOrEqualTo(1 + 30 + 5);
            assertThat(run.cluster.reads).as("reads at three members").isLessThanOrEqualTo(3 * (30 + 5));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"slow disks", "narrow upload", "narrow download"})
    void a_large_value_is_transferred_once(String bottleneck) {
        simulate(10, run -> {
            int together = run.random.nextInt(1, 5);
            int bytes = 6 * LARGE / together;
            run.await(run.put(bytes, DEADLINE));
            if (bottleneck.equals("slow disks")) {
                run.cluster.commitNanos = run.millis(600, 4_500);
            } else {
                run.cluster.bytesPerSecond = run.random.nextLong(140_000, 600_000);
            }
            run.cluster.bytes = 0;

            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < together; i++) {
                    if (bottleneck.equals("narrow download")) {
                        run.get(DEADLINE);
                    } else {
                        run.put(bytes, DEADLINE);
                    }
                }
                run.awaitSuccess();
            }
            run.time.run(DEADLINE);

            assertThat(run.cluster.bytes / (2.0 * together * bytes))
                    .as("transfers of each value")
                    .isLessThan(1.05);
        });
    }
}
