package io.ratiskv.server.mvcc;

/**
 * Limits how much one command or read may scan and retain. For a command, the limits are constants and count only what
 * is the same on every member, because exceeding them is part of the command's outcome.
 */
final class WorkBudget {
    private final long visitsMax;
    private final long bytesMax;
    private final long readBytesMax;
    private long visits;
    private long bytes;
    private long readBytes;

    WorkBudget(long visitsMax, long bytesMax) {
        this(visitsMax, bytesMax, Long.MAX_VALUE);
    }

    WorkBudget(long visitsMax, long bytesMax, long readBytesMax) {
        this.readBytesMax = readBytesMax;
        this.visitsMax = visitsMax;
        this.bytesMax = bytesMax;
    }

    /** Resets the counts. */
    void begin() {
        visits = 0;
        bytes = 0;
        readBytes = 0;
    }

    /** Charges the visit of an existing key. */
    void visit() {
        if (++visits > visitsMax) {
            throw new RangeTooLargeException("keys looked at", visitsMax);
        }
    }

    /** Keys and values were read, or passed over: the store loads a value together with its key. */
    void read(long size) {
        readBytes += size;
        if (readBytes > readBytesMax) {
            throw new RangeTooLargeException("bytes of keys and values read", readBytesMax);
        }
    }

    /** Charges bytes that are retained for the response. */
    void keep(long size) {
        bytes += size;
        if (bytes > bytesMax) {
            throw new RangeTooLargeException("bytes of the answer", bytesMax);
        }
    }

    long keptBytes() {
        return bytes;
    }

    void giveBack(long size) {
        bytes -= size;
    }
}
