package io.ratiskv.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchBacklogTest {
    private static final long LIMIT = 2560;

    private final WatchBacklog backlog = new WatchBacklog(LIMIT);
    private final List<Integer> reopened = new ArrayList<>();

    @Test
    void a_revision_of_any_size_is_accepted_until_the_backlog_is_full() {
        assertThat(backlog.tryAdd("ann", 1, LIMIT - 1)).isTrue();
        assertThat(backlog.tryAdd("ann", 1, 10 * LIMIT)).isTrue();
        assertThat(backlog.tryAdd("ann", 1, 1)).isFalse();

        backlog.remove("ann", 1, 10 * LIMIT);

        assertThat(backlog.tryAdd("ann", 1, 1)).isTrue();
    }

    @Test
    void a_full_backlog_admits_a_few_events_of_a_limited_number_of_other_connections() {
        backlog.tryAdd("ann", 0, LIMIT);

        assertThat(backlog.tryAdd("ann", 1, 10)).isTrue();
        assertThat(backlog.tryAdd("ann", 1, 1)).isFalse();
        assertThat(IntStream.range(2, 1_000).filter(connection -> backlog.tryAdd("ann", connection, 10)))
                .hasSize(63);
    }

    @Test
    void paused_watches_reopen_in_order_and_a_few_at_a_time_once_half_of_the_backlog_is_free() {
        backlog.tryAdd("ann", 1, LIMIT);
        Runnable closed = () -> reopened.add(-1);
        backlog.await("ann", closed);
        IntStream.range(0, 100).forEach(i -> backlog.await("ann", () -> reopened.add(i)));
        backlog.cancel("ann", closed);

        backlog.remove("ann", 1, LIMIT / 2);
        assertThat(reopened).isEmpty();
        backlog.remove("ann", 1, 1);
        assertThat(reopened).hasSize(WatchBacklog.REOPENING_MAX);
        backlog.reopened();

        assertThat(reopened)
                .isEqualTo(IntStream.rangeClosed(0, WatchBacklog.REOPENING_MAX)
                        .boxed()
                        .toList());
    }

    @Test
    void a_full_backlog_still_admits_a_few_events_of_another_user_and_reopens_users_round_robin() {
        backlog.tryAdd("ann", 1, LIMIT);
        IntStream.range(0, 100).forEach(i -> backlog.await("ann", () -> reopened.add(i)));

        assertThat(backlog.tryAdd("bob", 2, 10)).isTrue();
        assertThat(backlog.tryAdd("bob", 2, 1)).isFalse();
        backlog.await("bob", () -> reopened.add(-1));
        backlog.remove("ann", 1, LIMIT);

        assertThat(reopened).startsWith(0, -1, 1);
    }
}
