package io.ratiskv.server.raft.direct;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * A socket below TLS that writes all records of one message with one system call. On its own, the JDK's TLS makes a
 * system call for every 16 KiB written, each of which wakes the follower, and two for every record read.
 *
 * <p>Thread: one reader, and one writer of messages at a time. TLS may write on either thread.
 */
final class BufferedSocket extends Socket {
    /** Larger than most messages. A larger one is written in parts. */
    private static final int BUFFER_BYTES = 128 * 1024;

    // Guarded by this.
    private @Nullable InputStream in;
    private @Nullable OutputStream out;

    private volatile boolean inMessage;

    /**
     * Where messages are written, each by one call, which returns once the system has taken it.
     *
     * @param above TLS over this socket, or the socket itself
     */
    OutputStream messagesThrough(Socket above) throws IOException {
        if (above.equals(this)) {
            return super.getOutputStream();
        }
        OutputStream records = getOutputStream();
        return new FilterOutputStream(above.getOutputStream()) {
            @Override
            public void write(byte[] message, int offset, int length) throws IOException {
                inMessage = true;
                try {
                    this.out.write(message, offset, length);
                } finally {
                    inMessage = false;
                }
                records.flush();
            }
        };
    }

    @Override
    public synchronized InputStream getInputStream() throws IOException {
        if (in == null) {
            in = new BufferedInputStream(super.getInputStream());
        }
        return in;
    }

    /** For TLS, which flushes after each record. */
    @Override
    public synchronized OutputStream getOutputStream() throws IOException {
        if (out == null) {
            out = new BufferedOutputStream(super.getOutputStream(), BUFFER_BYTES) {
                @Override
                public synchronized void flush() throws IOException {
                    if (!inMessage) {
                        super.flush();
                    }
                }
            };
        }
        return out;
    }
}
