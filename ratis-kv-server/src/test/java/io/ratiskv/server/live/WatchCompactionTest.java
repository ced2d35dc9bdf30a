package io.ratiskv.server.live;

import static io.ratiskv.server.live.WatchedState.LIMITS;
import static io.ratiskv.server.live.WatchedState.compact;
import static io.ratiskv.server.live.WatchedState.delete;
import static io.ratiskv.server.live.WatchedState.key;
import static io.ratiskv.server.live.WatchedState.put;
import static io.ratiskv.server.live.WatchedState.range;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.live.WatchedState.Client;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a watch is sent when history is compacted, over a real state. */
class WatchCompactionTest {
    private WatchedState member = new WatchedState(LIMITS);

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void a_watch_behind_compaction_reloads_the_state_and_continues() {
        member.apply(put("a", "1"), put("b", "1"), delete("b", ""), put("a", "2"), put("c", "1"));
        member.apply(compact(4));
        member.scrub();
        ReceivedEvents watch = member.open(range("a", "z").setStartRevision(3));
        member.apply(put("c", "2"));
        member.run();

        assertThat(watch.words()).isEqualTo("CREATED 2 | RESET 6: a=2, c=1 compacted 4 | EVENTS 7: put c=2");
        assertThat(member.list().get(0).getResets()).isEqualTo(1);
    }

    @Test
    void a_watch_that_wants_no_reset_ends_with_the_oldest_readable_revision() {
        member.apply(put("a", "1"), put("a", "2"), put("a", "3"));
        member.apply(compact(3));
        ReceivedEvents watch = member.open(range("a", "z").setStartRevision(3).setNoReset(true));

        assertThat(watch.words()).isEqualTo("CREATED 2");
        Refusal refusal = requireNonNull(watch.refusal);
        assertThat(refusal.code()).isEqualTo(ErrorCode.COMPACTED);
        assertThat(refusal.revision()).isEqualTo(3);
    }

    @Test
    void a_watch_can_start_at_the_first_revision_after_the_compact_revision() {
        member.apply(put("a", "1"), put("a", "2"), put("a", "3"));
        member.apply(compact(3));
        member.scrub();
        ReceivedEvents watch = member.open(key("a").setStartRevision(4).setPrevKv(true));

        assertThat(watch.words()).isEqualTo("CREATED 3 | EVENTS 4: put a=3 (was 2)");
    }

    @Test
    void a_snapshot_restarts_if_its_revision_is_compacted_during_the_transfer() {
        member = new WatchedState(SmallFrames.limits(LIMITS.handOverBytesMax(), LIMITS.recentBytesMax()));
        for (String key : List.of("a", "b", "c")) {
            member.apply(put(key, "x".repeat(40)));
        }
        Client client = new Client();
        ReceivedEvents watch = new ReceivedEvents(member, client, 1);
        member.watches.open(
                range("a", "z").setSnapshot(true).setWindowBytes(1).build(), client, 1, Long.MAX_VALUE, watch);
        member.run();
        watch.consume();
        member.apply(put("c", "new"), compact(5));
        member.scrub();
        watch.consume();
        watch.consume();

        String x = "x".repeat(40);
        assertThat(watch.words())
                .isEqualTo(("CREATED 4 | SNAPSHOT 4: a=%1$s, b=%1$s ... | RESET 5: a=%1$s, b=%1$s compacted 5 ..."
                                + " | RESET 5: c=new compacted 5")
                        .formatted(x));
    }

    @Test
    void a_watch_gets_a_progress_notification_when_its_last_reported_revision_is_compacted() {
        ReceivedEvents watch = member.open(key("a"));
        member.apply(put("b", "1"), put("b", "2"));
        member.apply(compact(2));
        member.run();

        assertThat(watch.words()).isEqualTo("CREATED 1 | PROGRESS 3");
    }
}
