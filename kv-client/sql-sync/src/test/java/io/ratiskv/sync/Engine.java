package io.ratiskv.sync;

import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.ServerMatrix;
import java.util.List;

/** A database server and the driver that connects to it. */
enum Engine {
    POSTGRESQL(null, null),
    MARIADB(MysqlServer.Product.MARIADB, MysqlServer.Driver.MARIADB),
    MYSQL(MysqlServer.Product.MYSQL, MysqlServer.Driver.MYSQL),
    MARIADB_WITH_MYSQL_DRIVER(MysqlServer.Product.MARIADB, MysqlServer.Driver.MYSQL),
    MYSQL_WITH_MARIADB_DRIVER(MysqlServer.Product.MYSQL, MysqlServer.Driver.MARIADB);

    final MysqlServer.Product product;
    final MysqlServer.Driver driver;

    Engine(MysqlServer.Product product, MysqlServer.Driver driver) {
        this.product = product;
        this.driver = driver;
    }

    static List<Engine> ofAnyServer() {
        return ServerMatrix.ofTier(1, List.of(POSTGRESQL, MYSQL, MARIADB));
    }

    static List<Engine> ofEachDialect() {
        return ServerMatrix.ofTier(2, List.of(POSTGRESQL, MYSQL, MARIADB));
    }

    static List<Engine> ofEachDriver() {
        return ServerMatrix.ofTier(
                2, List.of(POSTGRESQL, MYSQL, MARIADB, MARIADB_WITH_MYSQL_DRIVER, MYSQL_WITH_MARIADB_DRIVER));
    }

    static List<Engine> ofMysqlDialect() {
        return ServerMatrix.ofTier(1, List.of(MYSQL, MARIADB));
    }

    boolean isPostgres() {
        return this == POSTGRESQL;
    }
}
