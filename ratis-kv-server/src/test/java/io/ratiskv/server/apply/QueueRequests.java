package io.ratiskv.server.apply;

import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseRevokeRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.ReceiveRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.server.command.Command;
import java.util.Arrays;
import java.util.List;

/** Short ways to write queue commands in tests. */
final class QueueRequests {
    private QueueRequests() {}

    static QueueSpec.Builder spec(String name) {
        return QueueSpec.newBuilder().setName(name);
    }

    static Command define(QueueSpec.Builder spec) {
        return change(QueueRequest.newBuilder().setDefine(spec));
    }

    static Command change(QueueRequest.Builder request) {
        return Command.newBuilder().setQueue(request).build();
    }

    static Command grant(long lease, long ttlMillis) {
        return Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(lease).setTtlMs(ttlMillis))
                .build();
    }

    static Command revoke(long lease) {
        return Command.newBuilder()
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setId(lease))
                .build();
    }

    /** A prefetch of 0 closes the consumer. */
    static Command consumer(long id, String queue, long lease, int prefetch) {
        return consumer(id, queue, lease, prefetch, 0);
    }

    static Command consumer(long id, String queue, long lease, int prefetch, int workers) {
        return Command.newBuilder()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(id)
                        .setQueue(queue)
                        .setLease(lease)
                        .setPrefetch(prefetch)
                        .setWorkers(workers))
                .build();
    }

    static Command receive(String queue, long timeoutMillis, long... tokens) {
        ReceiveRequest.Builder receive =
                ReceiveRequest.newBuilder().setQueue(queue).setTimeoutMs(timeoutMillis);
        Arrays.stream(tokens).forEach(receive::addTokens);
        return change(QueueRequest.newBuilder().setReceive(receive));
    }

    static SendRequest.Builder to(String queue) {
        return SendRequest.newBuilder().setQueue(queue);
    }

    static Operation send(SendRequest.Builder message) {
        return Operation.newBuilder().setSend(message).build();
    }

    static Operation settle(long token, SettleRequest.Kind kind, String reason) {
        return Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder()
                        .setToken(token)
                        .setKind(kind)
                        .setReason(reason)
                        .setMillis(kind == SettleRequest.Kind.RELEASE ? 0 : 700))
                .build();
    }

    static Operation later(long token, long millis) {
        return Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder()
                        .setToken(token)
                        .setKind(SettleRequest.Kind.RELEASE)
                        .setMillis(millis))
                .build();
    }

    static Command commit(Operation... writes) {
        return commit(List.of(writes));
    }

    static Command commit(List<Operation> writes) {
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(writes))
                .build();
    }
}
