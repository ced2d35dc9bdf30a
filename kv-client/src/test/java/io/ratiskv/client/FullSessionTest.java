package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes that the cluster refuses because their session stores too many bytes. One response fills it here. */
class FullSessionTest extends SessionFixture {
    @BeforeEach
    void store_a_value_that_fills_a_session() {
        store.sessions().windowBytes(1_000);
        try (KvClient db = untimed(member).build()) {
            db.put("large", new byte[1_000]);
        }
    }

    @Test
    void the_first_refused_write_is_applied_next_and_each_is_sent_only_a_few_times() {
        try (KvClient db = untimed(member).build()) {
            db.put("session", "open");
            List<CompletableFuture<TxnResult>> writes = sendTogether(db, db.async(), 30);

            writes.forEach(CompletableFuture::join);
            assertThat(writes.get(1).join().revision())
                    .isEqualTo(writes.get(0).join().revision() + 1);
            assertThat(member.seen(BodyCase.TXN)).hasSizeLessThan(5 * 30);
        }
    }

    @Test
    void a_put_does_not_wait_for_the_refused_writes_that_return_values() {
        SteppedTime time = SteppedTime.stopped();
        try (KvClient db = stepped(untimed(member), time)) {
            db.put("session", "open");
            List<CompletableFuture<TxnResult>> writes = sendTogether(db, db.async(), 30);
            // The response to the read follows the refusals. The client then backs off.
            db.get("a");

            CompletableFuture<PutResult> put = db.async().put("unrelated", "v");
            time.start();

            writes.forEach(CompletableFuture::join);
            assertThat(put.join().revision()).isEqualTo(writes.get(0).join().revision() + 1);
        }
    }

    @Test
    void writes_that_find_their_session_closed_keep_their_order_in_the_next_one() {
        store.sessions().windowBytes(Long.MAX_VALUE);
        try (KvClient db = untimed(member).build()) {
            db.put("session", "open");
            store.sessions().expireAll();

            assertThat(sendTogether(db, db.async(), 5))
                    .map(write -> write.join().revision())
                    .isSorted();
        }
    }

    @Test
    void the_oldest_write_gets_a_new_sequence_if_later_responses_fill_the_session() {
        try (KvClient db = untimed(member).build()) {
            overtake(db, Action.error(ErrorCode.SESSION_WINDOW_FULL));

            assertThat(db.get("oldest").orElseThrow().version()).isEqualTo(1);
            assertThat(member.seen(BodyCase.OPEN_SESSION))
                    .as("this client and the first")
                    .hasSize(2);
        }
    }

    @Test
    void a_write_with_a_lost_attempt_gets_a_new_sequence_only_once_that_attempt_is_fenced() {
        try (KvClient db = untimed(member).build()) {
            Request lost = overtake(db, Action.error(ErrorCode.OUTCOME_UNKNOWN));

            assertThat(store.serve(lost).getError().getCode()).isEqualTo(ErrorCode.SESSION_FENCED);
            assertThat(db.get("oldest").orElseThrow().version()).isEqualTo(1);
            assertThat(db.unresolved()).isEmpty();
        }
    }

    @Test
    void a_lost_attempt_that_is_applied_after_the_refusal_of_the_retry_provides_the_result() {
        try (KvClient db = untimed(member).build()) {
            AtomicReference<Request> lost = new AtomicReference<>();
            member.script(request -> {
                if (writes(request, "oldest") && lost.compareAndSet(null, request)) {
                    return afterLaterWrite(db, Action.error(ErrorCode.OUTCOME_UNKNOWN));
                } else if (request.hasOpenSession() && lost.get() != null) {
                    store.sessions().windowBytes(Long.MAX_VALUE);
                    store.serve(lost.get());
                }
                return Action.SERVE;
            });

            long revision = write(db.async(), "oldest").join().revision();

            KeyValue written = db.get("oldest").orElseThrow();
            assertThat(written.version()).isEqualTo(1);
            assertThat(written.modRevision()).isEqualTo(revision);
        }
    }

