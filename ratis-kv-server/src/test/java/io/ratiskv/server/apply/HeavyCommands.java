package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static io.ratiskv.server.apply.Requests.bytes;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.CloseSessionRequest;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec.Overflow;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Generates a state in which much can be touched, and for each kind of command the requests that touch the most. The
 * switches have no default, so a new kind of command, operation or change of a queue does not compile until it has
 * such a request.
 */
final class HeavyCommands {
    private static final int QUEUES = 24;
    private static final int LEASES = 24;
    private static final int QUEUE_BYTES = 8 * 1024;
    private static final int MESSAGES = 300;

    /** Keys with a common prefix, which together exceed the budget. */
    private record Keys(String prefix, int count, int keyBytes, int valueBytes, long ttlMillis) {
        ByteString key(int number) {
            return bytes(prefix + (100_000 + number % count) + "x".repeat(keyBytes));
        }
    }

    private final Random random;
    private final List<Keys> keys;
    private long firstRevision;
    private int fresh;

    HeavyCommands(long seed) {
        random = new Random(seed);
        keys = List.of(
                new Keys("short/", 8_000 + random.nextInt(4_000), 0, 8, 0),
                new Keys("long/", 400 + random.nextInt(400), 8_000, 0, 0),
                new Keys("large/", 60 + random.nextInt(60), 0, 100_000, 0),
                new Keys("expiring/", 600, 8_000, 0, 1_000));
    }

    /** The commands that build the state. Each of them fits into an entry of log format 8. */
    List<Command> state() {
        List<Command> all = new ArrayList<>();
        all.add(access(AccessRequest.newBuilder().setBegin(true)));
        for (Keys some : keys) {
            all.add(commit(each(some.count(), i -> put(some.key(i), some.valueBytes(), 0, some.ttlMillis()))));
        }
        for (int lease = 1; lease <= LEASES; lease++) {
            int id = lease;
            all.add(grant(id, id % 2 == 0 ? 1_000 : 3_600_000));
            all.add(commit(each(100, i -> put(bytes("leased/" + id + "/" + i), 2_000, id, 0))));
        }
        all.add(define(spec("letters").setOverflow(Overflow.OLDEST_DELETED).setBytesMax(QUEUE_BYTES)));
        for (int q = 0; q < QUEUES; q++) {
            all.add(define(spec("q" + q)
                    .setBytesMax(QUEUE_BYTES)
                    .setDeadLetterQueue("letters")
                    .setOverflow(q % 2 == 0 ? Overflow.OLDEST_DELETED : Overflow.OLDEST_DEAD)));
            all.add(define(spec("plain" + q).setLease(q % 4 == 0 ? 1 + q : 0)));
            all.add(bind("evicting", "q" + q, ""));
            all.add(bind("plain", "plain" + q, ""));
        }
        for (int i = 0; i < 200; i++) {
            all.add(bind("patterns", "plain1", "#.a." + i + ".#"));
            all.add(Requests.open("client" + i, 1));
        }
        all.add(commit(each(MESSAGES, i -> send(toTopic("evicting", 1)))));
        all.add(commit(each(MESSAGES, i -> send(toTopic("plain", 1).setTimeToLiveMs(i % 2 * 1_000L)))));
        return all.stream().map(HeavyCommands::asMember).toList();
    }

    /** @param revision that of the state which {@link #state} has built */
    void beginAt(long revision) {
        firstRevision = revision;
    }

    /** Names every kind of command, of operation in a transaction, and of change of a queue. */
    static List<Enum<?>> kinds() {
        List<Enum<?>> kinds = new ArrayList<>(Arrays.asList(Command.BodyCase.values()));
        kinds.addAll(Arrays.asList(Operation.OperationCase.values()));
        kinds.addAll(Arrays.asList(QueueRequest.ChangeCase.values()));
        return kinds;
    }

    Command next(Enum<?> kind) {
        return asMember(
                switch (kind) {
                    case Command.BodyCase body -> command(body);
                    case Operation.OperationCase operation -> nested(operation);
                    case QueueRequest.ChangeCase change -> queue(change);
                    default -> throw new IllegalArgumentException(kind.name());
                });
    }

