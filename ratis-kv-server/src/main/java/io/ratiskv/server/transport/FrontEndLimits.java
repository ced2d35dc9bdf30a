package io.ratiskv.server.transport;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.ServerConfig;
import java.time.Duration;

/**
 * The limits of the client endpoint.
 *
 * @param inFlightMax the maximum number of requests in flight on one connection
 * @param connectionsMax the maximum number of open connections
 */
public record FrontEndLimits(
        Request request,
        int inFlightMax,
        int connectionsMax,
        Memory memory,
        Reply reply,
        Deadline deadline,
        Timeouts timeouts,
        Duration retryAfter) {

    /**
     * The limits of a single request.
     *
     * @param frameBytesMax the maximum size of a request frame; a larger one is skipped and rejected with an error that
     *     names the limit
     * @param keyBytesMax the maximum length of a key, which is announced to clients
     * @param txnOperationsMax the maximum number of operations in a transaction, which is announced to clients
     */
    public record Request(int frameBytesMax, int keyBytesMax, int txnOperationsMax) {}

    /**
     * The memory limits that all connections share.
     *
     * @param partialFrameBytesMax the heap for large frames that are being received
     * @param requestBytesMax the heap for decoded requests
     * @param pendingReplyBytesMax the heap for pending responses; the fuller it is, the earlier connections are
     *     throttled
     * @param bufferBytesMax the direct memory for responses that are being written to sockets
     */
    public record Memory(
            long partialFrameBytesMax, long requestBytesMax, long pendingReplyBytesMax, long bufferBytesMax) {}

    /**
     * The limits on the pending responses of one slow client.
     *
     * @param bytesHigh above this size, no further requests are read from the connection
     * @param bytesLow below this size, reading resumes
     * @param bytesMax above this size, the connection is closed
     * @param stallMax a connection that reads nothing for this long is closed if memory for responses is low. It is
     *     shorter than the default deadline, so that reads that wait for that memory still complete
     */
    public record Reply(long bytesHigh, long bytesLow, long bytesMax, Duration stallMax) {}

    /**
     * The limits on request deadlines.
     *
     * @param usual the deadline of a request that specifies none
     * @param max the longest deadline; longer ones are reduced to it
     */
    public record Deadline(Duration usual, Duration max) {}

    /**
     * The timeouts after which a silent connection is closed.
     *
     * @param hello the time in which a new connection must send its hello
     * @param idle the time for which a connection without requests in flight may be silent
     * @param frame the time for which a connection may be silent in the middle of a frame
     */
    public record Timeouts(Duration hello, Duration idle, Duration frame) {}

    /** The allowance for the request id, the deadline and the write id around the body of a request. */
    public static final int ENVELOPE_BYTES = 4 * 1024;

    /** Returns the most direct memory that the connections use. A tunnel counts as two connections. */
    public long directBytesMax() {
        return memory.bufferBytesMax() + (long) connectionsMax * ConnectionMemory.SLICE_BYTES;
    }

    /** Returns the limits of a member with these settings. */
    public static FrontEndLimits of(Settings settings, MemoryPlan plan) {
        return new FrontEndLimits(
                new Request(
                        settings.get(LimitsConfig.MAX_REQUEST_BYTES).intValue() + ENVELOPE_BYTES,
                        settings.get(LimitsConfig.MAX_KEY_BYTES),
                        settings.get(LimitsConfig.MAX_TXN_OPERATIONS)),
                settings.get(LimitsConfig.MAX_IN_FLIGHT),
                settings.get(LimitsConfig.MAX_CONNECTIONS),
                new Memory(plan.frameBytes(), plan.requestBytes(), plan.responseBytes(), plan.socketBytes()),
                new Reply(1024 * 1024, 512 * 1024, 64L * 1024 * 1024, Duration.ofSeconds(4)),
                new Deadline(settings.get(LimitsConfig.DEFAULT_DEADLINE), settings.get(LimitsConfig.MAX_DEADLINE)),
                new Timeouts(Duration.ofSeconds(10), Duration.ofHours(1), Duration.ofSeconds(30)),
                Duration.ofMillis(50));
    }

    public static FrontEndLimits defaults() {
        return of(ServerConfig.DEFAULTS, ServerConfig.defaultMemory());
    }
}
