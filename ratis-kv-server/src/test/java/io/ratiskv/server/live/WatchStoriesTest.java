package io.ratiskv.server.live;

import static io.ratiskv.server.live.WatchedState.LIMITS;
import static io.ratiskv.server.live.WatchedState.delete;
import static io.ratiskv.server.live.WatchedState.deleteOperation;
import static io.ratiskv.server.live.WatchedState.key;
import static io.ratiskv.server.live.WatchedState.put;
import static io.ratiskv.server.live.WatchedState.putOperation;
import static io.ratiskv.server.live.WatchedState.range;
import static io.ratiskv.server.live.WatchedState.txn;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.WatchControlRequest;
import io.ratiskv.protocol.WatchResponse;
import io.ratiskv.protocol.WatchResponse.Kind;
import io.ratiskv.protocol.WatchStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.live.WatchedState.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a watch is sent, over a real state. */
class WatchStoriesTest {
    private WatchedState member = new WatchedState(LIMITS);

    @AfterEach
    void close() {
        member.close();
    }

    // ---- sending ----------------------------------------------------------------------------------------------

    @Test
    void a_watch_receives_only_events_in_its_range_after_it_was_opened() {
        member.apply(put("a", "1"));
        ReceivedEvents watch = member.open(range("a", "b"));
        member.apply(put("a", "2"), put("z", "9"));
        member.apply(delete("a", ""));
        member.run();

        assertThat(watch.created).isTrue();
        assertThat(watch.words()).isEqualTo("CREATED 2 | EVENTS 5: put a=2, del a");
    }

    @Test
    void a_delete_event_has_its_revision_but_no_version_or_previous_value() {
        member.apply(put("a", "1"));
        ReceivedEvents watch = member.open(key("a"));
        member.apply(delete("a", ""));
        member.run();

        var event = watch.all().get(1).getEvents(0);
        assertThat(event.getKv().getModRevision()).isEqualTo(3);
        assertThat(event.getKv().getVersion()).isZero();
        assertThat(event.hasPrevKv()).isFalse();
    }

    @Test
    void the_previous_state_is_sent_to_watches_that_request_it() {
        member.apply(put("a", "1"));
        ReceivedEvents watch = member.open(key("a").setPrevKv(true));
        member.apply(put("a", "2"), delete("a", ""), put("a", "3"));
        member.run();

        assertThat(watch.words()).isEqualTo("CREATED 2 | EVENTS 5: put a=2 (was 1), del a (was 2), put a=3");
    }

    @Test
    void puts_or_deletions_can_be_filtered_out_while_the_watch_still_advances() {
        ReceivedEvents puts = member.open(range("a", "z").setNoDelete(true));
        ReceivedEvents deletes = member.open(range("a", "z").setNoPut(true));
        member.apply(put("a", "1"), put("b", "1"), delete("a", ""));
        member.run();

        assertThat(puts.words()).isEqualTo("CREATED 1 | EVENTS 4: put a=1, put b=1");
        assertThat(deletes.words()).isEqualTo("CREATED 1 | EVENTS 4: del a");
    }

    @Test
    void the_events_of_one_transaction_are_sent_in_one_response() {
        ReceivedEvents watch = member.open(range("a", "z"));
        member.apply(put("b", "0"));
        member.apply(txn(List.of(putOperation("a", "1"), deleteOperation("b"), putOperation("c", "1"))));
        member.run();

        assertThat(watch.words()).isEqualTo("CREATED 1 | EVENTS 3: put b=0, put a=1, del b, put c=1");
    }

    @Test
    void a_revision_too_large_for_a_frame_comes_in_marked_parts() {
        member = new WatchedState(SmallFrames.limits(LIMITS.handOverBytesMax(), LIMITS.recentBytesMax()));
        ReceivedEvents live = member.open(range("a", "z"));
        member.apply(put("a", "0"));
        member.apply(SmallFrames.largeTxn());
        member.apply(put("y", "0"));
        member.run();
        ReceivedEvents later = member.open(range("a", "z").setStartRevision(2));

        String parts = "EVENTS 2: put a=0 | EVENTS 3: put b=%1$s, put c=%1$s ... | EVENTS 3: put d=%1$s, put e=%1$s"
                        .formatted("x".repeat(40))
                + " ... | EVENTS 3: put f=%1$s | EVENTS 4: put y=0".formatted("x".repeat(40));
        assertThat(live.words()).isEqualTo("CREATED 1 | " + parts);
        assertThat(later.words()).isEqualTo("CREATED 1 | " + parts);
    }

    @Test
    void equal_watches_are_sent_the_very_same_bytes() {
        List<ReceivedEvents> same = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            same.add(member.open(range("a", "z")));
        }
        ReceivedEvents other = member.open(range("a", "z").setPrevKv(true));
        member.apply(put("a", "1"));
        member.run();

