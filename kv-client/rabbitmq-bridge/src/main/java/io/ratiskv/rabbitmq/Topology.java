package io.ratiskv.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.util.concurrent.TimeoutException;

/**
 * Checks that RabbitMQ has the queue or exchange that a route needs. It declares nothing, which is left to their
 * owners.
 */
final class Topology {
    private Topology() {}

    /** @throws IOException if it is missing; RabbitMQ then closes only the channel of this check */
    static void check(Connection connection, Route route) throws IOException, TimeoutException {
        Channel channel = openChannel(connection);
        if (route instanceof InboundRoute inbound) {
            channel.queueDeclarePassive(inbound.rabbitQueue());
        } else if (route instanceof OutboundRoute outbound) {
            if (outbound.exchange().isEmpty()) {
                channel.queueDeclarePassive(outbound.routingKey());
            } else {
                channel.exchangeDeclarePassive(outbound.exchange());
            }
        }
        channel.close();
    }

    static Channel openChannel(Connection connection) throws IOException {
        Channel channel = connection.createChannel();
        if (channel == null) {
            throw new IOException("the connection to RabbitMQ has no free channel: raise channel_max");
        }
        return channel;
    }
}
