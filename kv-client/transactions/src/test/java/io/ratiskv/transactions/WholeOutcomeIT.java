package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.transactions.Databases.add;
import static io.ratiskv.transactions.Databases.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Range;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;

/** The branches of called services end with the transaction, without waiting for the periodic recovery. */
@OnEachServer
class WholeOutcomeIT extends DatabaseFixture {
    private static final String TAKE = "UPDATE account SET amount = amount - 10";

    /** No sweep finishes what the services should finish themselves. */
    private static final Transactions.Timing RARE_SWEEPS =
            new Transactions.Timing(Duration.ofHours(1), Duration.ofHours(1));

    private Transactions tx;
    private DataSource stock;
    private Service first;
    private Service second;

    private record Service(Transactions tx, DataSource stock) {
        String execute(String header, String sql) throws SQLException {
            return tx.join(header, joined -> {
                        Databases.execute(stock, sql);
                        return sql;
                    })
                    .vote();
        }
    }

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        tx = service();
        stock = jta(tx).database("stock", databases.pool("stock"));
        tx.run(t -> add(stock, 0));
        first = stockService();
        second = stockService();
    }

    private Transactions service() {
        return closeLater(new Transactions(db, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, RARE_SWEEPS));
    }

    private Service stockService() {
        Transactions service = service();
        return new Service(service, jta(service).database("stock", databases.pool("stock")));
    }

    @BeforeEach
    void fill() throws SQLException {
        await().until(() -> databases.prepared() == 0);
        databases.fill();
    }

    @Test
    void all_services_have_committed_when_the_block_returns() throws Exception {
        List<FutureTask<Boolean>> customers = new ArrayList<>();
        for (int customer = 1; customer <= 6; customer++) {
            int base = 100 * customer;
            customers.add(new FutureTask<>(() -> {
                for (int id = base; id < base + 15; id += 3) {
                    insertInThreeBranches(id, id % 2 == 0);
                }
                return true;
            }));
            new Thread(customers.get(customer - 1)).start();
        }

        for (FutureTask<Boolean> customer : customers) {
            customer.get(5, TimeUnit.MINUTES);
        }
    }

    /** Several processes have a branch in the same database, and whichever commits last must report that. */
    private void insertInThreeBranches(int id, boolean isLocalToo) throws SQLException {
        String insert = "INSERT INTO account VALUES (%d, 1)";
        String transaction = tx.call(BEYOND_TIMEOUT, t -> {
            t.vote(first.execute(t.header(), insert.formatted(id)));
            t.vote(second.execute(t.header(), insert.formatted(id + 1)));
            if (isLocalToo) {
                Databases.execute(stock, insert.formatted(id + 2));
            }
            return t.id();
        });

        assertThat(db.range(Range.key(KEYS.branches("stock", TransactionId.parse(transaction))))
                        .entries())
                .isEmpty();
        assertThat(one(databases.pool("stock"), "SELECT count(*) FROM account WHERE id - " + id + " IN (0, 1, 2)"))
                .isEqualTo(isLocalToo ? "3" : "2");
    }

    @Test
    void a_rollback_frees_a_branch_whose_vote_was_lost_or_came_after_it() throws SQLException {
        String[] late = new String[1];
        assertThatThrownBy(() -> tx.run(Transactions.TIMEOUT_MAX, t -> {
                    first.execute(t.header(), TAKE);
                    late[0] = t.header();
                }))
                .isInstanceOf(RolledBackException.class);
        await().until(() -> databases.prepared() == 0);

        second.execute(late[0], TAKE);

        await().until(() -> databases.prepared() == 0);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void the_root_tells_its_databases_of_an_abort_that_a_called_service_has_recorded() {
        String[] record = new String[1];
        assertThatThrownBy(() -> tx.run(t -> {
                    RemoteCalls.Context call = RemoteCalls.Context.parse(t.header());
                    record[0] = KEYS.branches("earlier", call.id());
                    t.vote(RemoteCalls.vote(
                            call,
                            List.of(new BranchName(
                                    call.group(), call.id(), "earlier", call.id(), call.deadlineMillis()))));
                    assertThatThrownBy(() -> second.tx().join(t.header(), middle -> {
                                middle.vote(first.execute(middle.header(), TAKE));
                                throw new IllegalStateException("declined");
                            }))
                            .hasMessage("declined");
                    await().until(() -> tx.outcome(t.id()) == TransactionOutcome.ROLLED_BACK);
                }))
                .isInstanceOf(RolledBackException.class);

        await().until(() -> db.get(record[0]).isPresent());
    }
}
