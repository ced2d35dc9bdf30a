package io.ratiskv.transactions.testing;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.LimitReachedException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Clients for a service that starts transactions and has no database. */
public final class Callers {
    private Callers() {}

    /**
     * Returns a client that cannot watch. Its transactions return as soon as they are decided, instead of waiting until
     * their timeout for a called service that the test has stopped.
     */
    public static KvClient withoutWaiting(KvClient client) {
        return (KvClient) Proxy.newProxyInstance(
                Callers.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    if (method.getName().equals("watch")) {
                        throw new LimitReachedException("this caller does not wait for other services", 0, null);
                    }
                    try {
                        return method.invoke(client, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
