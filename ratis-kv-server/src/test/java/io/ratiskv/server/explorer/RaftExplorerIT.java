package io.ratiskv.server.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftExplorerIT {
    @TempDir
    Path directory;

    /** Between them, these two seeds use both transports and every compound episode. */
    @Test
    void the_invariants_hold_in_a_short_run() throws Exception {
        Explorer explorer = new Explorer(directory);

        explorer.round(101);
        explorer.round(355);

        assertHooksWork(explorer.counts());
    }

    @Test
    @Tag("soak")
    void the_invariants_hold_in_a_long_run() throws Exception {
        Explorer explorer = new Explorer(directory);

        explorer.run(
                firstSeed(),
                Boolean.getBoolean("explorer.repeat"),
                Duration.ofSeconds(Long.getLong("explorer.seconds", 90)));

        assertHooksWork(explorer.counts());
    }

    /** Release 0.5 has failed each of these seeds: by new members that do not vote, and by a leader's damaged log. */
    @Test
    @Tag("real-time") // The majority must serve within 30 s.
    void a_healthy_majority_serves_in_a_short_run() throws Exception {
        Explorer explorer = new Explorer(directory);

        explorer.liveness(LongStream.of(16, 4, 7, 13), Level.WARN);

        assertHooksWork(explorer.counts());
    }

    @Test
    @Tag("soak")
    @Tag("real-time") // The majority must serve within 30 s.
    void a_healthy_majority_serves_in_a_long_run() throws Exception {
        boolean repeat = Boolean.getBoolean("explorer.repeat");

        new Explorer(directory)
                .liveness(
                        LongStream.iterate(firstSeed(), seed -> repeat ? seed : seed + 1)
                                .limit(Long.getLong("explorer.rounds", 40)),
                        repeat ? Level.INFO : Level.WARN);
    }

    private static long firstSeed() {
        return Long.getLong(
                "explorer.seed",
                Long.getLong("tests.seed", ThreadLocalRandom.current().nextLong(1_000_000_000)));
    }

    /** Another version of Ratis may remove a hook without any error. */
    private static void assertHooksWork(Counts counts) {
        assertThat(counts.of("requests over gRPC")).isPositive();
        assertThat(counts.of("appends checked")).isPositive();
        assertThat(counts.of("files opened: TERM")).isPositive();
        assertThat(counts.of("files opened: LOG")).isPositive();
        assertThat(counts.of("files opened: CONFIGURATION")).isPositive();
    }
}
