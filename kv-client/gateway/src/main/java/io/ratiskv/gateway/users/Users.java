package io.ratiskv.gateway.users;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Authenticates requests. Thread-safe. */
public final class Users implements AutoCloseable {
    private final Supplier<KvClientBuilder> clients;
    private final KvClient anonymous;

    /** @param clients returns a new builder with the gateway's settings */
    public Users(Supplier<KvClientBuilder> clients) {
        this.clients = clients;
        this.anonymous = clients.get().build();
    }

    /** Returns the caller of a request, or fails with {@link AuthenticationException}. Does not block. */
    public CompletableFuture<Caller> authenticate(HttpServerRequest request) {
        return CompletableFuture.completedFuture(new Caller() {
            @Override
            public String user() {
                return "";
            }

            @Override
            public KvClient client() {
                return anonymous;
            }

            @Override
            public KvClient newClient() {
                return clients.get().build();
            }

            @Override
            public void close() {}
        });
    }

    @Override
    public void close() {
        anonymous.close();
    }
}
