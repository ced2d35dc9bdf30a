import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.jspecify.annotations.NullMarked;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A bank with its own database. {@code POST /transfer/FROM/PORT/TO/AMOUNT} debits one of its accounts and calls
 * {@code POST /credit/TO/AMOUNT} on another bank. Either both changes are committed or neither is.
 *
 * <p>Arguments: name, database URL, port, member addresses of the store.
 */
@NullMarked
@SuppressWarnings("DefaultPackage") // a single-file program
public final class Bank {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Transactions transactions;
    private final DataSource accounts;

    private Bank(Transactions transactions, DataSource accounts) {
        this.transactions = transactions;
        this.accounts = accounts;
    }

    public static void main(String[] arguments) throws IOException {
        PGSimpleDataSource pool = new PGSimpleDataSource(); // any connection pool works
        pool.setUrl(arguments[1]);
        KvClient store = KvClient.builder().endpoints(arguments[3].split(",")).build();
        Transactions transactions = Transactions.of(store, "banks");
        Bank bank = new Bank(transactions, JtaTransactions.of(transactions).database(arguments[0], pool));

        int port = Integer.parseInt(arguments[2]);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/transfer/", exchange -> answer(exchange, bank::transfer));
        server.createContext("/credit/", exchange -> answer(exchange, bank::credit));
        server.start();
    }

    private void transfer(HttpExchange exchange, String[] path) throws Exception {
        transactions.run(TIMEOUT, t -> {
            add(path[2], -Long.parseLong(path[5]));
            URI other = URI.create("http://127.0.0.1:" + path[3] + "/credit/" + path[4] + "/" + path[5]);
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(other).timeout(TIMEOUT).POST(HttpRequest.BodyPublishers.noBody());
            TransactionHeaders.write(t, request::header);
            HttpResponse<Void> answer = http.send(request.build(), HttpResponse.BodyHandlers.discarding());
            TransactionHeaders.readVote(
                    t, name -> answer.headers().firstValue(name).orElse(null));
        });
    }

    private void credit(HttpExchange exchange, String[] path) throws Exception {
        String header = exchange.getRequestHeaders().getFirst(TransactionHeaders.TRANSACTION);
        String vote = transactions
                .join(header, t -> {
                    add(path[2], Long.parseLong(path[3]));
                    return true;
                })
                .vote();
        exchange.getResponseHeaders().add(TransactionHeaders.VOTE, vote);
    }

    /** Ordinary JDBC, which knows nothing of the other bank. */
    private void add(String account, long amount) throws SQLException {
        try (Connection connection = accounts.getConnection();
                PreparedStatement update =
                        connection.prepareStatement("UPDATE account SET balance = balance + ? WHERE id = ?")) {
            update.setLong(1, amount);
            update.setInt(2, Integer.parseInt(account));
            update.executeUpdate();
        }
    }

    private interface Action {
        void run(HttpExchange exchange, String[] path) throws Exception;
    }

    private static void answer(HttpExchange exchange, Action action) throws IOException {
        int status = 200;
        try {
            action.run(exchange, exchange.getRequestURI().getPath().split("/"));
        } catch (Exception e) {
            System.out.println(exchange.getRequestURI() + ": " + e);
            status = 500;
        }
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }
}
