package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NetLoopsTest {
    @Test
    void an_event_loop_that_terminates_unexpectedly_is_reported_but_a_normal_close_is_not() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        AtomicInteger times = new AtomicInteger();
        try (NetLoops loops = new NetLoops(2)) {
            loops.whenOneEnds(() -> {
                times.incrementAndGet();
                ended.countDown();
            });
            loops.group().next().shutdownGracefully(0, 1, TimeUnit.SECONDS);
            assertThat(ended.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        assertThat(times).hasValue(1);
    }

    @Test
    void calling_returns_the_current_event_loop_or_the_given_loop_on_other_threads() throws Exception {
        try (NetLoops loops = new NetLoops(2)) {
            EventLoop one = loops.group().next();
            EventLoop other = loops.group().next();
            assertThat(one).isNotSameAs(other);

            assertThat(other.submit(() -> NetLoops.calling(one)).get()).isSameAs(other);
            assertThat(one.submit(() -> NetLoops.calling(one)).get()).isSameAs(one);
            assertThat(NetLoops.calling(one)).isSameAs(one);
        }
    }
}
