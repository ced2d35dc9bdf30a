package io.ratiskv.cli.command.queue;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "send",
        description = {
            "Sends a message and prints its ID.",
            "A topic without any binding refuses the message. One that matches no pattern is discarded: its ID is 0,"
                    + " and kvctl prints a warning on standard error."
        },
        footer = {
            "  kvctl queue send orders 'order 7'",
            "  kvctl queue send orders --file order.json --header content-type=application/json",
            "  kvctl queue send orders 'order 7' --group customer/3     delivered in order within its" + " group",
            "  kvctl queue send orders 'order 7' --id order-7           a duplicate with this ID is" + " rejected",
            "  kvctl queue send orders 'order 7' --delay 1h",
            "  kvctl queue send --topic prices '7 costs 3'              to every queue bound to the topic",
            "  kvctl queue send --topic shop 'order 7' --routing-key order.paid --mandatory"
        })
final class QueueSendCommand extends SessionCommand {
    @Parameters(
            arity = "0..2",
            paramLabel = "NAME BODY",
            description = "The queue (unless --topic is given) and the message body (unless --file is given).")
    private List<String> words = List.of();

    @Option(names = "--topic", paramLabel = "NAME", description = "Send to all queues that are bound to this topic.")
    private @Nullable String topic;

    @Option(
            names = "--routing-key",
            paramLabel = "KEY",
            description = "Routing key: dot-separated words that are matched against the patterns of the topic's"
                    + " bindings.")
    private String routingKey = "";

    @Option(names = "--mandatory", description = "Exit with 1 if the topic discards the message.")
    private boolean mandatory;

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read the message body from this file. Use - for standard input.")
    private @Nullable String file;

    @Option(names = "--header", paramLabel = "NAME=VALUE", description = "Message header. May be repeated.")
    private Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Message group. The messages of a group are delivered one at a time, in the order they"
                    + " were sent. A dead letter blocks its group unless the queue has --no-hold-groups.")
    private String group = "";

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "Priority, 0 (default) to 9. Higher priorities are delivered first.")
    private int priority;

    @Option(names = "--delay", paramLabel = "TIME", description = "Delay before the message can be delivered.")
    private Duration delay = Duration.ZERO;

    @Option(names = "--ttl", paramLabel = "TIME", description = "Time to live, after which the message expires.")
    private Duration timeToLive = Duration.ZERO;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Message ID for deduplication. A second message with the same ID is rejected.")
    private String messageId = "";

    @Override
    public Integer call() throws IOException {
        int names = topic == null ? 1 : 0;
        if (words.size() != names + (file == null ? 1 : 0)) {
            throw new UsageException(
                    "specify one queue (or --topic TOPIC) and one message (or --file FILE, '-' for standard"
                            + " input)");
        }
        String name = topic == null ? words.get(0) : topic;
        Message message = (topic == null ? Message.to(name) : Message.toTopic(name))
                .body(body())
                .routingKey(routingKey)
                .group(group)
                .priority(priority)
                .delay(delay)
                .timeToLive(timeToLive)
                .messageId(messageId);
        for (Map.Entry<String, String> header : headers.entrySet()) {
            message = message.header(header.getKey(), header.getValue());
        }
        try (KvClient db = session.connect()) {
            long id = db.queues().send(message);
            session.output(Format.SIMPLE)
                    .one(new Row().text(topic == null ? "queue" : "topic", name).number("id", id), "message " + id);
            if (id != 0) {
                return ExitCode.OK;
            }
            session.console()
                    .note("kvctl: the message reached no queue and was discarded: topic " + name
                            + " has no binding for "
                            + (routingKey.isEmpty()
                                    ? "messages without a routing key"
                                    : "the routing key " + routingKey));
            session.console().note("  -> 'kvctl topic list' shows the topics with their bindings");
            return mandatory ? ExitCode.NO : ExitCode.OK;
        }
    }

    private Bytes body() throws IOException {
        String from = file;
        if (from == null) {
            return encoding.decode("BODY", words.get(words.size() - 1));
        }
        try (InputStream opened = open(from)) {
            // Read one byte more than the limit, so that an oversized message is rejected with an error that states the
            // limit.
            return Bytes.of(opened.readNBytes(Message.BODY_BYTES_MAX + 1));
        }
    }

    private InputStream open(String from) throws IOException {
        if (from.equals("-")) {
            return session.console().in();
        }
        Path path = session.resolve(Path.of(from));
        if (!Files.isRegularFile(path)) {
            throw UsageException.notAFile(path);
        }
        return Files.newInputStream(path);
    }
}
