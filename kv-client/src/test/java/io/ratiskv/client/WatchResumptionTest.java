package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.client.WatchItems.begun;
import static io.ratiskv.client.WatchItems.next;
import static io.ratiskv.client.WatchItems.text;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeWatches.Fate;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch resumes automatically after member and connection failures, and delivers nothing twice. */
class WatchResumptionTest extends TwoMembers {
    /** Whatever the connection is doing when it ends. */
    @ParameterizedTest
    @EnumSource(
            value = Fate.class,
            names = {"CUT", "SEND_AND_CUT", "TEAR"})
    void a_watch_cut_at_any_frame_loses_and_repeats_nothing(Fate fate) throws InterruptedException {
        long before = store.revision();
        for (int i = 0; i < 4; i++) {
            db.txn(Txn.when().then(Put.of("a", "" + i), Put.of("b", "" + i), Put.of("c", "" + i)));
        }
        for (int cutAt = 0; cutAt < 7; cutAt++) {
            AtomicInteger frames = new AtomicInteger();
            int at = cutAt;
            for (FakeMember member : List.of(one, two)) {
                member.watches().frames(2, 2).script(frame -> frames.getAndIncrement() == at ? fate : Fate.SEND);
            }
            try (WatchStream watch = db.watch(Watch.prefix("").from(before + 1))) {
                assertThat(next(watch, 4).stream().map(WatchItem::revision))
                        .as("cut at frame " + cutAt)
                        .containsExactly(before + 1, before + 2, before + 3, before + 4);
            }
            assertThat(frames).hasValueGreaterThan(cutAt);
        }
    }

    /** @param stalled 1 if the member sends nothing more to the first watch that has its turn */
    @Tag("extended")
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void watches_receive_a_large_revision_in_turn_if_it_does_not_fit_into_memory_for_all_of_them(int stalled) {
        int watches = 6;
        int parts = 10;
        String value = "v".repeat(500_000);
        long large = db.txn(Txn.when()
                        .then(IntStream.range(0, parts)
                                .mapToObj(i -> Put.of("k" + i, value))
                                .toArray(Op[]::new)))
                .revision();
        db.put("k", "small");
        AtomicInteger opened = new AtomicInteger();
        AtomicReference<Thread> firstTurn = new AtomicReference<>();
        CompletableFuture<Boolean> reopened =
                new CompletableFuture<Boolean>().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        for (FakeMember member : List.of(one, two)) {
            member.watches().frames(1, 1).script(frame -> {
                if (frame.getKind() == WatchResponse.Kind.CREATED) {
                    if (opened.incrementAndGet() == watches + 1) {
                        firstTurn.set(Thread.currentThread());
                        reopened.complete(true);
                    }
                } else if (stalled == 1 && Thread.currentThread().equals(firstTurn.get())) {
                    return Fate.STALL;
                } else if (!frame.getMore()) {
                    // No watch completes until one has had to discard its parts.
                    reopened.join();
                }
                return Fate.SEND;
            });
        }
        List<WatchStream> streams = IntStream.range(0, watches)
                .mapToObj(i -> db.watch(Watch.prefix("k").from(large).progressEvery(Duration.ofHours(1))))
                .toList();

        List<CompletableFuture<List<WatchItem>>> results = streams.stream()
                .map(stream -> CompletableFuture.supplyAsync(() -> firstTwo(stream), task -> new Thread(task).start()))
                .toList();

        await().until(() -> results.stream().filter(CompletableFuture::isDone).count() >= watches - stalled);
        for (var result : results.stream().filter(CompletableFuture::isDone).toList()) {
            assertThat(result.join()).map(WatchItem::revision).containsExactly(large, large + 1);
            assertThat(((WatchItem.Changes) result.join().get(0)).events()).hasSize(parts);
        }
    }

