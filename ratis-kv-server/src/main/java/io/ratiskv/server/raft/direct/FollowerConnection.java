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
 * A leader's connection to a follower that understands {@link Wire}.
 *
 * <p>Thread: one reads, one at a time writes, any closes, which ends both at once.
 */
public final class FollowerConnection implements AutoCloseable {
    /** Answers have a few numbers and names. */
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
            throw new ProtocolException("another answer to the greeting");
        }
    }

    /** Returns once the system has taken the request: at once, unless much is on its way. */
    public void write(AppendEntriesRequestProto request) throws IOException {
        out.write(Wire.frame(request));
    }

    /** @throws java.net.SocketTimeoutException if none comes in time; the connection is of no use then */
    public AppendEntriesReplyProto read() throws IOException {
        int size = in.readInt();
        if (size < 0 || size > ANSWER_BYTES_MAX) {
            throw new ProtocolException("an answer of " + size + " bytes");
        }
        byte[] answer = new byte[size];
        in.readFully(answer);
        answered = true;
        return AppendEntriesReplyProto.parseFrom(answer);
    }

    /** Whether any request was answered: a follower that is meant to be another one answers none. */
    boolean isAnswered() {
        return answered;
    }

    @Override
    public void close() {
        close.run();
    }
}
