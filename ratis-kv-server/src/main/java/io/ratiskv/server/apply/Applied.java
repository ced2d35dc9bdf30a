package io.ratiskv.server.apply;

import io.ratiskv.server.command.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The applied position of the log. It is one row in {@code meta}, written with every entry.
 *
 * @param term the term of the entry at {@code index}
 * @param index the last entry whose commands are all applied
 * @param commandsBeyond the commands of the next entry that are already applied, if that entry was written in steps
 * @param sessionsOpened the number of sessions ever opened, which is the last id assigned
 * @param workBeyond the work of those commands of the next entry; 0 below log format 9
 * @param deferredRound the round of the last entry with commands, if it has deferred any; otherwise 0
 */
record Applied(
        long term,
        long index,
        int commandsBeyond,
        long logTimeMillis,
        long hash,
        long sessionsOpened,
        long workBeyond,
        long deferredRound) {
    static final byte[] ROW = "applied".getBytes(StandardCharsets.US_ASCII);
    static final Applied NOTHING =
            new Applied(LogPosition.BEFORE_FIRST.term(), LogPosition.BEFORE_FIRST.index(), 0, 0, 0, 0);

    Applied(long term, long index, int commandsBeyond, long logTimeMillis, long hash, long sessionsOpened) {
        this(term, index, commandsBeyond, logTimeMillis, hash, sessionsOpened, 0, 0);
    }

    static Applied decode(byte[] row) {
        ByteBuffer in = ByteBuffer.wrap(row);
        return new Applied(
                in.getLong(),
                in.getLong(),
                in.getInt(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.hasRemaining() ? in.getLong() : 0,
                in.hasRemaining() ? in.getLong() : 0);
    }

    /** Omits the fields of log format 9 if they are 0, because members of two releases compare this row. */
    byte[] encode() {
        boolean isLong = workBeyond != 0 || deferredRound != 0;
        ByteBuffer row = ByteBuffer.allocate((isLong ? 7 : 5) * Long.BYTES + Integer.BYTES)
                .putLong(term)
                .putLong(index)
                .putInt(commandsBeyond)
                .putLong(logTimeMillis)
                .putLong(hash)
                .putLong(sessionsOpened);
        return (isLong ? row.putLong(workBeyond).putLong(deferredRound) : row).array();
    }

    LogPosition position() {
        return new LogPosition(term, index);
    }
}
