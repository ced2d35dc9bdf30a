package io.ratiskv.jepsen.proxy;

import io.ratiskv.jepsen.wire.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.ScheduledExecutorService;

/** Sends duplicate requests to the member on a separate connection and discards the responses. */
final class DuplicateSender {
    private final Socket socket;
    private final FrameSink sink;

    DuplicateSender(InetAddress host, int port, byte[] hello, ScheduledExecutorService timer) throws IOException {
        socket = Identity.to(new Socket(host, port));
        socket.setTcpNoDelay(true);
        sink = new FrameSink(socket, timer, this::close);
        sink.send(hello, 0, true);
        FrameProxy.daemon(this::discardAnswers, "proxy-second-copies").start();
    }

    void send(byte[] frame, long delayNanos) {
        try {
            sink.send(frame, delayNanos, true);
        } catch (IOException e) {
            // The member closed the duplicates' connection. The original connection is unaffected.
            close();
        }
    }

    private void discardAnswers() {
        try (InputStream in = socket.getInputStream()) {
            in.transferTo(java.io.OutputStream.nullOutputStream());
        } catch (IOException e) {
            // Closed by either side.
        }
    }

    void close() {
        ProxyLink.closeQuietly(socket);
    }
}
