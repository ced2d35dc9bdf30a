package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds superseded states of keys. Each state is stored with the change that superseded it, so a lookup follows the
 * chain from a newer state back to older ones, entering it through the {@link HistoryIndex}. States superseded under
 * the older layout are in {@code versions}. The cursor is created lazily, because most reads need only the newest
 * states or their direct predecessors.
 */
final class History implements AutoCloseable {
    /** Charged for each step in addition to key and value: a lookup costs time even if its row is nearly empty. */
    private static final int STEP_BYTES = 64;

    private final StoreReader reader;
    private final LongConsumer onRead;
    private @Nullable StoreCursor cursor;

    History(StoreReader reader) {
        this(reader, bytes -> {});
    }

    /** @param onRead receives the bytes of each step, which are equal on all members for a readable revision */
    History(StoreReader reader, LongConsumer onRead) {
        this.reader = reader;
        this.onRead = onRead;
    }

    /**
     * The key's newest state at or below a revision, a tombstone included; null if there is none, or it is compacted.
     *
     * @param newer modification revision of some state of the key, above {@code revision}
     * @param newerEvent which event of that revision made it
     */
    @Nullable
    KeyVersion find(byte[] key, long revision, long newer, int newerEvent) {
        long mod = newer;
        int event = newerEvent;
        for (int steps = 1; ; steps++) {
            byte[] row = reader.get(Family.CHANGES, KeyLayout.change(mod, event));
            if (row == null) {
                return null;
            }
            ChangeRow change = ChangeRow.decode(row);
            onRead.accept(STEP_BYTES + Math.max(key.length, KeyVersion.readBytes(change.before())));
            if (!change.holdsBefore()) {
                return moved(key, revision);
            }
            KeyVersion before = change.before();
            if (before == null || before.modRevision() <= revision) {
                return before;
            }
            mod = before.modRevision();
            event = before.event();
            if (steps == HistoryIndex.EVERY) {
                StoreCursor next = oldestAbove(key, revision);
                if (next != null && HistoryIndex.event(next.row()) < 0) {
                    // A state of the older layout, so the earlier ones are in that layout too.
                    return moved(key, revision);
                }
                if (next != null && KeyLayout.revisionOfVersion(next.key()) < mod) {
                    mod = KeyLayout.revisionOfVersion(next.key());
                    event = HistoryIndex.event(next.row());
                }
            }
        }
    }

    @Override
    public void close() {
        StoreCursor versions = cursor;
        if (versions != null) {
            versions.close();
        }
    }

    /** Returns a cursor at the key's oldest row in {@code versions} above {@code revision}, if there is one. */
    private @Nullable StoreCursor oldestAbove(byte[] key, long revision) {
        StoreCursor versions = versions();
        byte[] wanted = KeyLayout.version(key, revision + 1);
        return versions.seekBack(wanted) && KeyLayout.sameKey(versions.key(), wanted) ? versions : null;
    }

    private @Nullable KeyVersion moved(byte[] key, long revision) {
        StoreCursor versions = versions();
        byte[] wanted = KeyLayout.version(key, revision);
        if (!versions.seek(wanted) || !KeyLayout.sameKey(versions.key(), wanted)) {
            return null;
        }
        KeyVersion state = RowCodec.decode(key, versions.row());
        onRead.accept(KeyVersion.readBytes(state));
        return state;
    }

    private StoreCursor versions() {
        StoreCursor versions = cursor;
        if (versions == null) {
            versions = reader.cursor(Family.VERSIONS);
            cursor = versions;
        }
        return versions;
    }
}
