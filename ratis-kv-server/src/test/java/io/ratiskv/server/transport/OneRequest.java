package io.ratiskv.server.transport;

import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Sends one request to a member of the cluster "test", over a connection of its own. */
public final class OneRequest {
    private OneRequest() {}

    public static Response send(int clientPort, Request.Builder request) throws IOException {
        return send(clientPort, null, request);
    }

    private static Response send(int clientPort, @Nullable LiveCertificates certificates, Request.Builder request)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort);
        try (RawClient client = certificates == null ? new RawClient(address) : new RawClient(address, certificates)) {
            return client.greeted().ask(request.setRequestId(2));
        }
    }

    /** Returns whether the member leads and has written the key. Uses TLS if there are certificates. */
    public static boolean put(int clientPort, @Nullable LiveCertificates certificates, String key) throws IOException {
        return send(clientPort, certificates, RawClient.put(2, key, 10)).hasPut();
    }

    /** Returns whether the member leads and now has the queue. */
    public static boolean defineQueue(int clientPort, String name) throws IOException {
        QueueRequest.Builder define = QueueRequest.newBuilder()
                .setDefine(QueueSpec.newBuilder().setName(name).setDeadHoldsGroup(true));
        return send(clientPort, Request.newBuilder().setQueue(define)).hasQueue();
    }
}
