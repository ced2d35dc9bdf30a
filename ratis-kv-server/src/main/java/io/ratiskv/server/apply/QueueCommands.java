package io.ratiskv.server.apply;

import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.ConsumerResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueResponse;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.ReceiveRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SendResponse;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SettleResponse;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.NewMessage;
import io.ratiskv.server.queue.QueueChanges;
import io.ratiskv.server.queue.QueueRefusedException;
import io.ratiskv.server.queue.QueueSettings;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.queue.SentMessage;
import io.ratiskv.server.queue.Settlement;
import io.ratiskv.server.queue.Unrouted;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the queue operations of commands. A command's sends and settlements commit atomically with the rest of it.
 * After each command, messages are assigned to the consumers that have capacity. The assignments are added to the hash,
 * because no response contains them.
 */
final class QueueCommands {
    private final QueueTable queues;
    private final StoredHistories histories;
    private final LongPredicate leaseExists;
    private final IntSupplier storeFormat;
    private final LongSupplier user;
    private long nowMillis;
    private @Nullable QueueChanges running;

    /** @param user of the running command */
    QueueCommands(Tables tables, LongPredicate leaseExists, IntSupplier storeFormat, LongSupplier user) {
        this.user = user;
        this.storeFormat = storeFormat;
        this.queues = tables.queues();
        this.histories = tables.histories();
        this.leaseExists = leaseExists;
    }

    /** Starts an entry at this log time. */
    void beginEntry(long millis) {
        begin(millis);
        queues.beginEntry(storeFormat.getAsInt() >= LogFormat.BOUNDED_APPLY, millis);
    }

    /** Starts a command at this log time. */
    void begin(long millis) {
        nowMillis = millis;
        running = null;
        queues.useFormat(storeFormat.getAsInt());
    }

    void expire() {
        queues.expire(nowMillis);
    }

    void leaseEnded(long lease) {
        queues.leaseEnded(lease, nowMillis);
    }

    SendResponse send(SendRequest request) {
        if (request.getRequireBinding() && !request.getTopic().isEmpty()) {
            changes().requireBinding(request.getTopic());
        }
        SentMessage sent = changes()
                .send(new NewMessage(
                        request.getQueue(),
                        request.getTopic(),
                        request.getRoutingKey(),
                        request.getGroup(),
                        request.getPriority(),
                        request.getDelayMs(),
                        request.getTimeToLiveMs(),
                        request.getMessageId(),
                        request.toByteArray(),
                        sender()));
        return SendResponse.newBuilder()
                .setId(sent.id())
                .setQueues(sent.queues())
                .build();
    }

    /** Senders are recorded from log format 5 on. */
    private long sender() {
        long id = user.getAsLong();
        return id > Permissions.MEMBER && storeFormat.getAsInt() >= LogFormat.BOUNDED_APPLY ? id : Permissions.NOBODY;
    }

    SettleResponse settle(SettleRequest request) {
        changes().settle(request.getToken(), settlement(request));
        return SettleResponse.getDefaultInstance();
    }

    private static Settlement settlement(SettleRequest request) {
        return switch (request.getKind()) {
            case DONE -> Settlement.DONE;
            case RETRY -> Settlement.retry(request.getMillis(), request.getReason());
            case RELEASE -> Settlement.later(request.getMillis());
            case DEAD -> Settlement.dead(request.getReason());
            case EXTEND -> Settlement.extend(request.getMillis());
            case UNRECOGNIZED -> throw new IllegalStateException("an unknown kind is not valid");
        };
    }

    private QueueChanges changes() {
        QueueChanges changes = running;
        if (changes == null) {
            changes = queues.begin(nowMillis);
            running = changes;
        }
        return changes;
    }

    /** Checks that the queues have space for what the running command does. */
    void requireSpace() {
        if (running != null) {
            running.requireSpace();
        }
    }

    /** Commits the running command. */
    void commit(long revision) {
        if (running != null) {
            running.commit(revision);
        }
    }

    ConsumerResponse consumer(ConsumerRequest request) {
        long lease = queues.view().leaseOfConsumer(request.getId());
        if (lease != 0 && !leaseExists.test(lease)) {
            throw new Rejection(Rejections.leaseNotFound(lease)); // The consumer belongs to another user.
        }
        if (request.getPrefetch() == 0) {
            queues.close(request.getId(), nowMillis);
        } else if (!leaseExists.test(request.getLease())) {
            throw new Rejection(Rejections.leaseNotFound(request.getLease()));
        } else {
            queues.open(
                    request.getId(),
                    request.getQueue(),
                    request.getLease(),
                    request.getPrefetch(),
                    Math.max(1, request.getWorkers()),
                    request.getName(),
                    nowMillis);
        }
        return ConsumerResponse.getDefaultInstance();
    }

