package io.ratiskv.cli.command.queue;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.ExecProgram;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.output.RowSink;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.ReceivedMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "take",
        description = {
            "Consumes messages one at a time: prints each or runs a command for it, then acknowledges it.",
            "A message whose command fails is redelivered later and eventually becomes a dead letter."
                    + " If the output cannot be written, the message stays in the queue and kvctl exits with 6."
                    + " After Ctrl-C or SIGTERM the current message has 10 seconds to finish.",
            "A file is synced to the disk before each acknowledgement. A pipe gets only one message, because its reader"
                    + " could exit without using the others; use --exec for more."
        },
        footer = {
            "  kvctl queue take orders                                  wait for the next message",
            "  kvctl queue take orders --until-empty -o json >> saved   all messages that are ready",
            "  kvctl queue take orders --exec ./handle                  run until interrupted",
            "  kvctl queue take orders --until-empty --exec 'jq .id'"
        })
final class QueueTakeCommand extends SessionCommand {
    /** Interval for checking whether the queue is empty. A delivered message arrives much sooner. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** A delivery is extended each time this fraction (1/n) of the handler time has passed. */
    private static final int EXTENDED_AFTER = 3;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the queue.")
    private String name = "";

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Option(names = "--until-empty", description = "Exit when no message is ready.")
    private boolean untilEmpty;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Exit after N messages. Default: 1, or unlimited with --exec or --until-empty.")
    private @Nullable Long messages;

    @Option(
            names = "--exec",
            arity = "1..*",
            paramLabel = "CMD",
            description = "Run this command for each message instead of printing it; a single word is passed to 'sh"
                    + " -c'. The command receives the body on standard input, and RATISKV_MESSAGE_ID, _GROUP,"
                    + " _ROUTING_KEY, _FAILURES, _REVISION and _HEADERS (JSON) in its environment. Exit code 0"
                    + " acknowledges the message. Must be the last option.")
    private @Nullable List<String> exec;

    @Override
    public Integer call() throws InterruptedException {
        if (messages != null && messages < 1) {
            throw new UsageException("--messages must be 1 or more, is " + messages);
        }
        if (exec == null && limit() > 1 && session.console().outIsPipe()) {
            throw new UsageException(
                    "a pipe can lose messages after they are acknowledged, so none was taken; pass each"
                            + " to its reader with --exec CMD, redirect the output to a file, or take one with --messages 1");
        }
        try (KvClient db = session.connect();
                ShutdownSignal shutdown = new ShutdownSignal(() -> {})) {
            int code;
            // Closed before a signal ends the process: a prefetched message is released and counts no failure.
            try (Deliveries taken = db.queues().take(Consume.from(name))) {
                Duration handlerTime = db.queues()
                        .find(name)
                        .map(queue -> queue.spec().handlerTime())
                        .orElse(Duration.ofMinutes(1));
                code = takeAll(db, taken, handlerTime, shutdown);
            }
            return shutdown.endsWith(code);
        }
    }

    private long limit() {
        return messages != null ? messages : exec == null && !untilEmpty ? 1 : Long.MAX_VALUE;
    }

    private int takeAll(KvClient db, Deliveries taken, Duration handlerTime, ShutdownSignal shutdown)
            throws InterruptedException {
        long left = limit();
        boolean isDurable = exec == null && session.console().syncOut();
        long failed = 0;
        RowSink shown = session.output(Format.SIMPLE).live();
        while (left > 0 && !shutdown.isAsked()) {
            Optional<Delivery> next;
            try {
                next = taken.poll(POLL_INTERVAL);
            } catch (ClientClosedException closed) {
                return ExitCode.UNAVAILABLE;
            }
            if (next.isEmpty()) {
                if (untilEmpty && isEmpty(db)) {
                    left = 0;
                }
                continue;
            }
            left--;
            Delivery delivery = next.get();
            int code = process(delivery, shown, handlerTime);
            if (session.console().out().checkError()
                    || (isDurable && !session.console().syncOut())) {
                session.console()
                        .note("kvctl: standard output cannot be written (closed pipe or full disk); message "
                                + delivery.message().id() + " stays in queue " + name);
                delivery.release();
                return ExitCode.LOCAL;
            }
            if (exec == null) {
                delivery.done();
            } else if (!settle(delivery, code, shutdown.isAsked())) {
                failed++;
            }
        }
        // A signal is the normal end only of a run that has no other.
        boolean isCutShort = left > 0 && (untilEmpty || limit() != Long.MAX_VALUE);
        return failed == 0 && !isCutShort ? ExitCode.OK : ExitCode.NO;
    }

