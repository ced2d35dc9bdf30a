package io.ratiskv.cli.command.queue;

import static java.util.Objects.requireNonNullElse;

import io.ratiskv.cli.command.common.ConnectedCommand;
import io.ratiskv.cli.command.common.SizeConverter;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueSpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "define",
        description =
                "Creates a queue and its dead-letter queue, or changes the given settings of an existing" + " queue.",
        footer = {
            "  kvctl queue define orders",
            "  kvctl queue define orders --messages-max 100000 --failures-max 3",
            "  kvctl queue define orders --handler-time 1h     allow handlers an hour per message",
            "  kvctl queue define orders --backoff 5s --backoff-max 1h --backoff-multiplier 3",
            "  kvctl queue define orders.dead --ttl 14d        dead letters are deleted after 14 days",
            "  kvctl queue define orders.dead --messages-max 50000 --when-full oldest-deleted"
        })
final class QueueDefineCommand extends ConnectedCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the queue.")
    private String name = "";

    @Option(names = "--messages-max", paramLabel = "N", description = "Maximum number of messages. Default: 1000000.")
    private @Nullable Integer messagesMax;

    @Option(
            names = "--bytes-max",
            paramLabel = "SIZE",
            converter = SizeConverter.class,
            description = "Maximum total size of the messages. Default: 1GiB.")
    private @Nullable Long bytesMax;

    @Option(
            names = "--failures-max",
            paramLabel = "N",
            description = "Number of failures after which a message becomes a dead letter. Default: 10.")
    private @Nullable Integer failuresMax;

    @Option(
            names = "--handler-time",
            paramLabel = "TIME",
            description = "How long a consumer may hold a message before the delivery counts as failed. Default: 10m.")
    private @Nullable Duration handlerTime;

    @Option(
            names = "--dedupe-time",
            paramLabel = "TIME",
            description = "How long message IDs are remembered for rejecting duplicates. Default: 10m.")
    private @Nullable Duration dedupeTime;

    @Option(
            names = "--dead-letters",
            paramLabel = "QUEUE",
            description = "Name of the dead-letter queue. Default: NAME.dead.")
    private @Nullable String deadLetters;

    @Option(
            names = "--keep-expired",
            description = "Move expired messages to the dead-letter queue instead of deleting them.")
    private boolean keepExpired;

    @Option(names = "--no-keep-expired", description = "Delete expired messages. This is the default.")
    private boolean deleteExpired;

    @Option(
            names = "--hold-groups",
            description = "When a message becomes a dead letter, block the rest of its group until it is redriven"
                    + " or deleted. This is the default.")
    private boolean holdGroups;

    @Option(names = "--no-hold-groups", description = "Let the later messages of a group overtake its dead letter.")
    private boolean continueGroups;

    @Option(
            names = "--when-full",
            paramLabel = "WHAT",
            description = "What to do when the queue is full: reject the new message (refuse), or make room by"
                    + " dead-lettering (oldest-dead) or deleting (oldest-deleted) the oldest messages that no"
                    + " consumer holds. Default: refuse.")
    private @Nullable String whenFull;

    @Option(
            names = "--backoff",
            paramLabel = "TIME",
            description = "Delay after a message's first failure. Default: 1s.")
    private @Nullable Duration backoff;

    @Option(names = "--backoff-max", paramLabel = "TIME", description = "Longest delay after a failure. Default: 5m.")
    private @Nullable Duration backoffMax;

    @Option(
            names = "--backoff-multiplier",
            paramLabel = "N",
            description = "Factor by which the delay grows with each failure, 1 to 100. Default: 2.")
    private @Nullable Double backoffMultiplier;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Time to live for new messages that do not have their own; 0s means unlimited. Default:"
                    + " unlimited.")
    private @Nullable Duration timeToLive;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            description = "Delete the new queue, with its messages, when this lease ends.")
    private @Nullable Long lease;

    @Option(
            names = "--if-absent",
            description =
                    "Leave an existing queue unchanged, and fail if it lacks a given setting that protects messages.")
    private boolean ifAbsent;

    @Override
    protected int run(KvClient db) {
        if ((keepExpired && deleteExpired) || (holdGroups && continueGroups)) {
            throw new UsageException("an option and its opposite with --no- exclude each other; pass only one");
        }
        QueueSpec spec = stated(db);
        boolean isNew = ifAbsent ? db.queues().declare(spec) : db.queues().define(spec);
        Row row = new Row().text("queue", name).flag("created", isNew);
        session.output(Format.SIMPLE).one(row, (isNew ? "created " : ifAbsent ? "unchanged " : "changed ") + name);
        return ExitCode.OK;
    }

    private QueueSpec stated(KvClient db) {
        QueueSpec spec = QueueSpec.of(name);
        spec = lease == null ? spec : spec.withLease(lease);
        spec = messagesMax == null ? spec : spec.messagesMax(messagesMax);
        spec = bytesMax == null ? spec : spec.bytesMax(bytesMax);
        spec = failuresMax == null ? spec : spec.failuresMax(failuresMax);
        spec = handlerTime == null ? spec : spec.handlerTime(handlerTime);
        spec = dedupeTime == null ? spec : spec.dedupeTime(dedupeTime);
        spec = deadLetters == null ? spec : spec.deadLetterQueue(deadLetters);
        spec = keepExpired || deleteExpired ? spec.keepingExpired(keepExpired) : spec;
        spec = holdGroups || continueGroups ? spec.holdingGroups(holdGroups) : spec;
        spec = timeToLive == null ? spec : spec.timeToLive(timeToLive);
        spec = backoff == null && backoffMax == null && backoffMultiplier == null ? spec : withBackoff(spec, db);
        return whenFull == null ? spec : spec.overflow(overflow(whenFull));
    }

    private QueueSpec withBackoff(QueueSpec spec, KvClient db) {
        QueueSpec.Backoff before = db.queues()
                .find(name)
                .map(QueueInfo::spec)
                .flatMap(QueueSpec::backoff)
                .filter(_ -> !ifAbsent)
                .orElse(QueueSpec.Backoff.DEFAULT);
        return spec.backoff(
                requireNonNullElse(backoff, before.first()),
                requireNonNullElse(backoffMax, before.max()),
                requireNonNullElse(backoffMultiplier, before.multiplier()));
    }

    private static QueueSpec.Overflow overflow(String typed) {
        return switch (typed) {
            case "refuse" -> QueueSpec.Overflow.REFUSE;
            case "oldest-dead" -> QueueSpec.Overflow.OLDEST_DEAD;
            case "oldest-deleted" -> QueueSpec.Overflow.OLDEST_DELETED;
            default ->
                throw new UsageException(
                        "--when-full must be refuse, oldest-dead or oldest-deleted, not '" + typed + "'");
        };
    }
}
