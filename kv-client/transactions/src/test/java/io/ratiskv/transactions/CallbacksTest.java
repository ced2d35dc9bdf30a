package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.transactions.TransactionOutcome.COMMITTED;
import static io.ratiskv.transactions.TransactionOutcome.ROLLED_BACK;
import static io.ratiskv.transactions.TransactionOutcome.UNDECIDED;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.RemoteCalls.Context;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callbacks for the outcome, in the service that starts a transaction and in one that joins it. */
final class CallbacksTest {
    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static KvClient db;
    private static Transactions shop;
    private static Transactions stock;

    private final List<Object> told = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(member.endpoint()).build();
        shop = Transactions.of(withoutWaiting(db), "shop");
        stock = Transactions.of(db, "shop");
    }

    @AfterAll
    static void stop() throws Exception {
        stock.close();
        shop.close();
        db.close();
        member.close();
    }

    @Test
    void callbacks_run_in_order_after_the_commit_and_outside_the_transaction_even_if_one_fails() {
        GlobalTransaction ended = shop.call(t -> {
            t.afterCommit(() -> told.add(db.get("sold").isPresent()));
            t.afterCommit(() -> {
                throw new AssertionError("no mail server");
            });
            t.afterCompletion(
                    outcome -> told.addAll(List.of(outcome, shop.current().isEmpty())));
            t.put("sold", "1");
            return t;
        });

        assertThat(told).containsExactly(true, COMMITTED, true);
        assertThatThrownBy(() -> ended.afterCommit(() -> {})).hasMessageContaining("has ended");
    }

    @Test
    void a_conflict_at_the_decision_is_reported_as_a_rollback() {
        assertThatThrownBy(() -> shop.run(t -> {
                    register(t);
                    t.put("copy", t.get("contended").isPresent() ? "yes" : "no");
                    db.put("contended", "1");
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(told).containsExactly(ROLLED_BACK);
    }

    @Test
    void a_decision_without_a_response_is_reported_as_undecided() {
        KvClient failing = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    if (method.getName().equals("withDeadline") && !told.isEmpty()) {
                        throw new DecisionUnknownException("no response", "id", null);
                    }
                    try {
                        return method.invoke(db, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        try (Transactions tx = Transactions.of(failing, "shop")) {
            assertThatThrownBy(() -> tx.run(t -> {
                        register(t);
                        t.put("unknown", "1");
                        told.add("deciding");
                    }))
                    .isInstanceOf(DecisionUnknownException.class);
        }

        assertThat(told).containsExactly("deciding", UNDECIDED);
    }

    @Test
    void a_called_service_learns_of_the_commit_only_when_its_database_has_applied_it() {
        // Some time after the timeout, the callbacks run in any case.
        String id = shop.call(BEYOND_TIMEOUT, t -> {
            t.vote(callStock(t.header()));
            return t.id();
        });

        await().during(Duration.ofMillis(200)).until(told::isEmpty);
        db.delete(new Keys(Namespace.DEFAULT).branches("stock", TransactionId.parse(id)));

        await().untilAsserted(() -> assertThat(told).containsExactly("committed", COMMITTED));
    }

    @Test
    void a_called_service_learns_of_a_rollback_after_its_vote() {
        assertThatThrownBy(() -> shop.run(t -> {
                    t.vote(callStock(t.header()));
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");

        await().untilAsserted(() -> assertThat(told).containsExactly(ROLLED_BACK));
    }

    @Test
    void an_attempt_whose_vote_was_lost_is_rolled_back_although_the_transaction_commits() {
        shop.run(t -> {
            String header = t.header();
            callStock(header);
            t.vote(RemoteCalls.vote(Context.parse(header), List.of()));
            t.put("repeated", "1");
        });

        await().untilAsserted(() -> assertThat(told).containsExactly(ROLLED_BACK));
    }

    @Test
    void the_failure_of_a_called_service_is_reported_immediately() {
        assertThatThrownBy(() -> shop.run(t -> stock.join(t.header(), joined -> {
                    register(joined);
                    throw new IllegalStateException("sold out");
                })))
                .hasMessage("sold out");

        assertThat(told).containsExactly(ROLLED_BACK);
    }

    @Test
    void a_decision_that_is_missing_long_after_the_deadline_is_reported_as_undecided() {
        TransactionId id = new TransactionId(7, 1);
        Callbacks callbacks = new Callbacks(id);
        callbacks.add(told::add);
        try (OutcomePoller poller = new OutcomePoller(db, new Keys(Namespace.DEFAULT))) {
            poller.await(new Context("shop/test", id, 0, "1"), callbacks, List.of());

            await().untilAsserted(() -> assertThat(told).containsExactly(UNDECIDED));
        }
    }

    /** Returns the vote of a service whose work is one branch in the database "stock". */
    private String callStock(String header) {
        return stock.join(header, t -> {
                    register(t);
                    Context call = Context.parse(t.header());
                    t.vote(RemoteCalls.vote(
                            call,
                            List.of(new BranchName(call.group(), call.id(), "stock", new TransactionId(8, 1), 0))));
                    return true;
                })
                .vote();
    }

    private void register(GlobalTransaction t) {
        t.afterCommit(() -> told.add("committed"));
        t.afterCompletion(told::add);
    }
}
