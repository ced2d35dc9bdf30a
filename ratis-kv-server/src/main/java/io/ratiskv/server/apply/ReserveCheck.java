package io.ratiskv.server.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.Reserve;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.lease.FenceTable;
import io.ratiskv.server.lease.ProtectedRange;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.queue.QueueBounds;
import io.ratiskv.server.queue.QueueSettings;
import io.ratiskv.server.queue.QueueView;
import io.ratiskv.server.queue.Unrouted;
import io.ratiskv.server.work.EntryWork;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies the {@link Reserve} to the fixed limits of the replicated state, from log format 5 on. A user holds the
 * queues that it may manage with their topics and patterns, the protected ranges that it may write, and the consumers
 * of its leases. These are counted only when a command reaches into the reserve.
 */
final class ReserveCheck {
    private final Tables tables;
    private final QueueView queues;
    private final IntSupplier storeFormat;

    ReserveCheck(Tables tables, IntSupplier storeFormat) {
        this.tables = tables;
        this.queues = tables.queues().view();
        this.storeFormat = storeFormat;
    }

    /** @throws Rejection if the command would take what is reserved for other users */
    void check(Command command) {
        long user = command.getUser();
        if (!(command.hasQueue() || command.hasProtect() || command.hasConsumer())
                || storeFormat.getAsInt() < LogFormat.BOUNDED_APPLY
                || !permissions().isSubjectToReserve(user)) {
            return;
        }
        if (command.hasProtect()) {
            protect(command.getProtect(), user);
        } else if (command.hasConsumer()) {
            consume(command.getConsumer(), user);
        } else if (command.getQueue().hasDefine()) {
            define(command.getQueue().getDefine(), command.getQueue().getIfAbsent(), user);
        } else if (command.getQueue().hasBind()) {
            bind(command.getQueue().getBind(), user);
        } else if (command.getQueue().hasDefineTopic()) {
            define(command.getQueue().getDefineTopic(), user);
        }
    }

    private void protect(ProtectRequest request, long user) {
        byte[] key = request.getKey().toByteArray();
        byte[] end = request.getRangeEnd().toByteArray();
        List<ProtectedRange> all = tables.fences().list();
        if (request.getRemove()
                || all.stream().anyMatch(one -> Arrays.equals(one.key(), key) && Arrays.equals(one.rangeEnd(), end))) {
            return;
        }
        Predicate<ProtectedRange> isOwn =
                one -> permissions().grants(user, Verb.WRITE, KeyInterval.of(one.key(), one.rangeEnd()));
        new Limit(ErrorCode.TOO_MANY_PROTECTED, "protected ranges", FenceTable.RANGES_MAX)
                .require(1, all.size(), () -> all.stream().filter(isOwn).count());
        new Limit(ErrorCode.TOO_MANY_PROTECTED, "bytes of protected ranges", FenceTable.RANGE_BYTES_MAX)
                .require(
                        key.length + (long) end.length,
                        bytesOf(all.stream()),
                        () -> bytesOf(all.stream().filter(isOwn)));
    }

    private static long bytesOf(Stream<ProtectedRange> ranges) {
        return ranges.mapToLong(one -> one.key().length + (long) one.rangeEnd().length)
                .sum();
    }

    private void consume(ConsumerRequest request, long user) {
        if (request.getPrefetch() > 0 && !queues.isConsumer(request.getId())) {
            new Limit(ErrorCode.TOO_MANY_IN_QUEUES, "consumers", QueueBounds.consumersMax(storeFormat.getAsInt()))
                    .require(
                            1,
                            queues.consumerCount(),
                            () -> queues.countConsumers(lease -> tables.leases().ownerOf(lease) == user));
        }
    }

    /** Another definition of an existing queue can create a dead-letter queue too. */
    private void define(QueueSpec spec, boolean ifAbsent, long user) {
        QueueSettings known = queues.routes().settingsOf(spec.getName());
        if (known != null && ifAbsent) {
            return;
        }
        QueueSettings settings = QueueDefinitions.settings(spec, known, true);
        boolean addsLetters =
                !settings.holdsDeadLetters() && queues.routes().settingsOf(settings.deadLetterQueue()) == null;
        new Limit(ErrorCode.TOO_MANY_IN_QUEUES, "queues", QueueBounds.queuesMax(storeFormat.getAsInt()))
                .require(
                        (known == null ? 1 : 0) + (addsLetters ? 1 : 0),
                        queues.queueCount(),
                        () -> queues.countQueues(managedBy(user)));
    }

    private void define(TopicSpec topic, long user) {
        if (topic.getUnrouted() != TopicSpec.Unrouted.REPORT && queues.unroutedOf(topic.getName()) == Unrouted.REPORT) {
            List<String> defined = queues.definedTopicsAfter("", QueueBounds.TOPICS_MAX);
            new Limit(ErrorCode.TOO_MANY_IN_QUEUES, "definitions of topics", QueueBounds.TOPICS_MAX)
                    .require(
                            1,
                            defined.size(),
                            () -> defined.stream().filter(managedBy(user)).count());
        }
    }

    private void bind(TopicBinding binding, long user) {
        if (!queues.isTopic(binding.getTopic())) {
            new Limit(ErrorCode.TOO_MANY_IN_QUEUES, "topics", QueueBounds.TOPICS_MAX)
                    .require(1, queues.topicCount(), () -> queues.countTopics(managedBy(user)));
        }
        String pattern = binding.getPattern();
        boolean filters = !pattern.isEmpty() && !pattern.equals("#");
        if (filters
                && !queues.patternsOf(binding.getTopic(), binding.getQueue()).contains(pattern)) {
            new Limit(ErrorCode.TOO_MANY_IN_QUEUES, "patterns", QueueBounds.patternsMax(storeFormat.getAsInt()))
                    .require(1, queues.patternCount(), () -> queues.countPatterns(managedBy(user)));
        }
    }

    private Predicate<String> managedBy(long user) {
        Permissions now = permissions();
        return queue -> now.grants(user, Verb.MANAGE, KeyInterval.single(queue.getBytes(UTF_8)));
    }

    private Permissions permissions() {
        return tables.access().permissions();
    }

    private final class Limit {
        private final ErrorCode code;
        private final String what;
        private final long max;

        Limit(ErrorCode code, String what, long max) {
            this.code = code;
            this.what = what;
            this.max = max;
        }

        void require(long added, long total, LongSupplier own) {
            if (added <= 0 || !Reserve.isReached(max, total + added)) {
                return;
            }
            // Counting passes over all of them, and leaves no time for a further command.
            tables.work().charge(EntryWork.SHARE);
            if (Reserve.excludes(max, own.getAsLong() + added)) {
                throw new Rejection(Error.newBuilder()
                        .setCode(code)
                        .setField(what)
                        .setLimit(max)
                        .setMessage(Reserve.reason(max, what + " of the cluster") + ": remove some first")
                        .build());
            }
        }
    }
}
