package io.ratiskv.server.raft.direct;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The kind of traffic that a connection carries. Heartbeats have their own threads on both sides, so they never
 * wait for entries.
 */
public enum Purpose {
    ENTRIES("entries"),
    HEARTBEATS("heartbeats"),
    /** Before a snapshot transfer, the leader asks which tables the follower already has. */
    TABLES("tables");

    /**
     * Of what follows the greeting. A member that does not know it ends the connection, and gets everything over gRPC.
     */
    private static final int VERSION = 1;

    private final String word;

    Purpose(String word) {
        this.word = word;
    }

    /** The greeting with which a leader opens a connection. The follower echoes it. */
    byte[] greeting() {
        return ("ratis-kv " + word + " " + VERSION).getBytes(StandardCharsets.US_ASCII);
    }

    static Purpose of(byte[] greeting) throws ProtocolException {
        return Arrays.stream(values())
                .filter(purpose -> Arrays.equals(purpose.greeting(), greeting))
                .findFirst()
                .orElseThrow(() -> new ProtocolException("an unknown greeting"));
    }

    @Override
    public String toString() {
        return word;
    }
}
