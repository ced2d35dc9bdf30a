package io.ratiskv.rabbitmq;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to RabbitMQ without automatic recovery, which closes in bounded time even if the broker has stopped
 * reading.
 */
final class BrokerConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RabbitBridge.class);
    private static final int CLOSE_MILLIS = 2_000;

    /** Replaces the client's default of ten minutes. */
    private static final int RPC_TIMEOUT_MILLIS = 60_000;

    /**
     * Above RabbitMQ's largest message: the client drops the connection at this size, and the route could not skip it.
     */
    private static final int BODY_BYTES_MAX = (512 << 20) + 1;

    private final Connection connection;

    /** Null unless the factory uses blocking I/O; the other transports have write timeouts. */
    private final @Nullable Socket socket;

    private BrokerConnection(Connection connection, @Nullable Socket socket) {
        this.connection = connection;
        this.socket = socket;
    }

    static BrokerConnection open(ConnectionFactory broker, String name) throws IOException, TimeoutException {
        ConnectionFactory own = broker.clone();
        // The client's recovery forgets unconfirmed publications, and ignores acknowledgements of earlier deliveries.
        own.setAutomaticRecoveryEnabled(false);
        own.setTopologyRecoveryEnabled(false);
        own.setMaxInboundMessageBodySize(BODY_BYTES_MAX);
        if (own.getChannelRpcTimeout() == ConnectionFactory.DEFAULT_CHANNEL_RPC_TIMEOUT) {
            own.setChannelRpcTimeout(RPC_TIMEOUT_MILLIS);
        }
        AtomicReference<@Nullable Socket> socket = new AtomicReference<>();
        own.setSocketConfigurator(own.getSocketConfigurator().andThen(socket::set));
        Connection connection = own.newConnection("ratis-kv: " + name);
        return new BrokerConnection(connection, socket.get());
    }

    Connection connection() {
        return connection;
    }

    /**
     * The timeout of {@link Connection#abort} does not cover its write, which waits behind a publisher that is blocked.
     */
    @Override
    public void close() {
        Thread closer = new Thread(
                () -> connection.abort(CLOSE_MILLIS), Thread.currentThread().getName() + " close");
        closer.setDaemon(true);
        closer.start();
        try {
            closer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (socket != null && !socket.isClosed()) {
            try (Socket unresponsive = socket) {
                unresponsive.setSoLinger(true, 0);
            } catch (IOException e) {
                LOG.debug("The connection to RabbitMQ did not close cleanly", e);
            }
        }
    }
}