    private boolean isEmpty(KvClient db) {
        QueueInfo queue = db.queues().find(name).orElse(null);
        if (queue == null || queue.ready() == 0) {
            return true;
        }
        if (!awaitsRedrive(queue)) {
            return false;
        }
        session.console().note("messages that remain behind dead letters of their groups: " + queue.ready());
        return true;
    }

    /** The messages behind a dead letter that holds its group count as ready, but no consumer can get them. */
    private static boolean awaitsRedrive(QueueInfo queue) {
        return queue.heldGroups() > 0
                && queue.messages() == queue.ready()
                && queue.oldestReady().isZero();
    }

    private Row row(ReceivedMessage message) {
        Row row = new Row().bytes("body", message.body(), encoding.encoding());
        Format format = session.output(Format.SIMPLE).format();
        if (format == Format.SIMPLE) {
            return row;
        }
        Row details = row.number("id", message.id())
                .text("group", message.group())
                .number("failures", message.failures())
                .number("revision", message.revision())
                .json("headers", headers(message));
        // Scripts rely on the columns of the table.
        return format == Format.JSON && !message.routingKey().isEmpty()
                ? details.text("routingKey", message.routingKey())
                : details;
    }

    private static JsonValue headers(ReceivedMessage message) {
        Map<String, JsonValue> headers = new LinkedHashMap<>();
        message.sent().headers().forEach((name, value) -> headers.put(name, new JsonValue.Text(value)));
        return new JsonValue.Document(headers);
    }

    /**
     * Prints the message or runs the command. Either can take long (printing waits for a slow reader), so the delivery
     * is extended meanwhile.
     *
     * @return the command's exit code, or 0 if there is no command
     */
    private int process(Delivery delivery, RowSink shown, Duration handlerTime) throws InterruptedException {
        ReceivedMessage message = delivery.message();
        long millis = Math.max(1, handlerTime.toMillis() / EXTENDED_AFTER);
        ScheduledExecutorService extending = Executors.newSingleThreadScheduledExecutor();
        try {
            extending.scheduleAtFixedRate(
                    () -> delivery.async().extend(handlerTime), millis, millis, TimeUnit.MILLISECONDS);
            if (exec == null) {
                shown.row(row(message));
                return 0;
            }
            return new ExecProgram(session.console(), exec)
                    .run(environment(message), message.body().toArray());
        } finally {
            extending.shutdownNow();
        }
    }

    private static Map<String, String> environment(ReceivedMessage message) {
        Map<String, String> environment = new HashMap<>();
        environment.put("RATISKV_MESSAGE_ID", Long.toString(message.id()));
        environment.put("RATISKV_MESSAGE_GROUP", message.group().replace("\0", ""));
        environment.put("RATISKV_MESSAGE_ROUTING_KEY", message.routingKey().replace("\0", ""));
        environment.put("RATISKV_MESSAGE_FAILURES", Integer.toString(message.failures()));
        environment.put("RATISKV_MESSAGE_REVISION", Long.toString(message.revision()));
        environment.put("RATISKV_MESSAGE_HEADERS", headers(message).compact());
        return environment;
    }

    /**
     * Settles a message according to the exit code of its command. Returns whether it was acknowledged.
     *
     * @param isStopping whether kvctl is shutting down; Ctrl-C also terminates the command, which must not count as a
     *     failure of the message
     */
    private boolean settle(Delivery delivery, int code, boolean isStopping) {
        long id = delivery.message().id();
        try {
            if (code == 0) {
                delivery.done();
                return true;
            }
            session.console()
                    .note("the command exited with " + code + " for message " + id + "; it will be redelivered");
            if (isStopping) {
                delivery.release();
            } else {
                delivery.retry(Duration.ZERO, "the command exited with " + code);
            }
        } catch (ClientClosedException closed) {
            throw closed;
        } catch (KvException lost) {
            session.console().note("message " + id + " will be redelivered: " + lost.getMessage());
        }
        return false;
    }
}
