package io.ratiskv.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the names and groups of faults. {@code NemesesIT} runs the faults themselves. */
class NemesesTest {
    @TempDir
    Path directory;

    private LocalCluster cluster;
    private Nemeses nemeses;

    @BeforeEach
    void prepare() {
        cluster = LocalCluster.prepare(ClusterSpec.named("names").root(directory));
        nemeses = Nemeses.of(cluster);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void every_kind_is_in_one_group_and_in_all() {
        assertThat(Nemeses.groups().get("all"))
                .containsExactlyInAnyOrderElementsOf(
                        nemeses.all().stream().map(Nemesis::name).toList());
    }

    @Test
    void a_selection_includes_and_excludes_faults_by_name_and_by_group() {
        assertThat(names(nemeses.select("clock,kill-one,-clock-drift")))
                .containsExactly("clock-step", "clock-hour", "kill-one");
        assertThat(nemeses.select("none")).isEmpty();
        assertThat(nemeses.select("")).isEmpty();
        assertThat(nemeses.select("all,-all")).isEmpty();
        assertThat(names(nemeses.select("network"))).contains("partition-ring", "net-loss", "proxy-lossy");
    }

    @Test
    void an_unknown_fault_name_is_rejected_with_the_known_names() {
        assertThatThrownBy(() -> nemeses.select("process,earthquake"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("earthquake")
                .hasMessageContaining("kill-leader");
    }

    @Test
    void an_unknown_fault_name_is_also_rejected_in_an_exclusion() {
        assertThatThrownBy(() -> Nemeses.names("process,-earthquake"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("earthquake");
    }

    @Test
    void faults_unavailable_on_a_plain_loopback_cluster_are_reported_with_a_reason() {
        assertThat(nemeses.unavailable())
                .containsKeys(
                        "partition-half", "net-delay", "clock-step", "power-cut", "proxy-lossy", "snapshot-install")
                .doesNotContainKeys("kill-all", "pause-one", "wipe-one")
                .allSatisfy((name, why) -> assertThat(why).isNotBlank());
        assertThat(names(nemeses.available())).contains("kill-all").doesNotContain("partition-half");
    }

    private static List<String> names(List<Nemesis> chosen) {
        return chosen.stream().map(Nemesis::name).toList();
    }
}