    @Test
    void an_unresolved_write_does_not_keep_the_session_full_for_a_write_with_a_lost_attempt() {
        try (KvClient db = open("i")) {
            RequestId unknown = unknownPut(db, Action.LOSE_REQUEST);
            write(db.async(), "filling").join();
            member.next(BodyCase.TXN, Action.error(ErrorCode.OUTCOME_UNKNOWN));

            assertThat(write(db.async(), "blocked")).succeedsWithin(TIMEOUT);

            assertThat(db.get("blocked").orElseThrow().version()).isEqualTo(1);
            assertThat(db.resolve(unknown).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    @Test
    void a_limit_that_other_sessions_have_reached_leaves_an_unresolved_write_to_a_successor() {
        RequestId unknown;
        try (KvClient db = open("i")) {
            unknown = unknownPut(db, Action.LOSE_ANSWER);
            Error.Builder ofCluster =
                    Error.newBuilder().setCode(ErrorCode.SESSION_WINDOW_FULL).setLimit(256 << 20);
            member.next(BodyCase.TXN, Action.error(ofCluster));

            write(db.async(), "refused once").join();

            assertThat(member.seen(BodyCase.RESOLVE)).isEmpty();
        }

        try (KvClient successor = open("i")) {
            assertThat(successor.unresolved()).contains(unknown);
        }
    }

    @Test
    void a_successor_settles_all_inherited_writes_of_a_full_session_after_one_refusal() {
        store.sessions().windowBytes(Long.MAX_VALUE);
        try (KvClient db = open("i")) {
            db.put("session", "open");
            sendTogether(db, db.async(), 20).forEach(CompletableFuture::join);
        }
        store.sessions().windowBytes(1_000);
        SteppedTime time = SteppedTime.stopped();
        try (KvClient db = stepped(untimed(member).identity("i"), time)) {
            CompletableFuture<TxnResult> first = write(db.async(), "first");
            CompletableFuture<TxnResult> second = write(db.async(), "second");

            await().until(() -> member.seen(BodyCase.RESOLVE).size() >= 20);

            time.start();
            assertThat(CompletableFuture.allOf(first, second)).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void a_write_that_the_client_is_resolving_in_order_to_send_it_again_is_not_listed_as_unresolved() {
        try (KvClient db = untimed(member).build()) {
            AtomicReference<List<RequestId>> listed = new AtomicReference<>();
            AtomicReference<Request> lost = new AtomicReference<>();
            member.script(request -> {
                if (writes(request, "oldest") && lost.compareAndSet(null, request)) {
                    return afterLaterWrite(db, Action.error(ErrorCode.OUTCOME_UNKNOWN));
                } else if (request.hasResolve()) {
                    listed.set(db.unresolved());
                }
                return Action.SERVE;
            });

            write(db.async(), "oldest").join();

            assertThat(listed.get()).isEmpty();
        }
    }

    @Test
    void writes_that_never_find_room_fail_as_not_applied_and_name_the_refusal() {
        SteppedTime time = SteppedTime.stopped();
        try (KvClient db = stepped(untimed(member), time)) {
            db.put("session", "open");
            store.sessions().window(0);
            List<CompletableFuture<TxnResult>> writes =
                    sendTogether(db, db.async().withDeadline(Duration.ofSeconds(1)), 5);

            while (!writes.stream().allMatch(CompletableFuture::isDone)) {
                // The response to the read follows the refusals of all attempts so far.
                db.get("a");
                time.advance(Duration.ofMillis(100));
            }

            writes.forEach(write -> assertThatThrownBy(write::join)
                    .cause()
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContaining("SESSION_WINDOW_FULL"));
        }
    }

    /** Sends all writes before the member responds to the first. */
    private List<CompletableFuture<TxnResult>> sendTogether(KvClient db, AsyncKv view, int count) {
        CompletableFuture<Boolean> allSent = new CompletableFuture<>();
        member.next(BodyCase.TXN, (serving, request, out) -> {
            allSent.join();
            Action.SERVE.run(serving, request, out);
        });
        List<CompletableFuture<TxnResult>> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writes.add(write(view, "k" + i));
        }
        db.unresolved();
        allSent.complete(true);
        return writes;
    }

    /** Lets a later write fill the session before the first attempt of "oldest" fails, and returns that attempt. */
    private Request overtake(KvClient db, Action failure) {
        member.next(BodyCase.TXN, afterLaterWrite(db, failure));
        write(db.async(), "oldest").join();
        return member.seen(BodyCase.TXN).get(0);
    }

    private Action afterLaterWrite(KvClient db, Action failure) {
        return (serving, request, out) -> {
            write(db.async(), "later");
            // The member reads the later write next, and before any retry.
            db.unresolved();
            failure.run(serving, request, out);
        };
    }

    private static CompletableFuture<TxnResult> write(AsyncKv db, String key) {
        return db.txn(Txn.of(Put.of(key, "v"), Range.key("large")));
    }

    private static boolean writes(Request request, String key) {
        return request.hasTxn()
                && request.getTxn()
                        .getSuccess(0)
                        .getPut()
                        .getKey()
                        .toStringUtf8()
                        .equals(key);
    }
}
