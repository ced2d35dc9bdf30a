package io.ratiskv.gateway.tests.pairs;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.wire.Frames;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WatchControlRequest;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Opens one socket for each API when it is first used, and retries nothing. Thread-safe. */
final class Sockets implements Connection, AutoCloseable {
    private static final String HOST = "127.0.0.1";

    /** The longest that a member grants. */
    private static final int DEADLINE_MS = 60_000;

    /** Fixed, because a response waits for all that the operating system has buffered before it. */
    private static final int RECEIVE_BUFFER_BYTES = 256 << 10;

    private static final Metadata.Key<String> DETAIL =
            Metadata.Key.of("ratis-kv-detail", Metadata.ASCII_STRING_MARSHALLER);

    record Servers(int memberPort, int gatewayPort, Vertx vertx) {}

    /** Blocks until the next frame or message may be read. */
    interface Pace {
        void await() throws InterruptedException;
    }

    /** The member has asked the caller to back off. */
    static final class OverloadedException extends IOException {
        private static final long serialVersionUID = 1;

        final long retryAfterMs;

        private OverloadedException(Response refusal) {
            super(describe(refusal));
            retryAfterMs = refusal.getError().getRetryAfterMs();
        }
    }

    private final Servers servers;
    private final HttpVersion httpVersion;
    private final Pace pace;
    private final AtomicLong ids = new AtomicLong(1);
    private final Object sending = new Object();

    /** Receives the frames of each open request, or the exception that has ended the connection. */
    private final Map<Long, BlockingQueue<Object>> open = new ConcurrentHashMap<>();

    private Socket socket;
    private Thread reader;
    private ManagedChannel channel;
    private HttpClientAgent http;
    private KvClient client;

    Sockets(Servers servers, HttpVersion httpVersion, Pace pace) {
        this.servers = servers;
        this.httpVersion = httpVersion;
        this.pace = pace;
    }

    @Override
    public Response member(Request request, Predicate<Response> enough) throws Exception {
        long id = ids.incrementAndGet();
        BlockingQueue<Object> frames = new LinkedBlockingQueue<>();
        open.put(id, frames);
        try {
            send(request.toBuilder().setRequestId(id).setDeadlineMs(DEADLINE_MS));
            while (true) {
                Response frame = (Response) next(frames);
                if (frame.getError().getCode() == ErrorCode.OVERLOADED) {
                    throw new OverloadedException(frame);
                }
                if (frame.hasError()) {
                    throw new IOException(describe(frame));
                }
                boolean isLast = !frame.getContinues() || enough.test(frame);
                if (frame.hasWatch()) {
                    send(Request.newBuilder()
                            .setRequestId(ids.incrementAndGet())
                            .setWatchControl(WatchControlRequest.newBuilder()
                                    .setWatch(id)
                                    .setCancel(isLast)
                                    .setConsumedBytes(frame.getWatch().getSerializedSize())));
                }
                if (isLast) {
                    return frame;
                }
            }
        } finally {
            open.remove(id);
        }
    }

    private static String describe(Response refusal) {
        return refusal.getError().getCode() + ": " + refusal.getError().getMessage();
    }

    private void send(Request.Builder request) throws IOException {
        Socket connected = socket();
        byte[] frame = Frames.frame(request.build());
        synchronized (sending) {
            connected.getOutputStream().write(frame);
        }
    }

