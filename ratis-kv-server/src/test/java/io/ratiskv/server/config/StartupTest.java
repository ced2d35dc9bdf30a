package io.ratiskv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.ConfigProblems;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.storage.StoreConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartupTest {
    private static final String[] ENOUGH = {
        "--member.id=n1", "--cluster.id=demo", "--member.data-directory=n1", "--cluster.peers=n1=h:1/h:2"
    };

    private static Startup read(String... args) {
        return read(1L << 30, args);
    }

    private static Startup read(long heapBytes, String... args) {
        return Startup.read(args, Map.of(), "1.2.3", new MemoryPlan.Limits(Long.MAX_VALUE, heapBytes, 256L << 20));
    }

    @Test
    void help_names_every_setting_and_starts_nothing() {
        Startup startup = read("--help", "--nonsense");

        assertThat(startup.config()).isEmpty();
        assertThat(ServerConfig.SETTINGS)
                .allSatisfy(setting -> assertThat(startup.text()).contains("--" + setting.key()));
    }

    @Test
    void version_is_printed() {
        assertThat(read("--version").text()).isEqualTo("ratis-kv-server 1.2.3\n");
    }

    @Test
    void a_check_prints_the_values_and_starts_nothing() {
        String[] check = {ENOUGH[0], ENOUGH[1], ENOUGH[2], ENOUGH[3], "--check-config"};

        Startup startup = read(check);

        assertThat(startup.config()).isEmpty();
        assertThat(startup.text()).contains("member.id").endsWith("The configuration is valid.\n");
    }

    @Test
    void a_check_of_a_bad_configuration_fails() {
        assertThatThrownBy(() -> read("--check-config"))
                .isInstanceOf(ConfigProblems.class)
                .hasMessageStartingWith("The configuration has 4 problems:\n  - member.id is required");
    }

    @Test
    void a_heap_too_small_for_the_settings_is_refused_with_advice() {
        long needed = (316L << 20) + 350 * (100_000 + 512);
        assertThat(read(needed, ENOUGH).config()).isPresent();
        assertThatThrownBy(() -> read(needed - 1, ENOUGH))
                .isInstanceOf(ConfigProblems.class)
                .hasMessageContaining(
                        "the Java heap is 349 MiB, but these settings need up to 349 MiB: 64 MiB for the process, twice"
                                + " proposer.max-pending-bytes, twice raft.log-segment-bytes, 350 bytes for each of"
                                + " snapshot.every-entries and raft.log-preserved-entries, storage.newest-bytes,"
                                + " five sixteenths of storage.write-buffer-bytes (at most 20 MiB), watch.recent-bytes and watch.hand-over-bytes. Lower one of these, or give Java at"
                                + " least -Xmx416m");
    }

    @Test
    void the_heap_bounds_match_the_size_of_the_write_backlog_of_the_store() {
        StoreConfig store = StateLimits.defaults().store();
        assertThat(store.backlogBytes()).isEqualTo(MemoryConfig.BACKLOG_BYTES_MAX);
        StoreConfig small = new StoreConfig(1 << 20, 1 << 20, 64, 1, store.closeWait());
        assertThat(small.backlogBytes()).isEqualTo(small.writeBufferBytes() / MemoryConfig.BACKLOG_PART);
    }

    @Test
    void the_heap_that_is_advised_is_enough_with_every_collector() {
        // Of -Xmx416m the parallel collector reports eight ninths at the least.
        assertThat(read((416L << 20) * 8 / 9, ENOUGH).config()).isPresent();
    }

    @Test
    void check_config_with_a_small_heap_warns_that_the_member_would_not_start() {
        String[] check = {ENOUGH[0], ENOUGH[1], ENOUGH[2], ENOUGH[3], "--check-config"};
        assertThat(read(64L << 20, check).text())
                .contains(
                        "The configuration is valid.\nWith the heap of this JVM, the member would not start: the Java heap is 64 MiB");
    }

    @Test
    void a_member_starts_in_a_container_that_is_too_small_and_a_check_warns_of_it() {
        String[] check = {ENOUGH[0], ENOUGH[1], ENOUGH[2], ENOUGH[3], "--check-config"};
        MemoryPlan.Limits small = MemoryPlan.Limits.ofImage(896L << 20);

        assertThat(Startup.read(ENOUGH, Map.of(), "", small).config()).isPresent();
        assertThat(Startup.read(check, Map.of(), "", small).text())
                .containsPattern("storage.block-cache-bytes +16MiB +memory plan")
                .contains("The configuration is valid.\nThis member has 896 MiB of memory, but");
    }

    @Test
    void a_small_heap_is_enough_for_small_bounds() {
        String[] small = {
            ENOUGH[0],
            ENOUGH[1],
            ENOUGH[2],
            ENOUGH[3],
            "--proposer.max-pending-bytes=16MiB",
            "--raft.log-segment-bytes=16MiB",
            "--storage.newest-bytes=16MiB",
            "--snapshot.every-entries=1000",
            "--raft.log-preserved-entries=0"
        };
        long needed = (188L << 20) + 350 * 1_000;
        assertThat(read(needed, small).config()).isPresent();
        assertThatThrownBy(() -> read(needed - 1, small)).isInstanceOf(ConfigProblems.class);
    }

    @Test
    void valid_settings_without_an_informational_flag_yield_a_configuration_to_start_with() {
        assertThat(read(ENOUGH).config()).isPresent();
    }
}
