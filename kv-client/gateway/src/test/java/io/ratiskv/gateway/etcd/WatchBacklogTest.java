package io.ratiskv.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchBacklogTest {
    private final WatchBacklog backlog = new WatchBacklog(100);
    private final List<Integer> reopened = new ArrayList<>();

    @Test
    void a_revision_of_any_size_is_accepted_until_the_backlog_is_full() {
        assertThat(backlog.tryAdd(99)).isTrue();
        assertThat(backlog.tryAdd(1000)).isTrue();
        assertThat(backlog.tryAdd(1)).isFalse();

        backlog.remove(1000);

        assertThat(backlog.tryAdd(1)).isTrue();
    }

    @Test
    void paused_watches_reopen_in_order_and_a_few_at_a_time_once_half_of_the_backlog_is_free() {
        backlog.tryAdd(100);
        Runnable closed = () -> reopened.add(-1);
        backlog.await(closed);
        IntStream.range(0, 100).forEach(i -> backlog.await(() -> reopened.add(i)));
        backlog.cancel(closed);

        backlog.remove(50);
        assertThat(reopened).isEmpty();
        backlog.remove(1);
        assertThat(reopened).hasSize(WatchBacklog.REOPENING_MAX);
        backlog.reopened();

        assertThat(reopened)
                .isEqualTo(IntStream.rangeClosed(0, WatchBacklog.REOPENING_MAX)
                        .boxed()
                        .toList());
    }
}
