package io.ratiskv.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.rabbitmq.client.ConnectionFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class AmqpUriTest {
    private static String read(String uri) {
        ConnectionFactory broker = AmqpUri.parse(uri);
        return String.join(
                " ",
                broker.getUsername(),
                broker.getPassword(),
                broker.getHost() + ":" + broker.getPort(),
                broker.getVirtualHost(),
                broker.isSSL() ? "tls" : "plain");
    }

    @Test
    void credentials_host_port_virtual_host_and_tls_are_parsed_from_the_uri() {
        assertThat(read("amqp://shop:pw@mq_1:5000/live")).isEqualTo("shop pw mq_1:5000 live plain");
        assertThat(read("AMQPS://shop:%E2%82%AC+%40:@mq/%2F")).isEqualTo("shop €+@: mq:5671 / tls");
        assertThat(read("amqp://shop:@[::1]/100%2541")).isEqualTo("shop  [::1]:5672 100%41 plain");
        assertThat(read("amqp://mq")).isEqualTo("guest guest mq:5672 / plain");
    }

    @Test
    void parameters_configure_the_connection() {
        ConnectionFactory broker = AmqpUri.parse("amqp://mq?heartbeat=5&connection_timeout=70000&channel_max=9");
        assertThat(List.of(
                        broker.getRequestedHeartbeat(), broker.getConnectionTimeout(), broker.getRequestedChannelMax()))
                .containsExactly(5, 70_000, 9);
    }

    @Test
    void an_ambiguous_uri_is_refused_without_quoting_it() {
        for (String uri : List.of(
                "",
                "shop:hush@mq",
                "amqp://",
                "amqp:///hush",
                "amqp://shop:hush",
                "amqp://hush@mq",
                "amqp://shop:hush@",
                "amqp://shop:x@hush@mq",
                "amqp://shop:12/hush@mq",
                "amqp://shop:12?hush@mq",
                "amqp://shop:12#hush@mq",
                "amqp://shop:hush%@mq",
                "amqp://shop:hush%FF@mq",
                "amqp://shop:hush@mq\n",
                "amqp://shop:hush@mq1,mq2",
                "amqp://shop:hush@mq:0",
                "amqp://shop:hush@mq:65536",
                "amqp://shop:hush@mq/",
                "amqp://shop:hush@mq/a/b",
                "amqp://mq?password=hush",
                "amqp://mq?heartbeat=65536")) {
            assertThatIllegalArgumentException()
                    .as(uri)
                    .isThrownBy(() -> AmqpUri.parse(uri))
                    .withMessageNotContaining("hush");
        }
    }
}
