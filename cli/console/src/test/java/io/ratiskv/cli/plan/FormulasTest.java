package io.ratiskv.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each formula against cases that can be computed by hand. */
class FormulasTest {
    private static final Cluster.Machines OWN = new Cluster.Machines(4, 1, false);
    private static final Load.Data SMALL = new Load.Data(100_000, 16, 256);

    private static LogNormal always(double millis) {
        return new LogNormal(millis, 0);
    }

    private static Cluster cluster(List<Double> syncs, List<Double> roundTrips) {
        return new Cluster(syncs.stream().map(FormulasTest::always).toList(), roundTrips, OWN);
    }

    @Test
    void a_log_normal_distribution_has_the_percentiles_that_it_was_created_from() {
        LogNormal time = LogNormal.of(2, 10);
        assertThat(time.atMost(2)).isCloseTo(0.5, within(1e-6));
        assertThat(time.atMost(10)).isCloseTo(0.99, within(1e-6));
        assertThat(time.atMost(0)).isZero();
        // ln 5 / 2.3263 = 0.6918; 2 e^(0.6918² / 2)
        assertThat(time.mean()).isCloseTo(2.541, within(1e-3));
        assertThat(LogNormal.ofMean(2.541, 0.6918).medianMillis()).isCloseTo(2, within(1e-3));
        assertThatThrownBy(() -> LogNormal.of(2, 1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void the_probability_of_at_least_n_events_sums_over_all_combinations() {
        assertThat(Chances.atLeast(2, new double[] {0.5, 0.5, 0.5})).isEqualTo(0.5);
        // 0.9 · 0.8 + 0.9 · 0.2 · 0.5 + 0.1 · 0.8 · 0.5
        assertThat(Chances.atLeast(2, new double[] {0.9, 0.8, 0.5})).isCloseTo(0.85, within(1e-9));
        assertThat(Chances.atLeast(2, new int[] {2, 1}, new double[] {0.3, 0.9}))
                .isCloseTo(0.3, within(1e-9));
        assertThat(Chances.atLeast(0, new double[0])).isEqualTo(1);
    }

    @Test
    void an_entry_is_committed_when_the_leader_and_the_nearest_followers_have_synced_it() {
        // One of two followers is enough: after 1 + 2 ms.
        assertThat(new CommitTime(cluster(List.of(2.0, 2.0, 2.0), List.of(1.0, 10.0))).mean())
                .isCloseTo(3, within(1e-6));
        // Two of four: the second of 3, 5, 12 and 32 ms.
        assertThat(new CommitTime(cluster(List.of(2.0, 2.0, 2.0, 2.0, 2.0), List.of(1.0, 10.0, 3.0, 30.0))).mean())
                .isCloseTo(5, within(1e-6));
        // A slow disk counts if it is the leader's, and only then.
        assertThat(new CommitTime(cluster(List.of(20.0, 2.0, 2.0), List.of(1.0, 1.0))).mean())
                .isCloseTo(20, within(1e-6));
        assertThat(new CommitTime(cluster(List.of(2.0, 20.0, 2.0), List.of(1.0, 1.0))).mean())
                .isCloseTo(3, within(1e-6));
    }

    @Test
    void the_commit_time_distribution_is_an_order_statistic_of_the_fsync_times() {
        Cluster three = Cluster.of(3, LogNormal.of(1, 5), 0, OWN);
        // Each has synced with chance 1/2: the leader, and not neither of the others: 1/2 · 3/4.
        assertThat(CommitTime.atMost(three, 1)).isCloseTo(0.375, within(1e-6));
        Cluster five = Cluster.of(5, LogNormal.of(1, 5), 0, OWN);
        // 1/2 · (1 - 5/16)
        assertThat(CommitTime.atMost(five, 1)).isCloseTo(0.34375, within(1e-6));
    }

    @Test
    void a_constant_commit_time_shifts_the_quantiles_of_an_added_delay() {
        CommitTime commit = new CommitTime(cluster(List.of(2.0), List.of()));
        assertThat(commit.quantileWith(always(3), 0.5)).isCloseTo(5, within(1e-6));
        assertThat(commit.quantileWith(LogNormal.of(3, 9), 0.99)).isCloseTo(11, within(1e-3));
    }

    @Test
    void the_latency_of_a_single_writer_is_the_sum_of_network_processing_and_fsync_times() {
        Situation situation = new Situation(
                cluster(List.of(50.0, 50.0, 50.0), List.of(10.0, 10.0)), new Load(0, 0, 0, 8, SMALL), Costs.REFERENCE);
        // 8 + 10 + 50, and 1 ms of work: the entry at the leader, its way to a follower, the entry there.
        assertThat(new Plan(situation).writesOf(1).perSecond()).isCloseTo(1_000 / 69.0, within(0.01));
    }

    @Test
    void a_single_read_waits_for_as_many_followers_as_a_majority_needs() {
        // 0.1 ms of the call, and 0.072 ms for each follower that is asked: none, one, two.
        assertThat(reads(1, 0, 1)).isCloseTo(1_000 / 0.1, within(1.0));
        assertThat(reads(3, 0, 1)).isCloseTo(1_000 / 0.172, within(1.0));
        assertThat(reads(5, 0, 1)).isCloseTo(1_000 / 0.244, within(1.0));
    }

    @Test
    void concurrent_readers_wait_only_for_a_part_of_a_read_round() {
        // To the client and back, and a round, each of 100 ms.
        assertThat(reads(3, 100, 1)).isCloseTo(1_000 / 200.0, within(0.1));
        // Each has a round of its own, until they must share 16 of them.
        assertThat(reads(3, 100, 4)).isCloseTo(4 * 1_000 / 200.0, within(0.1));
        assertThat(reads(3, 100, 100)).isCloseTo(100 * 1_000 / (200 + 100.0 / 32), within(1.0));
    }

    /** Reads a second of so many callers, who are as far from the leader as the other members. */
    private static double reads(int members, double roundTrip, int callers) {
        Cluster cluster = Cluster.of(members, always(1), roundTrip, OWN);
        Load load = new Load(0, 0, 0, roundTrip, SMALL);
        return new Plan(new Situation(cluster, load, Costs.REFERENCE))
                .readsOf(callers)
                .perSecond();
    }

    @Test
    void a_high_latency_network_limits_write_throughput_by_the_entries_in_flight() {
        Situation situation = new Situation(
                cluster(List.of(1.0, 1.0, 1.0), List.of(998.7, 998.7)),
                new Load(1_000, 0, 0, 0, new Load.Data(1_000, 16, 1_008)),
                Costs.REFERENCE);
        Plan.Limit limit = new Plan(situation).limit();
        // 8 entries of 1 MiB a second, each with 1,024 writes; their CPU adds 12 ms.
        assertThat(limit.times() * 1_000).isCloseTo(8 * 1_024 / 1.012, within(10.0));
        assertThat(limit.why()).isEqualTo(Bound.NETWORK);
    }

    @Test
    void the_probability_of_quorum_loss_accounts_for_members_that_share_a_machine() {
        // 3 · 0.01² · 0.99 + 0.01³
        assertThat(outages(3, 1).noQuorum(0.99)).isCloseTo(0.000298, within(1e-9));
        assertThat(outages(1, 1).noQuorum(0.99)).isCloseTo(0.01, within(1e-9));
        // Two of three on one machine: it decides alone.
        assertThat(outages(3, 2).noQuorum(0.99)).isCloseTo(0.01, within(1e-9));
    }

    @Test
    void failover_from_an_unresponsive_leader_adds_the_shortest_election_timeout_and_a_constant_to_that_of_a_crash() {
        // Two of 1 to 2 s, uniformly: 1 1/3 s in the mean.
        assertThat(outages(3, 1).silenceSeconds() - outages(3, 1).processSeconds())
                .isCloseTo(4 / 3.0 + 0.6, within(1e-9));
        assertThat(outages(2, 1).survivesOne()).isFalse();
    }

    private static Outages outages(int members, int onEachMachine) {
        Cluster cluster = Cluster.of(members, always(1), 1, new Cluster.Machines(4, onEachMachine, false));
        return new Plan(new Situation(cluster, Situation.USUAL.load(), Costs.REFERENCE)).outages();
    }

    @Test
    void a_large_store_is_planned_with_a_quota_a_block_cache_and_enough_memory() {
        Load load = new Load(1_000, 0, 0, 0, new Load.Data(1_000_000_000, 16, 256));
        Space space = new Plan(new Situation(Situation.USUAL.cluster(), load, Costs.REFERENCE)).space();
        LargeStore large = space.large().orElseThrow();

        assertThat(space.historyBytes()).isEqualTo(3_600_000L * 348);
        assertThat(large.quotaBytes()).isEqualTo(363L << 30);
        assertThat(large.blockCacheBytes()).isEqualTo(2_176L << 20);
        assertThat(space.memoryBytes()).isEqualTo(6_656L << 20);
        assertThat(large.fillSeconds()).isBetween(2_330.0, 2_340.0);
        assertThat(new Plan(Situation.USUAL).space().large()).isEmpty();
    }

    @Test
    void the_history_is_short_if_an_hour_of_it_would_fill_seven_eighths_of_the_quota() {
        Load.Data data = new Load.Data(0, 16, 256);
        double writesMax = (7L << 30) / (3_600.0 * 348);
        Cluster cluster = Situation.USUAL.cluster();

        assertThat(Space.of(cluster, new Load(0.99 * writesMax, 0, 0, 0, data)).shortHistorySeconds())
                .isEmpty();
        assertThat(Space.of(cluster, new Load(1.125 * writesMax, 0, 0, 0, data)).shortHistorySeconds())
                .hasValueCloseTo(3_200.0, within(1.0));
    }

    @Test
    void the_disk_estimate_includes_live_keys_an_hour_of_history_and_overhead() {
        Load load = new Load(100, 0, 0, 0, new Load.Data(1_000_000, 16, 256));
        Space space = new Plan(new Situation(Situation.USUAL.cluster(), load, Costs.REFERENCE)).space();
        assertThat(space.liveBytes()).isEqualTo(291_000_000);
        assertThat(space.historyBytes()).isEqualTo(360_000L * 348);
        assertThat(space.diskBytes()).isEqualTo((291_000_000 + 360_000L * 348) / 2 * 5 + (1L << 30));
        assertThat(space.allKeysBytes()).isEqualTo(space.memoryBytes());
        Load larger = new Load(100, 0, 0, 0, new Load.Data(3_000_000, 16, 256));
        assertThat(new Plan(new Situation(Situation.USUAL.cluster(), larger, Costs.REFERENCE))
                        .space()
                        .allKeysBytes())
                .isEqualTo(4L << 30);

        Load most = new Load(1e9, 0, 0, 0, new Load.Data(1_000_000_000_000L, 16_384, 3 << 20));
        assertThat(new Plan(new Situation(Situation.USUAL.cluster(), most, Costs.REFERENCE))
                        .space()
                        .diskBytes())
                .isPositive();
    }

    @Test
    void a_slow_disk_limits_reads_and_writes_of_uncached_keys() {
        Cluster cluster = Cluster.of(3, always(1), 0.5, new Cluster.Machines(4, 1, false, 4));
        Load.Data halfCached = new Load.Data(1 << 20, 16, 1_008);
        for (Load load : List.of(new Load(1, 0, 0, 0, halfCached), new Load(0, 1, 0, 0, halfCached))) {
            Plan plan = new Plan(new Situation(cluster, load, Costs.REFERENCE));
            // 32 reads every 4 ms, for every second key.
            assertThat(plan.limit().times()).isCloseTo(16_000, within(1.0));
            assertThat(plan.limit().why()).isEqualTo(Bound.DISK_READS);
            assertThat(plan.readsOf(4_000).perSecond()).isCloseTo(16_000, within(1.0));
        }
    }

    @Test
    void a_disk_read_costs_cpu_time_unless_the_memory_holds_all_keys() {
        Load halfCached = new Load(0, 0, 0, 0, new Load.Data(1 << 20, 16, 1_008));
        List<Plan> plans = Stream.of(0.0, 0.2)
                .map(diskRead -> Cluster.of(3, always(1), 0.5, new Cluster.Machines(4, 1, false, diskRead)))
                .map(cluster -> new Plan(new Situation(cluster, halfCached, Costs.REFERENCE)))
                .toList();

        // 0.105 ms for every second key.
        assertThat(plans.get(1).readsOf(1).cpuMillis() - plans.get(0).readsOf(1).cpuMillis())
                .isCloseTo(0.0525, within(1e-9));
        assertThat(plans.get(1).writesOf(1).cpuMillis()
                        - plans.get(0).writesOf(1).cpuMillis())
                .isCloseTo(0.0525, within(1e-9));
    }
}
