package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions that use, or by mistake reach, more than one server. */
final class MixedServersIT extends RecoveryFixture {
    @AfterEach
    void dropDatabases() throws Exception {
        stopInstances();
        closeResources();
    }

    /** The other product's server stands for a second server, with a database of the same name. */
    @ParameterizedTest
    @CsvSource({"MARIADB, MYSQL_WITH_MARIADB_DRIVER", "MYSQL, MARIADB_WITH_MYSQL_DRIVER"})
    void a_connection_to_the_wrong_mysql_server_is_rejected_for_both_transactions_and_recovery(
            DatabaseTarget right, DatabaseTarget wrong) throws Exception {
        open(new Databases(right, "bank"));
        DataSource original = databases.pool("bank");
        DataSource other = closeLater(new Databases(wrong, "bank")).pool("bank");
        Transactions neighbor = instance();
        DataSource ofNeighbor = jta(neighbor).database("neighbor", other);
        neighbor.run(t -> update(ofNeighbor, DEPOSIT));
        root.run(LONG, t -> prepareAndStop(t, "bank", original, DEPOSIT));

        // Only the first connection, which verifies the name, reaches the right server.
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Transactions misled = instance();
        DataSource source = jta(misled).database("bank", routed(() -> isFirst.getAndSet(false) ? original : other));
        await().until(() -> isLogged("WARNING", "must reach the same database"));
        assertThatThrownBy(() -> misled.run(t -> update(source, DEPOSIT)))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("must reach the same database");
        assertThatThrownBy(() -> misled.run(t -> {
                    update(source, DEPOSIT);
                    t.put("bank", "");
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("must reach the same database");
        assertThatThrownBy(() -> TransactionRecovery.of(db, "bank", other).finish(branch -> {}))
                .isInstanceOf(NotPreparableException.class);
        assertThat(amount(other)).isEqualTo(110);
        assertThat(unfinished("bank")).containsExactly(TransactionAdmin.State.COMMITTING);

        TransactionRecovery.of(db, "bank", original).finish(branch -> {});
        assertThat(amount(original)).isEqualTo(110);
    }

    @Test
    void all_three_servers_and_the_store_commit_or_roll_back_together() throws Exception {
        List<Databases> servers = new ArrayList<>();
        for (DatabaseTarget server : List.of(DatabaseTarget.POSTGRESQL, DatabaseTarget.MARIADB, DatabaseTarget.MYSQL)) {
            servers.add(closeLater(new Databases(server, "bank")));
        }
        Transactions tx = closeLater(Transactions.of(db, "shop"));
        DataSource postgres = jta(tx).database("postgres", servers.get(0).pool("bank"));
        DataSource mariadb = jta(tx).database("mariadb", servers.get(1).pool("bank"));
        DataSource mysql = jta(tx).database("mysql", servers.get(2).pool("bank"));
        TransactionBlock<SQLException> transfer = t -> {
            t.get("transfers");
            Databases.add(postgres, -20);
            Databases.add(mariadb, 10);
            Databases.add(mysql, 10);
            t.put("transfers", "1");
        };

        tx.run(transfer);
        assertThat(db.get("transfers").orElseThrow().valueText()).isEqualTo("1");
        // The conflict in the store is found after all databases have prepared.
        assertThatThrownBy(() -> tx.run(t -> {
                    transfer.run(t);
                    db.put("transfers", "changed");
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(servers).extracting(Databases::amounts).containsExactly("80", "110", "110");
        assertThat(servers).extracting(Databases::prepared).containsOnly(0);
    }
}
