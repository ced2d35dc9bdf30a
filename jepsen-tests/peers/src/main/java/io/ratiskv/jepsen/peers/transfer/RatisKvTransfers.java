package io.ratiskv.jepsen.peers.transfer;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.Transactions;
import java.sql.Connection;
import javax.sql.DataSource;

/** Makes transfers with {@link JtaTransactions}, which stores each commit decision in the ratis-kv cluster. */
final class RatisKvTransfers implements TransferManager {
    private final JtaTransactions manager;
    private final DataSource first;
    private final DataSource second;

    /** Creates a manager for {@code threads} concurrent transfers. */
    RatisKvTransfers(String endpoints, String firstUrl, String secondUrl, int threads) {
        KvClient store = KvClient.builder().endpoints(endpoints.split(",", -1)).build();
        manager = JtaTransactions.of(Transactions.of(store, "transfers"));
        first = manager.database("first", pool(firstUrl, threads));
        second = manager.database("second", pool(secondUrl, threads));
    }

    private static DataSource pool(String url, int threads) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        // Branch recovery holds one connection and briefly borrows more.
        config.setMaximumPoolSize(threads + 4);
        return new HikariDataSource(config);
    }

    @Override
    public void transfer(int account, long amount) throws Exception {
        manager.begin();
        try {
            add(first, account, -amount);
            add(second, account, amount);
        } catch (Exception e) {
            manager.rollback();
            throw e;
        }
        manager.commit();
    }

    private static void add(DataSource database, int account, long amount) throws Exception {
        try (Connection connection = database.getConnection()) {
            TransferManager.add(connection, account, amount);
        }
    }
}
