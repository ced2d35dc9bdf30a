package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A client of bytes and blocking sockets, which can also send what no client should. */
final class RawClient implements AutoCloseable {
    /** The setting for a member that must not let a request of this client expire on a slow machine. */
    static final String LONG_DEADLINE = "--limits.default-deadline=1m";

    private static final int TIMEOUT_MS = (int) TIMEOUT.toMillis();

    private final Socket socket = new Socket();
    private final DataOutputStream out;
    private final DataInputStream in;

    RawClient(InetSocketAddress address) throws IOException {
        this(address, null, 0);
    }

    /** @param receiveBytes size of the receive buffer; 0 = the system's */
    RawClient(InetSocketAddress address, int receiveBytes) throws IOException {
        this(address, null, receiveBytes);
    }

    /** With TLS; a certificate that is not accepted shows when something is received. */
    RawClient(InetSocketAddress address, LiveCertificates certificates) throws IOException {
        this(address, certificates, 0);
    }

    private RawClient(InetSocketAddress address, @Nullable LiveCertificates certificates, int receiveBytes)
            throws IOException {
        if (receiveBytes > 0) {
            socket.setReceiveBufferSize(receiveBytes);
        }
        socket.connect(address, TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        Socket talking = certificates == null ? socket : secured(certificates, address.getPort());
        out = new DataOutputStream(talking.getOutputStream());
        in = new DataInputStream(talking.getInputStream());
    }

    /** It offers what the published client does. */
    private Socket secured(LiveCertificates certificates, int port) throws IOException {
        SSLSocket tls = (SSLSocket) certificates
                .context(LiveCertificates.Callers.MEMBERS)
                .getSocketFactory()
                .createSocket(socket, "localhost", port, true);
        tls.setSSLParameters(certificates.engineTo("localhost", port).getSSLParameters());
        return tls;
    }

    static Hello.Builder hello() {
        return Hello.newBuilder()
                .setVersionMin(1)
                .setVersionMax(1)
                .setClusterId("test")
                .setClientName("raw/1");
    }

    static Request.Builder put(long id, String key, int valueBytes) {
        return Request.newBuilder()
                .setRequestId(id)
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[valueBytes])));
    }

    RawClient greeted() throws IOException {
        Response welcome = ask(Request.newBuilder().setRequestId(1).setHello(hello()));
        if (!welcome.hasWelcome()) {
            throw new AssertionError("not welcome: " + welcome);
        }
        return this;
    }

    Response ask(Request.Builder request) throws IOException {
        send(request);
        return receive();
    }

    /**
     * Repeats the request while the member refuses it as unavailable, as the protocol asks of a client. A member does so
     * whenever another one takes a second to confirm a read.
     */
    Response askUntilAvailable(Request.Builder request) {
        return await().pollInSameThread().until(() -> ask(request), response -> {
            ErrorCode code = response.getError().getCode();
            return code != ErrorCode.UNAVAILABLE && code != ErrorCode.NO_LEADER;
        });
    }

    void send(Request.Builder request) throws IOException {
        byte[] body = request.build().toByteArray();
        bytes(body.length, body);
    }

    /** A frame that claims to have {@code length} bytes, followed by these. */
    void bytes(int length, byte[] body) throws IOException {
        // With two writes, the server could refuse the length, or time out, and close the connection in between.
        raw(ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(length)
                .put(body)
                .array());
    }

    void raw(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    Response receive() throws IOException {
        byte[] body = new byte[in.readInt()];
        in.readFully(body);
        return Response.parseFrom(body);
    }

    Error refused() throws IOException {
        Response response = receive();
        if (!response.hasError()) {
            throw new AssertionError("not refused: " + response.getBodyCase());
        }
        return response.getError();
    }

    /** Returns whether the server closes the connection soon, without another response. */
    boolean isClosedByServer() throws IOException {
        try {
            in.readInt();
            return false;
        } catch (EOFException | SocketException e) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