    private synchronized Socket socket() throws IOException {
        if (socket == null) {
            socket = new Socket();
            socket.setTcpNoDelay(true);
            socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), servers.memberPort()));
            Request.Builder hello = Request.newBuilder().setRequestId(1).setHello(WireConnection.hello("pairs"));
            socket.getOutputStream().write(Frames.frame(hello.build()));
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            Frames.read(in);
            reader = new Thread(() -> read(in), "pairs-reader");
            reader.start();
        }
        return socket;
    }

    private void read(DataInputStream in) {
        try (in) {
            while (true) {
                pace.await();
                byte[] bytes = Frames.read(in);
                if (bytes == null) {
                    throw new EOFException("the member has closed the connection");
                }
                Response frame = Response.parseFrom(bytes);
                BlockingQueue<Object> frames = open.get(frame.getRequestId());
                if (frames != null) {
                    frames.add(frame);
                }
            }
        } catch (IOException | InterruptedException e) {
            open.values().forEach(frames -> frames.add(e));
        }
    }

    @Override
    public ByteString etcd(String method, Message request, Predicate<ByteString> enough) throws Exception {
        // Empty keeps the bytes of any response as unknown fields.
        var descriptor = MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(request), ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .setFullMethodName(method)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        BlockingQueue<Object> messages = new LinkedBlockingQueue<>();
        ClientCall<Message, Empty> call = channel().newCall(descriptor, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Empty message) {
                        messages.add(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        messages.add(
                                status.isOk()
                                        ? status
                                        : status.augmentDescription(trailers.get(DETAIL))
                                                .asException());
                    }
                },
                new Metadata());
        try {
            call.sendMessage(request);
            ByteString last = ByteString.EMPTY;
            do {
                pace.await();
                call.request(1);
                if (!(next(messages) instanceof Empty message)) {
                    break;
                }
                last = message.toByteString();
            } while (!enough.test(last));
            return last;
        } finally {
            call.cancel("the caller has its response", null);
        }
    }

    private synchronized ManagedChannel channel() {
        if (channel == null) {
            channel = NettyChannelBuilder.forAddress(HOST, servers.gatewayPort())
                    .usePlaintext()
                    .directExecutor()
                    .disableRetry()
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .flowControlWindow(RECEIVE_BUFFER_BYTES)
                    .build();
        }
        return channel;
    }

    private static Object next(BlockingQueue<Object> responses) throws Exception {
        Object next = responses.poll(TIMEOUT.toSeconds(), SECONDS);
        if (next == null) {
            throw new TimeoutException("no response within " + TIMEOUT);
        }
        if (next instanceof Exception failure) {
            throw failure;
        }
        return next;
    }

    @Override
    public String http(String method, String path, String body) throws Exception {
        // Vert.x drops a response that nothing awaits, so all handlers are attached on its event loop.
        CompletableFuture<HttpClientResponse> head = new CompletableFuture<>();
        CompletableFuture<String> text = new CompletableFuture<>();
        HttpClientAgent agent = http();
        servers.vertx()
                .runOnContext(any -> agent.request(HttpMethod.valueOf(method), servers.gatewayPort(), HOST, path)
                        .compose(request -> request.putHeader("Content-Type", "application/json")
                                .send(body))
                        .compose(response -> {
                            var all = response.pause().body();
                            head.complete(response);
                            return all;
                        })
                        .onSuccess(all -> text.complete(all.toString()))
                        .onFailure(head::completeExceptionally)
                        .onFailure(text::completeExceptionally));
        HttpClientResponse response = head.get(TIMEOUT.toSeconds(), SECONDS);
        pace.await();
        response.resume();
        String json = text.get(TIMEOUT.toSeconds(), SECONDS);
        if (response.statusCode() >= 400) {
            throw new IOException(json);
        }
        return json;
    }

    private synchronized HttpClientAgent http() {
        if (http == null) {
            http = servers.vertx()
                    .createHttpClient(new HttpClientOptions()
                            .setProtocolVersion(httpVersion)
                            .setHttp2ClearTextUpgrade(false)
                            .setReceiveBufferSize(RECEIVE_BUFFER_BYTES));
        }
        return http;
    }

    @Override
    public void java(Consumer<KvClient> call) {
        call.accept(client());
    }

    private synchronized KvClient client() {
        if (client == null) {
            client = KvClient.builder()
                    .endpoints(HOST + ":" + servers.memberPort())
                    .deadline(TIMEOUT)
                    .build();
        }
        return client;
    }

    @Override
    public synchronized void close() throws IOException {
        if (socket != null) {
            socket.close();
            reader.interrupt();
        }
        if (channel != null) {
            channel.shutdownNow();
        }
        if (http != null) {
            http.close();
        }
        if (client != null) {
            client.close();
        }
    }
}
