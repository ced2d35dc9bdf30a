package io.ratiskv.spring;

import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import java.util.Map;
import java.util.function.Consumer;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Propagates the caller's global transaction to the services that a {@code WebClient} calls, as
 * {@link KvTransactionInterceptor} does for other clients. Install it with
 * {@code WebClient.builder().apply(kvWebClientTransactions)}.
 *
 * <p>A request belongs to the transaction of the thread that builds it, regardless of which thread sends it. Wait for
 * its response inside {@link Transactions#run}, for example with {@code block()}: a transaction does not commit while a
 * response is outstanding.
 *
 * <p>A request that is built when another response arrives, for example in {@code flatMap}, is not built on the
 * transaction's thread. It must specify its transaction:
 * {@code client.post().attributes(KvWebClientTransactions.in(t))}.
 */
public final class KvWebClientTransactions implements Consumer<WebClient.Builder> {
    private static final String TRANSACTION = KvWebClientTransactions.class.getName();

    private final Transactions transactions;

    /** Creates a customizer that propagates the current transaction of the given instance. */
    public KvWebClientTransactions(Transactions transactions) {
        this.transactions = transactions;
    }

    @Override
    public void accept(WebClient.Builder client) {
        // The transaction is captured when the request is built. It may be sent from another thread, for a retry or
        // behind other calls, and the service would then commit independently.
        client.defaultRequest(request -> transactions.current().ifPresent(t -> request.attribute(TRANSACTION, t)))
                .filter(KvWebClientTransactions::exchange);
    }

    /** Returns attributes that assign a request to the given transaction, regardless of which thread builds it. */
    public static Consumer<Map<String, Object>> in(GlobalTransaction t) {
        return attributes -> attributes.put(TRANSACTION, t);
    }

    private static Mono<ClientResponse> exchange(ClientRequest request, ExchangeFunction next) {
        if (!(request.attributes().get(TRANSACTION) instanceof GlobalTransaction t)) {
            UnjoinedRequest.checkCall(request.headers().getFirst(TransactionHeaders.TRANSACTION) != null);
            return next.exchange(request);
        }
        ClientRequest.Builder withHeader = ClientRequest.from(request);
        TransactionHeaders.write(t, (name, value) -> withHeader.headers(headers -> headers.set(name, value)));
        return next.exchange(withHeader.build()).flatMap(answer -> voted(t, answer));
    }

    private static Mono<ClientResponse> voted(GlobalTransaction t, ClientResponse answer) {
        if (!answer.statusCode().isError()) {
            try {
                TransactionHeaders.readVote(t, answer.headers().asHttpHeaders()::getFirst);
            } catch (RolledBackException noVote) {
                return answer.releaseBody().then(Mono.error(noVote));
            }
        }
        return Mono.just(answer);
    }
}