    /** @param owner of a new binding; see {@link AccessCommands#owner} */
    QueueResponse queue(QueueRequest request, long owner, RollingHash hash) {
        QueueResponse.Builder response = QueueResponse.newBuilder();
        switch (request.getChangeCase()) {
            case DEFINE -> {
                if (request.hasExpected()) {
                    requireSettings(request.getDefine().getName(), request.getExpected());
                }
                response.setCreated(define(request.getDefine(), request.getIfAbsent()));
            }
            case PAUSE -> queues.pause(request.getPause(), true);
            case RESUME -> queues.pause(request.getResume(), false);
            case PURGE -> moved(queues.purge(request.getPurge(), request.getFirstId(), request.getLastId()), response);
            case REDRIVE ->
                moved(
                        queues.redrive(request.getRedrive(), request.getFirstId(), request.getLastId(), nowMillis),
                        response);
            case DELETE ->
                moved(
                        queues.delete(request.getDelete(), request.getForce(), request.getWithDeadLetterQueue()),
                        response);
            case BIND -> response.setCreated(bind(request.getBind(), owner, hash));
            case UNBIND ->
                queues.unbind(
                        request.getUnbind().getTopic(),
                        request.getUnbind().getQueue(),
                        request.getUnbind().getPattern());
            case DEFINE_TOPIC -> response.setCreated(define(request.getDefineTopic(), hash));
            case RECEIVE -> response.setMessages(receive(request.getReceive(), hash));
            case ACCEPT_RESTORE -> {
                histories.accept();
                queues.resumeAll();
            }
            case CHANGE_NOT_SET -> throw new IllegalStateException("an empty change is not valid");
        }
        return response.build();
    }

    private boolean define(TopicSpec topic, RollingHash hash) {
        hash.add(topic.getName().hashCode());
        hash.add(topic.getUnroutedValue());
        return queues.defineTopic(
                topic.getName(),
                switch (topic.getUnrouted()) {
                    case REPORT -> Unrouted.REPORT;
                    case DISCARD -> Unrouted.DISCARD;
                    case REFUSE -> Unrouted.REFUSE;
                    case UNRECOGNIZED -> throw new IllegalStateException("an unknown definition is not valid");
                });
    }

    private int receive(ReceiveRequest request, RollingHash hash) {
        return queues.receive(
                request.getQueue(), request.getTokensList(), request.getTimeoutMs(), nowMillis, hash::add);
    }

    private boolean bind(TopicBinding binding, long owner, RollingHash hash) {
        if (owner != Permissions.NOBODY) {
            hash.add(owner);
        }
        return queues.bind(binding.getTopic(), binding.getQueue(), binding.getPattern(), owner);
    }

    private static void moved(QueueTable.Moved moved, QueueResponse.Builder response) {
        response.setMessages(moved.messages()).setNextId(moved.nextId());
    }

    private void requireSettings(String queue, QueueSpec expected) {
        QueueSettings known = queues.view().routes().settingsOf(queue);
        if (known == null || !QueueMessages.spec(known).equals(expected)) {
            throw new Rejection(Error.newBuilder()
                    .setCode(ErrorCode.CONFLICT)
                    .setMessage("the settings of queue " + queue + " have changed since they were read")
                    .build());
        }
    }

    private boolean define(QueueSpec spec, boolean ifAbsent) {
        QueueSettings known = queues.view().routes().settingsOf(spec.getName());
        if (spec.getLease() != 0 && (known == null || known.lease() != spec.getLease())) {
            if (!leaseExists.test(spec.getLease())) {
                throw new Rejection(Rejections.leaseNotFound(spec.getLease()));
            }
            if (known != null) {
                throw QueueRefusedException.otherLease(known);
            }
        }
        if (ifAbsent && known != null) {
            return false;
        }
        return queues.define(QueueDefinitions.settings(spec, known, storeFormat.getAsInt() >= LogFormat.BOUNDED_APPLY));
    }

    /** Gives consumers what they can take. */
    void handOut(RollingHash hash) {
        queues.handOut(nowMillis, hash::add);
    }
}
