package io.ratiskv.protocol.tls;

import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/** A connection without a network: what one engine writes, the other reads. */
public final class Handshake {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int ROUNDS_MAX = 20;

    /** One end: sends a byte as soon as it may, and waits for the other's. */
    private static final class End {
        private final SSLEngine engine;
        private final ByteBuffer toOther = ByteBuffer.allocate(BUFFER_BYTES);
        private final ByteBuffer data = ByteBuffer.wrap(new byte[1]);
        private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);

        End(SSLEngine engine) {
            this.engine = engine;
        }

        void step(End other) throws SSLException {
            ByteBuffer in = other.toOther.flip();
            while (in.hasRemaining()) {
                if (engine.unwrap(in, received).bytesConsumed() == 0) {
                    break;
                }
                runTasks();
            }
            in.compact();
            SSLEngineResult written;
            do {
                written = engine.wrap(data, toOther);
                runTasks();
            } while (written.bytesProduced() > 0 && engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP);
        }

        private void runTasks() {
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
        }

        boolean isThrough() {
            return received.position() > 0 && !data.hasRemaining();
        }
    }

    private Handshake() {}

    /** Completes the handshake and returns the caller's certificates; throws if either side refuses. */
    public static X509Certificate[] between(SSLEngine caller, SSLEngine called) throws SSLException {
        End from = new End(caller);
        End to = new End(called);
        for (int i = 0; i < ROUNDS_MAX && !(from.isThrough() && to.isThrough()); i++) {
            from.step(to);
            to.step(from);
        }
        if (!from.isThrough() || !to.isThrough()) {
            throw new SSLException("no agreement");
        }
        try {
            Certificate[] shown = called.getSession().getPeerCertificates();
            return Arrays.copyOf(shown, shown.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException none) {
            return new X509Certificate[0];
        }
    }
}
