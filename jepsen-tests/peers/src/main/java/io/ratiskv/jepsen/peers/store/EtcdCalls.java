package io.ratiskv.jepsen.peers.store;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Calls etcd's gRPC methods directly, without stubs or an executor and with one array per message. This is the cheapest
 * way in a JVM, so that the client's overhead is not attributed to etcd.
 */
final class EtcdCalls {
    static final MethodDescriptor<EtcdApi.RangeRequest, EtcdApi.RangeResponse> RANGE =
            unary("etcdserverpb.KV/Range", EtcdApi.RangeRequest.parser(), EtcdApi.RangeResponse.parser());
    static final MethodDescriptor<EtcdApi.PutRequest, EtcdApi.PutResponse> PUT =
            unary("etcdserverpb.KV/Put", EtcdApi.PutRequest.parser(), EtcdApi.PutResponse.parser());
    static final MethodDescriptor<EtcdApi.TxnRequest, EtcdApi.TxnResponse> TXN =
            unary("etcdserverpb.KV/Txn", EtcdApi.TxnRequest.parser(), EtcdApi.TxnResponse.parser());
    static final MethodDescriptor<EtcdApi.StatusRequest, EtcdApi.StatusResponse> STATUS =
            unary("etcdserverpb.Maintenance/Status", EtcdApi.StatusRequest.parser(), EtcdApi.StatusResponse.parser());
    static final MethodDescriptor<EtcdApi.WatchRequest, EtcdApi.WatchResponse> WATCH = method(
            "etcdserverpb.Watch/Watch",
            MethodDescriptor.MethodType.BIDI_STREAMING,
            EtcdApi.WatchRequest.parser(),
            EtcdApi.WatchResponse.parser());
    static final MethodDescriptor<EtcdApi.LeaseGrantRequest, EtcdApi.LeaseResponse> GRANT =
            unary("etcdserverpb.Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.parser(), EtcdApi.LeaseResponse.parser());
    /** A stream, which is used for a single request. */
    static final MethodDescriptor<EtcdApi.LeaseKeepAliveRequest, EtcdApi.LeaseResponse> KEEP_ALIVE = unary(
            "etcdserverpb.Lease/LeaseKeepAlive",
            EtcdApi.LeaseKeepAliveRequest.parser(),
            EtcdApi.LeaseResponse.parser());

    static final MethodDescriptor<EtcdApi.LockRequest, EtcdApi.LockResponse> LOCK =
            unary("v3lockpb.Lock/Lock", EtcdApi.LockRequest.parser(), EtcdApi.LockResponse.parser());
    static final MethodDescriptor<EtcdApi.UnlockRequest, EtcdApi.LockResponse> UNLOCK =
            unary("v3lockpb.Lock/Unlock", EtcdApi.UnlockRequest.parser(), EtcdApi.LockResponse.parser());

    private EtcdCalls() {}

    private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> unary(
            String name, Parser<Q> request, Parser<A> response) {
        return method(name, MethodDescriptor.MethodType.UNARY, request, response);
    }

    private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> method(
            String name, MethodDescriptor.MethodType type, Parser<Q> request, Parser<A> response) {
        return MethodDescriptor.<Q, A>newBuilder()
                .setType(type)
                .setFullMethodName(name)
                .setRequestMarshaller(new Messages<>(request))
                .setResponseMarshaller(new Messages<>(response))
                .build();
    }

    /** Makes a unary call. Cancelling the future cancels the call. */
    static <Q, A> CompletableFuture<A> call(
            ManagedChannel channel, MethodDescriptor<Q, A> method, Q request, CallOptions options) {
        CompletableFuture<A> answered = new CompletableFuture<>();
        ClientCall<Q, A> call = channel.newCall(method, options);
        call.start(
                new ClientCall.Listener<>() {
                    private @Nullable A response;

                    @Override
                    public void onMessage(A message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        A whole = response;
                        if (status.isOk() && whole != null) {
                            answered.complete(whole);
                        } else {
                            answered.completeExceptionally(status.asRuntimeException());
                        }
                    }
                },
                new Metadata());
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        return answered;
    }

    private record Messages<T extends MessageLite>(Parser<T> parser) implements MethodDescriptor.Marshaller<T> {
        @Override
        public InputStream stream(T message) {
            return new Known(message.toByteArray());
        }

        @Override
        public T parse(InputStream bytes) {
            try {
                return parser.parseFrom(bytes.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static final class Known extends ByteArrayInputStream implements KnownLength {
        Known(byte[] bytes) {
            super(bytes);
        }
    }
}