        byte[] frame = same.get(0).frames.get(1);
        assertThat(same).allSatisfy(watch -> assertThat(watch.frames.get(1)).isSameAs(frame));
        assertThat(other.frames.get(1)).isNotSameAs(frame);
    }

    @Test
    void a_connection_is_flushed_once_for_all_its_watches_and_pending_events() {
        Client client = new Client();
        for (int i = 0; i < 5; i++) {
            member.open(range("a", "z"), client);
        }
        int before = client.flushes;
        member.apply(put("a", "1"));
        member.apply(put("a", "2"));
        member.run();

        assertThat(client.flushes - before).isEqualTo(1);
    }

    @Test
    void events_are_not_handed_over_while_there_are_no_watches() {
        member.apply(put("a", "1"));
        assertThat(member.watches.isWanted()).isFalse();
        ReceivedEvents watch = member.open(key("a"));
        assertThat(member.watches.isWanted()).isTrue();
        watch.control(WatchControlRequest.newBuilder().setCancel(true));
        assertThat(member.watches.isWanted()).isFalse();
        member.apply(put("a", "2"));
        assertThat(member.hub.size()).isZero();
    }

    // ---- beginning --------------------------------------------------------------------------------------------

    @Test
    void a_watch_with_a_start_revision_receives_history_and_then_live_events() {
        member.apply(put("a", "1"), put("b", "1"), put("a", "2"));
        ReceivedEvents watch = member.open(key("a").setStartRevision(2).setPrevKv(true));
        member.apply(put("a", "3"));
        member.run();

        assertThat(watch.words())
                .isEqualTo("CREATED 1 | EVENTS 4: put a=1, put a=2 (was 1) | EVENTS 5: put a=3 (was 2)");
        assertThat(member.list().get(0).getSynced()).isTrue();
    }

    @Test
    void events_applied_during_a_history_read_are_sent_exactly_once() {
        member.apply(put("a", "1"));
        Client client = new Client();
        ReceivedEvents watch = new ReceivedEvents(member, client, 1);
        member.watches.open(key("a").setStartRevision(2).build(), client, 1, Long.MAX_VALUE, watch);
        for (int i = 2; i < 30; i++) {
            // In between, a page is read; the hub learns of it only after the next write.
            member.hub.runAll();
            member.pool.runAll();
            member.apply(put("a", "" + i));
        }
        member.run();

        List<String> values = watch.all().stream()
                .flatMap(r -> r.getEventsList().stream())
                .map(e -> e.getKv().getValue().toStringUtf8())
                .toList();
        List<String> expected = new ArrayList<>();
        for (int i = 1; i < 30; i++) {
            expected.add("" + i);
        }
        assertThat(values).isEqualTo(expected);
        assertThat(member.list().get(0).getSynced()).isTrue();
    }

    @Test
    void a_snapshot_is_sent_in_pages_at_one_revision_and_followed_by_later_events() {
        member = new WatchedState(SmallFrames.limits(LIMITS.handOverBytesMax(), LIMITS.recentBytesMax()));
        for (String key : List.of("a", "b", "c", "d", "e")) {
            member.apply(put(key, "x".repeat(40)));
        }
        Client client = new Client();
        ReceivedEvents watch = new ReceivedEvents(member, client, 1);
        member.watches.open(range("a", "z").setSnapshot(true).build(), client, 1, Long.MAX_VALUE, watch);
        member.hub.runAll();
        member.apply(put("a", "later"), delete("e", ""));
        member.run();

        List<WatchResponse> pages =
                watch.all().stream().filter(r -> r.getKind() == Kind.SNAPSHOT).toList();
        assertThat(pages)
                .hasSize(3)
                .allSatisfy(page -> assertThat(page.getRevision()).isEqualTo(6));
        assertThat(pages.stream().flatMap(p -> p.getKvsList().stream()))
                .hasSize(5)
                .allSatisfy(kv -> assertThat(kv.getValue().size()).isEqualTo(40));
        assertThat(pages.stream().map(WatchResponse::getMore)).containsExactly(true, true, false);
        List<WatchResponse> all = watch.all();
        assertThat(all.get(all.size() - 1).getEventsList())
                .extracting(e -> e.getKv().getModRevision())
                .containsExactly(7L, 8L);
    }

    @Test
    void a_snapshot_of_an_empty_range_is_one_empty_response() {
        assertThat(member.open(range("a", "z").setSnapshot(true)).words()).isEqualTo("CREATED 1 | SNAPSHOT 1");
    }

    @Test
    void a_future_revision_is_refused_with_the_newest_revision() {
        ReceivedEvents watch = member.open(key("a").setStartRevision(3));

        Refusal refusal = requireNonNull(watch.refusal);
        assertThat(refusal.code()).isEqualTo(ErrorCode.FUTURE_REVISION);
        assertThat(refusal.revision()).isEqualTo(1);
        assertThat(watch.created).isFalse();
        assertThat(member.watches.watches()).isZero();
    }

    // ---- another store ------------------------------------------------------------------------------------

    @Test
    void watches_continue_without_gaps_or_duplicates_after_the_store_is_replaced() {
        ReceivedEvents watch = member.open(range("a", "z"));
        ReceivedEvents reading = member.open(range("a", "z").setWindowBytes(1));
        member.apply(put("a", "1"));
        member.reopen(() -> {
            member.run();
            reading.consume();
            ReceivedEvents late = member.open(range("a", "z").setStartRevision(2));
            assertThat(late.words()).isEqualTo("CREATED 1");
        });
        member.pass(Duration.ofMillis(100));
        member.apply(put("a", "2"));
        member.run();
        reading.consume();

        assertThat(watch.words()).isEqualTo("CREATED 1 | EVENTS 2: put a=1 | EVENTS 3: put a=2");
        assertThat(reading.words()).isEqualTo("CREATED 1 | EVENTS 2: put a=1 | EVENTS 3: put a=2");
        assertThat(member.list()).allMatch(WatchStatus::getSynced);
    }
}
