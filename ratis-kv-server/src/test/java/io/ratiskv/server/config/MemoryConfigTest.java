package io.ratiskv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.memory.MemoryPlan.Limits;
import io.ratiskv.protocol.memory.MemoryPlan.Part;
import io.ratiskv.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class MemoryConfigTest {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long DIRECT = 256 * MIB;

    @Test
    void the_tools_plan_as_a_member_with_the_default_settings_does() {
        assertThat(plan(Limits.ofImage(2 * GIB))).isEqualTo(MemoryPlan.USUAL);
        assertThat(MemoryPlan.USUAL.blockCacheBytes())
                .isEqualTo(ServerConfig.DEFAULTS.get(StorageConfig.BLOCK_CACHE_BYTES));
        assertThat(MemoryPlan.USUAL.writeBufferBytes())
                .isEqualTo(ServerConfig.DEFAULTS.get(StorageConfig.WRITE_BUFFER_BYTES));
        assertThat(MemoryPlan.USUAL.keyCacheBytesMin())
                .isEqualTo(ServerConfig.DEFAULTS.get(StorageConfig.NEWEST_BYTES));
    }

    @Test
    void the_documented_minimum_is_the_smallest_that_fits() {
        assertThat(MemoryPlan.ofContainer(MemoryPlan.SMALLEST_BYTES).warning()).isEmpty();
        assertThat(MemoryPlan.ofContainer(MemoryPlan.SMALLEST_BYTES - 256 * MIB).warning())
                .isPresent();
    }

    @Property(tries = 200)
    void the_parts_add_up_to_the_memory_and_most_of_any_further_memory_holds_keys(
            @ForAll @IntRange(min = 2_048, max = 262_144) int mebibytes) {
        MemoryPlan plan = MemoryPlan.ofContainer(mebibytes * MIB);
        MemoryPlan larger = MemoryPlan.ofContainer(mebibytes * MIB + GIB);

        assertThat(plan.parts()).allMatch(part -> part.bytes() > 0);
        assertThat(plan.parts().stream().mapToLong(Part::bytes).sum()).isEqualTo(mebibytes * MIB);
        assertThat(larger.keyCacheBytes() + larger.blockCacheBytes() - plan.keyCacheBytes() - plan.blockCacheBytes())
                .isGreaterThan(GIB / 2);
    }

    @Test
    void a_member_that_may_have_neighbors_does_not_take_their_memory() {
        for (long heap : new long[] {512 * MIB, GIB, 8 * GIB}) {
            MemoryPlan plan = plan(new Limits(16 * GIB, heap, DIRECT));

            assertThat(plan.blockCacheBytes()).isEqualTo(128 * MIB);
            assertThat(plan.writeBufferBytes()).isEqualTo(64 * MIB);
            assertThat(plan.memoryBytes()).isLessThan(heap + GIB * 3 / 2);
            assertThat(plan.warning()).isEmpty();
        }
    }

    @Test
    void the_setting_replaces_the_heap_as_the_source_and_the_container_caps_it() {
        assertThat(plan(new Limits(16 * GIB, 2 * GIB, DIRECT), "--member.memory-bytes=4GiB")
                        .parts())
                .isEqualTo(MemoryPlan.ofContainer(4 * GIB).parts());
        assertThat(plan(Limits.ofImage(2 * GIB), "--member.memory-bytes=4GiB").parts())
                .isEqualTo(MemoryPlan.USUAL.parts());
    }

    @Test
    void the_key_cache_does_not_fill_a_heap_that_the_container_cannot_hold() {
        MemoryPlan plan = plan(new Limits(2 * GIB, true, 1536 * MIB, DIRECT));

        assertThat(plan.keyCacheBytes()).isEqualTo(64 * MIB);
        assertThat(plan.warning()).isPresent();
    }

    @Test
    void a_small_shortfall_costs_little_of_the_key_cache_and_the_warning_names_it() {
        MemoryPlan plan = plan(Limits.ofImage(2 * GIB), "--storage.block-cache-bytes=264MiB");

        assertThat(plan.keyCacheBytes()).isEqualTo(MemoryPlan.USUAL.keyCacheBytes() - 32 * MIB);
        assertThat(MemoryConfig.warning(plan).orElseThrow()).contains("give it 8 MiB more");
    }

    @Test
    void a_memory_size_without_its_unit_is_refused() {
        assertThatThrownBy(() -> plan(Limits.ofImage(2 * GIB), "--member.memory-bytes=1536"))
                .hasMessageContaining("is only 1536 bytes");
    }

    @Test
    void explicit_sizes_are_fixed_even_if_they_equal_the_defaults_or_do_not_fit() {
        MemoryPlan plan = plan(
                Limits.ofImage(MemoryPlan.SMALLEST_BYTES),
                "--storage.newest-bytes=200MiB",
                "--storage.block-cache-bytes=128MiB",
                "--storage.write-buffer-bytes=64MiB");

        assertThat(List.of(
                        plan.keyCacheBytesMin(), plan.keyCacheBytes(), plan.blockCacheBytes(), plan.writeBufferBytes()))
                .containsExactly(200 * MIB, 200 * MIB, 128 * MIB, 64 * MIB);
        assertThat(plan.warning()).isPresent();
    }

    @Test
    void raised_limits_take_their_heap_from_the_key_cache() {
        long usual = MemoryPlan.USUAL.keyCacheBytes();

        assertThat(List.of(
                        "--proposer.max-pending-bytes=128MiB",
                        "--watch.recent-bytes=128MiB",
                        "--watch.max-open=400000",
                        "--limits.max-connections=60000"))
                .allSatisfy(flag -> assertThat(
                                plan(Limits.ofImage(2 * GIB), flag).keyCacheBytes())
                        .isLessThan(usual - 100 * MIB));
    }

    @Test
    void the_manual_shows_the_plan() throws IOException {
        List<MemoryPlan> plans = Stream.of(MemoryPlan.SMALLEST_BYTES, 2 * GIB, 4 * GIB, 8 * GIB)
                .map(MemoryPlan::ofContainer)
                .toList();
        StringBuilder table = new StringBuilder();
        for (int i = 0; i < MemoryPlan.USUAL.parts().size(); i++) {
            int row = i;
            Part part = MemoryPlan.USUAL.parts().get(row);
            table.append(plans.stream()
                    .map(plan -> String.format(
                            Locale.ROOT, "%,d", plan.parts().get(row).bytes() / MIB))
                    .collect(Collectors.joining(
                            " | ", "| " + part.name() + " | " + (part.isHeap() ? "heap" : "native") + " | ", " |\n")));
        }

        assertThat(Files.readString(Checkout.root().resolve("docs/reference/sizing.md"))
                        .contains(table))
                .as("docs/reference/sizing.md has these rows:%n%s", table)
                .isTrue();
    }

    private static MemoryPlan plan(Limits limits, String... flags) {
        Stream<String> required = Stream.of(
                "--member.id=n1", "--cluster.id=demo", "--member.data-directory=n1", "--cluster.peers=n1=h:1/h:2");
        return ServerConfig.parse(Stream.concat(required, Stream.of(flags)).toArray(String[]::new), Map.of(), limits)
                .memory();
    }
}
