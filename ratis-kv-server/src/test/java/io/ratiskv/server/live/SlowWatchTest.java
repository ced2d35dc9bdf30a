package io.ratiskv.server.live;

import static io.ratiskv.server.live.WatchedState.LIMITS;
import static io.ratiskv.server.live.WatchedState.delete;
import static io.ratiskv.server.live.WatchedState.put;
import static io.ratiskv.server.live.WatchedState.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.WatchResponse;
import io.ratiskv.protocol.WatchStatus;
import io.ratiskv.server.live.WatchedState.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches that fall behind, over a real state: each receives every event, and delays no other watch. */
class SlowWatchTest {
    private WatchedState member = new WatchedState(LIMITS);

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void a_client_that_consumes_nothing_is_sent_no_more_than_its_window_and_other_clients_do_not_wait() {
        member = new WatchedState(SmallFrames.limits(LIMITS.handOverBytesMax(), 2_000));
        ReceivedEvents slow = member.open(range("a", "z").setWindowBytes(200));
        ReceivedEvents fast = member.open(range("a", "z"));
        for (int i = 0; i < 500; i++) {
            member.apply(put("a", "value" + i));
            member.run();
            fast.consume();
        }

        assertThat(fast.all()).hasSize(501);
        assertThat(slow.all().stream()
                        .mapToInt(WatchResponse::getSerializedSize)
                        .sum())
                .isLessThan(200 + 200);
        assertThat(member.watches.recentBytes()).isLessThanOrEqualTo(2_000);
        WatchStatus status = member.list().stream()
                .filter(s -> s.getWindowBytes() == 200)
                .findFirst()
                .orElseThrow();
        assertThat(status.getBlocked()).isTrue();
        assertThat(status.getSynced()).isFalse();
        assertThat(status.getLag()).isGreaterThan(400);
        assertThat(status.getWindowUsedBytes()).isBetween(200L, 400L);

        while (revisions(slow).size() < 500) {
            slow.consume();
        }
        assertThat(revisions(slow)).isEqualTo(revisions(fast));
    }

    @Test
    void a_watch_does_not_wait_for_the_pages_of_a_hundred_watches_of_another_connection() {
        member.apply(put("a", "1"));
        WatchedState.Client heavy = new WatchedState.Client();
        for (int i = 0; i < 100; i++) {
            member.request(range("a", "z" + i).setSnapshot(true), heavy);
        }
        member.request(range("a", "b").setSnapshot(true), heavy); // It shares its page with the neighbor.
        ReceivedEvents neighbor = member.request(range("a", "b").setSnapshot(true), new WatchedState.Client());

        member.hub.runAll();
        member.pool.runAll();
        member.hub.runAll();

        assertThat(neighbor.all()).anyMatch(response -> response.getKvsCount() == 1);
        assertThat(member.statePagesRead).isEqualTo(LIMITS.catchUpsMax() + 1);
    }

    @Test
    void few_large_pages_are_read_ahead_of_the_hub_and_the_others_follow() {
        member.apply(put("a", "x".repeat(1_400_000)));
        List<ReceivedEvents> all = IntStream.range(0, 20)
                .mapToObj(i -> member.request(range("a", "z" + i).setSnapshot(true), new WatchedState.Client()))
                .toList();

        member.hub.runAll();
        member.pool.runAll();
        assertThat(member.statePagesRead).isEqualTo(3);

        member.run();
        assertThat(all).allMatch(watch -> watch.all().stream().anyMatch(response -> response.getKvsCount() == 1));
    }

    @Test
    void recent_events_are_not_buffered_when_no_watch_is_behind() {
        ReceivedEvents watch = member.open(range("a", "z"));
        for (int i = 0; i < 100; i++) {
            member.apply(put("a", "value" + i));
            member.run();
            watch.consume();
        }

        assertThat(member.watches.recentBytes()).isZero();
    }

