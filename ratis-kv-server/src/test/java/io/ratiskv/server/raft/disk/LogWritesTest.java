package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** That Ratis counts under the names that are asked for is tried with a real log: MetricsInUseIT. */
class LogWritesTest {
    private long begun;
    private long ended;
    private Duration now = Duration.ofHours(1);
    private long term = 3;
    private long termOnDisk = 3;
    private final LogWrites writes = new LogWrites(
            new LogWrites.Writes(() -> begun, () -> ended),
            new LogWrites.Writes(() -> term, () -> termOnDisk),
            () -> now.toNanos());

    @Test
    void a_write_is_in_flight_until_it_ends() {
        assertThat(writes.unfinished()).isZero();
        begun = 1;
        assertThat(writes.unfinished()).isZero();
        now = now.plusSeconds(7);
        assertThat(writes.unfinished()).isEqualTo(Duration.ofSeconds(7));
        ended = 1;
        assertThat(writes.unfinished()).isZero();
    }

    @Test
    void writes_that_follow_each_other_closely_are_not_one_long_write() {
        for (int i = 0; i < 10; i++) {
            begun++;
            ended = begun - 1;
            assertThat(writes.unfinished()).isZero();
            now = now.plusSeconds(1);
        }
    }

    @Test
    void a_term_write_counts_as_unfinished_until_it_is_on_disk_regardless_of_log_writes() {
        term = 4;
        assertThat(writes.unfinished()).isZero();
        now = now.plusSeconds(4);
        begun = 1;
        assertThat(writes.unfinished()).isEqualTo(Duration.ofSeconds(4));
        ended = 1;
        now = now.plusSeconds(1);
        assertThat(writes.unfinished()).isEqualTo(Duration.ofSeconds(5));
        termOnDisk = 4;
        assertThat(writes.unfinished()).isZero();
    }
}
