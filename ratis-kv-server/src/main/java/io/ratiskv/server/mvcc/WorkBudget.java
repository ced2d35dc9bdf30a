package io.ratiskv.server.mvcc;

import io.ratiskv.server.work.EntryWork;
import java.util.function.LongConsumer;

/**
 * Limits how much one command or read may scan and retain. For a command, the limits are constants and count only what
 * is the same on every member, because exceeding them is part of the command's outcome. From log format 9 on, the
 * charges to {@link EntryWork} replace the limits on visits and on the bytes read.
 */
final class WorkBudget {
    private final long visitsMax;
    private final long bytesMax;
    private final long readBytesMax;
    private final LongConsumer work;
    private long visits;
    private long bytes;
    private long readBytes;

    WorkBudget(long visitsMax, long bytesMax) {
        this(visitsMax, bytesMax, Long.MAX_VALUE, work -> {});
    }

    private WorkBudget(long visitsMax, long bytesMax, long readBytesMax, LongConsumer work) {
        this.work = work;
        this.readBytesMax = readBytesMax;
        this.visitsMax = visitsMax;
        this.bytesMax = bytesMax;
    }

    /** Returns the limits of a command, which passes its charges on to {@code work}. */
    static WorkBudget ofCommand(ReadBound bound, LongConsumer work) {
        return new WorkBudget(
                bound == ReadBound.WORK ? Long.MAX_VALUE : WriteTxn.VISITS_MAX,
                WriteTxn.ANSWER_BYTES_MAX,
                bound == ReadBound.ENFORCED ? WriteTxn.READ_BYTES_MAX : Long.MAX_VALUE,
                work);
    }

    /** Resets the counts. */
    void begin() {
        visits = 0;
        bytes = 0;
        readBytes = 0;
    }

    /** Charges the visit of an existing key. */
    void visit() {
        lookUp();
        visitToDelete();
    }

    /** Charges a row that is looked up, whether or not it exists. */
    void lookUp() {
        work.accept(EntryWork.ROW_READ);
    }

    void beginScan() {
        work.accept(EntryWork.SCAN);
    }

    /** Like {@link #visit}, for a key whose work is charged with its change. */
    void visitToDelete() {
        if (++visits > visitsMax) {
            throw new RangeTooLargeException("keys looked at", visitsMax);
        }
    }

    /** Keys and values were read, or passed over: the store loads a value together with its key. */
    void read(long size) {
        work.accept(size);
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
