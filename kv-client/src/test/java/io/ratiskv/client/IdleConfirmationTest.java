package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that is idle or closing confirms large responses. */
class IdleConfirmationTest extends SessionFixture {
    private static final int LARGE = 100_000;

    private final SteppedTime time = SteppedTime.stopped();

    @BeforeEach
    void store_a_large_value() {
        try (KvClient db = stepped(untimed(member), SteppedTime.stopped())) {
            db.put("large", new byte[LARGE]);
        }
    }

    @Test
    void an_idle_client_confirms_a_large_response_once_and_creates_no_revision() {
        try (KvClient db = stepped(untimed(member), time)) {
            long revision = db.put(Put.of("large", "small").returningPrevious()).revision();

            idle(db);
            idle(db);

            assertThat(keptBytes()).isLessThan(100);
            assertThat(confirmations()).isEqualTo(1);
            assertThat(store.revision()).isEqualTo(revision);
        }
    }

    @Test
    void the_stored_response_to_a_second_confirmation_is_not_taken_for_lost_writes() {
        member.announce(HistoryFixture.history("aaaa"));
        try (KvClient db = stepped(untimed(member), time)) {
            for (int round = 0; round < 2; round++) {
                db.put(Put.of("large", new byte[LARGE]).returningPrevious());
                idle(db);
            }

            assertThat(confirmations()).isEqualTo(2);
            assertThat(db.get("large")).isPresent();
        }
    }

    @Test
    void a_client_sends_no_confirmation_for_small_responses_or_those_that_a_write_has_confirmed() {
        try (KvClient db = stepped(untimed(member), time)) {
            db.putIfAbsent("large", "new");
            db.put("a", "1");

            idle(db);

            assertThat(confirmations()).isZero();
        }
    }

    @Test
    void a_closing_client_with_a_stable_identity_confirms_a_write_that_changed_nothing_and_its_successor_finds_none() {
        try (KvClient db = stepped(untimed(member).identity("i"), time)) {
            db.putIfAbsent("large", "new");
        }

        assertThat(keptBytes()).isLessThan(100);
        try (KvClient successor = untimed(member).identity("i").build()) {
            assertThat(successor.unresolved()).isEmpty();
        }
    }

    @Test
    void a_client_with_a_stable_identity_confirms_only_up_to_its_first_write_that_changed_something() {
        try (KvClient db = stepped(untimed(member).identity("i"), time)) {
            RequestId pin = abortedPut(db);
            db.putIfAbsent("large", "new");
            db.txn(Txn.of(Txn.of(Put.of("changed", "1")), Range.key("large")));
            db.putIfAbsent("large", "new");
            db.resolve(pin);
            idle(db);
        }

        try (KvClient successor = untimed(member).identity("i").build()) {
            assertThat(successor.unresolved()).extracting(RequestId::sequence).containsExactly(3L, 4L);
        }
    }

    @Test
    void an_idle_client_confirms_nothing_past_an_unresolved_write() {
        try (KvClient db = stepped(untimed(member), time)) {
            RequestId unknown = abortedPut(db);
            db.putIfAbsent("large", "new");

            idle(db);
            assertThat(keptBytes()).isGreaterThan(LARGE);
            assertThat(db.resolve(unknown).outcome()).isEqualTo(Outcome.NOT_APPLIED);

            idle(db);
            assertThat(keptBytes()).isLessThan(100);
        }
    }

    @Test
    void a_confirmation_for_whose_own_response_there_is_no_room_is_not_repeated() {
        try (KvClient db = stepped(untimed(member), time)) {
            db.putIfAbsent("large", "new");
            store.sessions().window(0);

            idle(db);
            idle(db);

            assertThat(keptBytes()).isZero();
            assertThat(confirmations()).isEqualTo(1);
        }
    }

    @Test
    void a_confirmation_that_fails_is_repeated_later() {
        try (KvClient db = stepped(untimed(member), time)) {
            db.putIfAbsent("large", "new");
            member.next(BodyCase.TXN, Action.errorUntilAfterTheDeadline(ErrorCode.OVERLOADED));

            idle(db);
            assertThat(keptBytes()).isGreaterThan(LARGE);
            idle(db);

            assertThat(keptBytes()).isLessThan(100);
        }
    }

    /** The reads follow earlier work of the client on its thread, and the confirmation on its connection. */
    private void idle(KvClient db) {
        db.get("a");
        time.advance(Duration.ofSeconds(31));
        db.get("a");
    }

    /** Returns a put with an unknown outcome, which the member has lost. */
    private RequestId abortedPut(KvClient db) {
        Thread caller = Thread.currentThread();
        member.next(BodyCase.PUT, (serving, request, out) -> caller.interrupt());
        assertThatThrownBy(() -> db.put("a", "unknown")).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Thread.interrupted()).isTrue();
        return db.unresolved().get(0);
    }

    private long keptBytes() {
        synchronized (store) {
            return store.sessions().keptBytes();
        }
    }

    private long confirmations() {
        return member.seen(BodyCase.TXN).stream()
                .filter(request -> request.getTxn().getSerializedSize() == 0)
                .count();
    }
}
