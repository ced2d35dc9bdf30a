package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds superseded states of keys. Each state is stored with the change that superseded it, so a lookup follows the
 * chain from a newer state back to older ones, entering it through the {@link HistoryIndex}. States superseded under
 * the older layout are in {@code versions}.
 */
final class History {
    /** Charged for each step in addition to key and value: a lookup costs time even if its row is nearly empty. */
    private static final int STEP_BYTES = 64;

    private final StoreReader reader;
    private final LongConsumer onRead;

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
        return find(key, revision, newer, newerEvent, HistoryIndex.EVERY, state -> {});
    }

    /**
     * Like the other overload, for a reader that proceeds through history and will also need the following states.
     *
     * @param passed receives the newer states that the lookup has read
     */
    @Nullable
    KeyVersion find(KeyVersion newer, long revision, Consumer<KeyVersion> passed) {
        return find(newer.key(), revision, newer.modRevision(), newer.event(), 2, passed);
    }

    /** @param indexStep the step after which the index is used; it determines what a command is charged */
    private @Nullable KeyVersion find(
            byte[] key, long revision, long newer, int newerEvent, int indexStep, Consumer<KeyVersion> passed) {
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
            passed.accept(before);
            mod = before.modRevision();
            event = before.event();
            if (steps == indexStep) {
                try (StoreCursor above = reader.cursor(
                        Family.VERSIONS, KeyLayout.version(key, Long.MAX_VALUE), KeyLayout.version(key, revision))) {
                    // Newest first, so the last row is the oldest one above the revision.
                    boolean found = above.seekToLast();
                    if (found && HistoryIndex.event(above.row()) < 0) {
                        // A state of the older layout, so the earlier ones are in that layout too.
                        return moved(key, revision);
                    }
                    if (found && KeyLayout.revisionOfVersion(above.key()) < mod) {
                        mod = KeyLayout.revisionOfVersion(above.key());
                        event = HistoryIndex.event(above.row());
                    }
                }
            }
        }
    }

    private @Nullable KeyVersion moved(byte[] key, long revision) {
        try (StoreCursor versions =
                reader.cursor(Family.VERSIONS, KeyLayout.version(key, revision), KeyLayout.afterVersions(key))) {
            if (!versions.seekToFirst()) {
                return null;
            }
            KeyVersion state = RowCodec.decode(key, versions.row());
            onRead.accept(KeyVersion.readBytes(state));
            return state;
        }
    }
}
