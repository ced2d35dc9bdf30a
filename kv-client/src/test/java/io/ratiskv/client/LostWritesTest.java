package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnResponse;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster returns with an earlier state of the same history, as from old copies of its disks. */
class LostWritesTest extends HistoryFixture {
    private final FakeMember member = member(new FakeStore(), history("aaaa"));
    private final KvClient db = client(member);

    @BeforeEach
    void writeUpToRevisionSix() {
        for (int i = 0; i < 5; i++) {
            db.put("k", "new");
        }
    }

    /** Returns a member at revision 1, after the client has noticed that its connection is gone. */
    private FakeMember rollBack() {
        FakeMember old = replace(member, new FakeStore(), history("aaaa"));
        db.withConsistency(Consistency.LOCAL).get("k");
        return old;
    }

    private static void assertRefused(ThrowingCallable call, Outcome outcome) {
        assertThatThrownBy(call)
                .hasMessageContainingAll("seen revision 6", "old copies", "Restore the cluster")
                .isInstanceOfSatisfying(
                        ServerFaultException.class, e -> assertThat(e.outcome()).isEqualTo(outcome));
    }

    @Test
    void a_read_below_a_revision_that_the_client_has_seen_is_refused() {
        rollBack();

        assertRefused(() -> db.get("k"), Outcome.NOT_APPLIED);
    }

    @Test
    void the_first_write_fails_as_applied_and_later_ones_are_not_sent() {
        FakeMember old = rollBack();

        assertRefused(() -> db.put("k", "1"), Outcome.APPLIED);
        int sent = old.seen(BodyCase.PUT).size();

        assertRefused(() -> db.put("k", "2"), Outcome.NOT_APPLIED);
        assertThat(old.seen(BodyCase.PUT)).hasSize(sent);
    }

    @Test
    void the_refusal_outlasts_the_lost_revisions_and_ends_with_a_restore() {
        FakeMember old = rollBack();
        assertRefused(() -> db.get("k"), Outcome.NOT_APPLIED);
        KvClient other = client(old);
        for (int i = 0; i < 10; i++) {
            other.put("k", "forked");
        }
        assertRefused(() -> db.get("k"), Outcome.NOT_APPLIED);

        replace(old, storeWith("k", "restored"), history("bbbb").addFormerHistoryIds("aaaa"));

        await().ignoreExceptionsInstanceOf(ServerFaultException.class)
                .until(() -> read(db, "k").equals("restored"));
    }

    @Test
    void an_open_watch_reveals_the_loss_and_ends() throws InterruptedException {
        try (WatchStream watch = db.watch(Watch.key("k").resettingWhenCompacted())) {
            WatchItems.begun(watch);
            replace(member, new FakeStore(), history("aaaa"));

            assertRefused(() -> WatchItems.next(watch, 1), Outcome.NOT_APPLIED);
        }
    }

    @Test
    void a_new_watch_does_not_start_below_a_revision_that_the_client_has_seen() {
        rollBack();

        assertRefused(() -> db.watch(Watch.key("k")), Outcome.NOT_APPLIED);
    }

    @Test
    void responses_that_may_be_older_are_accepted() {
        assertThat(db.range(Range.key("k").atRevision(2)).revision()).isEqualTo(2);

        Response stored = Response.newBuilder()
                .setTxn(TxnResponse.newBuilder().setRevision(2).setSucceeded(true))
                .build();
        member.next(BodyCase.TXN, (at, request, out) -> at.answer(out, request, stored));
        assertThat(db.async()
                        .withIdempotencyKey("once")
                        .txn(Txn.of(Put.of("k", "1")))
                        .join()
                        .revision())
                .isEqualTo(2);

        rollBack();
        assertThat(db.withConsistency(Consistency.bounded(Duration.ofHours(1))).get("k"))
                .isEmpty();
    }

    @Test
    void a_response_that_later_calls_have_overtaken_is_accepted() throws Exception {
        FakeStore store = new FakeStore();
        FakeMember slow = member(store, history("aaaa"));
        KvClient client = client(slow);
        CompletableFuture<Callable<Boolean>> delayed = new CompletableFuture<>();
        slow.next(BodyCase.PUT, (at, request, out) -> {
            Response response = store.serve(request);
            delayed.complete(() -> {
                at.answer(out, request, response);
                return true;
            });
        });

        CompletableFuture<PutResult> first = client.async().put(Put.of("k", "1"));
        Callable<Boolean> respond = delayed.join();
        long later = client.put("k", "2").revision();
        respond.call();

        assertThat(first.join().revision()).isLessThan(later);
    }

    @Test
    void a_cluster_that_names_no_history_may_start_again() {
        FakeMember nameless = member(storeWith("a", "1", "b", "1"), history(""));
        KvClient client = client(untimed(nameless));
        client.get("a");

        replace(nameless, new FakeStore(), history(""));

        assertThat(client.get("a")).isEmpty();
    }
}
