package io.ratiskv.release.memory;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;

/** Connections that read a response only on request, and confirm none. */
final class Callers implements AutoCloseable {
    private final List<Socket> sockets = new ArrayList<>();

    /** Runs this many calls, of which so many are in flight. All must succeed. */
    static void run(int calls, int inFlight, IntFunction<CompletableFuture<?>> call) throws InterruptedException {
        Semaphore free = new Semaphore(inFlight);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < calls && failure.get() == null; i++) {
            free.acquire();
            CompletableFuture<?> _ = call.apply(i).whenComplete((result, error) -> {
                failure.compareAndSet(null, error);
                free.release();
            });
        }
        free.acquire(inFlight);
        assertThat(failure.get()).doesNotThrowAnyException();
    }

    Socket connect(int port) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(16 * 1024);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), (int) TIMEOUT.toMillis());
        return socket;
    }

    Socket greet(int port) throws IOException {
        Socket socket = connect(port);
        Hello.Builder hello =
                Hello.newBuilder().setVersionMin(1).setVersionMax(1).setClientName("raw/1");
        assertThat(ask(socket, Request.newBuilder().setHello(hello)).hasWelcome())
                .isTrue();
        return socket;
    }

    static byte[] frame(Request.Builder request) {
        byte[] body = request.setRequestId(1).setDeadlineMs(60_000).build().toByteArray();
        return ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array();
    }

    static Response ask(Socket socket, Request.Builder request) throws IOException {
        socket.getOutputStream().write(frame(request));
        return receive(socket);
    }

    static Response receive(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return Response.parseFrom(in.readNBytes(in.readInt()));
    }

    /** Returns the JSON body of an etcd request; {@code value} is empty for a range. */
    static String etcdBody(String key, byte[] value) {
        Base64.Encoder base64 = Base64.getEncoder();
        String more = value.length == 0 ? "" : ",\"value\":\"" + base64.encodeToString(value) + "\"";
        return "{\"key\":\"" + base64.encodeToString(key.getBytes(UTF_8)) + "\"" + more + "}";
    }

    static byte[] post(String path, String body) {
        return ("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.length() + "\r\n\r\n" + body)
                .getBytes(UTF_8);
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
