package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.later;
import static io.ratiskv.server.apply.QueueRequests.receive;
import static io.ratiskv.server.apply.QueueRequests.revoke;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.Quota;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.UserRoles;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.MessageInfo;
import io.ratiskv.server.queue.QueueView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.RandomGenerator;

/**
 * Random entries with every kind of command. Looks at a state, so that most settlements name a current delivery. The
 * queues have all settings and may be each other's dead-letter queues. Needs a jqwik session.
 */
final class RandomWorkload {
    static final List<String> QUEUES = List.of("a", "b", "c");
    static final List<String> USERS = List.of("ann", "bob");
    static final List<String> ROUTING_KEYS = List.of("", "order", "order.paid", "user.paid");
    private static final List<String> PATTERNS = List.of("", "#", "order.#", "*.paid");
    static final int CONSUMERS = 5;
    static final int LEASES = 3;

    private final Random random;
    private final int depth;
    private final RandomGenerator<Command> others = RandomCommands.command().generator(1_000);
    private final List<Long> receipts = new ArrayList<>();
    private long nowMillis;
    private boolean isFormat5;

    RandomWorkload(long seed) {
        this(seed, 1);
    }

    /** @param depth multiplies the limits of the queues */
    RandomWorkload(long seed, int depth) {
        this.depth = depth;
        this.random = new Random(seed);
    }

    CommandBatch next(int format, ReplicatedState state) {
        isFormat5 = format >= LogFormat.BOUNDED_APPLY;
        nowMillis += chance(3) ? random.nextInt(600) : 0;
        CommandBatch.Builder entry = CommandBatch.newBuilder().setFormat(format).setLogTimeMs(nowMillis);
        long ownId = state.access().permissions().ownId();
        for (int left = random.nextInt(7); left > 0; left--) {
            Command command = command(state);
            // Mostly a member, whom no permission stops.
            long user = command.hasAccess() ? Permissions.MEMBER : ownId != 0 && chance(4) ? random.nextInt(5) : ownId;
            entry.addCommands(command.toBuilder().setUser(user));
        }
        return entry.build();
    }

    private Command command(ReplicatedState state) {
        int percent = random.nextInt(100);
        if (percent < 6 && isFormat5) {
            long[] tokens = random.longs(1L + random.nextInt(3), 1L << 62, Long.MAX_VALUE)
                    .toArray();
            Arrays.stream(tokens).forEach(receipts::add);
            return receive(oneOf(QUEUES), random.nextInt(3_000), tokens);
        }
        if (percent < 50) {
            return messages(state.tables().queues().view());
        }
        if (percent < 62) {
            return consumer(
                    1L + random.nextInt(CONSUMERS), oneOf(QUEUES), lease(), random.nextInt(5), random.nextInt(4));
        }
        if (percent < 68) {
            return chance(5) ? revoke(lease()) : grant(lease(), 1_000L + random.nextInt(8_000));
        }
        if (percent < 80) {
            return administration();
        }
        if (isFormat5 && percent >= 97 && state.access().permissions().areUsed()) {
            return quota();
        }
        return percent < 84
                ? access(state.access().permissions())
                : others.next(random).value();
    }

