package io.ratiskv.server.raft.direct;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What has arrived at the other end, and when. */
class BufferedSocketTest {
    private static final int TIMEOUT_MS = 10_000;

    private final BufferedSocket socket = new BufferedSocket();
    private Socket other;

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            socket.setTcpNoDelay(true);
            socket.connect(port.getLocalSocketAddress());
            other = port.accept();
            other.setSoTimeout(TIMEOUT_MS);
        }
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        other.close();
    }

    @Test
    void the_tls_records_of_a_message_are_sent_together_after_the_last_is_written() throws IOException {
        List<Integer> arrivedAfterEachRecord = new ArrayList<>();
        Socket recordPerByte = new Socket() {
            @Override
            public OutputStream getOutputStream() {
                return new OutputStream() {
                    @Override
                    public void write(int record) throws IOException {
                        writeRecord(record);
                        arrivedAfterEachRecord.add(other.getInputStream().available());
                    }
                };
            }
        };

        socket.messagesThrough(recordPerByte).write(new byte[] {1, 2, 3});

        assertThat(arrivedAfterEachRecord).containsExactly(0, 0, 0);
        assertThat(other.getInputStream().readNBytes(3)).containsExactly(1, 2, 3);

        writeRecord(4);
        assertThat(other.getInputStream().read()).as("a record of no message").isEqualTo(4);
    }

    @Test
    void without_tls_a_message_leaves_immediately() throws IOException {
        socket.messagesThrough(socket).write(new byte[] {1, 2});

        assertThat(other.getInputStream().readNBytes(2)).containsExactly(1, 2);
    }

    private void writeRecord(int record) throws IOException {
        socket.getOutputStream().write(record);
        socket.getOutputStream().flush();
    }
}
