package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class WakeupsTest {
    private final Wakeups wakeups = new Wakeups("test");

    @Test
    void a_signal_sent_before_the_wait_makes_the_wait_return_immediately() throws InterruptedException {
        wakeups.signal();
        assertThat(wakeups.await(1, TimeUnit.HOURS)).isTrue();
        wakeups.signal();
        wakeups.await();
    }

    @Test
    void several_signals_cause_a_single_wakeup() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            wakeups.signal();
        }
        assertThat(wakeups.await(1, TimeUnit.HOURS)).isTrue();
        assertThat(wakeups.await(1, TimeUnit.MILLISECONDS)).isFalse();
    }

    @Test
    void a_caller_with_no_time_left_does_not_wait() throws InterruptedException {
        assertThat(wakeups.await(0, TimeUnit.HOURS)).isFalse();
        assertThat(wakeups.await(-1, TimeUnit.HOURS)).isFalse();
    }
}
