package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.SmallHeads;
import io.ratiskv.server.storage.Prefetcher;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** A state with a tiny cache prefetches for later entries while it applies earlier ones that write the same keys. */
class PrefetchPropertiesTest {
    private static final int ENTRIES = 500;
    private static final int KEYS = 300;
    private static final StateLimits UNCACHED = new StateLimits(Requests.SMALL.store(), 1 << 20, 0, 32 << 20);

    private record Expected(CommandBatch entry, List<Response> responses, StateSummary summary) {}

    @Property(tries = 3, seed = "1", edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void responses_and_states_are_the_same_with_and_without_a_prefetch(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed);
        Random random = new Random(seed + 1);
        Deque<Expected> ahead = new ArrayDeque<>();
        try (StateReplica plain = new StateReplica(UNCACHED, queues -> SmallHeads.set(queues, 2));
                StateReplica prefetching = new StateReplica(Requests.SMALL, queues -> SmallHeads.set(queues, 2))) {
            plain.state.store().prefetchWith(new Prefetcher(task -> {}, () -> 0, 0));
            for (int i = 1; i <= ENTRIES; i++) {
                CommandBatch entry = withPuts(workload.next(LogFormat.VERSION, plain.state), plain.state, random);
                ahead.add(new Expected(entry, plain.apply(entry), plain.state.summary()));
                prefetching.state.prefetch(entry).start();
                if (random.nextInt(150) == 0) {
                    prefetching.installSnapshotOf(plain);
                    ahead.clear();
                }
                while (ahead.size() > (i == ENTRIES ? 0 : random.nextInt(8))) {
                    Expected next = ahead.remove();
                    assertThat(prefetching.apply(next.entry())).isEqualTo(next.responses());
                    assertThat(prefetching.state.summary()).isEqualTo(next.summary());
                    // Writes the buffered rows, which allows their eviction.
                    prefetching.state.store().snapshot().close();
                    prefetching.state.scrub(10);
                }
            }
            assertThat(prefetching.observe()).isEqualTo(plain.observe());
        }
    }

    private static CommandBatch withPuts(CommandBatch entry, ReplicatedState state, Random random) {
        CommandBatch.Builder more = entry.toBuilder();
        random.ints(20, 0, KEYS)
                .forEach(key -> more.addCommands(Requests.put("k" + key, "v".repeat(random.nextInt(40))).toBuilder()
                        .setUser(state.access().permissions().ownId())));
        return more.build();
    }
}
