package io.ratiskv.server.raft.direct;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * A leader's connection to a follower that supports {@link Wire}.
 *
 * <p>Thread: one reader, and one writer at a time. Any thread may close it, which immediately unblocks both.
 */
public final class FollowerConnection implements AutoCloseable {
    /** A response contains only a few numbers and names, or one bit for each table of a snapshot. */
    private static final int ANSWER_BYTES_MAX = 64 * 1024;

    private final DataInputStream in;
    private final OutputStream out;
    private final Runnable close;
    private volatile boolean answered;

    FollowerConnection(InputStream in, OutputStream out, Runnable close) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.out = out;
        this.close = close;
    }

    /** Returns once the follower has shown that it understands this. */
    void greet(Purpose purpose) throws IOException {
        byte[] greeting = purpose.greeting();
        out.write(Wire.frame(greeting));
        if (in.readInt() != greeting.length || !Arrays.equals(in.readNBytes(greeting.length), greeting)) {
            throw new ProtocolException("unexpected response to the greeting");
        }
    }

    /** Returns when the kernel has accepted the request, which is immediately unless much data is in flight. */
    public void write(AppendEntriesRequestProto request) throws IOException {
        out.write(Wire.frame(request));
    }

    /** @throws java.net.SocketTimeoutException if none comes in time; the connection is of no use then */
    public AppendEntriesReplyProto read() throws IOException {
        return AppendEntriesReplyProto.parseFrom(readFrame());
    }

    /** Sends a request on a connection for {@link Purpose#TABLES}, and waits for its response. */
    public byte[] exchange(byte[] request) throws IOException {
        out.write(Wire.frame(request));
        return readFrame();
    }

    private byte[] readFrame() throws IOException {
        int size = in.readInt();
        if (size < 0 || size > ANSWER_BYTES_MAX) {
            throw new ProtocolException("a response of " + size + " bytes");
        }
        byte[] answer = new byte[size];
        in.readFully(answer);
        answered = true;
        return answer;
    }

    /** Whether any response has arrived. A follower that is not the intended member never responds. */
    boolean isAnswered() {
        return answered;
    }

    @Override
    public void close() {
        close.run();
    }
}
