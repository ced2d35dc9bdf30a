package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The entry points into a key's chain of superseded states ({@link HistoryLayout#WITH_CHANGES}). A row in
 * {@code versions} names the event that produced a state. It exists for every eighth state of a key, for each
 * tombstone, and for each state of a key that one command deleted and rewrote. No state is therefore more than
 * {@link #EVERY} steps below an indexed state or the newest one.
 */
final class HistoryIndex {
    /**
     * The maximum steps between two index rows. Halving it would double the rows written at random positions of the
     * store.
     */
    static final int EVERY = 8;

    private static final byte SIGNPOST = 8;

    private HistoryIndex() {}

    /** Whether a state needs an index row. A command that writes a key twice produces one state and skips a version. */
    static boolean isDue(@Nullable KeyVersion before, KeyVersion state) {
        long versionBefore = before == null ? 0 : before.version();
        boolean recreated = state.version() <= versionBefore;
        return state.isTombstone() || recreated || state.version() / EVERY > versionBefore / EVERY;
    }

    static void put(StoreBatch batch, KeyVersion state) {
        byte[] row = ByteBuffer.allocate(1 + Integer.BYTES)
                .put(SIGNPOST)
                .putInt(state.event())
                .array();
        batch.put(Family.VERSIONS, KeyLayout.version(state.key(), state.modRevision()), row);
    }

    /** Deletes the index row of the state that a change produced. */
    static void delete(StoreBatch batch, long revision, byte[] key) {
        batch.delete(Family.VERSIONS, KeyLayout.version(key, revision));
    }

    /** The number of the event that a row of {@code versions} names; -1 if it is a superseded state instead. */
    static int event(byte[] row) {
        return row[0] != SIGNPOST ? -1 : ByteBuffer.wrap(row).getInt(1);
    }
}
