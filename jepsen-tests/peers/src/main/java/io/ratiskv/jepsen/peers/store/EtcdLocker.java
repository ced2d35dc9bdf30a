package io.ratiskv.jepsen.peers.store;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Uses etcd's Lock service, as jetcd does. Each thread keeps its own lease, which identifies a holder. */
final class EtcdLocker implements Locker {
    private static final Duration TTL = Duration.ofDays(1);

    private final ManagedChannel channel;
    private final Map<Thread, Long> leases = new ConcurrentHashMap<>();

    EtcdLocker(String endpoint) {
        channel = EtcdTarget.channel(endpoint);
    }

    @Override
    public AutoCloseable lock(String name) {
        long lease = leases.computeIfAbsent(
                Thread.currentThread(),
                thread -> call(
                                EtcdCalls.GRANT,
                                EtcdApi.LeaseGrantRequest.newBuilder()
                                        .setTTL(TTL.toSeconds())
                                        .build())
                        .getID());
        ByteString key = call(
                        EtcdCalls.LOCK,
                        EtcdApi.LockRequest.newBuilder()
                                .setName(ByteString.copyFromUtf8("locks/" + name))
                                .setLease(lease)
                                .build())
                .getKey();
        return () -> call(
                EtcdCalls.UNLOCK, EtcdApi.UnlockRequest.newBuilder().setKey(key).build());
    }

    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return EtcdCalls.call(
                        channel,
                        method,
                        request,
                        CallOptions.DEFAULT.withDeadlineAfter(WAIT_MAX.toSeconds(), TimeUnit.SECONDS))
                .join();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