    @Test
    void a_slightly_slow_watch_catches_up_without_reading_history() {
        ReceivedEvents watch = member.open(range("a", "z").setWindowBytes(1));
        for (int i = 0; i < 50; i++) {
            member.apply(put("a", "value" + i));
            member.hub.runAll();
            assertThat(member.pool.size()).isZero();
        }
        while (revisions(watch).size() < 50) {
            watch.consume();
            assertThat(member.pool.size()).isZero();
        }
        assertThat(revisions(watch)).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void a_stalled_connection_is_sent_no_events_until_it_resumes_and_then_misses_none() {
        Client client = new Client();
        ReceivedEvents watch = member.open(range("a", "z"), client);
        client.stall();
        member.apply(put("a", "1"));
        member.apply(put("a", "2"));
        member.run();
        assertThat(watch.words()).isEqualTo("CREATED 1");
        client.resume();
        member.run();

        assertThat(watch.words()).isEqualTo("EVENTS 3: put a=1, put a=2");
    }

    @Test
    void a_coalescing_watch_that_was_behind_gets_only_the_newest_state_of_each_key() {
        member.apply(put("a", "1"), put("b", "1"), put("a", "2"), delete("b", ""), put("a", "3"));
        ReceivedEvents watch = member.open(range("a", "z").setStartRevision(2).setCoalesce(true));

        assertThat(watch.words()).isEqualTo("CREATED 1 | EVENTS 6: del b, put a=3");
    }

    @Test
    void a_coalescing_watch_that_filters_puts_still_gets_the_deletion_and_the_last_revision() {
        member.apply(put("a", "1"), delete("a", ""), put("a", "2"));
        ReceivedEvents watch = member.open(
                range("a", "z").setStartRevision(2).setCoalesce(true).setNoPut(true));

        assertThat(watch.words()).isEqualTo("CREATED 1 | EVENTS 4: del a");
    }

    @Test
    void events_that_overflow_the_hand_over_buffer_are_read_from_history() {
        member = new WatchedState(SmallFrames.limits(500, LIMITS.recentBytesMax()));
        ReceivedEvents watch = member.open(range("a", "z"));
        for (int i = 0; i < 100; i++) {
            member.apply(put("a", "value" + i));
        }
        member.run();
        member.apply(put("a", "last"));
        member.run();
        while (revisions(watch).size() < 101) {
            watch.consume();
        }

        assertThat(member.watches.overflows()).isPositive();
        assertThat(revisions(watch))
                .doesNotHaveDuplicates()
                .isSorted()
                .startsWith(2L)
                .endsWith(102L);
        assertThat(member.list().get(0).getSynced()).isTrue();
    }

    @Test
    void a_delete_that_overflows_the_hand_over_buffer_makes_only_the_watches_of_its_keys_read_history() {
        member = new WatchedState(SmallFrames.limits(500, LIMITS.recentBytesMax()));
        member.apply(put("a1", "x".repeat(600)), put("a2", ""), put("a3", ""));
        ReceivedEvents deleted = member.open(range("a2", "a3"));
        ReceivedEvents unrelated = member.open(range("m", "n"));

        member.apply(delete("a", "b"), put("z", ""));
        member.apply(put("m", "1"));
        member.hub.runAll();

        assertThat(revisions(unrelated)).containsExactly(7L);
        assertThat(member.pool.size()).isOne();
        member.run();
        assertThat(revisions(deleted)).containsExactly(5L);
    }

    @Test
    void watches_that_fell_behind_together_share_what_is_read() {
        member = new WatchedState(SmallFrames.limits(500, LIMITS.recentBytesMax()));
        List<ReceivedEvents> all = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            all.add(member.open(range("a", "z")));
        }
        member.apply(put("a", "x".repeat(600)));
        member.hub.runAll();
        assertThat(member.pool.size()).isEqualTo(1);
        member.run();

        assertThat(all)
                .allSatisfy(watch -> assertThat(watch.frames.get(1))
                        .isSameAs(all.get(0).frames.get(1)));
    }

    private static List<Long> revisions(ReceivedEvents watch) {
        return watch.all().stream()
                .flatMap(r -> r.getEventsList().stream())
                .map(e -> e.getKv().getModRevision())
                .toList();
    }
}
