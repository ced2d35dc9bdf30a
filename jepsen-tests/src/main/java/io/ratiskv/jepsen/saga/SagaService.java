package io.ratiskv.jepsen.saga;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Codec;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaBuilder;
import io.ratiskv.transactions.saga.SagaStep;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.StepBody;
import io.ratiskv.transactions.saga.StepRefusedException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * A program that runs sagas whose steps each insert a row into its database.
 *
 * <p>Arguments: endpoints, database URL, newest saga version that it knows. Runs until it is killed.
 */
public final class SagaService {
    static final String READY = "runs sagas";

    /** What each saga waits for in its middle. */
    static final String SIGNAL = "go";

    private static final int CONNECTIONS = 16;
    private static final Duration SIGNAL_MAX = Duration.ofHours(2);

    /** How long an undo that always fails is repeated. */
    private static final Duration ILL_MAX = Duration.ofSeconds(45);

    private final DataSource database;
    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");

    private SagaService(DataSource database) {
        this.database = database;
    }

    public static void main(String[] args) throws InterruptedException {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(args[1]);
        config.setMaximumPoolSize(CONNECTIONS);
        SagaService service = new SagaService(new HikariDataSource(config));
        Sagas sagas = Sagas.of(Clients.open(args[0], "sagas"));
        for (int version = 1; version <= Integer.parseInt(args[2]); version++) {
            sagas.run(service.rolled(version));
        }
        sagas.run(ill());
        System.out.println(READY);
        TimeUnit.DAYS.sleep(1);
    }

    /** Its second version has one step more. */
    static Saga<String> rolled(int version, StepBody<String> body, StepBody<String> undo) {
        SagaBuilder<String> builder =
                Saga.named("rolled", version, Codec.TEXT).step("take", body).undo(undo);
        return (version == 1 ? builder : builder.step("note", body).undo(undo))
                .signal(SIGNAL, SIGNAL_MAX)
                .pivot("pay", body)
                .step("ship", body)
                .build();
    }

    private Saga<String> rolled(int version) {
        return rolled(
                version,
                step -> inTransaction(sql -> inbox.once(sql, step.key(), () -> insert(sql, step, version))),
                step -> inTransaction(sql -> inbox.undo(sql, step.key(), () -> insert(sql, step, -version))));
    }

    /** Is refused at its pivot, and cannot be undone. */
    static Saga<String> ill() {
        return Saga.named("ill", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(step -> {
                    throw new IllegalStateException("this never works");
                })
                .within(ILL_MAX)
                .pivot("pay", step -> {
                    throw new StepRefusedException("no");
                })
                .build();
    }

    private interface Work {
        void run(Connection sql) throws SQLException;
    }

    private void inTransaction(Work work) throws SQLException {
        try (Connection sql = database.getConnection()) {
            sql.setAutoCommit(false);
            try {
                work.run(sql);
                sql.commit();
            } catch (SQLException | RuntimeException e) {
                sql.rollback();
                throw e;
            }
        }
    }

    private static void insert(Connection sql, SagaStep<String> step, int version) throws SQLException {
        try (PreparedStatement insert = sql.prepareStatement("INSERT INTO effect VALUES (?, ?, ?)")) {
            insert.setString(1, step.id());
            insert.setString(2, step.key());
            insert.setInt(3, version);
            insert.executeUpdate();
        }
    }
}
