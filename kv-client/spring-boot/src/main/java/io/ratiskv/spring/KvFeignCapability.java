package io.ratiskv.spring;

import feign.AsyncClient;
import feign.Capability;
import feign.Client;
import feign.InvocationHandlerFactory;
import feign.InvocationHandlerFactory.MethodHandler;
import feign.Request;
import feign.Response;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Propagates the caller's global transaction to the service behind a Feign client. Use
 * {@code Feign.builder().addCapability(new KvFeignCapability(transactions))}, or {@link KvFeignConfiguration} with
 * Spring Cloud. A call to a service that does not take part rolls the transaction back, so do not register this class
 * as a bean for all clients.
 *
 * <p>A request belongs to the transaction of the thread that calls the client, even if a circuit breaker sends it from
 * another thread. After an attempt that fails or has an error status, the transaction can only roll back, regardless of
 * what a retry or a fallback returns.
 */
public final class KvFeignCapability implements Capability {
    private final Transactions transactions;

    @SuppressWarnings("ThreadLocalUsage") // each instance serves its own Transactions
    private final ThreadLocal<@Nullable GlobalTransaction> sending = new ThreadLocal<>();

    /** Creates a capability that propagates the current transaction of the given instance. */
    public KvFeignCapability(Transactions transactions) {
        this.transactions = transactions;
    }

    /** A circuit breaker is an invocation handler that runs the method handlers on threads of its own. */
    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public InvocationHandlerFactory enrich(InvocationHandlerFactory factory) {
        return (target, methods) -> {
            InvocationHandler outside = factory.create(target, methods);
            return (proxy, method, arguments) -> {
                if (ReflectionUtils.isEqualsMethod(method)) { // Feign's own handlers recognize only their own class.
                    return proxy == arguments[0];
                }
                Optional<GlobalTransaction> t = current();
                InvocationHandler handler = t.isEmpty() ? outside : factory.create(target, bound(methods, t.get()));
                return handler.invoke(proxy, method, arguments);
            };
        };
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> {
            Optional<GlobalTransaction> t = current();
            UnjoinedRequest.checkCall(t.isPresent()
                    || request.headers().keySet().stream().anyMatch(TransactionHeaders.TRANSACTION::equalsIgnoreCase));
            return t.isEmpty() ? client.execute(request, options) : exchange(client, request, options, t.get());
        };
    }

    @Override
    public AsyncClient<Object> enrich(AsyncClient<Object> client) {
        throw new KvSetupException(
                "An AsyncFeign client cannot take part in global transactions.",
                "Use Feign.builder(), or a WebClient with KvWebClientTransactions.",
                null);
    }

    private Optional<GlobalTransaction> current() {
        return Optional.ofNullable(sending.get()).or(transactions::current);
    }

    private Map<Method, MethodHandler> bound(Map<Method, MethodHandler> methods, GlobalTransaction t) {
        Map<Method, MethodHandler> bound = new LinkedHashMap<>();
        methods.forEach((method, handler) -> bound.put(method, arguments -> {
            GlobalTransaction outer = sending.get();
            sending.set(t);
            try {
                return handler.invoke(arguments);
            } finally {
                sending.set(outer);
            }
        }));
        return bound;
    }

    private static Response exchange(Client client, Request request, Request.Options options, GlobalTransaction t)
            throws IOException {
        Map<String, Collection<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(request.headers());
        TransactionHeaders.write(t, (name, value) -> headers.put(name, List.of(value)));
        Response response = client.execute(
                Request.create(
                        request.httpMethod(),
                        request.url(),
                        headers,
                        request.body(),
                        request.charset(),
                        request.requestTemplate()),
                options);
        if (response.status() < 400) {
            try {
                TransactionHeaders.readVote(
                        t,
                        name -> response.headers().getOrDefault(name, List.of()).stream()
                                .findFirst()
                                .orElse(null));
            } catch (RolledBackException noVote) {
                response.close();
                throw noVote;
            }
        }
        return response;
    }
}