    private Command messages(QueueView view) {
        List<MessageInfo> out = new ArrayList<>();
        view.consumers().forEach(consumer -> out.addAll(view.heldBy(consumer, 0)));
        receipts.removeIf(token -> view.queueOfDelivery(token) == null && chance(4));
        receipts.forEach(
                token -> QUEUES.forEach(queue -> view.received(queue, token).ifPresent(out::add)));
        List<Operation> operations = new ArrayList<>();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            operations.add(out.isEmpty() || chance(3) ? message() : settlement(out, view.lastToken()));
        }
        return chance(6)
                ? Command.newBuilder()
                        .setTxn(TxnRequest.newBuilder()
                                .addAllSuccess(operations)
                                .setIdempotencyKey(isFormat5 && chance(2) ? "key " + random.nextInt(30) : ""))
                        .build()
                : commit(operations);
    }

    private Operation settlement(List<MessageInfo> out, long lastToken) {
        long current = out.remove(random.nextInt(out.size())).token();
        long token = chance(12) ? Math.max(1, lastToken - random.nextInt(6)) : current;
        SettleRequest.Kind kind = chance(2) ? SettleRequest.Kind.DEAD : SettleRequest.Kind.forNumber(random.nextInt(5));
        return kind == SettleRequest.Kind.RELEASE && chance(2)
                ? later(token, 700)
                : settle(token, kind, chance(4) ? "" : "Grund \u00e4 " + random.nextInt(100));
    }

    private Operation message() {
        SendRequest.Builder message = chance(4) ? SendRequest.newBuilder().setTopic("news") : to(oneOf(QUEUES));
        return send(message.setBody(ByteString.copyFrom(new byte[random.nextInt(20)]))
                .setRoutingKey(isFormat5 ? oneOf(ROUTING_KEYS) : "")
                .setGroup(chance(3) ? "" : "group " + random.nextInt(3))
                .setPriority(chance(3) ? random.nextInt(10) : 0)
                .setDelayMs(chance(8) ? random.nextInt(1_500) : 0)
                .setTimeToLiveMs(chance(5) ? random.nextInt(3_000) : 0)
                .setMessageId(chance(6) ? "id " + random.nextInt(12) : ""));
    }

    private Command administration() {
        String queue = oneOf(QUEUES);
        String anyQueue = chance(4) ? queue + ".dead" : queue;
        QueueRequest.Builder request = QueueRequest.newBuilder();
        TopicBinding.Builder binding =
                TopicBinding.newBuilder().setTopic("news").setQueue(queue).setPattern(isFormat5 ? oneOf(PATTERNS) : "");
        return change(
                switch (random.nextInt(20)) {
                    case 0, 1 -> request.setRedrive(anyQueue);
                    case 2, 3 -> request.setPurge(anyQueue).setFirstId(chance(2) ? random.nextInt(200) : 0);
                    case 4 -> request.setPause(queue);
                    case 5, 6, 7 -> request.setResume(queue);
                    case 8 -> request.setDelete(anyQueue).setForce(chance(2));
                    case 9, 10 -> request.setBind(binding);
                    case 11 -> request.setUnbind(binding);
                    case 12 ->
                        request.setDefine(withNewSettings(spec(queue + ".dead")
                                .setMessagesMax(depth * random.nextInt(4))
                                .setOverflowValue(random.nextInt(3))));
                    default ->
                        request.setDefine(withNewSettings(settings(queue))).setIfAbsent(isFormat5 && chance(5));
                });
    }

    private QueueSpec.Builder withNewSettings(QueueSpec.Builder spec) {
        if (isFormat5 && chance(3)) {
            spec.setTimeToLiveMs(chance(3) ? 0 : random.nextInt(8_000));
        }
        if (isFormat5 && chance(3)) {
            spec.getBackoffBuilder()
                    .setFirstMs(1L + random.nextInt(500))
                    .setMaxMs(2_000)
                    .setMultiplierThousandths(1_000 + random.nextInt(3_000));
        }
        return spec;
    }

    private QueueSpec.Builder settings(String queue) {
        String deadLetters = oneOf(QUEUES);
        return spec(queue)
                .setDeadLetterQueue(deadLetters.equals(queue) ? "" : deadLetters)
                .setDeadHoldsGroup(!chance(3))
                .setOverflowValue(random.nextInt(3))
                .setExpiredBecomeDead(chance(2))
                .setMessagesMax(depth * (3 + random.nextInt(10)))
                .setBytesMax(chance(2) ? 0 : depth * (150L + random.nextInt(300)))
                .setFailuresMax(1 + random.nextInt(3))
                .setHandlerMs(300L + random.nextInt(5_000))
                .setDedupeMs(1L + random.nextInt(5_000));
    }

    private Command access(Permissions now) {
        AccessRequest.Builder request = AccessRequest.newBuilder();
        String user = oneOf(USERS);
        String role = "role" + random.nextInt(2);
        UserRoles.Builder roles = UserRoles.newBuilder().setUser(user).addRoles(role);
        RoleGrants.Builder grants = RoleGrants.newBuilder()
                .setRole(role)
                .addGrants(Grant.newBuilder()
                        .setVerbValue(1 + random.nextInt(5))
                        .setKey(Requests.bytes("a"))
                        .setRangeEnd(Requests.bytes(chance(2) ? "c" : "z")));
        ByteString fingerprint =
                Requests.bytes(String.valueOf(random.nextInt(2)).repeat(32));
        AccessRequest.Builder change = switch (now.areUsed() ? random.nextInt(16) : -1) {
            case -1 -> request.setBegin(true);
            case 0, 1 -> request.setAddUser(NewUser.newBuilder().setName(user).addRoles(role));
            case 2 -> request.setRemoveUser(user);
            case 3 -> request.setDisableUser(user);
            case 4 -> request.setEnableUser(user);
            case 5 -> request.setAddRoles(roles);
            case 6 -> request.setRemoveRoles(roles);
            case 7 -> request.setRevoke(grants);
            case 8 -> request.setRemoveRole(role).setForce(chance(2));
            case 9, 10 -> request.setModeValue(random.nextInt(2)).setForce(true);
            case 11 ->
                request.setRevokeCertificate(RevokedCertificate.newBuilder().setFingerprint(fingerprint));
            case 12 -> request.setForgetCertificate(fingerprint);
            default -> request.setGrant(grants);
        };
        return Command.newBuilder()
                .setAccess(change)
                .setLoginSecret(Requests.bytes("s".repeat(32)))
                .build();
    }

    private Command quota() {
        boolean ofRole = !chance(3);
        Quota.Builder quota = Quota.newBuilder()
                .setHolder(ofRole ? Quota.Holder.ROLE : Quota.Holder.USER)
                .setName(ofRole ? "role" + random.nextInt(2) : oneOf(USERS))
                .setResourceValue(chance(2) ? Quota.Resource.BYTES_VALUE : 1 + random.nextInt(3))
                .setLimit(random.nextInt(8));
        return Command.newBuilder()
                .setAccess(AccessRequest.newBuilder().setSetQuota(quota))
                .setLoginSecret(Requests.bytes("s".repeat(32)))
                .build();
    }

    private long lease() {
        return 1L + random.nextInt(LEASES);
    }

    private String oneOf(List<String> names) {
        return names.get(random.nextInt(names.size()));
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }
}
