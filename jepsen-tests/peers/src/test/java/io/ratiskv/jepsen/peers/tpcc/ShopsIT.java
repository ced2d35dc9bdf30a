package io.ratiskv.jepsen.peers.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.peers.tpcc.Row.Customer;
import io.ratiskv.jepsen.peers.tpcc.Row.Stock;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.database.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShopsIT {
    private static final Population.Size SIZE = Population.Size.TINY;
    private static final int THREADS = 3;

    @Test
    void both_shops_return_the_same_results_and_meet_the_conditions_until_rows_are_damaged(@TempDir Path directory)
            throws Exception {
        try (EmbeddedMember member = EmbeddedMember.startAlone(directory);
                PostgresServer postgres = PostgresServer.start(0);
                KvShop kv = new KvShop(member.endpoint());
                SqlShop sql = new SqlShop(postgres, Connection.TRANSACTION_SERIALIZABLE, THREADS)) {
            List<Row> rows = new Population(SIZE, 0).rows();
            kv.load(rows);
            sql.load(rows);
            Terminals onKv = new Terminals(kv, SIZE);
            Terminals onSql = new Terminals(sql, SIZE);

            assertThat(resultsOf(onKv)).isEqualTo(resultsOf(onSql));
            assertThat(kv.all(Stock.class)).hasSameElementsAs(sql.all(Stock.class));
            assertThat(kv.all(Customer.class)).hasSameElementsAs(sql.all(Customer.class));

            onKv.run(THREADS, Duration.ofMillis(300));
            onSql.run(THREADS, Duration.ofMillis(300));
            assertThat(onKv.failed() + onSql.failed()).isZero();
            assertThat(Conditions.violated(kv, SIZE, onKv)).isEmpty();
            assertThat(Conditions.violated(sql, SIZE, onSql)).isEmpty();

            postgres.execute("UPDATE stocks SET ytd = ytd + 1 WHERE i = 1");
            assertThat(Conditions.violated(sql, SIZE, onSql))
                    .containsExactly("the stock has supplied what was ordered");
            postgres.execute(
                    "DELETE FROM payments WHERE c = 1",
                    "DELETE FROM lines WHERE n = 1",
                    "INSERT INTO neworders VALUES (1, 1, 1)",
                    "UPDATE numbers SET next = next + 1",
                    "UPDATE districts SET ytd = ytd + 1");
            assertThat(Conditions.violated(sql, SIZE, onSql))
                    .as("all conditions")
                    .hasSize(14);
        }
    }

    private static List<Long> resultsOf(Terminals terminals) throws SQLException {
        Population inputs = new Population(SIZE, 0);
        List<Long> results = new ArrayList<>();
        CallCost cost = CallCost.begin();
        for (int terminal = 0; terminal < 8; terminal++) {
            for (Terminals.Kind kind : Terminals.Kind.values()) {
                results.add(terminals.call(kind, terminal, inputs));
            }
        }
        // Only the mean is certain, because a slow member may split a request.
        assertThat(cost.roundTrips()).isBetween(results.size(), 4 * results.size());
        return results;
    }
}
