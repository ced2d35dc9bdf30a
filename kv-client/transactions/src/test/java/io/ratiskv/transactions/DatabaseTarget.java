package io.ratiskv.transactions;

import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.MysqlServer.Driver;
import io.ratiskv.testing.database.MysqlServer.Product;
import io.ratiskv.testing.database.ServerMatrix;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** A database server, and the driver that connects to it. */
public enum DatabaseTarget {
    POSTGRESQL,
    MARIADB,
    MYSQL,
    MARIADB_WITH_MYSQL_DRIVER,
    MYSQL_WITH_MARIADB_DRIVER;

    /** Returns the targets of this tier for code that distinguishes MySQL from MariaDB. */
    static List<DatabaseTarget> mysqlAndMariadb() {
        return ServerMatrix.ofTier(2, List.of(MYSQL, MARIADB, MYSQL_WITH_MARIADB_DRIVER, MARIADB_WITH_MYSQL_DRIVER));
    }

    /** Returns all targets of this tier. */
    static List<DatabaseTarget> all() {
        return ServerMatrix.ofTier(3, List.of(values()));
    }

    /** Returns a server without databases, or skips the test if the server's program is missing. */
    ServerAdmin open() throws IOException, InterruptedException, SQLException {
        return switch (this) {
            case POSTGRESQL -> new PostgresAdmin();
            case MARIADB -> shared(Product.MARIADB, Driver.MARIADB);
            case MYSQL -> shared(Product.MYSQL, Driver.MYSQL);
            case MARIADB_WITH_MYSQL_DRIVER -> shared(Product.MARIADB, Driver.MYSQL);
            case MYSQL_WITH_MARIADB_DRIVER -> shared(Product.MYSQL, Driver.MARIADB);
        };
    }

    private static ServerAdmin shared(Product product, Driver driver) throws IOException, InterruptedException {
        require(product);
        return new MysqlAdmin(MysqlServer.shared(product), driver);
    }

    /** Skips the test if the server's program is missing. */
    public static void require(Product product) throws IOException {
        if (!product.isAvailable()) {
            // Maven's summary shows only the number of skipped tests.
            System.err.println("The tests on " + product + " are skipped: " + product.unavailableMessage());
        }
        RequiredTools.require(product.isAvailable(), product.unavailableMessage());
    }
}
