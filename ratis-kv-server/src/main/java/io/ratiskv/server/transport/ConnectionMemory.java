package io.ratiskv.server.transport;

/**
 * Holds the memory budgets that all client connections share.
 *
 * @param frames the heap for large requests that are being received; further ones are rejected. A {@link Pipe} uses it
 *     while {@code buffers} is exhausted
 * @param requests the heap for decoded requests, until they end; further ones are rejected
 * @param answers the heap for pending responses; reads wait while it is exhausted
 * @param buffers the direct memory for responses, and for the bytes of tunnels, that are being written to sockets.
 *     While it is exhausted, responses are sent in slices of {@link #SLICE_BYTES}, one per connection at a time
 */
record ConnectionMemory(ByteBudget frames, ByteBudget requests, ResponseBudget answers, ByteBudget buffers) {
    /** Frames up to this size are not counted: the number of connections bounds them. */
    static final int FREE_FRAME_BYTES = 16 * 1024;

    /** One slice for each of 10,000 connections takes 80 MiB. */
    static final int SLICE_BYTES = 8 * 1024;

    private static final int ALLOWANCE_BYTES_MIN = 4 * 1024;

    /**
     * Returns what one connection may hold although a budget is exhausted, so that small requests do not wait for other
     * clients. It is a small part of what is left of a reserve, which is half as large as the budget.
     */
    static long allowance(long heldBytes, long bytesMax) {
        return Math.max(ALLOWANCE_BYTES_MIN, (bytesMax / 2 - Math.max(0, heldBytes - bytesMax)) / 512);
    }

    static ConnectionMemory of(FrontEndLimits limits) {
        return new ConnectionMemory(
                new ByteBudget(limits.memory().partialFrameBytesMax()),
                new ByteBudget(limits.memory().requestBytesMax()),
                new ResponseBudget(limits.memory().pendingReplyBytesMax()),
                new ByteBudget(limits.memory().bufferBytesMax()));
    }
}
