package io.ratiskv.jepsen.money;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Stores the accounts of one place, and records each change in a row written by the same local transaction. */
final class Accounts {
    static final int COUNT = 20;
    static final long BALANCE = 1_000;

    private Accounts() {}

    /** The account has not enough money. */
    static final class RefusedException extends SQLException {
        private static final long serialVersionUID = 1;

        RefusedException(String message) {
            super(message);
        }
    }

    static void create(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE account (id int PRIMARY KEY, balance bigint NOT NULL)");
            // The key is random, so that a duplicate effect is visible.
            statement.execute("CREATE TABLE movement (id bigint PRIMARY KEY, transfer text NOT NULL,"
                    + " step text NOT NULL, amount bigint NOT NULL)");
            statement.execute(IntStream.range(0, COUNT)
                    .mapToObj(id -> "(" + id + ", " + BALANCE + ")")
                    .collect(Collectors.joining(",", "INSERT INTO account VALUES ", "")));
        }
    }

    /** Returns the account that a transfer changes in each of its places. */
    static int of(String transfer) {
        return Math.floorMod(transfer.hashCode(), COUNT);
    }

    /** Changes the account of this transfer. An undo may overdraw it, because its owner may have spent the money. */
    static void move(Connection connection, String transfer, String step, long amount) throws SQLException {
        int account = of(transfer);
        try (PreparedStatement update = connection.prepareStatement(
                "UPDATE account SET balance = balance + ? WHERE id = ? AND (? OR balance + ? >= 0)")) {
            update.setLong(1, amount);
            update.setInt(2, account);
            update.setBoolean(3, amount >= 0 || step.startsWith(Participant.UNDO));
            update.setLong(4, amount);
            if (update.executeUpdate() == 0) {
                throw new RefusedException("account " + account + " has less than " + -amount);
            }
        }
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO movement VALUES (?, ?, ?, ?)")) {
            insert.setLong(1, ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
            insert.setString(2, transfer);
            insert.setString(3, step);
            insert.setLong(4, amount);
            insert.executeUpdate();
        }
    }

    static long total(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT sum(balance) FROM account")) {
            found.next();
            return found.getLong(1);
        }
    }

    static List<Movement> movements(Connection connection, String place) throws SQLException {
        List<Movement> all = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT transfer, step, amount FROM movement")) {
            while (found.next()) {
                all.add(new Movement(place, found.getString(1), found.getString(2), found.getLong(3)));
            }
        }
        return all;
    }

    static List<String> movementIds(Connection connection) throws SQLException {
        List<String> all = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT id FROM movement")) {
            while (found.next()) {
                all.add(found.getString(1));
            }
        }
        return all;
    }
}
