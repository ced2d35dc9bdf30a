package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;

/** The real store for one test class, and the databases of the server that the class currently runs on. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DatabaseFixture {
    static final Keys KEYS = new Keys(Namespace.DEFAULT);

    /** Set during the tests of a class that runs {@link OnEachServer}. */
    @Parameter
    DatabaseTarget target;

    EmbeddedMember member;
    KvClient db;
    Databases databases;
    ServerAdmin admin;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @BeforeAll
    void startStore(@TempDir Path directory) throws Exception {
        member = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(member.endpoint()).build();
    }

    /** Also deletes the registrations of the previous server's databases. */
    void use(Databases opened) {
        databases = closeLater(opened);
        admin = opened.admin();
        db.deleteRange(KeyRange.all());
    }

    /** Closes the resource after the last test on the current server, and before those that were added earlier. */
    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    void closeResources() throws Exception {
        if (!resources.isEmpty()) {
            try (AutoCloseable oldest = resources.removeLast()) {
                closeResources();
            }
        }
    }

    @AfterAll
    void stopStore() throws Exception {
        try (EmbeddedMember stopped = member;
                KvClient closed = db) {
            closeResources();
        }
    }

    static JtaTransactions jta(Transactions tx) {
        return JtaTransactions.of(tx);
    }

    static HikariDataSource hikari(DataSource sessions, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(sessions);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT);
    }
}
