package io.ratiskv.spring;

import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import java.io.IOException;
import java.util.Optional;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Propagates the caller's global transaction to the services that a {@code RestClient} or {@code RestTemplate} calls
 * inside {@link Transactions#run}. Add it only to clients of services that take part: a call to any other service rolls
 * the transaction back.
 *
 * <p>A response with an error status is returned unchanged, but the transaction can no longer commit.
 */
public final class KvTransactionInterceptor implements ClientHttpRequestInterceptor {
    private final Transactions transactions;

    /** Creates an interceptor that propagates the current transaction of the given instance. */
    public KvTransactionInterceptor(Transactions transactions) {
        this.transactions = transactions;
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        Optional<GlobalTransaction> current = transactions.current();
        if (current.isEmpty()) {
            UnjoinedRequest.checkCall(request.getHeaders().getFirst(TransactionHeaders.TRANSACTION) != null);
            return execution.execute(request, body);
        }
        GlobalTransaction t = current.get();
        TransactionHeaders.write(t, request.getHeaders()::set);
        ClientHttpResponse answer = execution.execute(request, body);
        boolean taken = false;
        try {
            if (!answer.getStatusCode().isError()) {
                TransactionHeaders.readVote(t, answer.getHeaders()::getFirst);
            }
            taken = true;
            return answer;
        } finally {
            if (!taken) {
                answer.close();
            }
        }
    }
}
