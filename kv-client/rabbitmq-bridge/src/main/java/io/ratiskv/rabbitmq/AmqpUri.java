package io.ratiskv.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.ConnectionFactory;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

/**
 * Parses {@code amqp://USER:PASSWORD@HOST:PORT/VHOST} strictly. Use it instead of {@link ConnectionFactory#setUri},
 * which falls back to {@code guest} at {@code localhost} if it cannot parse the host, and decodes passwords as ASCII.
 */
public final class AmqpUri {
    private static final Pattern PARTS = Pattern.compile("(?<scheme>(?i:amqps?))://"
            + "(?:(?<login>[^@/?#]*)@)?(?<address>[^@/?#]*)(?:/(?<vhost>[^@/?#]*))?(?:\\?(?<query>[^@#]*))?");
    private static final Pattern ADDRESS =
            Pattern.compile("(?<host>[\\w.-]+|\\[[0-9a-fA-F:.]+])(?::(?<port>[0-9]{1,5}))?");
    private static final Pattern PARAMETER =
            Pattern.compile("(?<name>heartbeat|connection_timeout|channel_max)=(?<value>[0-9]{1,9})");
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?![0-9a-fA-F]{2})");
    private static final int UNSIGNED_SHORT_MAX = 65_535;

    private AmqpUri() {}

    /**
     * Returns a factory for the broker that the URI names. Without a user the login is {@code guest}, and without a
     * path the virtual host is {@code /}. With {@code amqps} the broker's certificate and host name are verified
     * against the JVM's trust store.
     *
     * @throws IllegalArgumentException if the URI is malformed or ambiguous; the message contains no part of it
     */
    public static ConnectionFactory parse(String uri) {
        require(uri.matches("(?is)amqps?://.*"), "it must begin with amqp:// or amqps://");
        require(uri.chars().noneMatch(c -> c <= ' '), "it contains a space or a control character");
        Matcher parts = PARTS.matcher(uri);
        require(parts.matches(), "in user, password and virtual host, write @ as %40, / as %2F, ? as %3F and # as %23");
        ConnectionFactory broker = new ConnectionFactory();
        boolean tls = parts.group("scheme").equalsIgnoreCase("amqps");
        setAddress(broker, parts.group("address"), tls);
        if (parts.group("login") != null) {
            setLogin(broker, parts.group("login"));
        }
        if (parts.group("vhost") != null) {
            require(!parts.group("vhost").isEmpty(), "the virtual host is empty; for the default one omit the last /");
            broker.setVirtualHost(decode(parts.group("vhost")));
        }
        if (parts.group("query") != null && !parts.group("query").isEmpty()) {
            for (String parameter : parts.group("query").split("&", -1)) {
                setParameter(broker, parameter);
            }
        }
        if (tls) {
            useTls(broker);
        }
        return broker;
    }

    private static void setAddress(ConnectionFactory broker, String text, boolean tls) {
        require(!text.contains(","), "it names several hosts; name one, or a load balancer");
        Matcher address = ADDRESS.matcher(text);
        require(address.matches(), "the host is missing, or host or port are malformed");
        broker.setHost(address.group("host"));
        int port = tls ? ConnectionFactory.DEFAULT_AMQP_OVER_SSL_PORT : ConnectionFactory.DEFAULT_AMQP_PORT;
        if (address.group("port") != null) {
            port = Integer.parseInt(address.group("port"));
        }
        require(port >= 1 && port <= UNSIGNED_SHORT_MAX, "the port must be 1 to " + UNSIGNED_SHORT_MAX);
        broker.setPort(port);
    }

    private static void setLogin(ConnectionFactory broker, String login) {
        int colon = login.indexOf(':');
        require(colon >= 0, "the user has no password");
        broker.setUsername(decode(login.substring(0, colon)));
        broker.setPassword(decode(login.substring(colon + 1)));
    }

    private static void setParameter(ConnectionFactory broker, String text) {
        Matcher parameter = PARAMETER.matcher(text);
        require(
                parameter.matches(),
                "the only parameters are heartbeat, connection_timeout and channel_max, each with a number");
        String name = parameter.group("name");
        int value = Integer.parseInt(parameter.group("value"));
        if (name.equals("connection_timeout")) {
            broker.setConnectionTimeout(value);
            return;
        }
        require(value <= UNSIGNED_SHORT_MAX, name + " must be 0 to " + UNSIGNED_SHORT_MAX);
        if (name.equals("heartbeat")) {
            broker.setRequestedHeartbeat(value);
        } else {
            broker.setRequestedChannelMax(value);
        }
    }

    private static void useTls(ConnectionFactory broker) {
        try {
            broker.useSslProtocol(SSLContext.getDefault());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("this JVM cannot set up TLS: " + e.getMessage(), e);
        }
        broker.enableHostnameVerification();
    }

    private static String decode(String text) {
        require(!BAD_ESCAPE.matcher(text).find(), "a % is not followed by two hexadecimal digits; write % as %25");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int from = 0;
        for (int escape = text.indexOf('%'); escape >= 0; escape = text.indexOf('%', from)) {
            bytes.writeBytes(text.substring(from, escape).getBytes(UTF_8));
            from = escape + 3;
            bytes.write(HexFormat.fromHexDigits(text, escape + 1, from));
        }
        bytes.writeBytes(text.substring(from).getBytes(UTF_8));
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("its percent-encoded bytes are not UTF-8", e);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
