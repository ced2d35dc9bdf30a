package io.ratiskv.gateway.rpc;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.Turns;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The methods that the gateway serves, by gRPC name and by JSON path. A path is relative to {@code /v3/}, and
 * alternatives are separated by spaces. Services add their methods before the gateway listens.
 */
public final class Methods {
    /** Handles a call with one request and one response. The future must complete on the call's event loop. */
    @FunctionalInterface
    public interface Unary<Q> {
        CompletableFuture<? extends Message> handle(Q request, Call call);
    }

    private final Map<String, Method> byName = new HashMap<>();
    private final Map<String, Method> byPath = new HashMap<>();

    /** Adds a method that runs once the caller is identified. */
    public <Q extends Message> void unary(String name, String paths, Q prototype, Unary<Q> handler) {
        add(paths, new Method(name, prototype, false, true, (call, out) -> listener(handler, call, out)));
    }

    /** Adds a method that needs no credentials, and so cannot use {@link Call#caller}. */
    public <Q extends Message> void unauthenticated(String name, String paths, Q prototype, Unary<Q> handler) {
        add(paths, new Method(name, prototype, false, false, (call, out) -> listener(handler, call, out)));
    }

    /** Adds a method with a stream of responses, which runs once the caller is identified. */
    @SuppressWarnings("unchecked") // requests are parsed with the prototype
    public <Q extends Message> void streaming(
            String name, String paths, Q prototype, BiFunction<Call, ResponseStream, RequestListener<Q>> handler) {
        add(paths, new Method(name, prototype, true, true, handler.andThen(open -> (RequestListener<Message>) open)));
    }

    /** Like {@link #streaming}, for a handler that calls {@link Call#authenticate} itself. */
    @SuppressWarnings("unchecked") // requests are parsed with the prototype
    public <Q extends Message> void unauthenticatedStreaming(
            String name, String paths, Q prototype, BiFunction<Call, ResponseStream, RequestListener<Q>> handler) {
        add(paths, new Method(name, prototype, true, false, handler.andThen(open -> (RequestListener<Message>) open)));
    }

    /**
     * Adds a method of etcd that this store does not offer.
     *
     * @param instead what the operator can do, such as {@code use 'kvctl member add'}
     */
    public void refused(String name, String paths, String instead) {
        String text = "ratis-kv: " + name.substring(name.indexOf('/') + 1) + " is not supported; " + instead;
        add(paths, new Method(name, Empty.getDefaultInstance(), false, false, (call, out) -> {
            throw new RpcException(GrpcStatus.UNIMPLEMENTED, text);
        }));
    }

    @SuppressWarnings("unchecked") // requests are parsed with the prototype
    private static <Q> RequestListener<Message> listener(Unary<Q> handler, Call call, ResponseStream out) {
        return request -> handler.handle((Q) request, call)
                .thenCompose(response -> Turns.respond(call, response.getSerializedSize())
                        .thenRun(() -> {
                            out.send(response);
                            out.end();
                        }));
    }

    private void add(String paths, Method method) {
        byName.put(method.name(), method);
        for (String path : paths.split(" ")) {
            if (!path.isEmpty()) {
                byPath.put(path, method);
            }
        }
    }

    @Nullable
    Method named(String name) {
        return byName.get(name);
    }

    @Nullable
    Method at(String path) {
        return byPath.get(path);
    }
}
