package io.ratiskv.server.queue;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The stored content of a message.
 *
 * @param revision the store's revision after the commit that sent it
 * @param body as it was given
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredBody(long revision, byte[] body) {
    /** From the store; null if the message is gone. Any thread. */
    public static @Nullable StoredBody read(RocksStore store, long message) {
        byte[] key = QueueRows.bodyKey(message);
        // A body is written once. What the database has need not wait for what is still to be written.
        byte[] written = store.getWritten(Family.LEASES, key);
        byte[] row = written != null ? written : store.get(Family.LEASES, key);
        return row == null
                ? null
                : new StoredBody(ByteBuffer.wrap(row).getLong(), Arrays.copyOfRange(row, Long.BYTES, row.length));
    }
}
