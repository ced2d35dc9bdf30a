package io.ratiskv.server.space;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.Reserve;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Decides whether a leader proposes a command that adds messages to queues. Every member keeps all messages, so the
 * member with the lowest bound decides, even while it is down.
 *
 * <p>An admitted command reserves the messages and message ids that it can add, a topic's copies included, until its
 * entry has been applied. Applied and reserved messages together never exceed the bound.
 *
 * <p>Thread: {@link #admit} in log order; everything else from any thread.
 */
public final class MessageAdmission {
    public static final String SETTING = "queue.max-messages";

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final int own;
    private final QueueFacts queues;
    private final BacklogGuard backlogs;

    // Guarded by this: what proposed commands add.
    private final Map<String, Integer> bindsInFlight = new HashMap<>();
    private final Map<Long, Long> reservedByUser = new HashMap<>();
    private Growth reserved = Growth.NONE;

    /** As members reported them last. */
    private final Map<String, Integer> maxima = new ConcurrentHashMap<>();

    private volatile int least;

    /** The most that a command can add. Messages are negative if it settles more than it sends. */
    private record Growth(long messages, long ids) {
        static final Growth NONE = new Growth(0, 0);

        Growth plus(Growth other) {
            return new Growth(messages + other.messages, ids + other.ids);
        }

        Growth minus(Growth other) {
            return new Growth(messages - other.messages, ids - other.ids);
        }

        Growth max(Growth other) {
            return new Growth(Math.max(messages, other.messages), Math.max(ids, other.ids));
        }
    }

    /** @param own the messages that this member can hold */
    public MessageAdmission(int own, QueueFacts queues) {
        this.own = own;
        this.queues = queues;
        this.backlogs = new BacklogGuard(queues);
        this.least = own;
    }

    /** Records how many messages a member can hold. */
    public void received(String memberId, int messagesMax) {
        maxima.put(memberId, messagesMax);
    }

    /** Forgets all but these members. Called several times a second. */
    public void look(Collection<String> voters) {
        maxima.keySet().retainAll(voters);
        least = maxima.values().stream().reduce(own, Math::min);
    }

    /** What this member can hold. */
    public int own() {
        return own;
    }

    /** The maximum number of messages in all queues together. */
    public int max() {
        return least;
    }

    /** Why no more messages are taken, if so. */
    public Optional<Refusal> closed() {
        int limit = max();
        int held = queues.messages();
        return held < limit ? Optional.empty() : Optional.of(tooManyMessages(held, 0, limit));
    }

    /**
     * Reserves what the command can add, or refuses it. A command that adds no more messages than it settles needs no
     * room for messages: otherwise services that forward messages from queue to queue could never free any.
     */
    public Admission admit(Command command) {
        return switch (command.getBodyCase()) {
            case TXN, COMMIT -> admitSends(command);
            case QUEUE ->
                command.getQueue().hasBind()
                        ? admitBinding(command.getQueue().getBind().getTopic())
                        : Admission.Granted.FREE;
            default -> Admission.Granted.FREE;
        };
    }

    private synchronized Admission admitSends(Command command) {
        Function<SendRequest, List<String>> router = queues.router();
        // A settlement frees nothing for other commands until it is applied: it may be refused.
        Growth growth = growth(command.getTxn(), router)
                .plus(growth(command.getCommit().getWritesList(), router))
                .max(Growth.NONE);
        if (growth.equals(Growth.NONE)) {
            return Admission.Granted.FREE;
        }
        int limit = least;
        long messages = queues.messages() + reserved.messages();
        if (growth.messages() > 0 && messages + growth.messages() > limit) {
            return new Admission.Refused(tooManyMessages(messages, growth.messages(), limit));
        }
        Optional<Refusal> backlog = growth.messages() > 0
                ? backlogRefusal(command, growth.messages(), messages + growth.messages(), limit, router)
                : Optional.empty();
        if (backlog.isPresent()) {
            return new Admission.Refused(backlog.get());
        }
        long ids = queues.knownIds() + reserved.ids();
        if (growth.ids() > 0 && ids + growth.ids() > limit) {
            return new Admission.Refused(
                    outOfSpace(ids, growth.ids(), limit, "message ids", "have queues remember them for less time"));
        }
        reserved = reserved.plus(growth);
        long user = command.getUser();
        reserveFor(user, growth.messages());
        return granted(() -> {
            reserved = reserved.minus(growth);
            reserveFor(user, -growth.messages());
        });
    }

    private void reserveFor(long user, long messages) {
        if (user > Permissions.MEMBER && reservedByUser.merge(user, messages, Long::sum) == 0) {
            reservedByUser.remove(user);
        }
    }

    /**
     * Refuses with {@code OUT_OF_SPACE}: {@code QUEUE_FULL} would tell the client that no earlier attempt of the write
     * was applied.
     *
     * @param messages of all queues, if the command is applied
     */
    private Optional<Refusal> backlogRefusal(
            Command command, long added, long messages, int limit, Function<SendRequest, List<String>> router) {
        if (!Reserve.isReached(limit, messages)) {
            return Optional.empty();
        }
        Optional<String> reason = backlogs.largerThan(limit / 2, command, router)
                .map(queue -> "queue " + queue + " and its dead letters hold more than half of the " + limit
                        + " messages that " + SETTING + " allows, and the last tenth is reserved for other queues:"
                        + " consume or purge them");
        long user = command.getUser();
        long sent = queues.messagesSentBy(user) + reservedByUser.getOrDefault(user, 0L) + added;
        if (reason.isEmpty() && queues.isSubjectToReserve(user) && Reserve.excludes(limit, sent)) {
            reason = Optional.of(Reserve.reason(limit, "messages that " + SETTING + " allows")
                    + ": consume or purge the messages that it has sent");
        }
        return reason.map(text -> Refusal.of(ErrorCode.OUT_OF_SPACE, text)
                .field(SETTING)
                .limit(limit, messages)
                .retryAfter(RETRY_AFTER));
    }

    private synchronized Admission admitBinding(String topic) {
        bindsInFlight.merge(topic, 1, Integer::sum);
        return granted(() -> bindsInFlight.computeIfPresent(topic, (same, binds) -> binds == 1 ? null : binds - 1));
    }

    private Admission granted(Runnable release) {
        return new Admission.Granted(() -> {
            synchronized (this) {
                release.run();
            }
        });
    }

    private Growth growth(TxnRequest txn, Function<SendRequest, List<String>> router) {
        return growth(txn.getSuccessList(), router).max(growth(txn.getFailureList(), router));
    }

    private Growth growth(List<Operation> operations, Function<SendRequest, List<String>> router) {
        Growth sum = Growth.NONE;
        for (Operation operation : operations) {
            sum = sum.plus(
                    switch (operation.getOperationCase()) {
                        case SEND -> growth(operation.getSend(), router);
                        case SETTLE ->
                            operation.getSettle().getKind() == SettleRequest.Kind.DONE
                                    ? new Growth(-1, 0)
                                    : Growth.NONE;
                        case TXN -> growth(operation.getTxn(), router);
                        case PUT, ADD, DELETE_RANGE, RANGE, OPERATION_NOT_SET -> Growth.NONE;
                    });
        }
        return sum;
    }

    private Growth growth(SendRequest send, Function<SendRequest, List<String>> router) {
        long copies = (long) router.apply(send).size() + bindsInFlight.getOrDefault(send.getTopic(), 0);
        return new Growth(copies, send.getMessageId().isEmpty() ? 0 : copies);
    }

    private static Refusal tooManyMessages(long held, long added, int limit) {
        return outOfSpace(held, added, limit, "messages", "consume or purge some");
    }

    private static Refusal outOfSpace(long held, long added, int limit, String what, String remedy) {
        return Refusal.of(
                        ErrorCode.OUT_OF_SPACE,
                        "the queues hold " + held + " " + what + (added == 0 ? "" : ", this write would add " + added)
                                + ", and "
                                + SETTING + " allows " + limit + ": "
                                + (added > limit ? "send fewer messages in one commit" : remedy)
                                + ", or raise it on every member")
                .field(SETTING)
                .limit(limit, held + added)
                .retryAfter(RETRY_AFTER);
    }
}
