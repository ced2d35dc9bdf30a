package io.ratiskv.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.cli.plan.Situation;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObservationTest {
    private static final String LEADER = """
        ratiskv_raft_ready_leader_state 1.0
        ratis_log_sync_seconds{quantile="0.5"} 0.002
        ratis_log_sync_seconds{quantile="0.99"} 0.02
        ratis_appender_round_trip_seconds{peer="n1~ab12",quantile="0.5"} 0.005
        ratis_appender_round_trip_seconds{peer="n3~cd34",quantile="0.5"} 0.015
        system_cpu_count 8.0
        ratiskv_mvcc_live_keys 5000.0
        """;
    private static final String FOLLOWER = """
        ratiskv_raft_ready_leader_state 0.0
        ratis_log_sync_seconds{quantile="0.5"} 0.003
        ratis_log_sync_seconds{quantile="0.99"} 0.03
        ratis_server_follower_append_seconds{quantile="0.5"} 0.004
        """;

    /** After ten seconds with 300 writes and 200 reads a second, an event for each of two watchers, and 3 s of CPU. */
    private static Situation observed(double cpuSeconds) {
        String grown = """
            ratiskv_propose_entry_writes_sum 3000.0
            ratiskv_propose_entry_bytes_sum 429000.0
            ratiskv_transport_request_seconds_count{kind="read"} 1000
            process_cpu_time_ns_total %s
            """.formatted(cpuSeconds * 1e9);
        return Observation.of(List.of(
                        member("n1", "b", FOLLOWER, "ratiskv_watch_told_events_total 6000\n"),
                        member("n2", "a", LEADER, grown),
                        member("n3", "a", FOLLOWER, "ratiskv_transport_request_seconds_count{kind=\"read\"} 1000\n")))
                .orElseThrow();
    }

    private static Observation.Observed member(String name, String host, String levels, String grown) {
        return new Observation.Observed(
                name, host, new ScrapeInterval(MetricsText.parse(levels), MetricsText.parse(levels + grown), 10));
    }

    @Test
    void fsync_times_round_trips_and_cores_are_taken_from_the_members_with_the_leader_first() {
        Situation seen = observed(0);
        assertThat(seen.cluster().syncs())
                .extracting(sync -> Math.round(sync.medianMillis()))
                .containsExactly(2L, 3L, 3L);
        // What a follower does with the request, its fsync included, is not the network's.
        assertThat(seen.cluster().roundTripsMillis())
                .satisfiesExactly(
                        n1 -> assertThat(n1).isCloseTo(1, within(1e-9)),
                        n3 -> assertThat(n3).isCloseTo(11, within(1e-9)));
        assertThat(seen.cluster().machines().cores()).isEqualTo(8);
        assertThat(seen.cluster().machines().membersOnEach()).isEqualTo(2);
    }

    @Test
    void the_load_is_derived_from_counter_increases() {
        Situation seen = observed(0);
        assertThat(seen.load().writesPerSecond()).isEqualTo(300);
        assertThat(seen.load().readsPerSecond()).isEqualTo(200);
        assertThat(seen.load().watchers()).isEqualTo(2);
        assertThat(seen.load().data().keys()).isEqualTo(5_000);
        // 143 bytes each, 16 of them the key, 27 around both.
        assertThat(seen.load().data().valueBytes()).isEqualTo(100);
    }

    @Test
    void operation_costs_scale_with_the_cpu_time_of_the_leader() {
        assertThat(observed(0.5).costs()).as("next to nothing to go by").isEqualTo(Costs.REFERENCE);
        double once = observed(4).costs().operations();
        assertThat(observed(8).costs().operations()).isCloseTo(2 * once, within(1e-9));
        assertThat(new Plan(observed(80)).limit().times())
                .isLessThan(new Plan(observed(8)).limit().times());
    }

    @Test
    void the_cpu_time_of_a_leader_with_little_load_is_not_attributed_to_its_operations() {
        String compiling = "ratiskv_propose_entry_writes_sum 600\nprocess_cpu_time_ns_total 5e9\n";

        Situation seen =
                Observation.of(List.of(member("n1", "a", LEADER, compiling))).orElseThrow();

        assertThat(seen.costs()).isEqualTo(Costs.REFERENCE);
    }

    @Test
    void the_cpu_time_of_disk_reads_is_not_counted_twice() {
        String large = LEADER.replaceAll("(ratiskv_mvcc_live_keys) .*", "$1 100000000");
        List<Observation.Observed> members = List.of(
                member("n1", "a", large, "ratiskv_propose_entry_writes_sum 30000\nprocess_cpu_time_ns_total 1e10\n"));

        Situation seen = Observation.of(members, 0.2).orElseThrow();

        assertThat(seen.cluster().machines().diskReadMillis()).isEqualTo(0.2);
        assertThat(seen.costs().operations())
                .isLessThan(Observation.of(members, 0).orElseThrow().costs().operations());
    }

    @Test
    void there_is_no_observation_without_a_leader() {
        assertThat(Observation.of(List.of(member("n1", "a", FOLLOWER, "")))).isEmpty();
    }
}
