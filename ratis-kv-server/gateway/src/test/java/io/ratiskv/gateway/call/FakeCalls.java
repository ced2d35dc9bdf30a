package io.ratiskv.gateway.call;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.KvClient;
import io.ratiskv.gateway.users.Caller;
import io.ratiskv.gateway.users.Users;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Authenticated calls without connections. The test's thread is their event loop, and only it expires timers. */
public final class FakeCalls {
    public final MemoryBudget budget = new MemoryBudget(16 << 20);
    private final Queue<Handler<?>> tasks = new ConcurrentLinkedQueue<>();
    private final IdentityHashMap<HttpServerResponse, Handler<?>> closeHandlers = new IdentityHashMap<>();
    private final IdentityHashMap<Caller, Object> whenInvalid = new IdentityHashMap<>();
    private final Map<Object, HttpConnection> connections = new HashMap<>();
    final Queue<Handler<?>> timers = new ConcurrentLinkedQueue<>();
    private final Vertx vertx = fake(Vertx.class, (self, method, arguments) -> {
        if (method.getName().equals("setTimer")) {
            timers.add((Handler<?>) arguments[1]);
            return 1L;
        } else if (method.getName().equals("timer")) {
            return fake(Timer.class, (timer, onSuccess, handler) -> {
                tasks.add((Handler<?>) handler[0]);
                return timer;
            });
        }
        return true;
    });
    private final Context context = fake(
            Context.class,
            (self, method, arguments) ->
                    method.getName().equals("owner") ? vertx : tasks.add((Handler<?>) arguments[0]));
    private final KvClient client;

    public FakeCalls() {
        this(returning(AsyncQueues.class, Map.of()));
    }

    /** @param queues of the client that all callers share */
    public FakeCalls(AsyncQueues queues) {
        this(returning(KvClient.class, Map.of("async", returning(AsyncKvClient.class, Map.of("queues", queues)))));
    }

    /** @param client that all callers share */
    public FakeCalls(KvClient client) {
        this.client = client;
    }

    /** Returns a call on a connection of its own. */
    public Call of(String user) {
        return of(user, new Object());
    }

    /** @param connection equal for the calls of one connection */
    public Call of(String user, Object connection) {
        return of(user, connection, context);
    }

    /** @param loop on which this method runs, in place of the test's thread */
    Call of(String user, Object connection, Context loop) {
        HttpConnection shared =
                connections.computeIfAbsent(connection, any -> returning(HttpConnection.class, Map.of()));
        HttpServerResponse response = fake(HttpServerResponse.class, (self, method, arguments) -> {
            if (method.getName().equals("closeHandler")) {
                closeHandlers.put((HttpServerResponse) self, (Handler<?>) arguments[0]);
            }
            return self;
        });
        Caller plain = returning(Caller.class, Map.of("user", user, "client", client));
        Caller caller = fake(
                Caller.class,
                (self, method, arguments) -> method.getName().equals("onInvalid")
                        ? whenInvalid.put((Caller) self, arguments[0])
                        : method.invoke(plain, arguments));
        Call call = new Call(
                returning(
                        HttpServerRequest.class,
                        Map.of(
                                "response",
                                response,
                                "connection",
                                shared,
                                "headers",
                                MultiMap.caseInsensitiveMultiMap())),
                loop,
                budget,
                returning(Users.class, Map.of("authenticate", CompletableFuture.completedFuture(caller))));
        call.authenticate().join();
        return call;
    }

    public void disconnect(Call call) {
        closeHandlers.get(call.request().response()).handle(null);
    }

    @SuppressWarnings("unchecked") // the argument of Caller.onInvalid
    public void endToken(Call call) {
        ((Consumer<Caller.Invalid>) whenInvalid.get(call.caller())).accept(Caller.Invalid.TOKEN);
    }

    /** Runs the tasks of the event loop until there are none. */
    public void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().handle(null);
        }
    }

    /** Methods that are not in the map return null. */
    public static <T> T returning(Class<T> type, Map<String, Object> byMethod) {
        return fake(type, (self, method, arguments) -> byMethod.get(method.getName()));
    }

    public static <T> T fake(Class<T> type, InvocationHandler methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> method.getDeclaringClass() == Object.class
                        ? method.invoke(methods, arguments)
                        : methods.invoke(self, method, arguments)));
    }
}
