package io.ratiskv.jepsen.money;

import static java.util.Objects.requireNonNull;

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
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/**
 * Handles calls to a service: {@code POST /STEP} with a transfer, the key of the saga step, the amount to credit and
 * the place. The step {@value #PAY} joins the caller's transaction. The other steps belong to sagas and use the key to be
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

    /** The response header that names the {@link FrontEnd.Kind} of the service that has voted. */
    static final String KIND_HEADER = "Money-Kind";

    /** One attempt of a saga step in this many fails between its effect and its commit. */
    private static final int FAILING_EVERY = 15;

    private final Transactions transactions;
    private final FrontEnd.Kind kind;
    private final FrontEnd frontEnd;
    private final Map<String, DataSource> pools;
    private final Map<String, DataSource> databases = new HashMap<>();
    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");

    /** @param pools by place */
    Participant(Transactions transactions, FrontEnd.Kind kind, Map<String, DataSource> pools) {
        this.transactions = transactions;
        this.kind = kind;
        this.frontEnd = DeprecatedFrontEnd.ifPresent(transactions).orElseGet(() -> new JtaFrontEnd(transactions));
        System.out.println("using " + frontEnd.getClass().getSimpleName());
        this.pools = Map.copyOf(pools);
        pools.forEach((place, pool) -> databases.put(place, frontEnd.database(place, pool)));
    }

    FrontEnd.Kind kind() {
        return kind;
    }

    FrontEnd frontEnd() {
        return frontEnd;
    }

    private Connection connect(String place) throws SQLException {
        return requireNonNull(databases.get(place)).getConnection();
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
        String place = words[3];
        int status = OK;
        String text = "";
        try {
            if (step.equals(PAY)) {
                String header = exchange.getRequestHeaders().getFirst(TransactionHeaders.TRANSACTION);
                String vote = transactions
                        .join(header, t -> {
                            pay(place, transfer, gain);
                            return true;
                        })
                        .vote();
                exchange.getResponseHeaders().add(TransactionHeaders.VOTE, vote);
                exchange.getResponseHeaders().add(KIND_HEADER, kind.name());
            } else {
                move(place, step, transfer, key, gain);
            }
        } catch (RefusedException | TooLateException e) {
            status = REFUSED;
            text = e.toString();
        } catch (Exception e) {
            status = FAILED;
            text = e.toString();
            System.out.println(step + " " + transfer + ": " + e);
        }
        NamedStep.reached("before-answer", place);
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Runs within a transaction of {@link Transactions}. */
    void pay(String place, String transfer, long gain) throws SQLException {
        try (Connection connection = connect(place)) {
            frontEnd.pay(connection, requireNonNull(pools.get(place)), place, transfer, gain);
        }
    }

    private void move(String place, String step, String transfer, String key, long gain) throws SQLException {
        try (Connection connection = connect(place)) {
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
                moveOrFail(connection, transfer, step, gain);
            }
        } else {
            inbox.once(connection, key, () -> moveOrFail(connection, transfer, step, gain));
        }
    }

    /** A crash rarely falls between a step's inbox row and its commit, so some attempts fail there with an error. */
    private static void moveOrFail(Connection connection, String transfer, String step, long gain) throws SQLException {
        Accounts.move(connection, transfer, step, gain);
        if (ThreadLocalRandom.current().nextInt(FAILING_EVERY) == 0) {
            throw new SQLException("this attempt fails on purpose");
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
