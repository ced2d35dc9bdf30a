package io.ratiskv.applications;

import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.MysqlServer.Driver;
import io.ratiskv.testing.database.MysqlServer.Product;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.testing.database.ServerMatrix;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** The database servers under test. Each is used with its own driver. */
enum Engine {
    POSTGRESQL,
    MYSQL,
    MARIADB;

    /**
     * The source of the engines that the system property {@code databases} selects; without it, of those of the tier.
     * The starter has no code for a particular server.
     */
    static final String SELECTED = "io.ratiskv.applications.Engine#selected";

    static Stream<Engine> selected() {
        String selected = System.getProperty("databases");
        return selected == null
                ? ServerMatrix.ofTier(1, List.of(values())).stream()
                : Stream.of(selected.split(",")).map(Engine::valueOf);
    }

    DatabaseServer start() throws IOException, InterruptedException {
        if (this == POSTGRESQL) {
            return PostgresServer.start(16);
        }
        Product product = Product.valueOf(name());
        RequiredTools.require(product.isAvailable(), product.unavailableMessage());
        return MysqlServer.start(product, "--innodb-flush-log-at-trx-commit=1");
    }

    /** Creates a database and an ordinary user of the same name, and returns the URL for both. */
    String createDatabase(DatabaseServer server, String name) throws SQLException {
        if (server instanceof PostgresServer postgres) {
            postgres.execute("CREATE USER " + name, "CREATE DATABASE " + name + " OWNER " + name);
            return "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/" + name + "?user=" + name;
        }
        MysqlServer mysql = (MysqlServer) server;
        String user = name + "@'127.0.0.1'";
        mysql.execute("CREATE DATABASE " + name, "CREATE USER " + user, "GRANT ALL ON " + name + ".* TO " + user);
        if (this == MYSQL) {
            mysql.execute("GRANT XA_RECOVER_ADMIN ON *.* TO " + user);
        }
        return mysql.url(Driver.valueOf(name()), name, name);
    }

    /** Lists the server's prepared transactions. */
    String preparedQuery() {
        return this == POSTGRESQL ? "SELECT gid FROM pg_prepared_xacts" : "XA RECOVER";
    }
}
