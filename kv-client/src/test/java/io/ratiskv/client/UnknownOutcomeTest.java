package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcome of a write after its deadline, and after a restart of the client. */
class UnknownOutcomeTest extends SessionFixture {
    @Test
    void a_write_whose_responses_were_all_lost_resolves_to_its_original_result() {
        try (KvClient db = open("i")) {
            RequestId id = unknownPut(db, Action.LOSE_ANSWER);
            assertThat(db.unresolved()).containsExactly(id);

            Resolution resolution = db.resolve(RequestId.parse(id.toString()));

            assertThat(resolution.outcome()).isEqualTo(Outcome.APPLIED);
            assertThat(resolution.answer().orElseThrow().revision())
                    .isEqualTo(db.get("a").orElseThrow().modRevision());
            assertThat(db.unresolved()).isEmpty();
            assertThat(store.applied()).isEqualTo(1);
        }
    }

    @Test
    void a_lost_write_resolves_to_not_applied_and_a_delayed_duplicate_is_rejected() {
        try (KvClient db = open("i")) {
            RequestId id = unknownPut(db, Action.LOSE_REQUEST);
            var copy = member.seen(BodyCase.PUT).get(0);

            assertThat(db.resolve(id).outcome()).isEqualTo(Outcome.NOT_APPLIED);

            // A copy that the network had kept back arrives only now.
            assertThat(store.serve(copy).getError().getCode())
                    .isIn(ErrorCode.SESSION_FENCED, ErrorCode.RESULT_DISCARDED);
            assertThat(db.get("a")).isEmpty();
            db.put("a", "2");
            assertThat(db.get("a").orElseThrow().valueText()).isEqualTo("2");
            assertThat(store.applied()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"serve and break", "lose the answer", "say that the outcome is unknown", "tear the answer"})
    void an_unknown_outcome_stays_unknown_when_later_attempts_are_rejected(String first) {
        Action mishap = switch (first) {
            case "serve and break" -> Action.SERVE_AND_BREAK;
            case "lose the answer" -> Action.LOSE_ANSWER;
            case "tear the answer" -> Action.TEAR;
            default -> Action.error(ErrorCode.OUTCOME_UNKNOWN);
        };
        try (KvClient db = open("i")) {
            db.unresolved();
            List<Action> left = new ArrayList<>(List.of(mishap));
            member.script(request -> !request.hasPut()
                    ? Action.SERVE
                    : left.isEmpty() ? Action.errorUntilAfterTheDeadline(ErrorCode.NO_LEADER) : left.remove(0));

            assertThatThrownBy(() -> db.withDeadline(Duration.ofSeconds(2)).put("a", "1"))
                    .isInstanceOf(OutcomeUnknownException.class);

            assertThat(member.seen(BodyCase.PUT)).hasSizeGreaterThan(1);
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = {"lose the answer", "lose the request", "say that the outcome is unknown"})
    void a_read_only_transaction_never_has_an_unknown_outcome(String mishap) {
        Action action = switch (mishap) {
            case "lose the answer" -> Action.LOSE_ANSWER;
            case "lose the request" -> Action.LOSE_REQUEST;
            default -> Action.error(ErrorCode.OUTCOME_UNKNOWN);
        };
        try (KvClient db = open("i")) {
            db.unresolved();
            member.script(request -> request.hasTxn() ? action : Action.SERVE);
            Txn reads = Txn.when(Compare.absent("a"))
                    .then(Range.key("a"), Txn.of(Range.prefix("b")))
                    .otherwise(Range.key("c"));

            assertThatThrownBy(() -> db.withDeadline(Duration.ofMillis(500)).txn(reads))
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
            assertThat(member.seen(BodyCase.TXN)).isNotEmpty();
            assertThat(db.unresolved()).isEmpty();

            Txn mayWrite = Txn.when(Compare.absent("a")).then(Range.key("a")).otherwise(Txn.of(Put.of("c", "1")));
            assertThatThrownBy(() -> db.withDeadline(Duration.ofSeconds(1)).txn(mayWrite))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void a_read_only_transaction_is_retried_when_its_session_expires() {
        try (KvClient db = open("i")) {
            db.put("a", "1");
            member.script(request -> !request.hasTxn()
                    ? Action.SERVE
                    : (m, r, out) -> {
                        store.sessions().expireAll();
                        member.script(later -> Action.SERVE);
                    });
            assertThat(db.txn(Txn.of(Range.key("a"))).get(0)).isPresent();
        }
    }

    @Test
    void the_cluster_retains_the_result_of_an_unresolved_write_until_it_is_abandoned() {
        try (KvClient db = open("i")) {
            RequestId id = unknownPut(db, Action.LOSE_ANSWER);
            for (int i = 0; i < 20; i++) {
                db.put("b", "" + i);
            }
            assertThat(store.sessions().kept("i")).contains(id.sequence());
            db.abandon(id);
            db.put("b", "x");
            db.put("b", "y");
            assertThat(store.sessions().kept("i")).hasSize(1);
            assertThat(db.unresolved()).isEmpty();
        }
    }

    @Test
    void the_client_resolves_old_unknown_writes_itself_before_the_session_window_fills() {
        store.sessions().window(16);
        try (KvClient db = open("i")) {
            RequestId applied = unknownPut(db, Action.LOSE_ANSWER);
            RequestId lost = unknownPut(db, Action.LOSE_REQUEST);
            for (int i = 0; i < 100; i++) {
                db.put("b", "" + i);
            }
            assertThat(db.unresolved()).containsExactly(applied, lost);
            assertThat(store.sessions().kept("i")).hasSizeLessThan(16);
            assertThat(db.resolve(applied).outcome()).isEqualTo(Outcome.APPLIED);
            assertThat(db.resolve(lost).outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(store.applied()).isEqualTo(101);
        }
    }

    @Test
    void a_restarted_client_resolves_the_unknown_writes_of_its_predecessor() {
        RequestId applied;
        RequestId lost;
        try (KvClient first = open("i")) {
            first.put("x", "1");
            applied = unknownPut(first, Action.LOSE_ANSWER);
            lost = unknownPut(first, Action.LOSE_REQUEST);
            // Dies without another word.
            first.close(Duration.ZERO);
        }
        try (KvClient second = open("i")) {
            assertThat(second.unresolved()).extracting(RequestId::sequence).contains(applied.sequence());
            assertThat(second.resolve(applied).outcome()).isEqualTo(Outcome.APPLIED);
            assertThat(second.resolve(lost).outcome()).isEqualTo(Outcome.NOT_APPLIED);
            second.unresolved().forEach(second::abandon);
            second.put("y", "1");
            assertThat(second.unresolved()).isEmpty();
            // The first of its own has a number that no write of the first client ever had.
            assertThat(member.seen(BodyCase.PUT)
                            .get(member.seen(BodyCase.PUT).size() - 1)
                            .getWriteId()
                            .getSequence())
                    .isGreaterThan(lost.sequence());
        }
    }

    @Test
    void an_id_of_another_identity_is_refused() {
        try (KvClient db = open("i")) {
            assertThatThrownBy(() -> db.resolve(new RequestId("other", 1, 1, 1)))
                    .isInstanceOf(InvalidArgumentException.class);
        }
    }

    @Test
    void request_ids_round_trip_through_text_and_malformed_text_is_rejected() {
        RequestId id = new RequestId("a/b/7", 1, 2, 3);
        assertThat(RequestId.parse(id.toString())).isEqualTo(id);
        assertThatThrownBy(() -> RequestId.parse("a/b")).isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> RequestId.parse("a/1/2/x")).hasMessageContaining("a/1/2/x");
    }

    @Test
    void a_takeover_waits_for_the_writes_in_flight_and_none_of_them_is_lost() {
        try (KvClient db = open("i")) {
            RequestId lost = unknownPut(db, Action.LOSE_REQUEST);
            List<CompletableFuture<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                puts.add(db.async().put("k" + i, "v"));
                if (i == 25) {
                    puts.add(db.async().resolve(lost).thenApply(resolution -> {
                        assertThat(resolution.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        return new PutResult(0, java.util.Optional.empty());
                    }));
                }
            }
            puts.forEach(CompletableFuture::join);
            assertThat(store.applied()).isEqualTo(50);
        }
    }
}
