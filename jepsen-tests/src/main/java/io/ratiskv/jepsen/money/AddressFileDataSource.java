package io.ratiskv.jepsen.money;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Opens each connection at the current address of a {@link MoneyDatabase}, whatever the role of that server is.
 */
final class AddressFileDataSource extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;

    private final String addressFile;
    private final String schema;

    AddressFileDataSource(Path addressFile, String schema) {
        this.addressFile = addressFile.toString();
        this.schema = schema;
    }

    @Override
    public Connection getConnection() throws SQLException {
        try {
            String url = Files.readString(Path.of(addressFile));
            // The URL of MySQL and MariaDB already names the schema.
            return DriverManager.getConnection(
                    url.startsWith("jdbc:postgresql:") ? url + "&currentSchema=" + schema : url);
        } catch (IOException e) {
            throw new SQLException("cannot read the database's address from " + addressFile, e);
        }
    }
}
