package io.ratiskv.jepsen.peers.store;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.database.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A single PostgreSQL server, for the workloads that update one counter. Its data is in the temporary directory. */
public final class PostgresStore implements Store {
    private static final int CONNECTIONS = 64;

    @Override
    public String name() {
        return "postgresql";
    }

    @Override
    public String version() {
        return "PostgreSQL";
    }

    @Override
    public List<String> settings() {
        return List.of(
                "one server without replication, which --round-trip does not affect, with fsync on",
                "client: JDBC, " + CONNECTIONS + " connections");
    }

    @Override
    public boolean supports(Optional<Kind> kind) {
        return kind.filter(Kind::usesCounter).isPresent();
    }

    @Override
    public boolean compilesWhileRunning() {
        return false;
    }

    @Override
    public StoreCluster start(Path directory) {
        try {
            return new Server(PostgresServer.start(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while PostgreSQL started", e);
        }
    }

    @Override
    public StoreCluster startOnHosts(Path directory) {
        return start(directory);
    }

    /** Reports no members, because each session is a process of its own. Its CPU time is therefore not measured. */
    private record Server(PostgresServer server) implements StoreCluster {
        @Override
        public List<ServerProcess> processes() {
            return List.of();
        }

        @Override
        public void separate(Duration roundTrip) {
            // A single server has no links to delay.
        }

        @Override
        public void start(int member) {
            throw new IndexOutOfBoundsException(member);
        }

        @Override
        public boolean serves(int member) {
            return false;
        }

        @Override
        public OptionalInt leader() {
            return OptionalInt.empty();
        }

        @Override
        public Target connect(Data data, Access access) throws SQLException {
            server.execute(
                    "CREATE TABLE IF NOT EXISTS counter (id INT PRIMARY KEY, n BIGINT NOT NULL)",
                    "INSERT INTO counter VALUES (1, 0) ON CONFLICT DO NOTHING");
            return new Counter(server.url());
        }

        @Override
        public void close() {
            try {
                server.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static final class Counter extends KeylessTarget {
        private final HikariDataSource pool = new HikariDataSource();
        private final ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);

        private interface Work {
            void on(Connection connection) throws SQLException;
        }

        Counter(String url) {
            pool.setJdbcUrl(url);
            pool.setMaximumPoolSize(CONNECTIONS);
        }

        @Override
        public String name() {
            return "postgresql";
        }

        @Override
        public CompletableFuture<?> add(int lane) {
            return run(connection -> {
                try (PreparedStatement add = connection.prepareStatement("UPDATE counter SET n = n + 1 WHERE id = 1")) {
                    add.executeUpdate();
                }
            });
        }

        @Override
        public CompletableFuture<?> transact(int lane) {
            return run(connection -> {
                connection.setAutoCommit(false);
                try (PreparedStatement read =
                                connection.prepareStatement("SELECT n FROM counter WHERE id = 1 FOR UPDATE");
                        PreparedStatement write = connection.prepareStatement("UPDATE counter SET n = ? WHERE id = 1");
                        ResultSet row = read.executeQuery()) {
                    row.next();
                    write.setLong(1, row.getLong(1) + 1);
                    write.executeUpdate();
                }
                connection.commit();
            });
        }

        private CompletableFuture<?> run(Work work) {
            return CompletableFuture.runAsync(
                    () -> {
                        try (Connection connection = pool.getConnection()) {
                            work.on(connection);
                        } catch (SQLException e) {
                            throw new CompletionException(e);
                        }
                    },
                    threads);
        }

        @Override
        public void close() {
            threads.shutdown();
            pool.close();
        }
    }
}
