package io.ratiskv.server.transport;

import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Sends one request to a member of the cluster "test", over a connection of its own. */
public final class OneRequest {
    private OneRequest() {}

    public static Response send(int clientPort, Request.Builder request) throws IOException {
        try (RawClient client = new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort))) {
            return client.greeted().ask(request.setRequestId(2));
        }
    }
}
