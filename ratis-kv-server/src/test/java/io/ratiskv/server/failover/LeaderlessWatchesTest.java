package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderlessWatchesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private long applied = 5;
    private long committedElsewhere = 5;
    private long nanos;
    private final List<Refusal> ended = new ArrayList<>();
    private final LeaderlessWatches watches = new LeaderlessWatches(
            () -> new LogStatus(LogStatus.Role.FOLLOWER, 1, false, "n1", null, applied, applied),
            () -> committedElsewhere,
            TIMEOUT,
            ended::add,
            () -> nanos);

    @Test
    void a_follower_ends_its_watches_only_if_it_is_behind_and_applies_nothing() {
        checkThreeTimes(0);
        assertThat(ended).as("while idle").isEmpty();
        committedElsewhere = 100;
        checkThreeTimes(1);
        assertThat(ended).as("while catching up").isEmpty();
        checkThreeTimes(0);
        assertThat(ended).isNotEmpty();
    }

    private void checkThreeTimes(int appliedEachTime) {
        for (int i = 0; i < 3; i++) {
            applied += appliedEachTime;
            nanos += TIMEOUT.toNanos();
            watches.check();
        }
    }
}
