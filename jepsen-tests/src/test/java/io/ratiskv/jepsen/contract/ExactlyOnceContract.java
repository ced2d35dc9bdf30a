package io.ratiskv.jepsen.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Compare;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.SessionFencedException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests clients with a stable identity that are closed and recreated. */
interface ExactlyOnceContract extends ContractFixture {
    private KvClient named() {
        return client().identity(identity()).build();
    }

    private String identity() {
        return prefix() + cluster().clusterId();
    }

    /** Closes the client as if its process died: no session is closed. */
    private void drop(KvClient client) {
        client.close(Duration.ZERO);
    }

    @Test
    default void a_restarted_client_can_write_without_resolving_earlier_requests() {
        KvClient first = named();
        first.put(key("a"), "1");
        drop(first);
        try (KvClient second = named()) {
            second.put(key("a"), "2");
            second.put(key("a"), "3");
            second.put(key("b"), "1");
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(3);
        assertThat(db().get(key("a")).orElseThrow().valueText()).isEqualTo("3");
    }

    @Test
    default void a_client_can_restart_many_times_with_the_same_identity() {
        for (int run = 1; run <= 12; run++) {
            KvClient client = named();
            client.put(key("a"), "" + run);
            client.put(key("a"), "again");
            drop(client);
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(24);
    }

    @Test
    default void a_replaced_client_is_fenced_from_writing_but_can_still_read() {
        KvClient old = named();
        try (KvClient successor = named()) {
            old.put(key("a"), "old");
            successor.put(key("a"), "new");
            SessionFencedException fenced = refused(SessionFencedException.class, () -> old.put(key("a"), "old again"));
            assertThat(fenced.retryable()).isFalse();
            refused(SessionFencedException.class, () -> old.delete(key("a")));
            assertThat(old.get(key("a")).orElseThrow().valueText()).isEqualTo("new");
            successor.put(key("a"), "newer");
        } finally {
            drop(old);
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(3);
    }

    @Test
    default void a_restarted_client_resolves_an_unconfirmed_write_to_its_original_response() {
        KvClient dead = named();
        dead.put(key("a"), "1");
        TxnResult answered = dead.txn(Txn.when(Compare.exists(key("a"))).then(Put.of(key("a"), "2")));
        drop(dead);
        try (KvClient next = named()) {
            List<RequestId> open = next.unresolved();
            assertThat(open).hasSize(1);
            RequestId id = RequestId.parse(open.get(0).toString());
            assertThat(id.identity()).isEqualTo(identity());
            next.put(key("b"), "in between");
            Resolution resolved = next.resolve(id);
            assertThat(resolved.outcome()).isEqualTo(Outcome.APPLIED);
            assertThat(resolved.answer()).hasValue(answered);
            assertThat(next.unresolved()).isEmpty();
            next.put(key("b"), "after");
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(2);
        assertThat(db().get(key("b")).orElseThrow().version()).isEqualTo(2);
    }

    @Test
    default void an_unresolved_request_can_be_abandoned() {
        KvClient dead = named();
        dead.put(key("a"), "1");
        drop(dead);
        try (KvClient next = named()) {
            List<RequestId> open = next.unresolved();
            assertThat(open).hasSize(1);
            next.abandon(open.get(0));
            assertThat(next.unresolved()).isEmpty();
            next.put(key("a"), "2");
        }
    }

    @Test
    default void a_write_that_never_arrived_resolves_as_not_applied() {
        KvClient dead = named();
        dead.put(key("a"), "1");
        RequestId sent;
        try (KvClient peek = named()) {
            sent = peek.unresolved().get(0);
        }
        drop(dead);
        RequestId lost = new RequestId(sent.identity(), sent.sessionId(), sent.incarnation(), sent.sequence() + 1);
        try (KvClient next = named()) {
            assertThat(next.resolve(lost).outcome()).isEqualTo(Outcome.NOT_APPLIED);
            refused(InvalidArgumentException.class, () -> db().resolve(lost));
            next.put(key("a"), "2");
            next.put(key("a"), "3");
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(3);
    }

    @Test
    default void a_restarted_client_resolves_each_of_many_unconfirmed_writes_to_its_original_response() {
        KvClient dead = named();
        List<PutResult> answers = Stream.generate(() -> dead.async().put(key("a"), "x")).limit(50).toList().stream()
                .map(answer -> answer.join())
                .toList();
        drop(dead);
        try (KvClient next = named()) {
            List<Long> revisions =
                    new ArrayList<>(answers.stream().map(PutResult::revision).toList());
            for (RequestId id : next.unresolved()) {
                PutResult kept = (PutResult) next.resolve(id).answer().orElseThrow();
                assertThat(revisions).contains(kept.revision());
                revisions.remove(kept.revision());
            }
            assertThat(next.unresolved()).isEmpty();
            assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(50);
            next.put(key("a"), "on");
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(51);
    }

    @Test
    default void a_client_without_an_identity_gets_a_unique_identity_and_has_no_unresolved_requests() {
        try (KvClient first = client().build();
                KvClient second = client().build()) {
            assertThat(first.identity()).isNotEqualTo(second.identity());
            first.put(key("a"), "1");
            second.put(key("a"), "2");
            assertThat(first.unresolved()).isEmpty();
        }
        assertThat(db().get(key("a")).orElseThrow().version()).isEqualTo(2);
    }
}
