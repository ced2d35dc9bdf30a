package io.ratiskv.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlowLeaderTest {
    private boolean holdsUp = true;
    private boolean taken = true;
    private int asked;
    private int handedOver;
    private long nowNanos;
    private final SlowLeader leader = new SlowLeader(
            () -> {
                asked++;
                return holdsUp;
            },
            () -> {
                handedOver++;
                return taken;
            },
            Runnable::run,
            () -> nowNanos);

    @Test
    void a_leader_with_a_slow_disk_transfers_leadership_immediately() {
        leader.check();
        assertThat(handedOver).isOne();
    }

    @Test
    void a_leader_whose_disk_is_not_slow_keeps_its_leadership() {
        holdsUp = false;
        leader.check();
        assertThat(handedOver).isZero();
    }

    @Test
    void a_failed_leadership_transfer_is_retried_after_a_pause() {
        taken = false;
        leader.check();
        nowNanos += SlowLeader.PAUSE.toNanos() - 1;
        leader.check();
        assertThat(handedOver).isOne();
        assertThat(asked).as("asked in the pause, too").isEqualTo(2);
        nowNanos++;
        leader.check();
        assertThat(handedOver).isEqualTo(2);
    }
}
