package io.ratiskv.spring;

import feign.AsyncClient;
import feign.Capability;
import feign.Client;
import feign.InvocationHandlerFactory;
import feign.InvocationHandlerFactory.MethodHandler;
import feign.Request;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.util.ReflectionUtils;

/**
 * Sends the caller's {@link KvPositions} with the requests of a Feign client, even if a circuit breaker sends them from
 * another thread. Use {@code Feign.builder().addCapability(new KvFeignPositions(positions))}, or declare it as a bean in
 * the configuration of a Spring Cloud client.
 */
public final class KvFeignPositions implements Capability {
    private final KvPositions positions;

    /** Creates a capability for the starter's bean. */
    public KvFeignPositions(KvPositions positions) {
        this.positions = positions;
    }

    /** A circuit breaker is an invocation handler that runs the method handlers on threads of its own. */
    @Override
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public InvocationHandlerFactory enrich(InvocationHandlerFactory factory) {
        return (target, methods) -> {
            InvocationHandler plain = factory.create(target, methods);
            return (proxy, method, arguments) -> {
                if (ReflectionUtils.isEqualsMethod(method)) { // Feign's own handlers recognize only their own class.
                    return proxy == arguments[0];
                }
                Optional<String> header =
                        ReflectionUtils.isObjectMethod(method) ? Optional.empty() : positions.header();
                InvocationHandler handler =
                        header.isEmpty() ? plain : factory.create(target, bound(methods, header.get()));
                return handler.invoke(proxy, method, arguments);
            };
        };
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> client.execute(
                positions.header().map(value -> withHeader(request, value)).orElse(request), options);
    }

    @Override
    public AsyncClient<Object> enrich(AsyncClient<Object> client) {
        throw new KvSetupException(
                "An AsyncFeign client cannot send positions.",
                "Use Feign.builder(), or a WebClient with KvWebClientPositions.",
                null);
    }

    @SuppressWarnings("try") // the scope takes effect through the thread
    private Map<Method, MethodHandler> bound(Map<Method, MethodHandler> methods, String header) {
        Map<Method, MethodHandler> bound = new LinkedHashMap<>();
        methods.forEach((method, handler) -> bound.put(method, arguments -> {
            try (KvPositions.Scope scope = positions.open(List.of(header))) {
                return handler.invoke(arguments);
            }
        }));
        return bound;
    }

    private static Request withHeader(Request request, String value) {
        Map<String, Collection<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(request.headers());
        List<String> values = new ArrayList<>(headers.getOrDefault(KvPositions.HEADER, List.of()));
        values.add(value);
        headers.put(KvPositions.HEADER, values);
        return Request.create(
                request.httpMethod(),
                request.url(),
                headers,
                request.body(),
                request.charset(),
                request.requestTemplate());
    }
}
