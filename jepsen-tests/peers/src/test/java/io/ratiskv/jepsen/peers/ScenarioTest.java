package io.ratiskv.jepsen.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.jepsen.peers.harness.Timing;
import io.ratiskv.jepsen.peers.store.RatisKvStore;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.ZooKeeperStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ScenarioTest {
    @Test
    void a_kind_selects_all_of_its_scenarios_without_duplicates() {
        assertThat(Scenario.parseAll("put@64,put,failover"))
                .extracting(Scenario::name)
                .containsExactly("put@64", "put:20/s", "put@1", "put@256", "put@1000", "put@4000", "failover");
        assertThat(Scenario.parseAll("all")).isEqualTo(Scenario.ALL);
    }

    @Test
    void a_watch_names_the_puts_in_flight_and_the_watchers() {
        Scenario scenario = Scenario.parse("watch@8x250");
        assertThat(scenario.watchers()).isEqualTo(250);
        assertThat(scenario.workload().orElseThrow().typed()).isEqualTo("watch@8");
        assertThatThrownBy(() -> Scenario.parse("watch@8"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("watch@16x100");
    }

    @Test
    void the_prefix_first_selects_a_workload_without_a_warm_up() {
        assertThat(Scenario.parseAll("first,put@1"))
                .extracting(scenario -> scenario.workload().orElseThrow().typed() + " " + scenario.first())
                .containsExactly("put@1 true", "put:20/s true", "put@1 false");
        assertThatThrownBy(() -> Scenario.parse("first:failover")).hasMessageContaining("first:put@1");
        assertThatThrownBy(() -> Scenario.parse("first:watch@16x100")).hasMessageContaining("other than a watch");
    }

    @Test
    void half_of_the_peak_is_that_of_etcd_and_stays_the_same_in_later_rounds() {
        EtcdPeaks peaks = new EtcdPeaks();
        Scenario half = Scenario.parse("txn:half");
        peaks.record("ours", Workload.parse("txn@256"), 3_000);
        peaks.record("etcd", Workload.parse("put@256"), 9_000);
        assertThat(peaks.workloadOf(half)).isEmpty();

        peaks.record("etcd", Workload.parse("txn@256"), 1_200);
        peaks.record("etcd", Workload.parse("txn@1"), 400);
        assertThat(peaks.workloadOf(half)).contains(Workload.parse("txn:600/s:random"));

        peaks.record("etcd", Workload.parse("txn@256"), 1_500);
        assertThat(peaks.workloadOf(half)).contains(Workload.parse("txn:600/s:random"));
    }

    @Test
    void slow_reads_are_skipped_on_stores_whose_reads_cannot_be_delayed() {
        Scenario slow = Scenario.parse("slow:put@8");
        assertThat(slow.workload()).contains(Workload.parse("put@8"));
        assertThat(slow.runsOn(RatisKvStore.product("1g"))).isTrue();
        assertThat(slow.runsOn(new ZooKeeperStore("1g"))).isFalse();
    }

    @Test
    void an_unknown_workload_is_rejected_by_name() {
        assertThatThrownBy(() -> Scenario.parseAll("put@64,pit@64"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'pit'");
    }

    @Test
    void each_round_starts_with_a_different_store() {
        List<Store> stores = List.of(RatisKvStore.product("1g"), RatisKvStore.limit("1g"), new ZooKeeperStore("1g"));
        ComparisonPlan plan = new ComparisonPlan(
                stores,
                Scenario.ALL,
                List.of(),
                new Timing(Duration.ZERO, Duration.ZERO, Duration.ofSeconds(1)),
                1,
                Duration.ofSeconds(1),
                1_000,
                256,
                1_000,
                1,
                OptionalInt.empty(),
                Path.of("."));
        assertThat(plan.order(1)).extracting(Store::name).containsExactly("ours", "limit", "zookeeper");
        assertThat(plan.order(2)).extracting(Store::name).containsExactly("limit", "zookeeper", "ours");
        assertThat(plan.order(4)).isEqualTo(plan.order(1));
    }

    @Test
    void the_limit_supports_only_puts() {
        Store limit = RatisKvStore.limit("1g");
        assertThat(limit.supports(Optional.of(Kind.PUT))).isTrue();
        assertThat(limit.supports(Optional.of(Kind.GET))).isFalse();
        assertThat(limit.supports(Optional.empty())).isFalse();
    }
}