    private static List<WatchItem> firstTwo(WatchStream stream) {
        try (stream) {
            return next(stream, 2);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Test
    void an_interrupted_snapshot_resumes_if_nothing_has_changed() throws InterruptedException {
        for (int i = 0; i < 8; i++) {
            db.put("k" + i, "v");
        }
        for (int cutAt = 0; cutAt < 5; cutAt++) {
            AtomicInteger frames = new AtomicInteger();
            int at = cutAt;
            for (FakeMember member : List.of(one, two)) {
                member.watches().script(frame -> frames.getAndIncrement() == at ? Fate.CUT : Fate.SEND);
            }
            List<KeyValue> all = new ArrayList<>();
            try (WatchStream watch = db.watch(Watch.prefix("k").fromSnapshot())) {
                WatchItem.Snapshot part;
                do {
                    part = (WatchItem.Snapshot) watch.next();
                    all.addAll(part.entries());
                } while (!part.last());
            }
            assertThat(all)
                    .extracting(KeyValue::keyText)
                    .containsExactly("k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7");
        }
    }

    @Test
    void an_interrupted_snapshot_restarts_at_a_newer_revision_if_keys_have_changed() throws InterruptedException {
        for (int i = 0; i < 8; i++) {
            db.put("k" + i, "v");
        }
        AtomicInteger frames = new AtomicInteger();
        for (FakeMember member : List.of(one, two)) {
            member.watches().script(frame -> {
                if (frames.getAndIncrement() != 2) {
                    return Fate.SEND;
                }
                db.delete("k0");
                return Fate.CUT;
            });
        }
        try (WatchStream watch = db.watch(Watch.prefix("k").fromSnapshot())) {
            long at = ((WatchItem.Snapshot) watch.next()).revision();
            assertThat(text(watch.next())).isEqualTo("snapshot " + (at + 1) + "[k1, k2, k3]…");
            assertThat(text(watch.next())).isEqualTo("snapshot " + (at + 1) + "[k4, k5, k6]…");
            assertThat(text(watch.next())).isEqualTo("snapshot " + (at + 1) + "[k7].");
        }
    }

    @Test
    void unconsumed_events_stay_within_the_window_across_reconnects() throws InterruptedException {
        long before = store.revision();
        int window = 1_000;
        for (int i = 0; i < 200; i++) {
            db.put("a", "v".repeat(50));
        }
        try (WatchStream watch = db.watch(Watch.key("a").from(before + 1).window(window))) {
            begun(watch);
            await().until(() -> one.watches().windowUsedMax() + two.watches().windowUsedMax() >= window);
            for (int i = 0; i < 20; i++) {
                one.breakConnections();
                two.breakConnections();
                for (int reads = 0; reads < 20; reads++) {
                    db.get("a");
                }
            }
            // What was delivered is taken before the watch resumes; but a break can come before anything was delivered.
            assertThat(one.seen(BodyCase.WATCH).size()
                            + two.seen(BodyCase.WATCH).size())
                    .isLessThanOrEqualTo(5);
            List<WatchItem> items = next(watch, 200);
            assertThat(one.watches().windowUsedMax() + two.watches().windowUsedMax())
                    .isBetween(1L, window + 200L);
            assertThat(items.stream().map(WatchItem::revision).distinct()).hasSize(200);
            assertThat(items.get(199).revision()).isEqualTo(before + 200);
        }
    }

    @Test
    void a_member_that_did_not_report_too_many_watches_is_retried() throws InterruptedException {
        one.script(request -> request.hasWatch() ? Action.error(ErrorCode.TOO_MANY_WATCHES) : Action.SERVE);
        for (Action silence : List.of(Action.BREAK, Action.LOSE_REQUEST)) {
            two.next(BodyCase.WATCH, silence);
            try (KvClient client = retrying(one, two).build();
                    WatchStream watch = client.watch(Watch.key("a"))) {
                begun(watch);
            }
        }
    }

    /** Every error that does not end the watch. */
    @ParameterizedTest
    @EnumSource(
            value = ErrorCode.class,
            names = {"NO_LEADER", "OVERLOADED", "UNAVAILABLE", "SHUTTING_DOWN", "INTERNAL", "DEADLINE_EXCEEDED"})
    void a_watch_survives_transient_errors(ErrorCode code) throws InterruptedException {
        one.next(BodyCase.WATCH, Action.error(code), Action.BREAK, Action.GARBAGE, Action.error(code));
        two.next(BodyCase.WATCH, Action.error(code), Action.error(code), Action.TEAR, Action.error(code));
        try (WatchStream watch = db.watch(Watch.key("a"))) {
            begun(watch);
            db.put("a", "1");
            assertThat(next(watch, 1)).hasSize(1);
        }
    }

    @Test
    void a_watch_fails_over_from_an_unresponsive_member() throws InterruptedException {
        SteppedTime time = SteppedTime.stopped();
        try (KvClient client = stepped(untimed(one, two), time);
                WatchStream watch = client.watch(Watch.key("a"))) {
            begun(watch);
            FakeMember silent = one.watches().open() > 0 ? one : two;
            FakeMember other = silent == one ? two : one;
            silent.pause();
            await().until(() -> {
                time.advance(Duration.ofSeconds(3));
                return other.watches().open() == 1;
            });
            try (KvClient writer = untimed(other).build()) {
                writer.put("a", "1");
            }
            assertThat(next(watch, 1)).hasSize(1);
            silent.resume();
            // The member learns that the watch was abandoned.
            await().until(() -> silent.watches().open() == 0);
        }
    }

    /** Its next credit would wait for that response, and the member would wait for that credit. */
    @Test
    void a_watch_whose_request_gets_no_response_restarts_although_progress_marks_arrive() throws InterruptedException {
        AtomicInteger opened = new AtomicInteger();
        for (FakeMember member : List.of(one, two)) {
            member.script(request -> {
                opened.addAndGet(request.hasWatch() ? 1 : 0);
                return request.hasWatchControl() && opened.get() == 1 ? Action.LOSE_REQUEST : Action.SERVE;
            });
        }
        try (KvClient client = retrying(one, two).build();
                WatchStream watch = client.watch(Watch.key("a").progressEvery(Duration.ofMillis(100)))) {
            begun(watch);

            watch.requestProgress();

            // It resumes only after all delivered items are taken.
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> watch.poll(Duration.ZERO).isEmpty() && opened.get() > 1);
            db.put("a", "1");
            assertThat(next(watch, 1)).hasSize(1);
        }
    }

    @Test
    void the_watches_of_many_clients_are_spread_across_the_members() throws InterruptedException {
        List<KvClient> clients = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            KvClient client = untimed(one, two).build();
            clients.add(client);
            begun(client.watch(Watch.key("a")));
        }
        // By chance alone all would be at one once in half a million runs.
        assertThat(one.watches().open()).isBetween(1, 19);
        clients.forEach(client -> client.close(Duration.ZERO));
    }

