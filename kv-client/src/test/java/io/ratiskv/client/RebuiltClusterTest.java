package io.ratiskv.client;

import static io.ratiskv.client.TestClients.elsewhere;
import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.cache.NearCache;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A cluster is rebuilt under its name, and gives the old revisions and session ids to other writes and clients. */
class RebuiltClusterTest extends HistoryFixture {
    private final FakeMember old = member(new FakeStore(), history("aaaa"));
    private final KvClient db = client(old);

    private FakeMember rebuild(FakeStore store) {
        return replace(old, store, history("bbbb"));
    }

    @Test
    void a_near_cache_does_not_confirm_a_value_by_a_repeated_revision() {
        db.put("k", "old");
        // The watch of the cache would report the rebuild too, and cause another reset.
        AtomicBoolean rebuilding = new AtomicBoolean();
        KvClient reader = client(untimed(old).executor(listener -> {
            if (!rebuilding.get()) {
                listener.run();
            }
        }));
        try (NearCache cache =
                NearCache.of(reader, KeyRange.all()).linearizable().build()) {
            await().until(() ->
                    cache.get("k").entry().isPresent() && cache.statistics().entries() == 1);
            rebuilding.set(true);
            rebuild(storeWith("k", "new"));

            assertThat(cache.get("k").entry().orElseThrow().valueText()).isEqualTo("new");
            assertThat(cache.statistics().resets()).isEqualTo(1);
        }
    }

    @Test
    void a_near_cache_is_emptied_long_before_its_maximum_age() {
        db.put("k", "older");
        db.put("k", "old");
        try (NearCache cache =
                NearCache.of(db, KeyRange.all()).maxAge(Duration.ofHours(1)).build()) {
            await().until(() ->
                    cache.get("k").entry().isPresent() && cache.statistics().entries() == 1);
            rebuild(new FakeStore());

            await().until(() -> cache.get("k").entry().isEmpty());
            db.put("k", "new");
            await().until(() -> cache.get("k").entry().isPresent());
        }
    }

    @Test
    void a_watch_delivers_the_whole_state_although_the_new_cluster_has_passed_its_revision() throws Exception {
        db.put("gone", "1");
        try (WatchStream watch = db.watch(Watch.of(KeyRange.all()).fromSnapshot())) {
            WatchItems.next(watch, 1);
            rebuild(storeWith("x", "1", "y", "1"));

            assertThat(WatchItems.texts(WatchItems.next(watch, 1))).containsExactly("reset 3[x, y]-[gone]true");
            db.put("z", "1");
            assertThat(WatchItems.texts(WatchItems.next(watch, 1))).containsExactly("4:[z=1]");
        }
    }

    @Test
    void an_empty_part_separates_two_states_with_the_same_revision() throws Exception {
        db.put("gone", "1");
        try (WatchStream watch = db.watch(Watch.of(KeyRange.all()).fromSnapshot())) {
            WatchItems.next(watch, 1);
            rebuild(storeWith("x", "1"));

            assertThat(WatchItems.texts(WatchItems.next(watch, 2)))
                    .containsExactly("reset 0[]…", "reset 2[x]-[gone]true");
        }
    }

    @Test
    void a_watch_without_resets_ends_as_compacted() throws Exception {
        try (WatchStream watch = db.watch(Watch.of(KeyRange.all()))) {
            WatchItems.begun(watch);
            rebuild(storeWith("x", "1"));

            assertThatThrownBy(() -> WatchItems.next(watch, 1)).isInstanceOf(CompactedException.class);
        }
    }

    @Test
    void a_lease_is_lost_before_the_first_result_of_the_new_cluster() {
        Lease lease = db.leases().grant(Duration.ofMinutes(10));
        rebuild(new FakeStore());

        db.get("k");

        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
    }

    @Test
    void a_write_in_flight_is_not_sent_again_and_its_outcome_stays_unknown() {
        old.next(Request.BodyCase.PUT, Action.LOSE_ANSWER);
        KvClient patient = client(untimed(old));
        CompletableFuture<PutResult> write = patient.async().put(Put.of("k", "in flight"));
        await().until(() -> old.seen(Request.BodyCase.PUT).size() == 1);
        FakeMember rebuilt = rebuild(new FakeStore());

        KvException failure =
                (KvException) Objects.requireNonNull(catchThrowable(write::join).getCause());
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(rebuilt.seen(Request.BodyCase.PUT)).isEmpty();

        // The new session has the same id and incarnation.
        RequestId id = failure.requestId().orElseThrow();
        patient.put("k", "later");
        assertThat(patient.resolve(id).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(patient.resolve(id).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void a_write_does_not_use_the_session_that_another_client_has_under_the_old_id() {
        db.put("k", "1");
        old.close();
        await().untilAsserted(() ->
                assertThatThrownBy(() -> db.admin().status(old.address())).isInstanceOf(UnavailableException.class));
        FakeMember rebuilt = rebuild(storeWith("x", "1", "y", "1"));

        db.put("k", "2");

        assertThat(rebuilt.seen(Request.BodyCase.PUT))
                .extracting(request -> request.getWriteId().getSessionId())
                .containsExactly(2L);
        assertThat(read(db, "k")).isEqualTo("2");
    }

    @Test
    void a_transaction_that_has_read_the_old_cluster_starts_again() {
        db.put("k", "old");
        FakeStore next = storeWith("k", "new");
        List<String> seen = new ArrayList<>();

        db.transact(tx -> {
            seen.add(tx.get("k").orElseThrow().valueText());
            if (seen.size() == 1) {
                rebuild(next);
                elsewhere(() -> db.get("k"));
            }
            tx.put("copy", seen.get(seen.size() - 1));
            return true;
        });

        assertThat(seen).containsExactly("old", "new");
        assertThat(read(db, "copy")).isEqualTo("new");
    }

    @Test
    void a_scan_does_not_continue_in_the_new_cluster() {
        FakeStore next = new FakeStore();
        KvClient writer = client(member(next, history("bbbb")));
        // Three pages, of which the third is requested after the rebuild.
        for (KvClient each : List.of(db, writer)) {
            each.transact(tx -> {
                for (int i = 0; i < 700; i++) {
                    tx.put("k" + i, "");
                }
                return true;
            });
        }
        Iterator<RangeResult> pages = db.pages(Range.all());
        pages.next();
        rebuild(next);
        db.get("k");

        assertThatThrownBy(() -> pages.forEachRemaining(page -> {})).isInstanceOf(CompactedException.class);
    }

    @Test
    void a_local_read_does_not_wait_for_a_revision_of_the_old_cluster() {
        KvClient near = client(untimed(old).nearest(old.address()).consistency(Consistency.LOCAL));
        near.put("k", "old");
        near.get("k");
        FakeMember rebuilt = rebuild(new FakeStore());

        assertThat(read(near, "k")).isEqualTo("absent");
        assertThat(read(near, "k")).isEqualTo("absent");
        assertThat(rebuilt.seen(Request.BodyCase.RANGE))
                .allMatch(request -> request.getRange().getMinRevision() <= 1);
    }
}