    private Command command(Command.BodyCase kind) {
        Keys some = pick(keys);
        int lease = 1 + random.nextInt(LEASES);
        Command.Builder command = Command.newBuilder();
        return switch (kind) {
            case PUT ->
                command.setPut(PutRequest.newBuilder()
                                .setKey(some.key(fresh++))
                                .setIgnoreValue(true)
                                .setPrevKv(true))
                        .build();
            case DELETE_RANGE -> command.setDeleteRange(deleteAll(some)).build();
            case TXN ->
                command.setTxn(TxnRequest.newBuilder()
                                .addAllCompare(each(
                                        1 + random.nextInt(8),
                                        i -> Compare.newBuilder()
                                                .setKey(bytes(some.prefix()))
                                                .setRangeEnd(end(some))
                                                .setResult(Compare.Result.GREATER)
                                                .build())))
                        .build();
            case COMMIT ->
                command.setCommit(CommitRequest.newBuilder()
                                .setReadRevision(random.nextBoolean() ? firstRevision : 5)
                                .addAllReads(each(
                                        random.nextInt(2) * (1 + random.nextInt(8)),
                                        i -> KeyRange.newBuilder()
                                                .setKey(bytes(some.prefix()))
                                                .setRangeEnd(end(some))
                                                .build()))
                                .addWrites(send(toTopic("evicting", QUEUE_BYTES - 100))))
                        .build();
            case COMPACT ->
                command.setCompact(CompactRequest.newBuilder().setRevision(2)).build();
            case OPEN_SESSION -> Requests.open("client" + random.nextInt(400), 2);
            case CLOSE_SESSION ->
                command.setCloseSession(CloseSessionRequest.newBuilder()
                                .setSessionId(1 + random.nextInt(200))
                                .setIncarnation(9))
                        .build();
            case LEASE_GRANT -> grant(0, 1_000);
            case LEASE_KEEP_ALIVE ->
                command.setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().addAllIds(each(500, i -> 1L + i % LEASES)))
                        .build();
            case LEASE_REVOKE -> QueueRequests.revoke(lease);
            case PROTECT ->
                command.setProtect(ProtectRequest.newBuilder().setKey(bytes("fenced/" + fresh++)))
                        .build();
            case CONSUMER -> consumer(1 + random.nextInt(8), plain(), lease | 1, random.nextInt(2) * MESSAGES);
            case QUEUE -> queue(pick(Arrays.asList(QueueRequest.ChangeCase.values())));
            case ACCESS ->
                access(AccessRequest.newBuilder()
                        .setAddUser(NewUser.newBuilder().setName("user" + fresh++)));
            case DENIED ->
                command.setDenied(Error.newBuilder().setCode(ErrorCode.PERMISSION_DENIED))
                        .build();
            case BODY_NOT_SET -> command.build();
        };
    }

    /** Two levels of transactions, whose innermost operations are all of one kind. */
    private Command nested(Operation.OperationCase kind) {
        Keys some = pick(keys);
        int width = pick(List.of(1, 4, 24));
        int variant = random.nextInt(6);
        return Command.newBuilder()
                .setTxn(txn(each(
                        width,
                        a -> Operation.newBuilder()
                                .setTxn(txn(each(width, b -> operation(kind, some, variant, a * width + b))))
                                .build())))
                .build();
    }

    private Operation operation(Operation.OperationCase kind, Keys some, int variant, int number) {
        Operation.Builder operation = Operation.newBuilder();
        return switch (kind) {
            case RANGE -> operation.setRange(range(some, variant, number)).build();
            case PUT ->
                operation
                        .setPut(PutRequest.newBuilder().setKey(some.key(number)).setIgnoreValue(variant % 2 == 0))
                        .build();
            case ADD ->
                operation
                        .setAdd(AddRequest.newBuilder()
                                .setKey(bytes("sum/" + number))
                                .setDelta(1))
                        .build();
            case DELETE_RANGE ->
                operation
                        .setDeleteRange(
                                variant < 3
                                        ? deleteAll(some)
                                        : DeleteRangeRequest.newBuilder().setKey(some.key(number)))
                        .build();
            // Ranges over the keys that the same command has deleted, or has found missing.
            case TXN ->
                operation
                        .setTxn(txn(List.of(
                                Operation.newBuilder()
                                        .setDeleteRange(DeleteRangeRequest.newBuilder()
                                                .setKey(keys.getFirst().key(number)))
                                        .build(),
                                Operation.newBuilder()
                                        .setRange(RangeRequest.newBuilder().setKey(bytes("short/0" + number)))
                                        .build(),
                                Operation.newBuilder()
                                        .setRange(RangeRequest.newBuilder()
                                                .setKey(bytes("short/"))
                                                .setRangeEnd(keys.getFirst().key(number)))
                                        .build())))
                        .build();
            case SEND ->
                send(
                        switch (variant) {
                            case 0 -> toTopic("plain", 1);
                            case 1 -> toTopic("plain", 1).setGroup("g" + number).setMessageId("id" + fresh++);
                            case 2 -> toTopic("patterns", 1).setRoutingKey("a.".repeat(60) + "b");
                            case 3 -> to("letters").setBody(ByteString.copyFrom(new byte[10]));
                            default -> toTopic("evicting", number == 0 ? QUEUE_BYTES / 2 : 1);
                        });
            case SETTLE -> QueueRequests.settle(1 + number, SettleRequest.Kind.DEAD, "reason");
            case OPERATION_NOT_SET -> operation.build();
        };
    }

    private RangeRequest.Builder range(Keys some, int variant, int number) {
        RangeRequest.Builder all =
                RangeRequest.newBuilder().setKey(bytes(some.prefix())).setRangeEnd(end(some));
        return switch (variant) {
            case 0 -> all.setCountOnly(true);
            case 1 -> all.setLimit(1).setSortTarget(SortTarget.MOD).setKeysOnly(true);
            case 2 -> all.setCountOnly(true).setRevision(firstRevision);
            case 3 -> all.setMinModRevision(Long.MAX_VALUE);
            case 4 -> all;
            default -> RangeRequest.newBuilder().setKey(some.key(number)).setKeysOnly(true);
        };
    }

    private Command queue(QueueRequest.ChangeCase kind) {
        QueueRequest.Builder request = QueueRequest.newBuilder();
        return switch (kind) {
            case DEFINE ->
                define(spec("q" + random.nextInt(QUEUES))
                        .setMessagesMax(1 + random.nextInt(10))
                        .setOverflow(Overflow.OLDEST_DELETED));
            case PAUSE -> change(request.setPause(plain()));
            case RESUME -> change(request.setResume(plain()));
            case PURGE -> change(request.setPurge(plain()));
            case REDRIVE -> change(request.setRedrive(random.nextBoolean() ? "letters" : plain()));
            case DELETE -> change(request.setDelete(plain()).setForce(true));
            case BIND -> bind("patterns", "plain1", "*.b." + fresh++);
            case UNBIND ->
                change(request.setUnbind(TopicBinding.newBuilder()
                        .setTopic("patterns")
                        .setQueue("plain1")
                        .setPattern("#.a." + random.nextInt(200) + ".#")));
            case RECEIVE ->
                QueueRequests.receive(
                        plain(),
                        1_000,
                        LongStream.range(0, 100).map(i -> (1L << 62) + fresh++).toArray());
            case ACCEPT_RESTORE -> change(request.setAcceptRestore(true));
            case DEFINE_TOPIC ->
                change(request.setDefineTopic(
                        TopicSpec.newBuilder().setName("t" + fresh++).setUnrouted(TopicSpec.Unrouted.DISCARD)));
            case CHANGE_NOT_SET -> change(request);
        };
    }

    private String plain() {
        return "plain" + (2 + random.nextInt(QUEUES - 2));
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    private static Command access(AccessRequest.Builder request) {
        return Command.newBuilder().setAccess(request).build();
    }

    private static Command asMember(Command command) {
        return command.toBuilder().setUser(Permissions.MEMBER).build();
    }

    private static Command bind(String topic, String queue, String pattern) {
        return change(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder()
                        .setTopic(topic)
                        .setQueue(queue)
                        .setPattern(pattern)));
    }

    private static SendRequest.Builder toTopic(String topic, int bodyBytes) {
        return SendRequest.newBuilder().setTopic(topic).setBody(ByteString.copyFrom(new byte[bodyBytes]));
    }

    private static Operation put(ByteString key, int valueBytes, long lease, long ttlMillis) {
        return Operation.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(ByteString.copyFrom(new byte[valueBytes]))
                        .setLease(lease)
                        .setTtlMs(ttlMillis))
                .build();
    }

    private static DeleteRangeRequest.Builder deleteAll(Keys some) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(some.prefix())).setRangeEnd(end(some));
    }

    private static ByteString end(Keys some) {
        return bytes(some.prefix() + "~");
    }

    private static TxnRequest txn(List<Operation> operations) {
        return TxnRequest.newBuilder().addAllSuccess(operations).build();
    }

    private static <T> List<T> each(int count, IntFunction<T> element) {
        return IntStream.range(0, count).mapToObj(element).toList();
    }
}