    @Tag("extended")
    @Test
    void a_watch_fails_over_from_a_member_that_responds_but_sends_no_events() throws InterruptedException {
        AtomicReference<FakeMember> stuck = new AtomicReference<>();
        for (FakeMember member : List.of(one, two)) {
            member.watches().script(frame -> {
                stuck.compareAndSet(null, member);
                boolean sends = frame.getKind() == WatchResponse.Kind.CREATED || stuck.get() != member;
                return sends ? Fate.SEND : Fate.STALL;
            });
        }
        try (KvClient both = untimed(one, two).build();
                WatchStream watch = both.watch(Watch.key("a").progressEvery(Duration.ofMillis(100)))) {
            begun(watch);
            db.put("a", "1");
            assertThat(next(watch, 1)).hasSize(1);
        }
    }

    @Test
    void a_watch_that_a_member_cancels_before_creating_it_is_reopened() throws InterruptedException {
        AtomicInteger cancelled = new AtomicInteger();
        for (FakeMember member : List.of(one, two)) {
            member.script(request ->
                    request.hasWatch() && cancelled.getAndIncrement() == 0 ? WatchItems.CANCELED : Action.SERVE);
        }
        // It resumes because the member closed it, not because a response was overdue.
        try (KvClient longDeadline = untimed(one, two).build();
                WatchStream watch = longDeadline.watch(Watch.key("a"))) {
            assertThat(watch.poll(TIMEOUT)).isPresent();
            db.put("a", "1");
            assertThat(next(watch, 1)).hasSize(1);
        }
        assertThat(cancelled).hasValue(2);
    }
}
