package io.ratiskv.transactions.testing;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.LimitReachedException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Clients and faults for a service that starts transactions. */
public final class Callers {
    private Callers() {}

    /** Has the effect of a silence of all processes for longer than their leases last. */
    public static void revokeLeases(KvClient client) {
        for (LeaseInfo lease : client.leases().list()) {
            try {
                client.leases().revoke(lease.id());
            } catch (LeaseNotFoundException ended) {
                // It has expired meanwhile, or its closed owner has revoked it in the background.
            }
        }
    }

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
