package io.ratiskv.jepsen.peers.store;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A tenant that uses etcd's protocol. Its lock is a leased key, renewed after each third of its time to live. */
final class EtcdTenant implements Tenant {
    private final ManagedChannel channel;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    EtcdTenant(String endpoint) {
        channel = EtcdTarget.channel(endpoint);
    }

    @Override
    public BooleanSupplier lock(String name, Duration ttl) {
        AtomicLong until = new AtomicLong(System.nanoTime() + ttl.toNanos());
        long id = call(
                        EtcdCalls.GRANT,
                        EtcdApi.LeaseGrantRequest.newBuilder()
                                .setTTL(ttl.toSeconds())
                                .build())
                .join()
                .getID();
        call(
                        EtcdCalls.PUT,
                        EtcdApi.PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(name))
                                .setLease(id)
                                .build())
                .join();
        BooleanSupplier held = () -> until.get() - System.nanoTime() > 0;
        Runnable renew = () -> {
            long sent = System.nanoTime();
            // If the renewals fail, the lock lapses.
            call(
                            EtcdCalls.KEEP_ALIVE,
                            EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(id).build())
                    .thenAccept(lease -> {
                        if (held.getAsBoolean()) {
                            until.set(sent + TimeUnit.SECONDS.toNanos(lease.getTTL()));
                        }
                    });
        };
        timer.scheduleAtFixedRate(renew, 0, ttl.toNanos() / 3, TimeUnit.NANOSECONDS);
        return held;
    }

    @Override
    public void delete(byte[] start, byte[] end) {
        EtcdApi.TxnRequest.Builder txn = EtcdApi.TxnRequest.newBuilder();
        txn.addSuccessBuilder()
                .getRequestDeleteRangeBuilder()
                .setKey(ByteString.copyFrom(start))
                .setRangeEnd(ByteString.copyFrom(end));
        call(EtcdCalls.TXN, txn.build()).join();
    }

    @Override
    public long term() {
        return call(EtcdCalls.STATUS, EtcdApi.StatusRequest.getDefaultInstance())
                .join()
                .getHeader()
                .getRaftTerm();
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return EtcdCalls.call(channel, method, request, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        channel.shutdownNow();
    }
}
