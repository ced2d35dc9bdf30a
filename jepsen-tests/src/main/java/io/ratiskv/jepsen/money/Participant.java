package io.ratiskv.jepsen.money;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.client.recipes.TooLateException;
import io.ratiskv.jepsen.money.Accounts.RefusedException;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/**
 * Handles calls to a service: {@code POST /STEP} with a transfer, the key of the saga step and the amount to credit.
 * The step {@value #PAY} joins the caller's transaction. The other steps belong to sagas and use the key to be
 * idempotent.
 */
final class Participant {
    static final String PAY = "pay";
    static final String TRY = "try";

    /** Before the name of the step that is undone. */
    static final String UNDO = "un";

    static final int OK = 200;
    static final int REFUSED = 409;
    private static final int FAILED = 500;
    private static final int THREADS = 16;

    /** One payment in this many runs as code that was written for auto-commit. */
    private static final int WITHOUT_COMMIT_EVERY = 10;

    private final Transactions transactions;
    private final DataSource database;
    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");

    Participant(Transactions transactions, DataSource database) {
        this.transactions = transactions;
        this.database = database;
    }

    void listen(int port) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(Executors.newFixedThreadPool(THREADS));
        server.createContext("/", this::answer);
        server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String step = exchange.getRequestURI().getPath().substring(1);
        String[] words = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split(" ", -1);
        String transfer = words[0];
        String key = words[1];
        long gain = Long.parseLong(words[2]);
        int status = OK;
        String text = "";
        try {
            if (step.equals(PAY)) {
                String header = exchange.getRequestHeaders().getFirst(TransactionHeaders.TRANSACTION);
                String vote = transactions
                        .join(header, t -> {
                            pay(transfer, gain);
                            return true;
                        })
                        .vote();
                exchange.getResponseHeaders().add(TransactionHeaders.VOTE, vote);
            } else {
                move(step, transfer, key, gain);
            }
        } catch (RefusedException | TooLateException e) {
            status = REFUSED;
            text = e.toString();
        } catch (Exception e) {
            status = FAILED;
            text = e.toString();
            System.out.println(step + " " + transfer + ": " + e);
        }
        NamedStep.reached("before-answer");
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /**
     * Runs within a transaction of {@link Transactions}. Some payments never call {@code commit}. With a pool that has
     * auto-commit off, they must fail the whole transfer instead of being dropped from it.
     */
    void pay(String transfer, long gain) throws SQLException {
        try (Connection connection = database.getConnection()) {
            if (ThreadLocalRandom.current().nextInt(WITHOUT_COMMIT_EVERY) == 0) {
                Accounts.move(connection, transfer, PAY, gain);
                return;
            }
            connection.setAutoCommit(false);
            Accounts.move(connection, transfer, PAY, gain);
            connection.commit();
        }
    }

    private void move(String step, String transfer, String key, long gain) throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try {
                // A debit is reserved immediately; a credit becomes available only when the transfer is confirmed.
                switch (step) {
                    case TRY -> once(connection, key, transfer, step, Math.min(gain, 0));
                    case Movement.CONFIRM ->
                        inbox.confirm(
                                connection, key, () -> Accounts.move(connection, transfer, step, Math.max(gain, 0)));
                    case Movement.CANCEL ->
                        inbox.undo(
                                connection, key, () -> Accounts.move(connection, transfer, step, -Math.min(gain, 0)));
                    default -> {
                        if (step.startsWith(UNDO)) {
                            inbox.undo(connection, key, () -> Accounts.move(connection, transfer, step, -gain));
                        } else {
                            once(connection, key, transfer, step, gain);
                        }
                    }
                }
                connection.commit();
            } catch (SQLException | RuntimeException e) {
                rollBack(connection, e);
                throw e;
            }
        }
    }

    private void once(Connection connection, String key, String transfer, String step, long gain) throws SQLException {
        if (Sabotage.INBOX_APART.here()) {
            boolean[] isNew = new boolean[1];
            inbox.once(connection, key, () -> {
                isNew[0] = true;
            });
            connection.commit();
            if (isNew[0]) {
                Accounts.move(connection, transfer, step, gain);
            }
        } else {
            inbox.once(connection, key, () -> Accounts.move(connection, transfer, step, gain));
        }
    }

    private static void rollBack(Connection connection, Exception reason) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            reason.addSuppressed(e);
        }
    }
}
