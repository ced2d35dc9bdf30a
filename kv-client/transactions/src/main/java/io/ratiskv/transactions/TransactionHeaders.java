package io.ratiskv.transactions;

import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Defines the HTTP headers that carry a transaction to another service and its vote back. They work with any HTTP
 * client and server:
 *
 * <pre>{@code
 * HttpRequest.Builder request = HttpRequest.newBuilder(stock);
 * TransactionHeaders.write(t, request::header);
 * HttpResponse<String> answer = http.send(request.build(), BodyHandlers.ofString());
 * TransactionHeaders.readVote(t, name -> answer.headers().firstValue(name).orElse(null));
 * }</pre>
 *
 * <p>These headers are meant for your own services only. Configure your gateway to remove them from external requests.
 */
public final class TransactionHeaders {
    /** The request header that carries {@link GlobalTransaction#header} to {@link Transactions#join}. */
    public static final String TRANSACTION = "Ratis-Kv-Transaction";

    /** The response header that carries {@link Joined#vote} to {@link GlobalTransaction#vote}. */
    public static final String VOTE = "Ratis-Kv-Vote";

    private TransactionHeaders() {}

    /** Adds the transaction's header to a request. */
    public static void write(GlobalTransaction t, BiConsumer<String, String> request) {
        request.accept(TRANSACTION, t.header());
    }

    /** Reads the vote from the headers of a response, and passes it to {@link GlobalTransaction#vote}. */
    public static void readVote(GlobalTransaction t, Function<String, @Nullable String> response) {
        t.vote(response.apply(VOTE));
    }
}
