package io.ratiskv.jepsen.system;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs SQL in a service's database as its user, with a plain driver and none of the product's code.
 *
 * @param name of the service, its database and its user
 * @param url the JDBC URL, without the user
 * @param queries the connection for queries, which ends with the server
 */
record Database(String name, String url, Connection queries) {
    private static final int TIMEOUT_SECONDS = (int) Await.LIMIT.toSeconds();

    static Database open(String name, String url) throws SQLException {
        return new Database(name, url, DriverManager.getConnection(url, name, ""));
    }

    boolean isPostgres() {
        return url.startsWith("jdbc:postgresql:");
    }

    /**
     * Runs a script as a migration tool does: in one transaction, as far as the database supports that.
     *
     * @throws Finding if it fails
     */
    void migrate(String script) {
        String options = isPostgres() ? "" : "?allowMultiQueries=true";
        try (Connection connection = DriverManager.getConnection(url + options, name, "");
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.setQueryTimeout(TIMEOUT_SECONDS);
            statement.execute(script);
            connection.commit();
        } catch (SQLException e) {
            throw new Finding("a migration of " + name + " failed: " + e.getMessage() + "\n" + script);
        }
    }

    /** Returns the rows of a query, with their values as text. */
    List<List<String>> rows(String query) {
        try (Statement statement = queries.createStatement()) {
            statement.setQueryTimeout(TIMEOUT_SECONDS);
            List<List<String>> rows = new ArrayList<>();
            ResultSet result = statement.executeQuery(query);
            while (result.next()) {
                List<String> row = new ArrayList<>();
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(String.valueOf(result.getString(column)));
                }
                rows.add(row);
            }
            return rows;
        } catch (SQLException e) {
            throw new Finding("a query of " + name + " failed: " + e.getMessage() + "\n" + query);
        }
    }

    /** Returns the second column of a query by its first, which is a number. */
    Map<Integer, String> byId(String query) {
        Map<Integer, String> values = new HashMap<>();
        rows(query).forEach(row -> values.put(Integer.parseInt(row.get(0)), row.get(1)));
        return values;
    }
}
