package io.ratiskv.cli.command.queue;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Unrouted;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "topic",
        description =
                "Manages topics. Each queue that is bound to a topic receives a copy of the messages sent" + " to it.",
        footer = {
            "  kvctl topic bind prices shop              queue shop receives new messages of topic prices",
            "  kvctl topic bind events mail 'order.*'    only messages whose routing key matches",
            "  kvctl queue send --topic prices '{\"sku\":7}'",
            "  kvctl topic list"
        },
        subcommands = {
            TopicCommand.Bind.class,
            TopicCommand.Unbind.class,
            TopicCommand.Define.class,
            TopicCommand.Definitions.class,
            TopicCommand.ListAll.class
        })
public final class TopicCommand extends CommandGroup {
    static Row row(Binding binding) {
        return new Row()
                .text("topic", binding.topic())
                .text("queue", binding.queue())
                .text("pattern", binding.pattern());
    }

    /** Base class of the commands that take a topic, a queue and an optional pattern. */
    abstract static class OfTwo extends SessionCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
        String topic = "";

        @Parameters(index = "1", paramLabel = "QUEUE", description = "The queue.")
        String queue = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "PATTERN",
                description = "Routing key pattern: dot-separated words, where * matches one word and # any number of"
                        + " words.")
        @Nullable
        String pattern;

        /** Runs the command and returns the words that precede the queue's name in the confirmation. */
        abstract String run(Queues queues);

        @Override
        public final Integer call() {
            try (KvClient db = session.connect()) {
                String did = run(db.queues());
                Row row = new Row().text("topic", topic).text("queue", queue);
                session.output(Format.SIMPLE).one(row, did + " " + queue);
                return ExitCode.OK;
            }
        }
    }

    @Command(
            name = "bind",
            description = "Binds a queue to a topic. The queue receives a copy of every new message, or of those"
                    + " that match the pattern.",
            footer = {"  kvctl topic bind prices shop", "  kvctl topic bind events mail 'order.#'"})
    static final class Bind extends OfTwo {
        @Override
        String run(Queues queues) {
            boolean isNew = pattern == null ? queues.bind(topic, queue) : queues.bind(topic, queue, pattern);
            if (!isNew) {
                noteOwner(queues, new Binding(topic, queue, pattern == null ? "#" : pattern));
            }
            return isNew ? "bound" : "already bound:";
        }

        /** An administrator who repeats a service's binding becomes its owner. */
        private void noteOwner(Queues queues, Binding binding) {
            try {
                BindingOwner owner = queues.bindingOwners().get(binding);
                if (owner != null && owner.kind() == BindingOwner.Kind.ADMINISTRATOR) {
                    session.console()
                            .note("the binding belongs to the administrators, even if a service has declared it; if"
                                    + " you use 'kvctl apply', list it in the file, or the next run may remove it");
                }
            } catch (KvException e) {
                session.console().note("the binding exists, but its owner could not be read: " + e.getMessage());
            }
        }
    }

    @Command(
            name = "unbind",
            description = "Removes one binding of a queue to a topic, or all of them if no pattern is given.",
            footer = {"  kvctl topic unbind prices shop"})
    static final class Unbind extends OfTwo {
        @Override
        String run(Queues queues) {
            if (pattern == null) {
                queues.unbind(topic, queue);
            } else {
                queues.unbind(topic, queue, pattern);
            }
            return "unbound";
        }
    }

    @Command(
            name = "define",
            description = "Sets what a topic does with the messages that match no binding.",
            footer = {"  kvctl topic define orders --unrouted refuse"})
    static final class Define extends ConnectedCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic.")
        private String topic = "";

        @Option(
                names = "--unrouted",
                required = true,
                paramLabel = "ACTION",
                description = "refuse: reject the message with the rest of its transaction. discard: only count it."
                        + " report: discard it and raise an alert, but reject it if the topic has no binding at all, as"
                        + " without a definition.")
        private Unrouted unrouted = Unrouted.REPORT;

        @Override
        protected int run(KvClient db) {
            db.queues().defineTopic(topic, unrouted);
            session.output(Format.SIMPLE).one(definition(topic, unrouted), "defined " + topic);
            return ExitCode.OK;
        }
    }

    private static Row definition(String topic, Unrouted unrouted) {
        return new Row().text("topic", topic).text("unrouted", unrouted.name().toLowerCase(Locale.ROOT));
    }

    @Command(name = "definitions", description = "Lists the topics that refuse messages or discard them on purpose.")
    static final class Definitions extends ConnectedCommand {
        @Override
        protected int run(KvClient db) {
            List<Row> rows = db.queues().topicDefinitions().entrySet().stream()
                    .map(topic -> definition(topic.getKey(), topic.getValue()))
                    .toList();
            list(session, "definitions", rows, "no topic has a definition");
            return ExitCode.OK;
        }
    }

    @Command(
            name = "list",
            description = "Lists all topics with their queues and patterns.",
            footer = {"  kvctl topic list"})
    static final class ListAll extends ConnectedCommand {
        @Override
        protected int run(KvClient db) {
            List<Row> bindings =
                    db.queues().bindings().stream().map(TopicCommand::row).toList();
            list(session, "bindings", bindings, "there are no topics");
            return ExitCode.OK;
        }
    }
}
