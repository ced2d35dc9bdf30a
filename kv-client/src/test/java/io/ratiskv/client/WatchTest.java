package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.client.WatchItems.begun;
import static io.ratiskv.client.WatchItems.next;
import static io.ratiskv.client.WatchItems.text;
import static io.ratiskv.client.WatchItems.texts;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeWatches;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.client.recipes.Observer;
import io.ratiskv.client.recipes.ServiceInstance;
import io.ratiskv.client.recipes.ServiceRegistry;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a watch delivers, and how it starts and ends. */
class WatchTest extends TwoMembers {
    @Test
    void changes_are_delivered_per_revision_with_their_previous_values() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.prefix("a").withPrevious())) {
            long start = begun(watch);
            db.put("a1", "1");
            db.put("b", "not of the range");
            db.txn(Txn.when().then(Put.of("a1", "2"), Put.of("a2", "3")));
            db.deleteRange(KeyRange.prefix("a"));

            List<WatchItem> items = next(watch, 3);

            assertThat(texts(items))
                    .containsExactly(
                            (start + 1) + ":[a1=1]", (start + 3) + ":[a1=2, a2=3]", (start + 4) + ":[a1-, a2-]");
            Event deleted = ((WatchItem.Changes) items.get(2)).events().get(0);
            assertThat(deleted.previous().orElseThrow().valueText()).isEqualTo("2");
            assertThat(deleted.keyValue().value()).isEqualTo(Bytes.EMPTY);
            assertThat(watch.revision()).isEqualTo(start + 4);
        }
        await().until(() -> one.watches().open() + two.watches().open() == 0);
    }

    @Test
    void a_watch_delivers_a_write_that_begins_after_it_has_returned() throws InterruptedException {
        try (FakeMember slow = FakeMember.start(store);
                KvClient client = untimed(slow).build()) {
            slow.next(BodyCase.WATCH, Action.BREAK, Action.error(ErrorCode.NO_LEADER), Action.BREAK);
            try (WatchStream watch = client.watch(Watch.key("a"))) {
                long written = db.put("a", "1").revision();

                assertThat(begun(watch)).isLessThan(written);
                assertThat(texts(next(watch, 1))).containsExactly(written + ":[a=1]");
            }
        }
    }

    @Test
    void in_an_outage_a_watch_fails_at_its_deadline_unless_it_has_a_start() throws InterruptedException {
        long written = db.put("a", "1").revision();
        List.of(one, two).forEach(member -> member.script(request -> Action.error(ErrorCode.NO_LEADER)));

        try (KvClient client = untimed(one, two).deadline(Duration.ofMillis(50)).build();
                WatchStream resumed = client.watch(Watch.key("a").from(written));
                WatchStream copy = client.watch(Watch.key("a").fromSnapshot());
                WatchStream background = client.watch(Watch.key("a").startingInBackground())) {
            assertThatThrownBy(() -> client.watch(Watch.key("a")))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("within the deadline");

            List.of(one, two).forEach(member -> member.script(request -> Action.SERVE));
            assertThat(texts(next(resumed, 1))).containsExactly(written + ":[a=1]");
            assertThat(text(copy.next())).isEqualTo("snapshot " + written + "[a].");
            assertThat(begun(background)).isEqualTo(written);
        }
    }

    @Test
    void an_interrupt_ends_the_wait_for_the_start_of_a_watch() {
        List.of(one, two).forEach(member -> member.script(request -> Action.LOSE_REQUEST));

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> db.watch(Watch.key("a")))
                    .isInstanceOf(UnavailableException.class)
                    .hasCauseInstanceOf(InterruptedException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void a_watch_that_prefers_the_leader_follows_it_without_a_gap() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.key("a").preferringLeader())) {
            begun(watch);
            for (FakeMember leader : List.of(one, two, one)) {
                FakeMember follower = leader.equals(one) ? two : one;
                leader.script(request -> Action.SERVE);
                follower.script(request -> request.hasPut() ? Action.notLeader(leader.address()) : Action.SERVE);

                for (int i = 0; i < 3; i++) {
                    long revision = db.put("a", "1").revision();
                    assertThat(texts(next(watch, 1))).containsExactly(revision + ":[a=1]");
                }

                await().until(() ->
                        leader.watches().open() == 1 && follower.watches().open() == 0);
            }
        }
    }

    @Test
    void a_watch_starts_at_the_given_revision_and_filters_by_event_type() throws InterruptedException {
        long first = db.put("a", "1").revision();
        db.put("a", "2");
        db.delete("a");
        try (WatchStream puts = db.watch(Watch.key("a").from(first + 1).onlyPuts());
                WatchStream deletes = db.watch(Watch.key("a").from(first).onlyDeletes())) {
            assertThat(begun(puts)).isEqualTo(first);
            assertThat(texts(next(puts, 1))).containsExactly((first + 1) + ":[a=2]");
            assertThat(texts(next(deletes, 1))).containsExactly((first + 2) + ":[a-]");
        }
    }

    @Test
    void a_snapshot_is_delivered_in_parts_and_followed_by_later_changes() throws InterruptedException {
        for (String key : List.of("k1", "k2", "k3", "k4")) {
            db.put(key, "v");
        }
        long at = store.revision();
        try (WatchStream watch = db.watch(Watch.prefix("k").fromSnapshot())) {
            assertThat(text(watch.next())).isEqualTo("snapshot " + at + "[k1, k2, k3]…");
            assertThat(watch.revision()).isZero();
            assertThat(text(watch.next())).isEqualTo("snapshot " + at + "[k4].");
            assertThat(watch.revision()).isEqualTo(at);
            db.put("k5", "v");
            assertThat(texts(next(watch, 1))).containsExactly((at + 1) + ":[k5=v]");
        }
        try (WatchStream empty = db.watch(Watch.prefix("none").fromSnapshot())) {
            assertThat(text(empty.next())).isEqualTo("snapshot " + (at + 1) + "[].");
        }
    }

    @Test
    void each_revision_is_delivered_as_one_item_regardless_of_framing() throws InterruptedException {
        one.watches().frames(4, 2);
        two.watches().frames(4, 2);
        long before = store.revision();
        for (int i = 0; i < 6; i++) {
            db.txn(Txn.when().then(Put.of("a", "" + i), Put.of("b", "" + i), Put.of("c", "" + i)));
        }
        try (WatchStream watch = db.watch(Watch.prefix("").from(before + 1))) {
            List<WatchItem> items = next(watch, 6);
            assertThat(items.stream().map(WatchItem::revision))
                    .containsExactly(before + 1, before + 2, before + 3, before + 4, before + 5, before + 6);
            assertThat(items)
                    .allSatisfy(item ->
                            assertThat(((WatchItem.Changes) item).events()).hasSize(3));
        }
    }

    @Test
    void a_permanent_error_ends_the_watch_with_its_exception() {
        assertThatThrownBy(() -> db.watch(Watch.key(""))).isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> db.watch(Watch.of(KeyRange.of(Bytes.of("b"), Bytes.of("a")))))
                .isInstanceOfSatisfying(
                        InvalidArgumentException.class,
                        e -> assertThat(e.field()).isEqualTo("watch.range_end"));
        try (WatchStream future = db.watch(Watch.key("a").from(store.revision() + 5))) {
            assertThatThrownBy(future::next)
                    .isInstanceOfSatisfying(
                            FutureRevisionException.class,
                            e -> assertThat(e.newestRevision()).isEqualTo(store.revision()));
        }
        for (FakeMember member : List.of(one, two)) {
            member.script(request -> Action.error(
                    Error.newBuilder().setCode(ErrorCode.TOO_MANY_WATCHES).setLimit(7)));
        }
        assertThatThrownBy(() -> db.watch(Watch.key("a")))
                .isInstanceOfSatisfying(
                        LimitReachedException.class, e -> assertThat(e.limit()).isEqualTo(7));
        for (FakeMember member : List.of(one, two)) {
            member.script(request -> Action.error(ErrorCode.PERMISSION_DENIED));
        }
        assertThatThrownBy(() -> db.watch(Watch.key("a"))).isInstanceOf(PermissionDeniedException.class);
        assertThatThrownBy(() -> db.watch(Watch.key("a").resumingWhenDenied()))
                .as("it would have no position to resume at")
                .isInstanceOf(PermissionDeniedException.class);
        try (WatchStream forbidden = db.watch(Watch.key("a").from(1))) {
            assertThatThrownBy(forbidden::next).isInstanceOf(PermissionDeniedException.class);
        }
    }

    @Tag("extended")
    @Test
    void a_watch_that_resumes_when_denied_reports_the_refusal_and_misses_nothing() throws InterruptedException {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void told(WatchItem item) {
                if (item instanceof WatchItem.Changes changes) {
                    calls.add(changes.events().get(0).keyValue().valueText());
                }
            }

            @Override
            public void suspended(KvException reason) {
                calls.add(reason.getClass().getSimpleName());
            }

            @Override
            public void resumed() {
                calls.add("resumed");
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                calls.add("ended");
            }
        };
        try (WatchHandle resuming = db.watch(Watch.key("a").resumingWhenDenied(), listener);
                WatchStream plain = db.watch(Watch.key("a"))) {
            begun(plain);
            await().until(() -> resuming.revision() == plain.revision()
                    && one.watches().open() + two.watches().open() == 2);
            db.put("a", "before");
            assertThat(calls.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("before");
            next(plain, 1);

            for (FakeMember member : List.of(one, two)) {
                member.script(request -> request.hasWatch() ? Action.error(ErrorCode.PERMISSION_DENIED) : Action.SERVE);
            }
            List.of(one, two).forEach(member -> member.watches().cut());
            assertThat(calls.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("PermissionDeniedException");
            assertThat(resuming.trouble()).containsInstanceOf(PermissionDeniedException.class);
            assertThatThrownBy(() -> next(plain, 1)).isInstanceOf(PermissionDeniedException.class);
            db.put("a", "meanwhile");

            List.of(one, two).forEach(member -> member.script(request -> Action.SERVE));
            await().until(() -> calls.size() == 2);
            assertThat(calls).containsExactly("meanwhile", "resumed");
            assertThat(resuming.trouble()).isEmpty();
        }
    }

    @Test
    void a_watch_that_is_refused_before_it_has_a_position_warns_that_it_misses_changes() {
        Map<Object, String> warnings = new ConcurrentHashMap<>();
        Logger logger = Logger.getLogger(ClientLog.LOG.getName());
        logger.setFilter(record -> {
            if (record.getMessage().contains("is suspended")) {
                warnings.put(record.getParameters()[0], new SimpleFormatter().formatMessage(record));
            }
            return true;
        });
        for (FakeMember member : List.of(one, two)) {
            member.script(request -> request.hasWatch() ? Action.error(ErrorCode.PERMISSION_DENIED) : Action.SERVE);
        }
        Watch watch = Watch.key("a").resumingWhenDenied();
        try (WatchStream fromNow = db.watch(watch.startingInBackground().named("now"));
                WatchStream fromSnapshot = db.watch(watch.fromSnapshot().named("snapshot"))) {
            await().until(() ->
                    fromNow.trouble().isPresent() && fromSnapshot.trouble().isPresent());

            assertThat(warnings.get("now")).contains("will not receive the changes");
            assertThat(warnings.get("snapshot")).doesNotContain("will not receive");
        } finally {
            logger.setFilter(null);
        }
    }

    @Tag("extended")
    @Test
    void an_observer_is_told_of_a_refusal_and_then_of_the_current_state_unless_it_never_had_one() {
        List<String> calls = new CopyOnWriteArrayList<>();
        Observer<List<ServiceInstance>> observer = new Observer<>() {
            @Override
            public void told(List<ServiceInstance> instances) {
                calls.add(instances.size() + " instances");
            }

            @Override
            public void suspended(KvException reason) {
                calls.add("suspended");
            }

            @Override
            public void ended(Optional<Throwable> reason) {
                reason.ifPresent(failure -> calls.add(failure.getClass().getSimpleName()));
            }
        };
        ServiceRegistry registry = ServiceRegistry.of(db, "services", Duration.ofSeconds(10));
        db.put("services/shop/one", "");
        try (WatchHandle early = registry.subscribe("shop", observer)) {
            await().until(() -> calls.size() == 1);
            List.of(one, two).forEach(member -> member.script(request -> Action.error(ErrorCode.PERMISSION_DENIED)));
            List.of(one, two).forEach(member -> member.watches().cut());
            await().until(() -> calls.size() == 2);
            try (WatchHandle late = registry.subscribe("shop", observer)) {
                await().until(() -> calls.size() == 3);
            }

            List.of(one, two).forEach(member -> member.script(request -> Action.SERVE));
            await().until(() -> calls.size() == 4);
            assertThat(calls).containsExactly("1 instances", "suspended", "PermissionDeniedException", "1 instances");
        }
    }

    @Test
    void a_watch_counts_against_the_in_flight_limit_until_the_member_has_opened_it() {
        try (FakeMember small = FakeMember.start(store)
                        .welcome(io.ratiskv.protocol.Welcome.newBuilder()
                                .setVersion(1)
                                .setInFlightMax(1));
                KvClient client = untimed(small).build()) {
            small.watches().script(frame -> FakeWatches.Fate.STALL);
            client.watch(Watch.key("a").startingInBackground());
            await().until(() -> small.watches().open() == 1);

            assertThatThrownBy(() -> client.withDeadline(Duration.ofMillis(300)).get("a"))
                    .isInstanceOf(UnavailableException.class);
        }
    }

    @Test
    void two_watches_share_a_connection_and_do_not_count_against_the_in_flight_limit() throws InterruptedException {
        try (FakeMember small = FakeMember.start(store)
                        .welcome(io.ratiskv.protocol.Welcome.newBuilder()
                                .setVersion(1)
                                .setInFlightMax(1));
                KvClient client = untimed(small).inFlightMax(1).build();
                WatchStream a = client.watch(Watch.key("a"));
                WatchStream b = client.watch(Watch.key("b"))) {
            begun(a);
            begun(b);
            client.put("a", "1");
            client.put("b", "2");
            assertThat(next(a, 1)).hasSize(1);
            assertThat(next(b, 1)).hasSize(1);
            assertThat(small.connections()).isEqualTo(1);
            a.close();
            await().until(() -> small.watches().open() == 1);
            client.put("b", "3");
            assertThat(next(b, 1)).hasSize(1);
        }
    }

    @Test
    void progress_is_delivered_on_request_and_periodically() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.key("a"))) {
            begun(watch);
            db.put("b", "1");
            watch.requestProgress();
            WatchItem item = watch.next();
            while (item.revision() < store.revision()) {
                item = watch.next();
            }
            assertThat(item).isInstanceOf(WatchItem.Progress.class);
        }
        try (WatchStream watch = db.watch(Watch.key("a").progressEvery(Duration.ofHours(1)))) {
            long start = begun(watch);
            watch.requestProgress();
            assertThat(begun(watch)).isEqualTo(start);
        }
        try (WatchStream watch = db.watch(Watch.key("a").progressEvery(Duration.ofMillis(100)))) {
            assertThat(begun(watch)).isEqualTo(begun(watch));
        }
    }

    @Test
    void a_watch_stays_usable_after_an_interrupt() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.key("a").progressEvery(BEYOND_TIMEOUT))) {
            begun(watch);
            Thread.currentThread().interrupt();
            assertThatThrownBy(watch::next).isInstanceOf(InterruptedException.class);
            assertThat(watch.poll(Duration.ZERO)).isEmpty();
            db.put("a", "1");
            assertThat(next(watch, 1)).hasSize(1);
        }
    }

    @Test
    void a_closed_watch_notifies_waiting_callers() throws InterruptedException {
        WatchStream watch = db.watch(Watch.key("a").progressEvery(BEYOND_TIMEOUT));
        begun(watch);
        CompletableFuture<WatchItem> waiting = CompletableFuture.supplyAsync(() -> {
            try {
                return watch.next();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        watch.close();
        watch.close();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(ClientClosedException.class);
        await().until(() -> one.watches().open() + two.watches().open() == 0);
    }

    @Test
    void a_watch_ends_with_its_client() {
        WatchStream watch = db.watch(Watch.key("a"));
        db.close();
        assertThatThrownBy(watch::next).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> db.watch(Watch.key("a")).next()).isInstanceOf(ClientClosedException.class);
    }

    @Test
    void a_watch_closed_while_the_client_connects_does_not_leak_on_the_member() throws InterruptedException {
        try (FakeMember member = FakeMember.start(store)) {
            member.pause();
            try (KvClient client = untimed(member).build()) {
                client.watch(Watch.key("closed").startingInBackground()).close();
                member.resume();

                try (WatchStream later = client.watch(Watch.key("later"))) {
                    // The member serves a connection in order, so it has now seen any request for the first watch.
                    begun(later);
                    await().until(() -> member.watches().open() == 1);
                }
            }
        }
    }

    @Test
    void a_watch_that_was_closed_before_the_member_opened_it_is_cancelled_again() {
        for (FakeMember member : List.of(one, two)) {
            member.script(request -> request.hasWatch() ? WatchTest::openLate : Action.SERVE);
        }
        WatchStream watch = db.watch(Watch.key("a").startingInBackground());
        await().until(() ->
                one.seen(BodyCase.WATCH).size() + two.seen(BodyCase.WATCH).size() == 1);
        watch.close();
        await().until(() -> one.seen(BodyCase.WATCH_CONTROL).size()
                        + two.seen(BodyCase.WATCH_CONTROL).size()
                == 2);
        await().until(() -> one.watches().open() + two.watches().open() == 0);
    }

    /** Opens the watch after the client has already sent a request about it. */
    private static void openLate(FakeMember member, Request request, DataOutputStream out) {
        CompletableFuture.runAsync(() -> {
            await().until(() -> !member.seen(BodyCase.WATCH_CONTROL).isEmpty());
            try {
                Action.SERVE.run(member, request, out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void a_watch_closed_before_it_is_created_sends_no_second_cancel_if_the_member_only_ends_it() {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        try (FakeMember member = FakeMember.start(store);
                KvClient client = untimed(member).build()) {
            member.next(
                    BodyCase.WATCH,
                    (at, request, out) -> CompletableFuture.runAsync(() -> {
                        await().until(() -> !at.seen(BodyCase.WATCH_CONTROL).isEmpty());
                        try {
                            WatchItems.CANCELED.run(at, request, out);
                            cancelled.complete(true);
                        } catch (IOException e) {
                            cancelled.completeExceptionally(e);
                        }
                    }));
            WatchStream watch = client.watch(Watch.key("a").startingInBackground());
            await().until(() -> member.seen(BodyCase.WATCH).size() == 1);
            watch.close();
            cancelled.join();
            // The first response follows the last item, and the second request follows any effects of that response.
            client.get("a");
            client.get("a");
            assertThat(member.seen(BodyCase.WATCH_CONTROL)).as("cancelled once").hasSize(1);
        }
    }

    @Test
    void the_watches_of_a_member_are_listed() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.prefix("a").named("mine"))) {
            begun(watch);
            FakeMember member = one.watches().open() > 0 ? one : two;
            WatchList all = db.admin().watches(member.address());
            assertThat(all.watches()).singleElement().satisfies(status -> {
                assertThat(status.name()).isEqualTo("mine");
                assertThat(status.keys()).isEqualTo(KeyRange.prefix("a"));
            });
            assertThat(all.leftOut()).isZero();
            member.watches().listedMax(0);
            assertThat(db.admin().watches(member.address())).isEqualTo(new WatchList(List.of(), 1));
        }
    }

    @Test
    void poll_returns_empty_when_no_event_arrives() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.key("a").progressEvery(BEYOND_TIMEOUT))) {
            begun(watch);
            assertThat(watch.poll(Duration.ofMillis(20))).isEqualTo(Optional.empty());
        }
    }
}
