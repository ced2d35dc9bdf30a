package io.ratiskv.cli.session;

import io.ratiskv.client.KvClient;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;

/**
 * Shares one client among consecutive commands. A command's {@code close()} has no effect; the client is closed with
 * this factory. Not thread-safe.
 */
public final class SharedClient implements ClientFactory, AutoCloseable {
    private final ClientFactory clients;
    private final Map<Access, KvClient> open = new HashMap<>();

    public SharedClient(ClientFactory clients) {
        this.clients = clients;
    }

    @Override
    public KvClient connect(Access access) {
        KvClient client = open.computeIfAbsent(access, clients::connect);
        return (KvClient) Proxy.newProxyInstance(
                SharedClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        return null;
                    }
                    try {
                        return method.invoke(client, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }

    @Override
    public KvClient connectBusy(Access access, int inFlightMax) {
        return clients.connectBusy(access, inFlightMax);
    }

    @Override
    public void close() {
        open.values().forEach(KvClient::close);
        open.clear();
    }
}
