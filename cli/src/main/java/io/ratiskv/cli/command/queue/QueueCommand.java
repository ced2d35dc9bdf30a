package io.ratiskv.cli.command.queue;

import static java.util.stream.Collectors.toCollection;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.protocol.units.Units;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "queue",
        description = "Manages queues, whose messages can be committed atomically with keys.",
        footer = {
            "  kvctl queue define orders                    create it and its dead-letter queue" + " orders.dead",
            "  kvctl queue send orders 'order 7'",
            "  kvctl queue take orders --exec ./handle      run a command for each message",
            "  kvctl queue list",
            "  kvctl queue redrive orders.dead              return dead letters to their original queues"
        },
        subcommands = {
            QueueDefineCommand.class,
            QueueCommand.ListAll.class,
            QueueShowCommand.class,
            QueuePeekCommand.class,
            QueueSendCommand.class,
            QueueTakeCommand.class,
            QueueCommand.Pause.class,
            QueueCommand.Resume.class,
            QueueCommand.Purge.class,
            QueueCommand.Redrive.class,
            QueueCommand.DeleteIt.class
        })
public final class QueueCommand extends CommandGroup {
    static Row row(QueueInfo queue) {
        return new Row()
                .text("queue", queue.name())
                .number("ready", queue.ready())
                .number("delayed", queue.delayed())
                .number("held", queue.held())
                .number("consumers", queue.consumers())
                .number("oldest", queue.oldestReady().toMillis(), Units.time(queue.oldestReady()))
                .number("bytes", queue.bytes(), Units.bytes(queue.bytes()))
                .flag("paused", queue.paused());
    }

    /** Base class of the commands that act on one queue. */
    abstract static class OfOne extends ConnectedCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the queue.")
        String name = "";

        abstract int run(Queues queues);

        @Override
        protected final int run(KvClient db) {
            return run(db.queues());
        }

        /** Prints a confirmation. */
        int did(String what) {
            session.output(Format.SIMPLE).one(new Row().text("queue", name), what + " " + name);
            return ExitCode.OK;
        }

        /** Prints the number of affected messages and returns exit code 1 if there were none. */
        int did(String what, long messages) {
            Row row = new Row().text("queue", name).number("messages", messages);
            session.output(Format.SIMPLE).one(row, what + " " + messages + (messages == 1 ? " message" : " messages"));
            return messages > 0 ? ExitCode.OK : ExitCode.NO;
        }
    }

    @Command(
            name = "list",
            description = "Lists all queues, ordered by name.",
            footer = {"  kvctl queue list", "  kvctl queue list -o json"})
    static final class ListAll extends ConnectedCommand {
        @Override
        protected int run(KvClient db) {
            List<QueueInfo> queues = db.queues().list();
            list(session, "queues", queues.stream().map(QueueCommand::row).toList(), "there are no queues");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "pause",
            description = "Pauses delivery until the queue is resumed. The queue still accepts messages.",
            footer = {"  kvctl queue pause orders"})
    static final class Pause extends OfOne {
        @Override
        int run(Queues queues) {
            queues.pause(name);
            return did("paused");
        }
    }

    @Command(
            name = "resume",
            description = "Resumes delivery from a paused queue.",
            footer = {"  kvctl queue resume orders"})
    static final class Resume extends OfOne {
        @Override
        int run(Queues queues) {
            queues.resume(name);
            return did("resumed");
        }
    }

    /** The option that selects a single message. */
    static final class One {
        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "Only the message with this ID, as shown by 'kvctl queue peek'.")
        private @Nullable Long id;
    }

    @Command(
            name = "purge",
            description = "Deletes all messages that are not held by a consumer. Exits with 1 if there were none.",
            footer = {"  kvctl queue purge orders.dead", "  kvctl queue purge orders.dead --id 17"})
    static final class Purge extends OfOne {
        @Mixin
        private One one = new One();

        @Override
        int run(Queues queues) {
            return did("deleted", one.id == null ? queues.purge(name) : queues.purge(name, one.id) ? 1 : 0);
        }
    }

    @Command(
            name = "redrive",
            description = "Returns dead letters to their original queues and positions, and resets their failure"
                    + " counts. Exits with 1 if there were none.",
            footer = {"  kvctl queue redrive orders.dead", "  kvctl queue redrive orders.dead --id 17"})
    static final class Redrive extends OfOne {
        private static final int PAGE = 1000;

        @Mixin
        private One one = new One();

        @Override
        int run(Queues queues) {
            Optional<String> warning = orderWarning(queues);
            long moved = one.id == null ? queues.redrive(name) : queues.redrive(name, one.id) ? 1 : 0;
            if (moved > 0) {
                warning.ifPresent(session.console()::note);
            }
            return did("sent back", moved);
        }

        /** Reads only the first page of dead letters, because their queue can be large. */
        private Optional<String> orderWarning(Queues queues) {
            List<QueuedMessage> letters;
            try {
                letters = one.id == null ? queues.peek(name, 0, PAGE) : queues.peek(name, Math.max(1, one.id) - 1, 1);
            } catch (PermissionDeniedException denied) {
                return Optional.of("the order of groups was not checked: " + denied.getMessage());
            }
            Set<String> unordered = letters.stream()
                    .map(QueuedMessage::sent)
                    .filter(message -> !message.group().isEmpty())
                    .map(Message::queue)
                    .collect(toCollection(TreeSet::new));
            if (!unordered.isEmpty()) {
                queues.list().stream()
                        .filter(queue -> queue.spec().holdsGroups())
                        .forEach(queue -> unordered.remove(queue.name()));
            }
            return unordered.isEmpty()
                    ? Optional.empty()
                    : Optional.of("warning: in " + String.join(", ", unordered) + ", later messages of their groups may"
                            + " have overtaken the redriven ones; if order matters, check their effects, and use"
                            + " 'kvctl queue define' with --hold-groups");
        }
    }

    @Command(
            name = "delete",
            description = "Deletes an empty queue. By default, its dead-letter queue is kept.",
            footer = {"  kvctl queue delete orders", "  kvctl queue delete orders --with-messages"})
    static final class DeleteIt extends OfOne {
        @Option(
                names = "--with-messages",
                description = "Delete the queue even if it has messages, including those held by consumers.")
        private boolean withMessages;

        @Option(
                names = "--with-dead-letter-queue",
                description =
                        "Delete its dead-letter queue too, unless another queue uses it or it has one of its own.")
        private boolean withDeadLetterQueue;

        @Override
        int run(Queues queues) {
            if (withDeadLetterQueue) {
                queues.deleteWithDeadLetterQueue(name, withMessages);
            } else if (withMessages) {
                queues.deleteWithMessages(name);
            } else {
                queues.delete(name);
            }
            return did("deleted");
        }
    }
}
