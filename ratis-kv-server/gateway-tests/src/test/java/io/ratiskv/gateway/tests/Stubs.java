package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.ratiskv.gateway.wire.HeaderWire.ResponseHeader;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A plain gRPC connection to etcd or a gateway, without the retries of a client library. */
final class Stubs implements AutoCloseable {
    private static final int SILENCE_SECONDS = 10;

    final ManagedChannel channel;

    Stubs(int port) {
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .flowControlWindow(1 << 20)
                .build();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return ClientCalls.blockingUnaryCall(channel, method, options(), request);
    }

    /** Returns the revision of the write. */
    long put(String key, ByteString value) {
        PutRequest put =
                PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build();
        return call(Rpcs.PUT, put).getHeader().getRevision();
    }

    /** Returns the response without the ids of its header, or the code and text of the error. */
    <Q, R extends Message> Object outcome(MethodDescriptor<Q, R> method, Q request) {
        try {
            return withoutIds(call(method, request));
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }

    static Message withoutIds(Message response) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
        long revision = ((ResponseHeader) response.getField(field)).getRevision();
        return response.toBuilder()
                .setField(
                        field, ResponseHeader.newBuilder().setRevision(revision).build())
                .build();
    }

    /** Opens a stream that reads all its responses. */
    <Q, R> Stream<Q, R> open(MethodDescriptor<Q, R> method) {
        Stream<Q, R> stream = open(method, new Metadata());
        stream.call.request(Integer.MAX_VALUE);
        return stream;
    }

    /** Opens a stream that reads only the responses that are requested from its call. */
    <Q, R> Stream<Q, R> open(MethodDescriptor<Q, R> method, Metadata headers) {
        Stream<Q, R> stream = new Stream<>(channel.newCall(method, CallOptions.DEFAULT));
        stream.call.start(stream, headers);
        return stream;
    }

    /** A streaming call. */
    static final class Stream<Q, R> extends ClientCall.Listener<R> implements AutoCloseable {
        final ClientCall<Q, R> call;
        final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> ended = new CompletableFuture<>();

        private Stream(ClientCall<Q, R> call) {
            this.call = call;
        }

        void send(Q request) {
            call.sendMessage(request);
        }

        R next() {
            return next(() -> {});
        }

        /** @param whenSilent runs after every few seconds without a response */
        R next(Runnable whenSilent) {
            try {
                for (int waited = 0; waited < TIMEOUT.toSeconds(); waited += SILENCE_SECONDS) {
                    R response = responses.poll(SILENCE_SECONDS, TimeUnit.SECONDS);
                    if (response != null) {
                        return response;
                    }
                    whenSilent.run();
                }
                throw new AssertionError("no response; the stream's status is " + ended.getNow(null));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }

        Status status() {
            return ended.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }

        @Override
        public void onMessage(R response) {
            responses.add(response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
        }

        @Override
        public void close() {
            call.cancel("the test has ended", null);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
