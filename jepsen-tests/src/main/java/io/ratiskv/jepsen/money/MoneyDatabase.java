package io.ratiskv.jepsen.money;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** A database server that holds the accounts of one or more places, each in a schema. */
interface MoneyDatabase extends AutoCloseable {
    /** The user of the services, who may only use the schemas of the places. */
    String USER = "app";

    /** Creates the schema of a place, with its accounts. */
    void install(String place) throws SQLException;

    /** Returns the file that contains the JDBC URL for {@link #USER}; see {@link AddressFileDataSource}. */
    Path addressFile();

    /** Opens a session of the superuser in the schema of a place. */
    Connection connect(String place) throws SQLException;

    /** Returns the names of all prepared branches, according to the server. */
    List<String> prepared() throws SQLException;

    /** Sends SIGKILL to the server. */
    void kill() throws InterruptedException;

    /** Kills the server if it is running, starts it, and waits until it accepts connections. */
    void restart() throws IOException, InterruptedException;

    @Override
    void close() throws IOException, InterruptedException;
}
