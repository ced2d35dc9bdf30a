package io.ratiskv.server.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A key that the current Raft entry has read or changed. */
final class PendingKey {
    private static final int NOT_TOUCHED = 0;

    private final byte[] key;
    private final @Nullable KeyVersion found;
    /** Newest state; null if there never was one, or it is compacted away. */
    private @Nullable KeyVersion current;
    /** State before the running command, if that has touched it. */
    private @Nullable KeyVersion before;

    private long touchedBy = NOT_TOUCHED;
    private boolean dirty;
    private long readByCommand = -1;
    /** States that this entry made or found, and superseded; oldest first. */
    private @Nullable List<KeyVersion> superseded;

    PendingKey(byte[] key, @Nullable KeyVersion current) {
        this.key = key;
        this.found = current;
        this.current = current;
    }

    byte[] key() {
        return key;
    }

    /** The state that the entry found, a tombstone included. */
    @Nullable
    KeyVersion found() {
        return found;
    }

    /** Newest state, a tombstone included. */
    @Nullable
    KeyVersion current() {
        return current;
    }

    /** Newest state if the key exists. */
    @Nullable
    KeyVersion alive() {
        KeyVersion now = current;
        return now == null || now.isTombstone() ? null : now;
    }

    /** State at a revision as far as this entry knows it; null: older than what it knows. */
    @Nullable
    KeyVersion at(long revision) {
        KeyVersion now = current;
        if (now == null || now.modRevision() <= revision) {
            return now;
        }
        // The state that the running command replaced counts as superseded only when the command commits.
        KeyVersion replaced = touchedBy == NOT_TOUCHED ? null : before;
        if (replaced != null && replaced.modRevision() <= revision) {
            return replaced;
        }
        List<KeyVersion> old = superseded;
        for (int i = old == null ? -1 : old.size() - 1; old != null && i >= 0; i--) {
            if (old.get(i).modRevision() <= revision) {
                return old.get(i);
            }
        }
        return null;
    }

    /** Gives it a new state. Returns whether the running command had not touched it before. */
    boolean change(KeyVersion next, long runningRevision) {
        boolean first = touchedBy != runningRevision;
        if (first) {
            before = current;
            touchedBy = runningRevision;
        }
        current = next;
        return first;
    }

    /** Whether the running command has given it a new state. */
    boolean isTouched() {
        return touchedBy != NOT_TOUCHED;
    }

    /** Records that a command reads it. Returns whether that command had not read it before. */
    boolean read(long command) {
        boolean first = readByCommand != command;
        readByCommand = command;
        return first;
    }

    /** State before the running command. */
    @Nullable
    KeyVersion before() {
        return before;
    }

    /** Whether the running command has a net effect on it. A put followed by a delete has none. */
    boolean isChanged() {
        KeyVersion old = before;
        boolean existed = old != null && !old.isTombstone();
        return existed || alive() != null;
    }

    /** The running command's change of it is this event of the command's revision. */
    void number(int event) {
        current = current == null ? null : RowCodec.numbered(current, event);
    }

    /** What the running command has done to it in the end; null if nothing. */
    @Nullable
    KeyChange change(long revision) {
        KeyVersion old = before;
        KeyVersion now = current;
        if (now == null || !isChanged()) {
            return null;
        }
        return new KeyChange(revision, old == null || old.isTombstone() ? null : old, now);
    }

    /** The running command is refused, or changed nothing here in the end. */
    void restore() {
        current = before;
        settle();
    }

    /** Commits the running command's change. */
    void keep() {
        dirty = true;
        KeyVersion old = before;
        if (old != null) {
            List<KeyVersion> list = superseded;
            if (list == null) {
                list = new ArrayList<>(1);
                superseded = list;
            }
            list.add(old);
        }
        settle();
    }

    /** States that this entry made or found, and superseded; oldest first. */
    List<KeyVersion> superseded() {
        List<KeyVersion> old = superseded;
        return old == null ? List.of() : old;
    }

    /** Whether the entry has changed it. */
    boolean isDirty() {
        return dirty;
    }

    private void settle() {
        before = null;
        touchedBy = NOT_TOUCHED;
    }
}
