package io.ratiskv.server.live;

import static io.ratiskv.server.live.WatchedState.LIMITS;
import static io.ratiskv.server.live.WatchedState.key;
import static io.ratiskv.server.live.WatchedState.put;
import static io.ratiskv.server.live.WatchedState.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchResponse;
import io.ratiskv.protocol.WatchResponse.Kind;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How far a watch is, over a real state. */
class WatchProgressTest {
    private WatchedState member = new WatchedState(LIMITS);

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void an_idle_watch_gets_progress_notifications_at_its_interval() {
        ReceivedEvents watch = member.open(key("a").setProgressMs(1_000));
        member.apply(put("b", "1"));
        member.run();
        member.pass(Duration.ofMillis(900));
        assertThat(watch.words()).isEqualTo("CREATED 1");
        member.pass(Duration.ofMillis(200));
        assertThat(watch.words()).isEqualTo("PROGRESS 2");
        member.pass(Duration.ofMillis(900));
        assertThat(watch.words()).isEmpty();
    }

    @Test
    void the_timer_runs_only_while_a_watch_is_open() {
        member.pass(Duration.ofSeconds(1));
        assertThat(member.alarm.moments()).isEmpty();
        member.open(key("a"));
        assertThat(member.alarm.moments()).hasSize(1);
        member.pass(Duration.ofMillis(50));
        assertThat(member.alarm.moments()).hasSize(2).last().isEqualTo(member.clock.in(Duration.ofMillis(50)));
    }

    @Test
    void a_progress_request_is_answered_with_the_current_revision() {
        ReceivedEvents watch = member.open(key("a"));
        member.apply(put("b", "1"));

        assertThat(watch.control(WatchControlRequest.newBuilder().setProgress(true)))
                .isTrue();
        assertThat(watch.words()).isEqualTo("CREATED 1 | PROGRESS 2");
    }

    @Test
    void a_progress_request_of_a_lagging_watch_is_answered_after_its_pending_events() {
        ReceivedEvents watch = member.open(range("a", "z").setWindowBytes(1));
        member.apply(put("a", "1"));
        member.run();
        watch.control(WatchControlRequest.newBuilder().setProgress(true));
        assertThat(watch.words()).isEqualTo("CREATED 1");
        watch.consume();

        assertThat(watch.words()).isEqualTo("EVENTS 2: put a=1 | PROGRESS 2");
    }

    @Test
    void no_progress_is_sent_in_the_middle_of_a_revision() {
        member = new WatchedState(SmallFrames.limits(LIMITS.handOverBytesMax(), LIMITS.recentBytesMax()));
        ReceivedEvents watch = member.open(range("a", "z").setWindowBytes(60));
        member.apply(SmallFrames.largeTxn());
        member.run();
        member.pass(Duration.ofSeconds(10));
        assertThat(watch.next()).extracting(WatchResponse::getKind).containsExactly(Kind.CREATED, Kind.EVENTS);
        watch.consume();
        watch.consume();
        member.pass(Duration.ofSeconds(10));

        assertThat(watch.next())
                .extracting(WatchResponse::getKind)
                .containsExactly(Kind.EVENTS, Kind.EVENTS, Kind.PROGRESS);
    }
}
